/** C12: literal secrets are encrypted in the keys of a group, and only workers with the right key can use them. */
import { deepStrictEqual, doesNotMatch, match, strictEqual } from 'node:assert';
import { defineSource } from '@ottla/connect';
import { startWorker, type Worker } from '@ottla/connect-worker';
import { Coordination, textOf } from '@ottla/coordination';
import { callRest } from '../../support/connect-worker.ts';
import { until } from '../../support/wait.ts';
import { type Environment, waitMs } from './common.ts';

export async function storedSecrets({ grpc }: Environment): Promise<void> {
  const config = { 'connector.class': 'login', pin: 'marker-pin', url: 'db://host/x?password=a;marker-url' };
  const used: string[] = [];
  const login = defineSource({
    ...{ name: 'login', doc: 'Reports its secrets to the test.' },
    settings: { pin: { type: 'password', doc: 'A secret.' }, url: { type: 'string', doc: 'An address.' } },
    start: ({ pin, url }) => {
      used.push(`${pin} ${url}`);
      return { poll: async () => ({ records: [] }) };
    },
  });
  const keys = new Coordination({ bootstrapServers: grpc });
  const withWorker = async (
    secretKey: string | undefined,
    use: (worker: Worker) => Promise<unknown>,
  ): Promise<void> => {
    const client = { bootstrapServers: grpc };
    const worker = await startWorker({ client, group: 'sealed', port: 0, plugins: [login], secretKey });
    await use(worker).finally(() => worker.close());
    for await (const key of keys.list('/connect')) doesNotMatch(textOf(key), /marker-/, key.path);
  };
  const rest = (worker: Worker, method: string, path: string, body?: unknown): ReturnType<typeof callRest> =>
    callRest(`${worker.url}/connectors/a${path}`, { method, body });
  const untilTask = (worker: Worker, pattern: RegExp): Promise<unknown> =>
    until(
      `the task matches ${pattern.source}`,
      async () => pattern.test(JSON.stringify((await rest(worker, 'GET', '/tasks/0/status')).body)),
      waitMs,
    );
  const [first, second] = ['1'.repeat(32), '2'.repeat(32)];
  try {
    await withWorker(undefined, async (worker) => {
      match((await rest(worker, 'PUT', '/config', config)).body.message, /pin and url.*--secret-key-file/);
    });
    await withWorker(second, async (worker) => {
      strictEqual((await rest(worker, 'PUT', '/config', config)).status, 201);
      await untilTask(worker, /RUNNING/);
    });
    // Up to 0.10.0, workers without a key have stored one in the cluster.
    await keys.put('/connect-keys/sealed', second);
    for await (const key of keys.list('/connect/'))
      if (textOf(key).includes('"by":"workers"'))
        await keys.put(key.path, textOf(key).replace('"by":"workers"', '"by":"cluster"'));
    await withWorker(undefined, async (worker) => {
      await untilTask(worker, /RUNNING/);
      strictEqual((await rest(worker, 'PUT', '/config', config)).status, 200);
      strictEqual((await rest(worker, 'PUT', '/config', { ...config, pin: 'marker-new' })).status, 400);
    });
    // A config that is applied again moves from the cluster's key to that of the workers.
    await withWorker(first, async (worker) => {
      await untilTask(worker, /RUNNING/);
      strictEqual((await rest(worker, 'PATCH', '/config', {})).status, 200);
    });
    await keys.delete('/connect-keys/sealed');
    await withWorker(first, (worker) => untilTask(worker, /RUNNING/));
    await withWorker(undefined, async (worker) => {
      await untilTask(worker, /FAILED.*--secret-key-file/);
      strictEqual((await rest(worker, 'PUT', '/config', config)).status, 400);
    });
    await withWorker(second, async (worker) => {
      await untilTask(worker, /FAILED.*--secret-key-file/);
      match((await rest(worker, 'PATCH', '/config', {})).body.message, /pin has only a mask/);
      strictEqual((await rest(worker, 'PUT', '/config', config)).status, 200);
      await untilTask(worker, /RUNNING/);
    });
  } finally {
    await keys.close();
  }
  deepStrictEqual([...new Set(used)], [`${config.pin} ${config.url}`]);
}
