/** A consumer behind transactional producers, and as the input of one. */
import { transactionalReaderOf } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { batch, concat, marker } from '../batches.ts';
import { VirtualCoordinator } from './virtual-coordinator.ts';

const topicPartition = { topic: 't', partition: 0 };

async function member(logs: readonly (readonly string[])[], autoOffsetReset: 'earliest' | 'latest' = 'earliest') {
  const coordinator = await VirtualCoordinator.start(logs, [...logs.keys()]);
  const consumer = coordinator.consumer({ enableAutoCommit: false, autoOffsetReset });
  consumer.subscribe(['t']);
  return { coordinator, time: coordinator.time, consumer, reader: transactionalReaderOf(consumer) };
}

test('read_committed drops aborted records and markers, and the committed offset passes them', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'commit', 'x', 'y', 'abort']], [0]);
  const { time, nodes } = coordinator;
  const ofSeven = { producerId: 7, transactional: true };
  nodes.stored = () => ({
    batches: concat(
      batch(0, ['a'], ofSeven),
      marker(1, 'commit', 7),
      batch(2, ['x', 'y'], ofSeven),
      marker(4, 'abort', 7),
    ),
    abortedTransactions: [{ producerId: 7, firstOffset: 2 }],
  });
  const consumer = coordinator.consumer({ isolationLevel: 'read_committed' });
  const values: (string | null)[] = [];
  consumer.subscribe(['t']);

  void consumer.run({ eachRecord: ({ value }) => void values.push(value) });
  await time.advance(6000);

  expect([values, consumer.positionNow(topicPartition), coordinator.committed.get(0)]).toEqual([['a'], 5, 5]);
  await time.settle(consumer.close());
});

test('the positions contain the batch of the running handler, and no later one', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const consumer = coordinator.consumer({ enableAutoCommit: false, maxPollRecords: 2 });
  const sent: unknown[] = [];
  consumer.subscribe(['t']);

  void consumer.run({
    eachBatch: async () => {
      await new Promise<void>((resolve) => void coordinator.time.timers.after(100, resolve));
      const positions = transactionalReaderOf(consumer).positions();
      sent.push([positions.member(), ...positions.offsets]);
    },
  });
  await coordinator.time.advance(1000);

  const identity = { groupId: 'g', generationId: 1, memberId: coordinator.joins[0]?.memberId };
  expect(sent).toMatchObject(
    [2, 3].map((offset) => [identity, { ...topicPartition, topicId: 'id', offset, leaderEpoch: 3 }]),
  );
  await coordinator.time.settle(consumer.close());
});

test('rewind returns to the committed offset, or to the first position if there is none', async () => {
  const { coordinator, time, consumer, reader } = await member([['a'], ['b']], 'latest');
  await time.advance(1000);
  coordinator.nodes.logs = [
    ['a', 'c', 'd'],
    ['b', 'e'],
  ];
  await time.advance(1000);
  await time.settle(consumer.poll(0));
  coordinator.committed.set(0, 2);

  reader.rewind();
  await time.advance(1000);

  expect((await consumer.poll(0)).map(({ value }) => value).sort()).toEqual(['d', 'e']);
  await time.settle(consumer.close());
});

test('a transaction must abort if a partition has moved away with received records', async () => {
  const { coordinator, time, consumer, reader } = await member([['a'], []]);
  await time.settle(consumer.poll(1000));
  const before = reader.positions();

  coordinator.assign(1);
  await time.settle(consumer.poll(1000));

  expect(() => before.member()).toThrow('has lost its partitions');
  expect(() => reader.positions()).toThrow('has lost its partitions');
  reader.rewind();
  await time.advance(1000);
  expect(reader.positions().offsets).toMatchObject([{ partition: 1, offset: 0 }]);
  await time.settle(consumer.close());
});

test('chosen offsets are refused if their partition was lost and assigned again meanwhile', async () => {
  const { coordinator, time, consumer, reader } = await member([['a']]);
  consumer.subscribe(['t'], { revoked: () => undefined });
  await time.settle(consumer.poll(1000));

  coordinator.fence();
  await time.advance(5000);

  expect(consumer.assignment()).toEqual([topicPartition]);
  expect(() => reader.positions([{ ...topicPartition, offset: 1 }])).toThrow('has lost its partitions');
  reader.rewind();
  await time.settle(consumer.poll(1000));
  expect(reader.positions([{ ...topicPartition, offset: 1 }]).offsets).toMatchObject([{ offset: 1 }]);
  await time.settle(consumer.close());
});

test.each([
  ['accepted after its listener', { revoked: () => undefined }, 'accepted'],
  ['refused without a listener', {}, 'has lost its partitions'],
])('if a partition with held records is revoked, chosen offsets are %s', async (_, listener, result) => {
  const { coordinator, time, consumer, reader } = await member([['a'], []]);
  consumer.subscribe(['t'], listener);
  await time.settle(consumer.poll(1000));

  coordinator.assign(1);
  await time.settle(consumer.poll(1000));

  const sent = Promise.resolve().then(() => reader.positions([{ ...topicPartition, partition: 1, offset: 0 }]));
  expect(await sent.then(() => 'accepted', String)).toContain(result);
  await time.settle(consumer.close());
});

test('a partition whose records were committed in a transaction moves without an abort', async () => {
  const { coordinator, time, consumer, reader } = await member([['a'], []]);
  await time.settle(consumer.poll(1000));
  reader.positions().committed();

  coordinator.assign(1);
  await time.settle(consumer.poll(1000));

  expect(reader.positions().offsets).toMatchObject([{ partition: 1 }]);
  await time.settle(consumer.close());
});

test.each([
  [true, 'b'],
  [false, 'a'],
])('after a loop was left, and a transaction has committed its record (%s), %s follows', async (commits, next) => {
  const { time, consumer, reader } = await member([['a', 'b']]);
  const first = async (): Promise<unknown> => {
    for await (const { value } of consumer) return value;
    return undefined;
  };
  await time.settle(first());

  const positions = reader.positions();
  if (commits) positions.committed();

  expect([positions.offsets[0]?.offset, await time.settle(first())]).toEqual([1, next]);
  await time.settle(consumer.close());
});

test('a handler that fails after its transaction has committed does not get its record again', async () => {
  const { time, consumer, reader } = await member([['a', 'b']]);
  const eachRecord = (): void => {
    reader.positions().committed();
    throw new Error('after the commit');
  };

  expect(await time.settle(consumer.run({ eachRecord }).catch(String))).toContain('after the commit');

  expect(await time.settle(consumer.poll(1000))).toMatchObject([{ value: 'b' }]);
  await time.settle(consumer.close());
});

test('a handler that fails after a transaction has committed a part of its batch gets only the rest again', async () => {
  const { time, consumer, reader } = await member([['a', 'b', 'c']]);
  const eachBatch = (): void => {
    reader.positions([{ ...topicPartition, offset: 2 }]).committed();
    throw new Error('between two transactions');
  };

  await expect(time.settle(consumer.run({ eachBatch }))).rejects.toThrow('between two transactions');

  expect((await time.settle(consumer.poll(1000))).map(({ value }) => value)).toEqual(['c']);
  await time.settle(consumer.close());
});

test('a consumer that commits by itself, or runs several handlers, is refused', async () => {
  const { coordinator, time, consumer, reader } = await member([['a']]);
  void consumer.run({ concurrency: 2, eachRecord: () => undefined });

  expect(() => reader.positions()).toThrow('run with concurrency 1');
  expect(() => transactionalReaderOf(coordinator.consumer())).toThrow('enableAutoCommit: false');
  await time.settle(consumer.close());
});

test('a run in the order of keys is refused, because a record can overtake the offset of its partition', async () => {
  const { time, consumer, reader } = await member([['a']]);
  void consumer.run({ orderBy: 'key', eachRecord: () => undefined });

  expect(() => reader.positions()).toThrow("orderBy 'partition'");
  await time.settle(consumer.close());
});
