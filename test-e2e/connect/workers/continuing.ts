/** Batches that continue are committed together or not at all. */
import { deepStrictEqual } from 'node:assert';
import { defineSource } from '@ottla/connect';
import { runConnectors } from '@ottla/connect-worker';
import { until } from '../../support/wait.ts';
import { type Environment, readAll, text, waitMs } from './common.ts';

export async function continuingBatches(environment: Environment): Promise<void> {
  const topic = 'continuing';
  let [starts, sent] = [0, 0];
  const source = defineSource({
    name: 'parts',
    doc: 'Fails once, after the worker has sent two of three parts.',
    settings: {},
    start: () => {
      const fails = ++starts === 1;
      let part = 0;
      return {
        poll: async () => {
          const isLast = ++part === 3;
          if (isLast && fails) {
            await until('two parts are sent', () => sent === 2, waitMs);
            throw new Error('the source has failed');
          }
          return { records: [{ topic, value: `${starts}:${part}` }], continues: !isLast, done: isLast };
        },
      };
    },
  });
  await runConnectors([{ name: topic, 'connector.class': 'parts', ...text }], {
    ...{ client: { bootstrapServers: environment.grpc }, plugins: [source], signal: AbortSignal.timeout(waitMs) },
    moved: (records) => void (sent += records),
  });

  const values = (await readAll(environment, topic)).map(({ value }) => value);
  deepStrictEqual(values, ['2:1', '2:2', '2:3']);
}
