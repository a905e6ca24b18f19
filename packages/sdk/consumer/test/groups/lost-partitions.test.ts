/** Offsets of partitions that have moved: a late commit never puts an older offset over that of the next member. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

test('a commit that is repeated after the member was fenced does not replace the offset of the next member', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ maxPollRecords: 1, enableAutoCommit: false });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));
  coordinator.commitRefusal = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };
  const outcome = consumer.commit().then(
    () => 'committed',
    (error: unknown) => error,
  );
  await time.advance(100);

  // Meanwhile the session ends, another member reads the partition to its end, and this one joins again.
  coordinator.fence();
  coordinator.committed.set(0, 3);
  await time.advance(1000);
  coordinator.commitRefusal = undefined;

  expect(await time.settle(outcome)).toMatchObject({ kafkaError: 'UNKNOWN_MEMBER_ID' });
  expect(coordinator.committed.get(0)).toBe(3);
  await time.settle(consumer.close());
});

test('commit rejects if the member has lost the partition of a returned record, and commits the others', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ enableAutoCommit: false });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));

  coordinator.fence();
  await time.advance(1000);
  const rejected = consumer.commit();

  await expect(time.settle(rejected)).rejects.toMatchObject({ kafkaError: 'UNKNOWN_MEMBER_ID' });
  expect(coordinator.committed.get(0)).toBe(0);
  expect(await time.settle(consumer.poll(5000))).toMatchObject([{ value: 'a' }]);
  await time.settle(consumer.commit());
  expect(coordinator.committed.get(0)).toBe(1);
  await time.settle(consumer.close());
});

test('commit rejects if the member loses the partition while an earlier commit is in flight', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ enableAutoCommit: false });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));
  coordinator.commitRefusal = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };
  const outcomes = Promise.allSettled([consumer.commit([{ topic: 't', partition: 0, offset: 1 }]), consumer.commit()]);
  await time.advance(100);

  coordinator.fence();
  await time.advance(1000);
  coordinator.commitRefusal = undefined;

  const lost = { status: 'rejected', reason: { kafkaError: 'UNKNOWN_MEMBER_ID' } };
  expect(await time.settle(outcomes)).toMatchObject([lost, lost]);
  expect(coordinator.committed.size).toBe(0);
  await time.settle(consumer.close());
});

test('a handler that commits its record after the member has lost the partition does not replace the offset of the next member', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b'], ['c']], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ enableAutoCommit: false });
  const outcomes: unknown[] = [];
  consumer.subscribe(['t']);
  void consumer.run({
    eachRecord: async ({ topic, partition, offset }) => {
      await new Promise<void>((resolve) => void time.timers.after(3000, resolve));
      const committing = consumer.commit([{ topic, partition, offset: offset + 1 }]);
      outcomes.push(await committing.catch((error: unknown) => error));
    },
  });
  await time.advance(1000);

  // Another member reads the partition to its end, and this one has joined again.
  coordinator.fence();
  coordinator.assign(1);
  coordinator.committed.set(0, 2);
  await time.advance(8000);

  expect(outcomes).toMatchObject([{ kafkaError: 'UNKNOWN_MEMBER_ID' }, undefined]);
  expect([...coordinator.committed]).toEqual([
    [0, 2],
    [1, 1],
  ]);
  await time.settle(consumer.close());
});

test('the start of a partition that was added is committed at once, so the next member skips no record', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { nodes, time } = coordinator;
  const first = coordinator.consumer({ autoOffsetReset: 'latest' });
  first.subscribe(['t']);
  await time.settle(first.poll(1000));

  nodes.logs = [['a'], ['b']];
  coordinator.assign(0, 1);
  const records = await time.settle(first.poll(5000));

  expect(records).toMatchObject([{ partition: 1, value: 'b' }]);
  expect(coordinator.committed.get(1)).toBe(0);
  await time.settle(first.close());
});

test('a member that joins after partitions were added reads these from their first record', async () => {
  const coordinator = await VirtualCoordinator.start([['a'], ['b']], [0, 1]);
  const { time } = coordinator;
  coordinator.addedFrom = 1;
  const late = coordinator.consumer({ autoOffsetReset: 'latest' });
  late.subscribe(['t']);

  expect(await time.settle(late.poll(5000))).toMatchObject([{ partition: 1, value: 'b' }]);
  await time.settle(late.close());
});

test('a member that gets no response returns no records after the session timeout of the node, if that is the shorter one', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b']], [0]);
  const { time } = coordinator;
  coordinator.sessionTimeoutMs = 6000;
  const consumer = coordinator.consumer({ maxPollRecords: 1, sessionTimeoutMs: 60_000 });
  const lost: number[] = [];
  consumer.subscribe(['t'], { lost: (partitions) => void lost.push(partitions.length) });
  const first = await time.settle(consumer.poll(5000));

  coordinator.isSilent = true;
  await time.advance(7000);

  expect(first).toMatchObject([{ value: 'a' }]);
  expect(await time.settle(consumer.poll(0))).toEqual([]);
  expect(lost).toEqual([1]);
  await time.settle(consumer.close());
});

test('a member whose committed offset was deleted commits where it continues, so the next one skips no record', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { nodes, time } = coordinator;
  coordinator.committed.set(0, 0);
  nodes.logStartOffset = 2;
  const first = coordinator.consumer({ autoOffsetReset: 'latest' });
  first.subscribe(['t']);
  await time.settle(first.poll(10_000));

  nodes.logs = [['a', 'b', 'c', 'd']];
  const interrupted = await time.settle(first.poll(1000));
  const second = coordinator.consumer({ autoOffsetReset: 'latest' });
  second.assign([{ topic: 't', partition: 0 }]);

  expect(interrupted).toMatchObject([{ value: 'd' }]);
  expect(await time.settle(second.poll(1000))).toMatchObject([{ value: 'd' }]);
  await time.settle(Promise.all([first.close(), second.close()]));
});

test('a position that seekToEnd finds is not committed before the records in front of it are finished', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ maxPollRecords: 1 });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(1000));

  consumer.seekToEnd();
  await time.advance(10_000);
  const before = coordinator.committed.get(0);
  await time.settle(consumer.poll(10_000));

  expect([before, coordinator.committed.get(0)]).toEqual([0, 3]);
  await time.settle(consumer.close());
});

test('a position that is found after the partition has moved does not replace the offset of the next member', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { nodes, time } = coordinator;
  coordinator.committed.set(0, 0);
  nodes.logStartOffset = 2;
  nodes.lookUpMs = 3000;
  const consumer = coordinator.consumer({ autoOffsetReset: 'latest' });
  consumer.subscribe(['t']);
  await time.advance(2000);

  // The consumer is searching for the end of the log. The next member finds it first, and reads on.
  coordinator.assign();
  await time.advance(500);
  coordinator.committed.set(0, 5);
  await time.advance(10_000);

  expect(coordinator.committed.get(0)).toBe(5);
  await time.settle(consumer.close());
});

test('a partition moves only after the commits in flight are done, also if the application commits itself', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b']], [0]);
  const { time } = coordinator;
  const isHeld = (): boolean => coordinator.joins.at(-1)?.partitions.length === 1;
  const consumer = coordinator.consumer({ maxPollRecords: 1, enableAutoCommit: false });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));
  await time.advance(1500);
  const before = isHeld();
  coordinator.commitRefusal = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };
  const committing = consumer.commit();

  coordinator.assign();
  await time.advance(3000);
  const during = isHeld();
  coordinator.commitRefusal = undefined;
  await time.settle(committing);
  await time.advance(3000);

  expect([before, during, isHeld()]).toEqual([true, true, false]);
  expect(coordinator.committed.get(0)).toBe(1);
  await time.settle(consumer.close());
});

test('a member that is fenced while a handler delays a release returns no more records, and joins again at once', async () => {
  const coordinator = await VirtualCoordinator.start([['stuck'], ['b']], [0, 1]);
  const { nodes, time } = coordinator;
  const consumer = coordinator.consumer({ requestTimeoutMs: 1000 });
  const values: (string | null)[] = [];
  const lost: number[] = [];
  consumer.subscribe(['t'], { lost: (partitions) => void lost.push(...partitions.map(({ partition }) => partition)) });
  void consumer.run({
    concurrency: 2,
    eachRecord: ({ value }) => {
      values.push(value);
      return value === 'stuck' ? new Promise(() => undefined) : undefined;
    },
  });
  await time.advance(1000);
  coordinator.assign(1);
  await time.advance(1000);

  coordinator.fence();
  coordinator.isSilent = true;
  nodes.logs = [['stuck'], ['b', 'c']];
  await time.advance(3000);

  expect(values).toEqual(['stuck', 'b']);
  expect(lost).toEqual([0, 1]);
  expect(coordinator.joins.at(-1)).toMatchObject({ memberEpoch: 0, partitions: [] });
  await time.settle(consumer.close());
});

test('a commit that is repeated after a partition has moved leaves out its offset', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b'], ['c']], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ autoCommitIntervalMs: 400, requestTimeoutMs: 1000 });
  consumer.subscribe(['t']);
  void consumer.run({ eachRecord: () => undefined });
  await time.advance(300);
  coordinator.commitRefusal = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };

  // The last commit of the partition fails, while others wait behind it.
  await time.advance(2000);
  coordinator.assign(1);
  while (coordinator.joins.at(-1)?.partitions[0]?.partitions.length !== 1) await time.advance(1);
  coordinator.committed.set(0, 5);
  coordinator.commitRefusal = undefined;
  await time.advance(5000);

  expect([...coordinator.committed]).toEqual([
    [0, 5],
    [1, 1],
  ]);
  await time.settle(consumer.close());
});
