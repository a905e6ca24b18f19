/** Retention counts from the arrival of records in their partition, also on a replica that copies them later. */
import { expect, test } from 'vitest';
import { TieredCluster } from '../tiers/tiered-cluster.ts';

test('imported records stay for one retention, also if a replica that has copied them late takes over', async () => {
  const world = await TieredCluster.started();
  await world.create('t', { 'retention.ms': '60000' });
  const leaderId = world.leader('t').state.leader;
  const [late, other] = [1, 2, 3].filter((id) => id !== leaderId) as [number, number];
  world.machine(late).kill();
  await world.write('t', 5, { timestampMs: 1000 });
  await world.pass(30_000);
  await world.settle(world.machine(late).start());
  await world.until(() => world.leader('t').state.isr.length === 3);
  await world.settle(world.machine(other).stop());
  await world.settle(world.machine(leaderId).stop());
  await world.settle(world.machine(other).start());
  await world.pass(10_000);
  const { state, log } = world.leader('t');
  expect([state.leader, log.startOffset]).toEqual([late, 0]);

  await world.pass(25_000);

  expect(log.startOffset).toBe(5);
});
