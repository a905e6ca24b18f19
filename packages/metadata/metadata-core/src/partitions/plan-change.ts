/**
 * Plans a leader's request for a new ISR. The request is refused if the state on which it is based has changed: another
 * leader was elected, the partition was changed, or a member has restarted and may have lost the end of its log. A new
 * ISR can complete a reassignment. A leader that leaves the ISR hands the leadership over to another member.
 */
import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import { isActive } from '../state/broker.ts';
import type { PartitionState } from '../state/partition.ts';
import type { ChangePartition, ChangePartitionReply } from './commands.ts';
import { ElectionRules } from './election-rules.ts';
import { nextState } from './next-state.ts';
import { partitionRecord } from './partition-records.ts';

export function planChangePartition(
  image: MetadataImage,
  command: ChangePartition,
  context: PlanContext,
): Plan<ChangePartitionReply> {
  const topic = image.topics.get(command.topicId);
  const state = topic?.partitions[command.partition];
  if (topic === undefined) return refuse(outcome(ErrorCode.UNKNOWN_TOPIC_ID), undefined);
  if (state === undefined) return refuse(outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION), undefined);
  const problem = staleness(image, command, state) ?? memberProblem(image, command, state);
  if (problem !== undefined) return refuse(problem, state);
  const ids = command.isr.map((member) => member.brokerId);
  const isr = sameMembers(ids, state.isr) ? state.isr : ids;
  const { recovering, brokerId, isHandedOver } = command;
  const rules = new ElectionRules(image, context);
  const lost = !ids.includes(brokerId) && rules.losesRecords(topic.name, brokerId) ? [brokerId] : [];
  const next = nextState(state, { isr, recovering, lost, isHandedOver, isFromLeader: true }, rules.of(topic.name));
  // The end of a reassignment can remove the replica of the leader. The leader learns that as an error, as in Kafka.
  const isDeposed = next.leader !== brokerId;
  return {
    records: next === state ? [] : [partitionRecord(topic.id, command.partition, next)],
    reply: { outcome: isDeposed ? outcome(ErrorCode.NEW_LEADER_ELECTED) : success, partition: next },
  };
}

function staleness(image: MetadataImage, command: ChangePartition, state: PartitionState): ProtocolOutcome | undefined {
  if (image.brokers.get(command.brokerId)?.epoch !== command.brokerEpoch) return outcome(ErrorCode.STALE_BROKER_EPOCH);
  if (command.leaderEpoch > state.leaderEpoch || command.partitionEpoch > state.partitionEpoch)
    return outcome(
      ErrorCode.NOT_CONTROLLER,
      'The request has a newer leader epoch or partition epoch than this node; try again.',
    );
  if (command.leaderEpoch < state.leaderEpoch) return outcome(ErrorCode.FENCED_LEADER_EPOCH);
  if (state.leader !== command.brokerId)
    return outcome(ErrorCode.INVALID_REQUEST, `Broker ${command.brokerId} does not lead this partition.`);
  if (command.partitionEpoch < state.partitionEpoch) return outcome(ErrorCode.INVALID_UPDATE_VERSION);
  return undefined;
}

function memberProblem(
  image: MetadataImage,
  command: ChangePartition,
  state: PartitionState,
): ProtocolOutcome | undefined {
  const ids = command.isr.map((member) => member.brokerId);
  if (new Set(ids).size < ids.length) return outcome(ErrorCode.INVALID_REQUEST, 'An ISR contains each member once.');
  const canLead = (id: BrokerId): boolean => isActive(image.brokers.get(id));
  if (!ids.includes(command.brokerId) && !(ids.some(canLead) && ids.every((id) => state.isr.includes(id))))
    return outcome(
      ErrorCode.INVALID_REQUEST,
      'An ISR must contain its leader, unless the leader hands over to an active member.',
    );
  const withoutReplica = ids.find((id) => !state.replicas.includes(id));
  if (withoutReplica !== undefined)
    return outcome(ErrorCode.INVALID_REQUEST, `Broker ${withoutReplica} has no replica of this partition.`);
  if (command.recovering && !state.recovering)
    return outcome(ErrorCode.INVALID_REQUEST, 'A leader can end the recovery of its partition, but not start one.');
  for (const { brokerId, brokerEpoch } of command.isr) {
    const broker = image.brokers.get(brokerId);
    const hasSameEpoch = brokerEpoch === -1 || broker?.epoch === brokerEpoch;
    const joins = !state.isr.includes(brokerId);
    if (!hasSameEpoch || (joins && !isActive(broker)))
      return outcome(ErrorCode.INELIGIBLE_REPLICA, `Broker ${brokerId} is fenced, is stopping, or has restarted.`);
  }
  return undefined;
}

function sameMembers(one: readonly BrokerId[], other: readonly BrokerId[]): boolean {
  return one.length === other.length && one.every((id) => other.includes(id));
}

function refuse(refused: ProtocolOutcome, partition: PartitionState | undefined): Plan<ChangePartitionReply> {
  return { records: [], reply: { outcome: refused, partition } };
}
