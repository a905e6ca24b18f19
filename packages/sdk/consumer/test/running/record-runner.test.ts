/** `run` processes records in parallel, in the order of their partition or key. */
import { expect, test } from 'vitest';
import type { ConsumerRecord, RunOptions } from '../../src/index.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

type Text = string | null;

/** A member of a group that reads all these partitions. Each record has its value as the key. */
async function member(logs: readonly (readonly string[])[]) {
  const coordinator = await VirtualCoordinator.start(logs, [...logs.keys()]);
  coordinator.nodes.keyOf = (value) => value;
  const { time } = coordinator;
  const consumer = coordinator.consumer({ autoCommitIntervalMs: 100 });
  consumer.subscribe(['t']);
  const wait = (ms: number): Promise<void> => new Promise((resolve) => void time.timers.after(ms, resolve));
  const runFor = async (ms: number, options: RunOptions<Text, Text>): Promise<void> => {
    const running = consumer.run(options);
    await time.advance(ms);
    await time.settle(Promise.all([consumer.close(), running]));
  };
  return { coordinator, time, consumer, wait, runFor };
}

test('records of one partition are processed in order, those of different partitions at the same time', async () => {
  const { coordinator, wait, runFor } = await member([['a', 'b'], ['c', 'd'], ['e']]);
  const begun: string[] = [];
  let running = 0;
  let runningMax = 0;

  await runFor(2000, {
    concurrency: 2,
    eachRecord: async ({ partition, offset }) => {
      begun.push(`${partition}/${offset}`);
      running += 1;
      runningMax = Math.max(runningMax, running);
      await wait(100);
      running -= 1;
    },
  });

  expect(runningMax).toBe(2);
  for (const partition of [0, 1]) expect(begun.indexOf(`${partition}/0`)).toBeLessThan(begun.indexOf(`${partition}/1`));
  expect([0, 1, 2].map((partition) => coordinator.committed.get(partition))).toEqual([2, 2, 1]);
});

test('with orderBy key, a slow record delays only its key', async () => {
  const { wait, runFor } = await member([['a', 'a', 'b']]);
  const finished: number[] = [];

  await runFor(2000, {
    concurrency: 3,
    orderBy: 'key',
    eachRecord: async ({ offset }) => {
      if (offset === 0) await wait(500);
      finished.push(offset);
    },
  });

  expect(finished).toEqual([2, 0, 1]);
});

test('a failed handler ends the run, and its record is not committed', async () => {
  const { coordinator, time, consumer } = await member([['a', 'b', 'c']]);

  const running = consumer.run({
    concurrency: 2,
    eachRecord: ({ offset }) => {
      if (offset === 1) throw new Error('no stock');
    },
  });

  await expect(time.settle(running)).rejects.toThrow('no stock');
  expect(consumer.positionNow({ topic: 't', partition: 0 })).toBe(1);
  await time.settle(consumer.close());
  expect(coordinator.committed.get(0)).toBe(1);
});

test('a handler that seeks to its record skips no earlier record that waits for another key', async () => {
  const { coordinator, consumer, wait, runFor } = await member([['a', 'a', 'a', 'b']]);
  const finished: string[] = [];
  let hasFailed = false;

  await runFor(5000, {
    concurrency: 10,
    orderBy: 'key',
    eachRecord: async (record) => {
      if (record.offset === 3 && !hasFailed) {
        hasFailed = true;
        consumer.seek(record, 3);
        return;
      }
      await wait(record.key === 'a' ? 1000 : 0);
      finished.push(`${record.offset} at ${coordinator.committed.get(0)}`);
    },
  });

  expect(finished).toEqual(['3 at 0', '0 at 0', '1 at 1', '2 at 2']);
  expect(coordinator.committed.get(0)).toBe(4);
});

test('two handlers that seek to their records at the same time both get them again', async () => {
  const { consumer, wait, runFor } = await member([['a', 'a', 'b']]);
  const failed = new Set<number>();
  const finished: number[] = [];

  await runFor(5000, {
    concurrency: 10,
    orderBy: 'key',
    eachRecord: async (record) => {
      await wait(100);
      if (record.offset === 1 || failed.has(record.offset)) finished.push(record.offset);
      else consumer.seek(record, record.offset);
      failed.add(record.offset);
    },
  });

  expect(finished.sort()).toEqual([0, 1, 2]);
});

test('a handler from before a loss that seeks to its record does not move the partition that has come back', async () => {
  const { coordinator, time, consumer, wait } = await member([['a', 'a', 'a', 'b']]);
  const finished = new Set<number>();
  const eachRecord = async (record: ConsumerRecord<Text, Text>): Promise<void> => {
    const isOld = time.clock.monotonicMs() < 500;
    await wait(record.key === 'a' ? 3000 : 2000);
    if (isOld && record.offset === 3) consumer.seek(record, 3);
    else finished.add(record.offset);
  };
  void consumer.run({ concurrency: 10, orderBy: 'key', eachRecord });
  await time.advance(500);

  coordinator.fence();
  await time.advance(20_000);

  expect([...finished].sort()).toEqual([0, 1, 2, 3]);
  await time.settle(consumer.close());
});

test('a second run is refused, and does not disturb the first one', async () => {
  const { time, consumer, wait } = await member([['a', 'b']]);
  const begun: number[] = [];
  void consumer.run({ eachRecord: ({ offset }) => wait(1000 * begun.push(offset)) });
  await time.advance(500);

  await expect(consumer.run({ eachRecord: () => undefined })).rejects.toThrow('under way');
  await time.advance(10_000);

  expect(begun).toEqual([0, 1]);
  await time.settle(consumer.close());
});

test('a key that has no queue ends the run, and no record of any partition is skipped', async () => {
  const coordinator = await VirtualCoordinator.start(
    [
      ['1', '2'],
      ['3', '4'],
    ],
    [0, 1],
  );
  coordinator.nodes.keyOf = (value) => value;
  const { time } = coordinator;
  // JSON has no form for a key that contains itself.
  const key: { self?: unknown } = {};
  key.self = key;
  const consumer = coordinator.consumer({ keyDeserializer: { deserialize: () => key } as never });
  consumer.subscribe(['t']);
  await time.advance(1000);

  const running = consumer.run({ orderBy: 'key', eachRecord: () => undefined });

  await expect(time.settle(running)).rejects.toThrow('circular');
  const positions = [0, 1].map((partition) => consumer.positionNow({ topic: 't', partition }));
  await time.settle(consumer.close());
  expect(positions).toEqual([0, 0]);
  expect([0, 1].map((partition) => coordinator.committed.get(partition))).toEqual([0, 0]);
});

/** Closes while the record 0 runs, 1 and 2 wait for it, and 3 is finished. The handler of the record 1 is `second`. */
async function closeWithGaps(second: () => Promise<void>, isPaused = false) {
  const { coordinator, time, consumer, wait } = await member([['a', 'a', 'a', 'b', 'a']]);
  const begun: number[] = [];
  const eachRecord = ({ offset, key }: ConsumerRecord<Text, Text>): Promise<void> => {
    begun.push(offset);
    return offset === 1 ? second() : wait(key === 'a' ? 1000 : 1);
  };
  const running = consumer.run({ concurrency: 10, orderBy: 'key', eachRecord }).catch(String);
  await time.advance(500);
  if (isPaused) consumer.pause(consumer.assignment());
  const [, failure] = await time.settle(Promise.all([consumer.close(), running]));
  return {
    begun,
    failure,
    committed: coordinator.committed.get(0),
    seconds: Math.floor(time.clock.monotonicMs() / 1000),
  };
}

test('close finishes the waiting records below one that has started, so that none is repeated', async () => {
  expect(await closeWithGaps(() => Promise.resolve())).toEqual({ begun: [0, 3, 1, 2], committed: 4, seconds: 2 });
});

test('close starts no waiting record after a failure, after its time limit, or in a paused partition', async () => {
  const failed = await closeWithGaps(() => Promise.reject(new Error('no stock')));
  const hung = await closeWithGaps(() => new Promise(() => undefined));
  const paused = await closeWithGaps(() => Promise.resolve(), true);

  expect(failed).toEqual({ begun: [0, 3, 1], committed: 1, seconds: 1, failure: 'Error: no stock' });
  expect(hung).toEqual({ begun: [0, 3, 1], committed: 1, seconds: 30 });
  expect(paused).toEqual({ begun: [0, 3], committed: 1, seconds: 1 });
});
