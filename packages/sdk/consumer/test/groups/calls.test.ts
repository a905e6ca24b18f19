/** The calls of a group member: patterns, batches, its identity, chosen offsets, and the warning about a slow handler. */
import { expect, test } from 'vitest';
import { type LoggedEvent, loggerInto } from '../events.ts';
import { VirtualCoordinator } from './virtual-coordinator.ts';

test('subscribe sends a pattern as RE2 syntax, and the member reads the topics that the coordinator finds', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const consumer = coordinator.consumer();

  consumer.subscribe(/t|orders-.*/);

  expect(await coordinator.time.settle(consumer.poll(5000))).toMatchObject([{ topic: 't', value: 'a' }]);
  expect(coordinator.joins[0]).toMatchObject({ topics: [], topicPattern: 't|orders-.*' });
  expect(() => consumer.subscribe(/t/i)).toThrow('the pattern /t/i has flags');
  await coordinator.time.settle(consumer.close());
});

test('run calls eachBatch with successive records of one partition, and commits whole batches', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c'], ['d']], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  const batches: string[] = [];
  consumer.subscribe(['t']);

  const running = consumer.run({
    eachBatch: ({ topic, partition, records }) => {
      if (partition === 1) throw new Error('no stock');
      batches.push(`${topic}-${partition}: ${records.map(({ value }) => value).join(' ')}`);
    },
  });
  await expect(time.settle(running)).rejects.toThrow('no stock');
  await time.settle(consumer.close());

  expect(batches).toEqual(['t-0: a b c']);
  expect([coordinator.committed.get(0), coordinator.committed.get(1)]).toEqual([3, 0]);
});

test('groupMetadata has the identity with which the member commits', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ groupInstanceId: 'one' });
  const outside = consumer.groupMetadata();
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));

  const inside = consumer.groupMetadata();
  await time.settle(consumer.commit());

  expect(outside).toEqual({ groupId: 'g', memberId: '', generationId: -1, groupInstanceId: 'one' });
  const { memberId } = coordinator.joins[0]!;
  expect(inside).toEqual({ groupId: 'g', memberId, generationId: 1, groupInstanceId: 'one' });
  expect(coordinator.commits[0]).toMatchObject({ groupId: 'g', memberId, memberEpoch: 1, instanceId: 'one' });
  await time.settle(consumer.close());
});

test('commit with offsets commits exactly these, and no lower one follows when the consumer closes', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ maxPollRecords: 1 });
  const topicPartition = { topic: 't', partition: 0 };
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));

  await time.settle(consumer.commit([{ ...topicPartition, offset: 2, metadata: 'up to b' }]));
  const [committed] = await time.settle(consumer.committed([topicPartition]));
  await time.settle(consumer.poll(5000));
  await time.settle(consumer.close());

  expect(committed).toMatchObject({ ...topicPartition, offset: 2 });
  const commits = coordinator.commits.map(({ offsets }) => offsets);
  expect(commits).toMatchObject([[{ offset: 0 }], [{ offset: 2, metadata: 'up to b' }]]);
});

test('a group commits the start of a partition without records, so that a later member with latest skips nothing', async () => {
  const coordinator = await VirtualCoordinator.start([['a'], []], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ autoOffsetReset: 'earliest' });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(5000));

  await time.settle(consumer.close());

  expect(coordinator.committed.get(1)).toBe(0);
});

test('a handler that needs two thirds of maxPollIntervalMs is reported once, and keeps its partition', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { nodes, time } = coordinator;
  const events: LoggedEvent[] = [];
  const consumer = coordinator.consumer({ maxPollIntervalMs: 3000, logger: loggerInto(events) });
  consumer.subscribe(['t']);

  void consumer.run({
    eachRecord: () =>
      new Promise<void>((resolve) => {
        nodes.platform.timers.after(2500, resolve);
      }),
  });
  await time.advance(10_000);
  await time.settle(consumer.close());

  const about = events.filter(([event]) => event.startsWith('consumer.handler.'));
  expect(about).toEqual([
    ['consumer.handler.slow', { group: 'g', maxPollIntervalMs: 3000, forMs: expect.any(Number) }],
  ]);
  expect(about[0]?.[1]?.['forMs']).toBeGreaterThanOrEqual(2000);
  expect(coordinator.committed.get(0)).toBe(1);
});

test('offsets of assigned partitions without new records are committed again, so they do not expire', async () => {
  const coordinator = await VirtualCoordinator.start([['a'], ['b']], []);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ fetchMaxWaitMs: 600_000, autoCommitIntervalMs: 600_000 });
  const [first, second] = [0, 1].map((partition) => ({ topic: 't', partition }));
  consumer.assign([first!]);
  await time.settle(consumer.poll(1000));
  consumer.assign([second!]);
  await time.settle(consumer.poll(1000));
  await time.settle(consumer.commit());
  const before = coordinator.commits.length;

  // Meanwhile another consumer continues with the first partition.
  coordinator.committed.set(0, 9);
  await time.advance(2.5 * 3_600_000);

  expect(coordinator.commits.slice(before).map(({ offsets }) => offsets)).toMatchObject([
    [{ partition: 1, offset: 1 }],
    [{ partition: 1, offset: 1 }],
  ]);
  expect(coordinator.committed.get(0)).toBe(9);
  await time.settle(consumer.close());
});
