/**
 * Plans the withdrawal of a damaged replica: it leaves the ISR, so that it can copy its log from the leader again. The last replica with
 * all committed records cannot withdraw.
 */
import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import { leadership, type PartitionState } from '../state/partition.ts';
import type { WithdrawReplica, WithdrawReplicaReply } from './commands.ts';
import { ElectionRules } from './election-rules.ts';
import { nextState } from './next-state.ts';
import { partitionRecord } from './partition-records.ts';

export function planWithdrawReplica(
  image: MetadataImage,
  { topicId, partition, brokerId, partitionEpoch }: WithdrawReplica,
  context: PlanContext,
): Plan<WithdrawReplicaReply> {
  const problem = levelProblem(image, 'replicaRepairs');
  if (problem !== undefined) return refuse(problem);
  const topic = image.topics.get(topicId);
  const state = topic?.partitions[partition];
  if (topic === undefined || state?.replicas.includes(brokerId) !== true)
    return refuse(outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
  if (state.partitionEpoch !== partitionEpoch) return refuse(outcome(ErrorCode.INVALID_UPDATE_VERSION));
  const rules = new ElectionRules(image, context);
  if (!hasSource(state, { topic: topic.name, brokerId }, rules)) return refuse(outcome(ErrorCode.LEADER_NOT_AVAILABLE));
  const isr = state.isr.filter((id) => id !== brokerId);
  const without = nextState(state, { isr, lost: [brokerId] }, rules.of(topic.name));
  const next = {
    ...without,
    ...leadership(without.leader, state.leaderEpoch + 1),
    partitionEpoch: state.partitionEpoch + 1,
  };
  return accepted([partitionRecord(topicId, partition, next)]);
}

/**
 * Whether another broker leads and responds. With `flush.policy=os` it may have crashed a moment ago and lost records that only this
 * replica has. So a member of the ISR waits until the leader has removed it, which shows that the leader runs.
 */
function hasSource(
  { leader, isr }: PartitionState,
  { topic, brokerId }: { readonly topic: string; readonly brokerId: BrokerId },
  rules: ElectionRules,
): boolean {
  if (leader === brokerId || !rules.isActive(leader) || rules.isSilent(leader)) return false;
  return !isr.includes(brokerId) || !rules.losesRecords(topic, leader);
}

function refuse(refusal: ProtocolOutcome): Plan<WithdrawReplicaReply> {
  return unchanged(refusal);
}
