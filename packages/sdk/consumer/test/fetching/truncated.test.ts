/**
 * FAULT-134: an unclean election truncated the log, and new records have the offsets of lost ones. With the leader epoch of the last
 * record (KIP-320), readers and groups notice it, and skip none of the new records.
 */
import { expect, test } from 'vitest';
import { Consumer, type ConsumerOptions, serdes } from '../../src/index.ts';
import { type LoggedEvent, loggerInto } from '../events.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';
import { VirtualNodes } from '../virtual-nodes.ts';

type Text = string | null;

const topicPartition = { topic: 't', partition: 0 };

async function start(options: ConsumerOptions<Text, Text> = {}) {
  const nodes = new VirtualNodes([['a', 'b', 'c']]);
  await nodes.start();
  const { time } = nodes.platform;
  const events: LoggedEvent[] = [];
  const consumer = new Consumer<Text, Text>({
    bootstrapServers: nodes.bootstrapServers,
    platform: nodes.platform,
    logger: loggerInto(events),
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.string,
    ...options,
  });
  consumer.assign([topicPartition]);
  const read = async (): Promise<Text[]> => (await time.settle(consumer.poll(5_000))).map(({ value }) => value);
  return { nodes, consumer, time, read, events };
}

test.each(['earliest', 'latest'] as const)(
  'with %s, the consumer continues at the first new record, and reports it',
  async (autoOffsetReset) => {
    const { nodes, consumer, read, events } = await start({ autoOffsetReset });
    consumer.seek(topicPartition, 0);
    expect(await read()).toEqual(['a', 'b', 'c']);

    nodes.electUnclean(1, ['new b', 'new c', 'new d']);

    expect(await read()).toEqual(['new b', 'new c', 'new d']);
    expect(events.filter(([event]) => event === 'consumer.log.truncated')).toEqual([
      ['consumer.log.truncated', { ...topicPartition, position: 3, continuesAt: 1 }],
    ]);
    await consumer.close();
  },
);

test('buffered records that are lost are not returned', async () => {
  const { nodes, consumer, time, read, events } = await start({ maxPollRecords: 1 });
  expect(await read()).toEqual(['a']);

  nodes.electUnclean(2, ['new c']);
  await time.advance(2_000);

  expect([await read(), await read()]).toEqual([['b'], ['new c']]);
  expect(events.filter(([event]) => event === 'consumer.log.truncated')).toEqual([]);
  await consumer.close();
});

test('with none, each poll fails until a seek', async () => {
  const { nodes, consumer, time, read } = await start({ autoOffsetReset: 'none' });
  consumer.seek(topicPartition, 0);
  expect(await read()).toEqual(['a', 'b', 'c']);

  nodes.electUnclean(1, ['new b', 'new c', 'new d']);

  for (const _ of [1, 2])
    await expect(time.settle(consumer.poll(5_000))).rejects.toMatchObject({
      code: 'offsetOutOfRange',
      offset: 3,
      message: expect.stringContaining('the records from offset 1 to 2 that were read are lost'),
    });
  consumer.seek(topicPartition, 1);
  expect(await read()).toEqual(['new b', 'new c', 'new d']);
  await consumer.close();
});

test('the next member of a group notices that the log was truncated below the committed offset', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { nodes, time } = coordinator;
  const first = coordinator.consumer();
  first.subscribe(['t']);
  await time.settle(first.poll(5_000));
  await time.settle(first.commit());
  await time.settle(first.close());
  const committed = [coordinator.committed.get(0), coordinator.committedEpochs.get(0)];

  nodes.electUnclean(1, ['new b', 'new c', 'new d']);
  const next = coordinator.consumer();
  next.subscribe(['t']);
  const records = await time.settle(next.poll(5_000));
  await time.settle(next.commit());

  expect(committed).toEqual([3, 3]);
  expect(records.map(({ offset, value }) => [offset, value])).toEqual([
    [1, 'new b'],
    [2, 'new c'],
    [3, 'new d'],
  ]);
  expect([coordinator.committed.get(0), coordinator.committedEpochs.get(0)]).toEqual([4, 4]);
  await time.settle(next.close());
});

test('offsets that a program chooses are committed with the leader epochs of their records', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  consumer.subscribe(['t']);
  const [record] = await time.settle(consumer.poll(5_000));

  await time.settle(consumer.commit([{ ...topicPartition, offset: 1, leaderEpoch: record?.leaderEpoch }]));

  expect(await time.settle(consumer.committed([topicPartition]))).toEqual([
    { ...topicPartition, offset: 1, metadata: '', leaderEpoch: 3 },
  ]);
  await time.settle(consumer.close());
});
