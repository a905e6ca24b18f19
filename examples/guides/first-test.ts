import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from 'ottla';
import { Producer } from 'ottla/producer';

await test('orders survive a crash', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using producer = new Producer({ bootstrapServers: cluster.grpcBootstrap });
  await producer.send({ topic: 'orders', value: 'apples' });

  await cluster.kill(0);
  const { offset } = await producer.send({ topic: 'orders', value: 'plums' });

  assert.equal(offset, 1);
});
