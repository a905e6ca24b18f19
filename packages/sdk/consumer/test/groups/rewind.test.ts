/** The offsets that a transaction may commit, and the records that return after its abort. */
import { transactionalReaderOf } from '@ottla/client-core';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

const topicPartition = { topic: 't', partition: 0 };

/** A member that holds the records 0 and 1 of three. Its second partition is empty. */
async function holding() {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c'], []], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ enableAutoCommit: false, maxPollRecords: 2 });
  onTestFinished(() => time.settle(consumer.close()));
  const poll = async () => (await time.settle(consumer.poll(1000))).map(({ offset }) => offset);
  consumer.subscribe(['t'], { revoked: () => undefined });
  await poll();
  return { coordinator, time, consumer, poll, reader: transactionalReaderOf(consumer) };
}

test('records from before an abort cannot be committed until they were read again', async () => {
  const { time, poll, reader } = await holding();

  reader.rewind();
  await time.advance(100);

  expect(() => reader.positions()).toThrow('an abort has rewound the consumer');
  expect(await poll()).toEqual([0, 1]);
  expect(reader.positions().offsets[0]).toMatchObject({ offset: 2 });
});

test('a seek right after an abort takes precedence over the committed offset', async () => {
  const { time, consumer, poll, reader } = await holding();

  reader.rewind();
  consumer.seek(topicPartition, 2);

  expect(reader.positions().offsets).toMatchObject([{ partition: 0, offset: 2 }]);
  await time.advance(100);
  expect(await poll()).toEqual([2]);
});

test('a commit right after an abort stores no offset behind the aborted records', async () => {
  const { coordinator, time, consumer, reader } = await holding();

  reader.rewind();
  await time.settle(consumer.commit());

  expect(coordinator.committed.get(0) ?? 0).toBe(0);
});

test('after a second abort without any commit, the records return from the first one again', async () => {
  const { poll, reader } = await holding();
  for (let aborts = 0; aborts < 2; aborts += 1) {
    expect(await poll()).toEqual([2]);

    reader.rewind();

    expect(await poll()).toEqual([0, 1]);
  }
});

test('a partition that is revoked during an abort returns no more records, and needs no second abort', async () => {
  const { coordinator, time, poll, reader } = await holding();
  coordinator.assign(1);
  await time.advance(100);

  reader.rewind();

  expect(await poll()).toEqual([]);
  expect(reader.positions().offsets).toMatchObject([{ partition: 1 }]);
});

test('a transaction must abort if a partition has moved with only some of its records committed', async () => {
  const { coordinator, time, poll, reader } = await holding();
  reader.positions([{ ...topicPartition, offset: 1 }]).committed();

  coordinator.assign(1);
  await time.advance(100);
  await poll();

  expect(() => reader.positions()).toThrow('has lost its partitions');
  expect(() => reader.positions([{ ...topicPartition, offset: 2 }])).toThrow('has lost its partitions');
});

test('a process that has stood still for longer than its session gets no offsets for a transaction', async () => {
  const { coordinator, time, reader } = await holding();

  time.standStill(coordinator.sessionTimeoutMs + 1);

  expect(() => reader.positions()).toThrow('has lost its partitions');
});

test('a seek does not make the records of a lost partition fit for the next transaction', async () => {
  const { coordinator, time, consumer, reader } = await holding();
  coordinator.fence();
  coordinator.assign(1);
  await time.advance(5000);

  reader.rewind();
  consumer.seek(topicPartition, 2);

  expect(() => reader.positions()).toThrow('an abort has rewound the consumer');
});

test('chosen offsets keep their metadata, and have the id of their topic', async () => {
  const { reader } = await holding();
  const chosen = { ...topicPartition, offset: 1, metadata: 'note' };

  expect(reader.positions([chosen]).offsets).toEqual([{ ...chosen, topicId: 'id' }]);
});

test('chosen offsets are refused if the revoked listener has failed to commit or drop the held records', async () => {
  const { coordinator, time, consumer, poll, reader } = await holding();
  consumer.subscribe(['t'], { revoked: () => Promise.reject(new Error('not saved')) });
  coordinator.assign(1);
  await time.advance(100);

  await expect(poll()).rejects.toThrow('not saved');

  expect(() => reader.positions([{ ...topicPartition, partition: 1, offset: 0 }])).toThrow('has lost its partitions');
});
