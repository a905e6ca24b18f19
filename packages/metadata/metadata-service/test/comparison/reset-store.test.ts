import { nodeCrc32c } from '@ottla/platform-node';
import type { EntryId, NodeId } from '@ottla/raft-core';
import { resetStore } from '@ottla/raft-node';
import { expect, test } from 'vitest';
import { readStoredMetadata } from '../../src/index.ts';
import { ServiceCluster } from '../quorum/service-cluster.ts';

test('a reset store keeps its voters, uses no term twice, and its old content stays readable', async () => {
  const cluster = await ServiceCluster.started({ initialVoters: [1, 2, 3] });
  await cluster.submit(await cluster.leader(), { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  await cluster.agreed();
  const { term, lastIndex } = cluster.log(3).node.status();
  await cluster.stop(3);
  const owner = { clusterId: 'cluster-a', nodeId: 3 as NodeId };
  const store = { stores: cluster.member(3).stores, crc32c: nodeCrc32c };
  const remembered: EntryId[] = [];
  const rememberLast = (last: EntryId): Promise<void> => Promise.resolve(void remembered.push(last));

  await resetStore({ ...store, owner, path: '/metadata', asidePath: '/aside', rememberLast });
  cluster.isolate(3);
  await cluster.start(3);

  expect(remembered).toEqual([{ index: lastIndex, term }]);
  expect(cluster.log(3).node.status()).toMatchObject({
    term: term + 1,
    lastIndex: 0,
    membership: { voters: [1, 2, 3] },
  });
  expect(await readStoredMetadata({ ...store, ...owner, path: '/aside' })).toMatchObject({ position: lastIndex });
  cluster.heal();
  await cluster.agreed();
});
