/** Moves of replicas while another node is out of service. */
import { Admin } from '@ottla/admin';
import { expect, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

test('a decommission ends although another replica of its partitions is on a dead node', async () => {
  await using cluster = await startCluster({ brokers: 5, metadataNodes: 3, clock: 'virtual' });
  const { clock } = cluster;
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });
  await clock.settle(admin.createTopics([{ name: 't', partitions: 5, replicationFactor: 3 }]));
  const partitions = async () =>
    (await clock.settle(admin.describeTopics(['t'], { sizes: false })))[0]?.partitions ?? [];
  const shared = (await partitions()).filter(({ replicaIds }) => replicaIds.includes(4) && replicaIds.includes(5));
  await cluster.kill(4);
  await clock.advance(15_000);

  await clock.settle(admin.moves.run({ kind: 'decommission', nodeId: 4 }));

  expect(shared.length).toBeGreaterThan(0);
  for (const { replicaIds, inSyncReplicaIds } of await partitions()) {
    expect(replicaIds).toHaveLength(3);
    expect(replicaIds).not.toContain(4);
    expect([...inSyncReplicaIds].sort()).toEqual(replicaIds.filter((id) => id !== 5).sort());
  }
  await clock.settle(admin.close());
});
