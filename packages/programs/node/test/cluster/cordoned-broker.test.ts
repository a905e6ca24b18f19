/** FAULT-913: a new cluster in which one of three brokers is cordoned. The clock is virtual. */
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { createRecordingLogger } from '@ottla/testing';
import { expect, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

test('the first transaction waits, a node logs why, and it gets three replicas when the cordon ends', async () => {
  const logger = createRecordingLogger();
  await using cluster = await startCluster({ brokers: 3, clock: 'virtual', logger });
  const { clock } = cluster;
  const options = { bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform };
  const admin = new Admin(options);
  const producer = new Producer({ ...options, transactionalId: 'first' });
  const broker = { type: 'broker', name: '2' } as const;
  await clock.settle(admin.alterConfigs(broker, [{ name: 'cordoned.log.dirs', operation: 'set', value: '*' }]));

  const starting = producer.initTransactions();
  await clock.advance(5_000);

  expect(logger.events.find(({ event }) => event === 'topic.internal.refused')?.fields).toMatchObject({
    topic: '__transaction_state',
    reason: expect.stringContaining('config unset broker 2 cordoned.log.dirs'),
  });
  await clock.settle(admin.alterConfigs(broker, [{ name: 'cordoned.log.dirs', operation: 'delete' }]));
  await clock.settle(starting);
  const [topic] = await clock.settle(admin.describeTopics(['__transaction_state'], { sizes: false }));
  expect(topic?.partitions[0]?.replicaIds).toHaveLength(3);
  await clock.settle(Promise.all([producer.close(), admin.close()]));
});
