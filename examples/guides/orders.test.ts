import { startCluster } from 'ottla';
import { expect, test } from 'vitest';

test('an order is stored', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const client = await cluster.connect();
  const producer = await client.producer();

  const { offset } = await producer.send({ topic: 'orders', key: 'alice', value: '2 apples' });

  expect(offset).toBe(0);
});
