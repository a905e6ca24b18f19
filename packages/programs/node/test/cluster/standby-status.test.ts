/** The status of a site needs the metadata leader, which a node may not reach. The clock is virtual. */
import { Admin } from '@ottla/admin';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

test('another node gives the status of a site while the first is cut off', async () => {
  const cluster = await startCluster({ brokers: 3, clock: 'virtual', seed: 1 });
  onTestFinished(() => cluster.stop());
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });
  await cluster.clock.settle(admin.standby.status());

  for (const node of [0, 1, 2]) {
    cluster.partition([node]);
    await cluster.clock.advance(3_000);
    expect((await cluster.clock.settle(admin.standby.status())).phase).toBe('unpaired');
    cluster.heal();
    await cluster.clock.advance(3_000);
  }

  await cluster.clock.settle(admin.close());
});
