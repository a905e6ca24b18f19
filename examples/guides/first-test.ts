import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from 'ottla';

await test('orders survive a crash', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const client = await cluster.connect();
  const producer = await client.producer();
  await producer.send({ topic: 'orders', value: 'apples' });

  await cluster.kill(0);
  const { offset } = await producer.send({ topic: 'orders', value: 'plums' });

  assert.equal(offset, 1);
});
