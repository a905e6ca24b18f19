import { Producer } from '@ottla/producer';
import { Streams, Topology } from '@ottla/streams';
import type { Application } from '../application.ts';

const topic = 'clicks';
const output = 'visits';

export const streams: Application = {
  name: 'streams',
  description:
    'A stream application that re-keys its records and aggregates them. The final results must include each input record exactly once.',
  topic,
  helperTopic: 'tally-seen-changelog',
  setUp: [`topic create ${topic} --partitions 2`, `topic create ${output}`],
  install: ({ ledger, read, ottla }) => {
    let once: { onMissedInput?: 'warn' } = {};
    return {
      remedies: {
        'missed input': () => {
          once = { onMissedInput: 'warn' };
          ledger.acceptLoss();
        },
        reset: async ([, command]) => {
          await ottla(`${command} --execute`);
          ledger.acceptLoss();
        },
      },
      open: ({ client, own, background }) => {
        const producer = own(new Producer(client));
        return {
          write: ({ id, key }) => producer.send({ topic, key, value: String(id) }),
          start: () => {
            background(own(new Streams(tally(), { ...client, ...once, applicationId: 'tally' })).run());
            once = {};
          },
          check: async () => {
            const last = new Map((await read(output)).map(({ key, value }) => [key, JSON.parse(value) as number[]]));
            ledger.expectOnce('aggregated', [...last.values()].flat(), 'topic');
          },
        };
      },
    };
  },
};

/** Lists instead of counts, so that a loss and a repetition cannot cancel each other. */
function tally(): Topology {
  const topology = new Topology();
  topology
    .stream(topic)
    .groupBy((_key, id) => `page-${Number(id) % 3}`)
    .aggregate(
      (): number[] => [],
      (_page, id, ids) => [...ids, Number(id)],
      'seen',
    )
    .toStream()
    .to(output);
  return topology;
}
