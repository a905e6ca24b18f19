/** Wall-clock timers and backlogs, on one node with a virtual clock. */
import { expect, test } from 'vitest';
import { Topology } from '../src/index.ts';
import { cluster, create, pause, producer, readAll, settle, started, useCluster } from './virtual-cluster.ts';

useCluster();

function unpaidOrders(topic: string, deadlineMs: number): Topology {
  const topology = new Topology();
  const input = topology.stream(topic);
  (topic === 'repartitioned' ? input.selectKey((key) => key) : input)
    .process<string, string>({
      name: 'deadlines',
      record: (key, value, context) => {
        if (value === 'paid') context.cancelWallTimer(key!, deadlineMs);
        if (value === 'new') context.setWallTimer(key!, deadlineMs);
      },
      wallTimer: (key, context) => context.forward(key, 'unpaid'),
    })
    .to(`${topic}-out`);
  return topology;
}

test.each(['direct', 'repartitioned'])(
  'payments in the backlog of a restart cancel their timers: %s',
  async (topic) => {
    await create(2, topic);
    const write = (count: number, value: string): Promise<unknown> =>
      settle(producer.sendMany(Array.from({ length: count }, (_, order) => ({ topic, key: `${order}`, value }))));
    const topology = unpaidOrders(topic, cluster.clientPlatform.clock.wallMs() + 20_000);
    await write(101, 'new');
    await settle((await started(topology, topic)).close());
    await write(3_000, 'viewed');
    await write(100, 'paid');
    await pause(20_000);

    await started(topology, topic);
    await pause(1_000);

    expect(await readAll(`${topic}-out`)).toEqual(['100=unpaid']);
  },
);

test('a timer fires although its input is never quiet', async () => {
  await create(1, 'busy', 'busy-out');
  const streams = await started(unpaidOrders('busy', cluster.clientPlatform.clock.wallMs()), 'busy');

  for (let count = 0; count < 50; count += 1) {
    await settle(producer.send({ topic: 'busy', key: 'a', value: count === 0 ? 'new' : 'viewed' }));
    await pause(20);
  }

  expect(streams.metrics().written).toBe(1);
});
