import { startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test } from 'vitest';
import { Consumer, LastRecords } from '../src/index.ts';

test('markers and aborted records are not counted among the last records', async () => {
  const cluster = await startCluster({
    brokers: 1,
    clock: 'virtual',
    settings: { 'transaction.state.log.num.partitions': '1' },
  });
  onTestFinished(() => cluster.stop());
  const client = { bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform };
  const producer = new Producer({ ...client, transactionalId: 'writer' });
  const consumer = new Consumer({ ...client, isolationLevel: 'read_committed' });
  const lastRecords = new LastRecords(consumer);
  const range = { topic: 't', partition: 0, startOffset: 0, endOffset: 12 };
  const starts: number[] = [];
  const story = async (): Promise<void> => {
    await producer.initTransactions();
    for (const end of ['abort', 'commit', 'commit', 'abort', 'commit', 'abort'] as const) {
      const transaction = await producer.beginTransaction();
      await producer.send({ topic: 't', partition: 0, value: end });
      await transaction[end]();
    }
    for (const count of [1, 2, 3, 4, 20]) starts.push(await lastRecords.startOf(range, count, () => false));
    await expect(lastRecords.startOf(range, 1, () => true)).rejects.toThrow('not read in time');
    await Promise.all([producer.close(), consumer.close()]);
  };

  await cluster.clock.settle(story());

  expect(starts).toEqual([8, 4, 2, 2, 0]);
});
