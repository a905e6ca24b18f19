/** Partitions without a leader, and how they get one. */

import { nodesText, partitionsByTopicText } from '@ottla/base';
import type { ClusterHealth, PartitionDescription, TopicDescription, TopicPartition } from '../types.ts';
import { type Finding, fine } from './finding.ts';

type Leaderless = PartitionDescription & TopicPartition;

export function checkLeaders(health: ClusterHealth, topics: readonly TopicDescription[]): readonly Finding[] {
  const leaderless = topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leaderId }) => leaderId < 0).map((partition) => ({ topic, ...partition })),
  );
  if (leaderless.length === 0) return [fine('leaders', undefined, 'every partition has one')];
  const active = new Set(health.brokers.filter(({ fenced }) => !fenced).map(({ id }) => id));
  const hasActiveCompleteReplica = (one: Leaderless): boolean => completeReplicasOf(one).some((id) => active.has(id));
  const comparing = leaderless.filter((one) => one.awaitedReplicaIds !== undefined && hasActiveCompleteReplica(one));
  const others = leaderless.filter((one) => one.awaitedReplicaIds === undefined || !hasActiveCompleteReplica(one));
  const withActiveReplica = others.filter(hasActiveCompleteReplica);
  const lost = others.filter((one) => !hasActiveCompleteReplica(one));
  return [
    ...(comparing.length > 0 ? [electionWaitFinding(comparing)] : []),
    ...(withActiveReplica.length > 0 ? [unopenedLogFinding(withActiveReplica, active)] : []),
    ...(lost.length > 0 ? [outOfServiceFinding(lost, active, health)] : []),
  ];
}

function electionWaitFinding(comparing: readonly Leaderless[]): Finding {
  const nodes = nodesText(comparing.flatMap(({ awaitedReplicaIds = [] }) => awaitedReplicaIds));
  return problem(
    `none for ${partitionsByTopicText(comparing)}: the election compares the logs of the replicas, and waits for ${nodes}`,
    `start ${nodes}, or see "partition.offline" in the log there. With "ottla topic elect-leaders TOPIC --unclean", the most complete of the others leads, which may lose records: see "ottla manual a-partition-that-waits-for-replicas"`,
  );
}

/** For partitions that have no leader although an active node has all their records. */
function unopenedLogFinding(withActiveReplica: readonly Leaderless[], active: ReadonlySet<number>): Finding {
  const nodes = nodesText(withActiveReplica.flatMap(completeReplicasOf).filter((id) => active.has(id)));
  return problem(
    `none for ${partitionsByTopicText(withActiveReplica)}, although all records are on ${nodes}, in service`,
    `see why in the log of ${nodes}: "partition.offline" names a log that cannot be opened`,
  );
}

function outOfServiceFinding(
  lost: readonly Leaderless[],
  active: ReadonlySet<number>,
  { quorum }: ClusterHealth,
): Finding {
  const complete = lost.flatMap(completeReplicasOf);
  const canStart = complete.filter((id) => quorum === undefined || quorum.members.some((member) => member.id === id));
  const start = canStart.length === 0 ? '' : `start ${nodesText(canStart)}, or `;
  const alone = lost.filter(({ replicaIds }) => !replicaIds.some((id) => active.has(id)));
  const first =
    alone.length === 0
      ? ''
      : `; for ${partitionsByTopicText(alone)}, "ottla cluster decommission" of ${nodesText(alone.flatMap(({ replicaIds }) => replicaIds))} must add one first`;
  return problem(
    `none for ${partitionsByTopicText(lost)}: all complete replicas are out of service, on ${nodesText(complete)}`,
    `${start}restore the logs: see "ottla manual a-partition-without-a-leader". If the records are lost, "ottla topic elect-leaders TOPIC --unclean" elects a replica without them${first}`,
  );
}

/** The replicas that have all records. */
function completeReplicasOf({ inSyncReplicaIds, eligibleLeaderReplicaIds }: PartitionDescription): readonly number[] {
  return [...inSyncReplicaIds, ...eligibleLeaderReplicaIds];
}

function problem(found: string, remedy: string): Finding {
  return { level: 'problem', check: 'leaders', node: undefined, found, remedy };
}
