import { expect, test } from 'vitest';
import { checkLeaders } from '../src/doctor/check-leaders.ts';
import type { ClusterHealth, PartitionDescription, TopicDescription } from '../src/index.ts';

function leaderless(name: string, replica: number): TopicDescription {
  const ids = { replicaIds: [replica], inSyncReplicaIds: [replica], eligibleLeaderReplicaIds: [] };
  return {
    name,
    partitions: [{ partition: 0, leaderId: -1, ...ids } as unknown as PartitionDescription],
  } as unknown as TopicDescription;
}

test('a log that cannot be opened does not hide the partitions of nodes that are out of service', () => {
  const brokers = [
    { id: 1, fenced: false },
    { id: 2, fenced: true },
  ];
  const health = { brokers, quorum: undefined } as unknown as ClusterHealth;

  const findings = checkLeaders(health, [leaderless('broken', 1), leaderless('away', 2)]);

  expect(findings.map(({ found }) => found)).toEqual([
    'none for partition 0 of broken, although all records are on node 1, in service',
    'none for partition 0 of away: all complete replicas are out of service, on node 2',
  ]);
});
