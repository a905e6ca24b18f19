/** Groups whose coordinator does not respond. */
import { defaultClientPlatform } from '@ottla/client-core';
import { clusterService, createMemoryRpc, groupsService, serveUnary } from '@ottla/rpc';
import { createVirtualPlatform } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.ts';

const listening = {
  messageBytesMax: 10_000_000,
  streamsPerConnectionMax: 100,
  connectionsMax: 100,
  healthAndReflection: false,
};

test('the error names the group, not only the partition of its coordinator', async () => {
  const { compression, crc32c } = defaultClientPlatform();
  const platform = createVirtualPlatform(1, {
    rpc: ({ timers }) => createMemoryRpc({ timers }),
    compression,
    crc32c,
  });
  const replicas = { replicaIds: [2], inSyncReplicaIds: [2], offlineReplicaIds: [2] };
  const offsets = { name: '__consumer_offsets', topicId: 'id', internal: true };
  await platform.rpc.listen({ host: 'one', port: 9093, ...listening }, [
    serveUnary(clusterService.getMetadata, () => ({
      clusterId: 'c',
      controllerId: 1,
      version: '0.11.0',
      nodes: [{ id: 1, host: 'one', port: 9093, rack: '' }],
      topics: [{ ...offsets, partitions: [{ partition: 0, leaderId: -1, leaderEpoch: 3, ...replicas }] }],
    })),
    serveUnary(groupsService.findCoordinators, ({ groupIds }) => ({
      coordinators: groupIds.map((groupId) => ({ groupId, nodeId: -1, partition: 0 })),
    })),
  ]);
  const admin = new Admin({ bootstrapServers: 'one:9093', platform });

  const describing = admin.describeGroups(['billing']);

  await expect(platform.time.settle(describing)).rejects.toThrow(
    /^describe group billing: no response within 10000 ms: /,
  );
  await admin.close();
});
