/** Admin calls that need the metadata leader, which the first node may not reach. The clock is virtual. */
import { Admin } from '@ottla/admin';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

// The cluster has no pair, so a node that reaches the leader refuses the promotion with that reason.
const calls: [string, (admin: Admin) => Promise<unknown>, RegExp][] = [
  ['the status of a site', async (admin) => (await admin.standby.status()).phase, /^unpaired$/],
  ['a promotion', (admin) => admin.standby.promote(), /not paired/],
];

test.each(calls)('another node responds to %s while the first is cut off', async (_name, call, expected) => {
  const cluster = await startCluster({ brokers: 3, clock: 'virtual', seed: 1 });
  onTestFinished(() => cluster.stop());
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });
  await cluster.clock.settle(admin.standby.status());

  for (const node of [0, 1, 2]) {
    cluster.partition([node]);
    await cluster.clock.advance(3_000);
    expect(await cluster.clock.settle(call(admin).catch(String))).toMatch(expected);
    cluster.heal();
    await cluster.clock.advance(3_000);
  }

  await cluster.clock.settle(admin.close());
});
