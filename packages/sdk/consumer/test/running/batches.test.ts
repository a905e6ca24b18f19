/** How `eachBatch` and `runInBatches` form their batches, and what they do with one that fails. */
import { expect, test } from 'vitest';
import { type ConsumerRecord, RetryLaterError } from '../../src/index.ts';
import { member, numbered, type Text } from './running-member.ts';

type Records = readonly ConsumerRecord<Text, Text>[];

const six = (log: readonly string[]): (readonly string[])[] => Array.from({ length: 6 }, () => log);

/** Six partitions get 100 records a second, and each call takes 50 ms. Returns the longest delay, and the number of records. */
async function liveTraffic(call: 'eachBatch' | 'runInBatches'): Promise<[delayMs: number, handled: number]> {
  const logs = six([]).map((): string[] => []);
  const { time, consumer, nowMs, wait, closeAfter } = await member(logs, { fetchMaxWaitMs: 5 });
  const delays: number[] = [];
  const insert = async (records: Records): Promise<void> => {
    await wait(50);
    for (const { value } of records) delays.push(nowMs() - Number(value));
  };
  const running =
    call === 'eachBatch'
      ? consumer.run({ eachBatch: ({ records }) => insert(records) })
      : consumer.runInBatches(insert);
  for (let sent = 0; sent < 500; sent += 1) {
    await time.advance(10);
    logs[sent % 6]?.push(String(nowMs()));
  }
  await closeAfter(500, running);
  return [Math.max(...delays), delays.length];
}

test.each([
  ['eachBatch', 370],
  ['runInBatches', 120],
] as const)('with %s, records that arrive during a call join the next batch', async (call, delayMsMax) => {
  const [delayMs, handled] = await liveTraffic(call);

  expect(handled).toBe(500);
  expect(delayMs).toBeLessThan(delayMsMax);
});

test('runInBatches fills its batches from a backlog, gives each partition its turn, and holds two batches at most', async () => {
  const { consumer, wait, closeAfter, committed } = await member(six(numbered(2100)));
  const batches: Records[] = [];
  let handled = 0;
  let heldMax = 0;

  const running = consumer.runInBatches(
    async (records) => {
      batches.push(records);
      await wait(50);
      const taken = consumer
        .assignment()
        .reduce((sum, topicPartition) => sum + (consumer.positionNow(topicPartition) ?? 0), 0);
      heldMax = Math.max(heldMax, taken - handled);
      handled += records.length;
    },
    { size: 700 },
  );
  await closeAfter(5000, running);

  expect(batches.map(({ length }) => length)).toEqual(Array.from({ length: 18 }, () => 700));
  expect(new Set(batches.slice(0, 7).flatMap((records) => records.map(({ partition }) => partition))).size).toBe(6);
  expect(heldMax).toBeLessThanOrEqual(1400);
  expect(committed()).toEqual(Array.from({ length: 6 }, () => 2100));
});

test.each([2, 3, 4, 5])(
  'with a backlog in %i partitions, each gets a batch before any gets its second',
  async (count) => {
    const { time, consumer, wait, closeAfter } = await member(six(numbered(1000)).slice(0, count));
    const partitions: unknown[] = [];
    const insert = ([first]: Records): Promise<void> => wait(50).then(() => void partitions.push(first?.partition));
    await time.advance(500);

    await closeAfter(5000, consumer.runInBatches(insert, { size: 100 }));

    expect(new Set(partitions.slice(0, count)).size).toBe(count);
  },
);

test('a batch waits for maxWait unless it is full, and a close leaves its records to the next member', async () => {
  const logs = [numbered(4), numbered(3)];
  const { time, consumer, nowMs, closeAfter, committed } = await member(logs);
  const calls: [size: number, second: number][] = [];
  const running = consumer.runInBatches((records) => calls.push([records.length, Math.floor(nowMs() / 1000)]), {
    size: 5,
    maxWait: '3s',
  });
  await time.advance(5000);

  logs[0]?.push('late');
  await closeAfter(2000, running);

  expect(calls).toEqual([
    [5, 0],
    [2, 3],
  ]);
  expect(committed()).toEqual([4, 3]);
});

test('batches that run at the same time have different partitions', async () => {
  const { consumer, wait, closeAfter } = await member(six(numbered(300)));
  const busy = new Set<number>();
  const offsets = six([]).map((): number[] => []);
  let running = 0;
  let runningMax = 0;

  const run = consumer.runInBatches(
    async (records) => {
      const partitions = new Set(records.map(({ partition }) => partition));
      expect([...partitions].filter((partition) => busy.has(partition))).toEqual([]);
      for (const partition of partitions) busy.add(partition);
      runningMax = Math.max(runningMax, ++running);
      await wait(10 + records.length * (1 + (records[0]?.partition ?? 0)));
      for (const { partition, offset } of records) offsets[partition]?.push(offset);
      for (const partition of partitions) busy.delete(partition);
      running -= 1;
    },
    { size: 70, concurrency: 3 },
  );
  await closeAfter(20_000, run);

  expect(runningMax).toBe(3);
  expect(offsets).toEqual(six(numbered(300)).map((log) => log.map(Number)));
});

test.each(['eachBatch', 'runInBatches'])(
  'with %s, a bad record holds up only the later ones of its partition',
  async (call) => {
    const { time, consumer, committed } = await member([numbered(100), numbered(100)]);
    const stored = [[], []] as number[][];
    let calls = 0;
    const insert = (records: Records): void => {
      calls += 1;
      // A handler may use up its array.
      const rows = (records as ConsumerRecord<Text, Text>[]).splice(0);
      if (rows.some(({ partition, offset }) => partition === 0 && offset === 37)) throw new Error('a bad row');
      for (const { partition, offset } of rows) stored[partition]?.push(offset);
    };

    const running =
      call === 'eachBatch'
        ? consumer.run({ eachBatch: ({ records }) => insert(records), attempts: 3 })
        : consumer.runInBatches(insert, { attempts: 3, maxWait: 100 });

    await expect(time.settle(running)).rejects.toThrow('a bad row');
    expect(stored).toEqual([numbered(37).map(Number), numbered(100).map(Number)]);
    expect(committed()).toEqual([37, 100]);
    expect(calls).toBeLessThan(20);
    await time.settle(consumer.close());
  },
);

test('without attempts, a batch that fails ends the run, and is not split', async () => {
  const { time, consumer, logged } = await member([numbered(10)]);

  const running = consumer.runInBatches(() => Promise.reject(new Error('a bad row')));

  await expect(time.settle(running)).rejects.toThrow('a bad row');
  expect(logged).toMatchObject([{ event: 'consumer.run.failed', offset: 0, records: 10 }]);
  await time.settle(consumer.close());
});

test('after a RetryLaterError, the whole batch comes again', async () => {
  const { consumer, closeAfter, committed } = await member([numbered(3), numbered(4)]);
  const sizes: number[] = [];

  const running = consumer.runInBatches(
    ({ length }) => {
      if (sizes.push(length) < 3) throw new RetryLaterError('1s');
    },
    { maxWait: 100 },
  );
  await closeAfter(5000, running);

  expect(sizes).toEqual([7, 7, 7]);
  expect(committed()).toEqual([3, 4]);
});

test('a batch has no waiting records of a partition that is paused or has moved', async () => {
  const { coordinator, time, consumer, closeAfter } = await member([numbered(1), numbered(1), numbered(1)]);
  const partitions: number[] = [];
  const running = consumer.runInBatches((records) => partitions.push(...records.map(({ partition }) => partition)), {
    maxWait: '2s',
  });
  await time.advance(500);

  consumer.pause([{ topic: 't', partition: 0 }]);
  coordinator.assign(0, 2);
  await time.advance(5000);
  consumer.resume(consumer.paused());
  await closeAfter(100, running);

  expect(partitions).toEqual([2, 0]);
});

test('records that join a batch of eachBatch respect maxPollBytes', async () => {
  const logs = [['first']];
  const { time, consumer, wait, closeAfter } = await member(logs, { fetchMaxWaitMs: 5, maxPollBytes: 5000 });
  const sizes: number[] = [];
  const running = consumer.run({ eachBatch: ({ records }) => wait(1000).then(() => void sizes.push(records.length)) });

  for (let sent = 0; sent < 6; sent += 1) {
    await time.advance(50);
    logs[0]?.push('x'.repeat(1000));
  }
  await closeAfter(10_000, running);

  expect(sizes).toEqual([1, 2, 2, 2]);
});
