import { expect, test } from 'vitest';
import { checkFaultTolerance, type ToleranceFacts } from '../src/doctor/check-fault-tolerance.ts';
import type { TopicDescription } from '../src/types.ts';

function orders(replicaIds: number[], minInsync: number, inSyncReplicaIds = replicaIds): TopicDescription[] {
  const configs = new Map([['min.insync.replicas', String(minInsync)]]);
  const partitions = [{ partition: 0, replicaIds, inSyncReplicaIds }];
  return [{ name: 'orders', configs, partitions } as unknown as TopicDescription];
}

const healthy: ToleranceFacts = {
  brokers: [{ id: 1 }, { id: 2 }, { id: 3 }, { id: 4 }, { id: 101, hostId: 1 }],
  voters: [1, 2, 3],
  absent: [],
  topics: orders([1, 2, 3], 2),
  configs: new Map([[1, new Map()]]),
  moves: [],
};

test.each<[string, Partial<ToleranceFacts>, RegExp]>([
  ['three replicas in sync', {}, /^ok: any one node/],
  ['configs that the user may not read', { configs: new Map() }, /^ok: unknown/],
  ['two replicas of which one is enough', { topics: orders([1, 2], 1) }, /^ok/],
  ['two replicas that are both needed', { topics: orders([1, 2], 2) }, /^warning.*nodes 1, 2 .*replicate --all/],
  ['one replica on a further broker of a host', { topics: orders([101], 1) }, /^warning: stopping node 1 halts/],
  ['a minimum of all three replicas', { topics: orders([1, 2, 3], 3) }, /^warning.*keep min.insync.replicas below/],
  ['a replica that lags', { topics: orders([1, 2, 3], 2, [1, 3]) }, /^warning.*nodes 1, 3 .*caught up/],
  ['a dead broker that is listed as in sync', { topics: orders([1, 2, 4], 2), absent: [4] }, /^warning.*nodes 1, 2 /],
  ['a silent voter', { topics: [], absent: [3] }, /^warning.*nodes 1, 2 halts the metadata quorum.*caught up/],
  ['one voter', { voters: [1] }, /^warning.*node 1 halts the metadata quorum.*three voters/],
  ['a single host', { brokers: [{ id: 1 }, { id: 101, hostId: 1 }], voters: [1] }, /^$/],
])('doctor reports whether any node can stop with %s', (_, changes, expected) => {
  const findings = checkFaultTolerance({ ...healthy, ...changes });

  expect(findings.map(({ level, found, remedy }) => `${level}: ${found}; ${remedy}`).join()).toMatch(expected);
});
