/** Virtual time works beside fake timers. With real time, the calls reject and name the cause. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { startCluster } from '@ottla/node';
import { afterEach, expect, test, vi } from 'vitest';
import { failureOf } from './contract-rig.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const cause = /fake timers.*clock: 'virtual'/;

afterEach(() => void vi.useRealTimers());

test('a job runs on virtual time under the fake timers of Vitest', async () => {
  vi.useFakeTimers({
    toFake: [
      'setTimeout',
      'clearTimeout',
      'setInterval',
      'setImmediate',
      'Date',
      'performance',
      'hrtime',
      'queueMicrotask',
    ],
  });
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const queue = await (await cluster.connect()).queue<string>('emails');

  await cluster.clock.settle(queue.add('ada', { delay: '5s' }));

  expect(await cluster.clock.settle(new Promise((resolve) => queue.work(({ data }) => resolve(data))))).toBe('ada');
});

test('with real time, each call rejects and names the fake timers', async () => {
  const cluster = await startCluster({ brokers: 1 });
  const client = await cluster.connect();
  const [queue, producer, used, consumer, keys, coordination] = await Promise.all([
    client.queue('emails'),
    client.producer(),
    client.producer(),
    client.consumer({ groupId: 'shop' }),
    client.keyedTopic('orders'),
    client.coordination(),
  ]);
  await used.send({ topic: 'orders', value: '1' });
  // A stop that needs no timer succeeds. This one gives a handler that never ends its time to finish.
  const endless = await client.queue('endless');
  await endless.add(1);
  await new Promise((started) => endless.work(() => new Promise(() => started(undefined))));
  vi.useFakeTimers();
  consumer.subscribe(['orders']);

  const calls = [
    queue.add(1),
    producer.send({ topic: 'orders', value: '2' }),
    used.send({ topic: 'orders', value: '3' }),
    consumer.poll(100),
    keys.append('a', [{ value: 1 }], { expected: null }),
    coordination.openSession(),
    startCluster({ brokers: 1 }),
  ];

  const errors = await Promise.all(calls.map(failureOf));
  expect(errors.map(String)).toEqual(calls.map(() => expect.stringMatching(cause)));
  await expect(cluster.stop()).rejects.toThrow(cause);
});

test('a fake date does not disturb real time', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  vi.useFakeTimers({ toFake: ['Date'] });
  const queue = await (await cluster.connect()).queue('emails', { partitions: 1 });

  expect(await queue.add(1)).toBe('0-0');
});

test('the mock timers of node:test are recognized, also before the import', async () => {
  const program = `
    import { mock } from 'node:test';
    mock.timers.enable();
    const { startCluster } = await import('ottla');
    const refused = startCluster({ brokers: 1 }).catch((error) => error.message);
    const cluster = await startCluster({ brokers: 1, clock: 'virtual' });
    const queue = await (await cluster.connect()).queue('emails', { partitions: 1 });
    console.log(await cluster.clock.settle(queue.add(1)), await refused);
    await cluster.stop();`;

  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
    cwd: root,
    timeout: 60_000,
  });

  expect(stdout).toMatch(/^0-0 fake timers/);
});
