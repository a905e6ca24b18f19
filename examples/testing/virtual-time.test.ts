/** A Vitest test: an order survives the death of the node that stored it. A virtual clock lets no real time pass. */
import { startCluster } from 'ottla';
import { expect, test } from 'vitest';

test('an order is stored although a node dies', async () => {
  await using cluster = await startCluster({ brokers: 3, clock: 'virtual' });
  const { clock } = cluster;
  const client = await cluster.connect();
  const producer = await client.producer();
  const { partition } = await clock.settle(producer.send({ topic: 'orders', value: '2 apples' }));

  await cluster.kill(0);
  const { offset } = await clock.settle(producer.send({ topic: 'orders', partition, value: '3 plums' }));

  expect(offset).toBe(1);
});
