import { startCluster } from 'ottla';
import { expect, test } from 'vitest';

test('orders are stored while a node is down', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const client = await cluster.connect();
  const producer = await client.producer();
  await producer.send({ topic: 'orders', value: '2 apples' });

  await cluster.kill(0);
  const { offset } = await producer.send({ topic: 'orders', value: '3 plums' });

  expect(offset).toBe(1);
}, 60_000);
