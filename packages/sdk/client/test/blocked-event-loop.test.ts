/** Locks and sessions of a process whose event loop is blocked. Its timers do not fire meanwhile. */
import type { Timers } from '@ottla/base';
import { expect, test } from 'vitest';
import { Client } from '../src/index.ts';
import { cluster, kept, logged, online, record, settle, useCluster } from './contract-rig.ts';

useCluster();

const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => void cluster.clientPlatform.timers.after(ms, resolve));

function blockableClient(): { client: Client; block: (ms: number) => Promise<void> } {
  const real = cluster.clientPlatform.timers;
  let overdue: (() => void)[] | undefined;
  const runUnlessBlocked = (task: () => void): void => (overdue === undefined ? task() : void overdue.push(task));
  const timers: Timers = {
    after(ms, fire) {
      let isCancelled = false;
      const timer = real.after(ms, () => runUnlessBlocked(() => isCancelled || fire()));
      return {
        cancel() {
          isCancelled = true;
          timer.cancel();
        },
      };
    },
    soon: (task) => real.soon(() => runUnlessBlocked(task)),
    next: (task) => real.next(() => runUnlessBlocked(task)),
  };
  const block = async (ms: number): Promise<void> => {
    const tasks: (() => void)[] = [];
    overdue = tasks;
    await sleep(ms);
    overdue = undefined;
    for (const task of tasks) real.soon(task);
  };
  return { client: kept(new Client({ ...online(), platform: { ...cluster.clientPlatform, timers } })), block };
}

test.each([
  [20_000, 5_000, 16_000],
  [20_000, 0, 20_000],
  [20_000, 999, 20_000],
  [20_000, 1_099, 20_000],
  [20_000, 5_000, 20_000],
  [1_000, 299, 1_000],
])('with a lock of %i ms, a handler may wait %i ms and then block for %i ms', async (lockDuration, waitMs, blockMs) => {
  const { client, block } = blockableClient();
  const queue = await client.queue(`blocks-${waitMs}-${blockMs}`, { lockDuration, keepResults: '1h', attempts: 2 });
  queue.work(async ({ attempt, signal }) => {
    await sleep(waitMs);
    await block(blockMs);
    await sleep(2_000);
    return { attempt, isAborted: signal.aborted };
  });

  const id = await settle(queue.add('render'));

  expect(await settle(queue.result(id))).toEqual({ attempt: 1, isAborted: false });
});

test.each([0, 500])('a lost lock names the blocked event loop, if the handler goes on for %i ms', async (restMs) => {
  const { client, block } = blockableClient();
  const run = async (lockDuration: number): Promise<string[]> => {
    const queue = await client.queue(`lost-${restMs}`, { lockDuration, keepResults: '1h', attempts: 1 });
    const errors: string[] = [];
    const handler = (): Promise<void> => block(8_000).then(() => (restMs > 0 ? sleep(restMs) : undefined));
    queue.work(handler, { onError: (error) => errors.push(String(error)) });
    await settle(queue.add('render'));
    await cluster.clock.advance(12_000);
    await settle(queue.close());
    return errors;
  };

  expect(await run(5_000)).toEqual([
    expect.stringMatching(/event loop of this process was blocked for at least [78]\d{3} ms.*raise lockDuration/),
  ]);
  expect(await run(8_000)).toEqual([]);
});

test('a session survives a block of 60 % of its timeout, and names a longer one', async () => {
  const { client, block } = blockableClient();
  const session = await settle((await client.coordination()).openSession({ timeoutMs: 10_000 }));
  const lock = await settle(session.lock('report'));

  await settle(sleep(3_300).then(() => block(6_000)));
  await cluster.clock.advance(5_000);
  expect(lock.isHeld).toBe(true);
  await settle(block(10_000));

  expect((await settle(session.lost)).message).toMatch(/event loop of this process was blocked .*raise timeoutMs/);
  expect(lock.signal.reason).toHaveProperty('message', expect.stringContaining('event loop'));
});

test('a consumer survives a block of 60 % of its session timeout, and names a longer one', async () => {
  const { client, block } = blockableClient();
  await settle((await client.producer()).send(record));
  const consumer = await client.consumer({ groupId: 'slow', autoOffsetReset: 'earliest', sessionTimeoutMs: 10_000 });
  consumer.subscribe([record.topic]);
  expect(await settle(consumer.poll(10_000))).toHaveLength(1);

  await settle(sleep(3_000).then(() => block(6_000)));
  await settle(consumer.poll(1_000));
  expect(logged).toEqual([]);
  await settle(block(10_000));
  await settle(consumer.poll(1_000));

  expect(logged).toContainEqual(
    expect.stringMatching(/^consumer.group.fenced .*event loop of this process was blocked .*raise sessionTimeoutMs/),
  );
});
