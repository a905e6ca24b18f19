/**
 * Plans the begin and the cancellation of reassignments. Until all new replicas are in the ISR, the partition has the
 * old and the new replicas. `nextState` ends the reassignment.
 */

import { type BrokerId, ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { balancerSettings } from '../configs/balancer-settings.ts';
import { hasCapability, levelProblem } from '../features/levels.ts';
import { type MetadataImage, topicByName } from '../image.ts';
import { itemsPerCommandMax, replicasPerPartitionMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { isActive } from '../state/broker.ts';
import { sharedHostProblem } from '../state/broker-hosts.ts';
import { completeReplicas, type PartitionState, type Reassignment } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import { growthProblem, topicRecordOf } from './default-factor-moves.ts';
import { ElectionRules } from './election-rules.ts';
import { nextState, type PartitionChangeWanted, type PartitionRules } from './next-state.ts';
import { partitionRecord } from './partition-records.ts';
import type { ReassignedPartition, ReassignPartitions, ReassignPartitionsReply } from './reassignment-commands.ts';
import { replicaBrokers } from './replica-brokers.ts';

export function planReassignPartitions(
  image: MetadataImage,
  command: ReassignPartitions,
  context: PlanContext,
): Plan<ReassignPartitionsReply> {
  const rules = new ElectionRules(image, context);
  const records: MetadataRecord[] = [];
  const topicRecords = new Map<string, MetadataRecord>();
  const seen = new Set<string>();
  const placement = hasCapability(image, 'balancer') ? command.placement : undefined;
  const partitions = command.partitions.map((item, index) => {
    const { topic, partition } = item;
    const key = `${partition}:${topic}`;
    const found = topicByName(image, topic);
    const state = found?.partitions[partition];
    const problem = itemProblem(image, index, seen.has(key));
    seen.add(key);
    if (problem !== undefined) return { topic, partition, outcome: problem };
    if (found === undefined || state === undefined)
      return { topic, partition, outcome: outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) };
    const move = { command, item, topic: found, state };
    const wanted =
      stalePlanProblem(item, found, state) ??
      growthProblem(image, context, move) ??
      balancerProblem(image, context, item, state) ??
      wantedChange(image, state, { item, mayResize: command.allowReplicationFactorChange, placement });
    if ('code' in wanted) return { topic, partition, outcome: wanted };
    const next = nextState(
      state,
      hasCapability(image, 'handOvers') ? keepingNeededReplicas(state, wanted, rules.of(topic)) : wanted,
      rules.of(topic),
    );
    if (next !== state) records.push(partitionRecord(found.id, partition, next));
    const topicRecord = topicRecordOf(image, context, move);
    if (topicRecord !== undefined) topicRecords.set(topic, topicRecord);
    return { topic, partition, outcome: success };
  });
  return { records: [...topicRecords.values(), ...records], reply: { partitions } };
}

function itemProblem(image: MetadataImage, index: number, isRepeated: boolean): ProtocolOutcome | undefined {
  if (index >= itemsPerCommandMax)
    return outcome(ErrorCode.POLICY_VIOLATION, `One request reassigns at most ${itemsPerCommandMax} partitions.`);
  if (isRepeated) return outcome(ErrorCode.INVALID_REQUEST, 'The request has this partition more than once.');
  return levelProblem(image, 'reassignments');
}

function stalePlanProblem(
  { basedOn }: ReassignedPartition,
  { id }: TopicState,
  { partitionEpoch }: PartitionState,
): ProtocolOutcome | undefined {
  if (basedOn === undefined || (basedOn.topicId === id && basedOn.partitionEpoch === partitionEpoch)) return undefined;
  return outcome(ErrorCode.INVALID_UPDATE_VERSION, 'The partition has changed meanwhile; try again.');
}

/** A plan of the balancer takes several turns, in which the operator may have paused it or cordoned a broker. */
function balancerProblem(
  image: MetadataImage,
  { node }: PlanContext,
  { reason, replicas = [] }: ReassignedPartition,
  state: PartitionState,
): ProtocolOutcome | undefined {
  if (reason === undefined) return undefined;
  const { mode, isPaused } = balancerSettings(image, node);
  if (mode === 'off' || isPaused) return outcome(ErrorCode.POLICY_VIOLATION, 'The balancer is off or paused.');
  const receivers = replicaBrokers(image).filter(isActive);
  const unfit = replicas.find((id) => !state.replicas.includes(id) && !receivers.some((broker) => broker.id === id));
  return unfit === undefined
    ? levelProblem(image, 'balancer')
    : outcome(ErrorCode.INVALID_REPLICA_ASSIGNMENT, `Broker ${unfit} is cordoned or out of service.`);
}

interface Request {
  readonly placement: ReassignPartitions['placement'];
  readonly item: ReassignedPartition;
  readonly mayResize: boolean;
}

/** The change that begins, replaces or (without `item.replicas`) cancels a reassignment. It starts from the original replicas. */
function wantedChange(
  image: MetadataImage,
  state: PartitionState,
  { item, mayResize, placement }: Request,
): PartitionChangeWanted | ProtocolOutcome {
  const original = originalReplicas(state);
  if (item.replicas === undefined) {
    if (state.reassignment === undefined) return outcome(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
    return reduced(state, { replicas: original, reassignment: null });
  }
  const problem = replicasProblem(image, item.replicas, original);
  if (problem !== undefined) return outcome(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem);
  if (!mayResize && item.replicas.length !== original.length)
    return outcome(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The partition has ${original.length} replicas, and the request has ${item.replicas.length} but forbids to change the number.`,
    );
  const target = item.replicas;
  const removing = original.filter((id) => !target.includes(id));
  const adding = target.filter((id) => !original.includes(id));
  // A command such as a decommission changes a move by hand, which stays one.
  const isManual = placement === 'manual' || (placement === undefined && state.reassignment?.origin === 'hand');
  const reason = placement === 'growth' ? placement : item.reason;
  const origin = isManual ? 'hand' : reason;
  const reassignment: Reassignment | null =
    adding.length + removing.length === 0 ? null : { adding, removing, ...(origin && { origin }) };
  // A move by hand marks the partition at its end, so that a cancelled one leaves no mark.
  const isByHand = isManual && reassignment === null;
  const placedByHand = isByHand || (placement !== 'automatic' && state.placedByHand === true);
  return reduced(state, { replicas: [...target, ...removing], reassignment, placedByHand });
}

/** The replicas from before the current reassignment. */
function originalReplicas({ replicas, reassignment }: PartitionState): readonly BrokerId[] {
  if (reassignment === undefined) return replicas;
  const { adding, removing, origin } = reassignment;
  if (origin === undefined || origin === 'hand' || origin === 'growth')
    return replicas.filter((id) => !adding.includes(id));
  // The balancer has put the new replica at the position of the old one, which may be the preferred leader.
  return replicas.filter((id) => !removing.includes(id)).map((id) => removing[adding.indexOf(id)] ?? id);
}

/** Removes replicas of an earlier reassignment from the ISR. Refused if no other replica has all records. */
function reduced(
  state: PartitionState,
  wanted: PartitionChangeWanted & { readonly replicas: readonly BrokerId[] },
): PartitionChangeWanted | ProtocolOutcome {
  const remain = (id: BrokerId): boolean => wanted.replicas.includes(id);
  const isr = state.isr.some(remain) ? state.isr.filter(remain) : state.eligibleLeaders.filter(remain);
  if (isr.length > 0) return { ...wanted, isr };
  return outcome(
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    `Only the replicas on ${state.isr.join(', ')} have all records, and the change would remove them. Wait until another replica is in sync.`,
  );
}

/**
 * A new replica may lead before its move is cancelled or changed, or have the last copy (see `afterMove`). It then stays until the
 * leader has handed over or confirmed, like any replica that is removed.
 */
function keepingNeededReplicas(
  state: PartitionState,
  wanted: PartitionChangeWanted,
  rules: PartitionRules,
): PartitionChangeWanted {
  const { leader, isr, comparison } = state;
  const { replicas: listed = state.replicas } = wanted;
  const unsynced = wanted.isr?.every(rules.needsConfirmation) === true ? completeReplicas(state) : [];
  const isNeeded = (id: BrokerId): boolean => id === leader || comparison !== undefined || unsynced.includes(id);
  const kept = state.replicas.filter((id) => !listed.includes(id) && isNeeded(id));
  if (kept.length === 0) return wanted;
  const replicas = [...listed, ...kept];
  const { adding = [], removing = [] } = wanted.reassignment ?? {};
  const reassignment = { ...wanted.reassignment, adding: [...adding, ...kept], removing: [...removing, ...kept] };
  return { ...wanted, replicas, isr: isr.filter((id) => replicas.includes(id)), reassignment };
}

/** Replicas of an unregistered broker may stay. Otherwise those of several lost brokers could not be replaced one after another. */
function replicasProblem(
  image: MetadataImage,
  replicas: readonly BrokerId[],
  present: readonly BrokerId[],
): string | undefined {
  if (replicas.length === 0 || replicas.length > replicasPerPartitionMax)
    return `A partition has from 1 to ${replicasPerPartitionMax} replicas, not ${replicas.length}.`;
  if (new Set(replicas).size < replicas.length) return `The replicas ${replicas.join(', ')} name a broker twice.`;
  const unknown = replicas.find((id) => !image.brokers.has(id) && !present.includes(id));
  return unknown === undefined ? sharedHostProblem(image, replicas) : `Broker ${unknown} is not registered.`;
}
