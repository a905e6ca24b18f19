/**
 * Elects partition leaders when the state of brokers changes. Only members of the ISR and eligible leaders can lead.
 * The last members stay in the ISR even if they are fenced. Otherwise a replica without the acknowledged records could
 * become the leader. If the last one may have lost records itself, the logs of all replicas are compared (`comparison.ts`).
 */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import { registeredSettings } from '../configs/election-settings.ts';
import { topicConfigDeclarations } from '../configs/topic-configs.ts';
import { hasCapability } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { electionsPerCommandMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { replayAll } from '../replay.ts';
import { isActive, type MissingLogs, noBroker } from '../state/broker.ts';
import { completeReplicas, isSoleInSync, type PartitionState, replicaCountOf } from '../state/partition.ts';
import { awaitedReplicas } from './comparison.ts';
import type { ContinueElections, ContinueElectionsReply } from './election-commands.ts';
import { type ElectionContext, ElectionRules } from './election-rules.ts';
import { candidatesOf } from './leader-loads.ts';
import { nextState } from './next-state.ts';
import { changeRecords } from './partition-records.ts';
import { chooseSuccessors, type SuccessorOf } from './successors.ts';

const { minInsyncReplicas } = topicConfigDeclarations;

/** A broker whose replicas may lack acknowledged records. */
export interface IncompleteBroker {
  readonly brokerId: BrokerId;
  /** `unsynced`: only in topics with `flush.policy=os`, because its process did not stop cleanly. */
  readonly topics: 'all' | 'unsynced' | 'none';
  /** Also these partitions, because their logs are missing. */
  readonly missingLogs?: readonly MissingLogs[] | undefined;
  /** The default for topics in the process that wrote the logs, if it is known. */
  readonly flushPolicy?: string | undefined;
  readonly hasRestarted?: boolean;
}

/**
 * The changes of partitions whose ISR has brokers that are not active, and of partitions without a leader that can have
 * one now. If there are too many for one command, `ContinueElections` changes the others.
 */
export function electionRecords(
  image: MetadataImage,
  context: ElectionContext,
  incomplete?: IncompleteBroker,
): MetadataRecord[] {
  const removals = incomplete === undefined ? [] : removalRecords(image, context, incomplete);
  const reduced = replayAll(image, removals);
  const soleRecords = hasCapability(image, 'soleElections') ? soleElectionRecords(reduced) : [];
  const resumed = replayAll(reduced, soleRecords);
  const rules = new ElectionRules(resumed, context);
  const successorOf = lazySuccessors(resumed, rules.brokersInService());
  const elected = changeRecords(
    resumed,
    (state, topic, index) => electLeader(state, { topic, successor: successorOf(state, topic, index) }, rules),
    electionsPerCommandMax,
  );
  return [...removals, ...soleRecords, ...elected];
}

export function planContinueElections(
  image: MetadataImage,
  { leaving }: ContinueElections,
  context: PlanContext,
): Plan<ContinueElectionsReply> {
  const records = electionRecords(image, { ...context, leaving });
  return { records, reply: { changed: records.length } };
}

/** Whether a partition is led by a broker that is not active, or has no leader although one could lead it. Then elections are missing. */
export function lacksElections(image: MetadataImage): boolean {
  const active = (id: BrokerId): boolean => isActive(image.brokers.get(id));
  const lacks = (state: PartitionState): boolean => {
    if (state.comparison !== undefined) return awaitedReplicas(state, image.brokers).length === 0;
    return state.leader === noBroker ? completeReplicas(state).some(active) : !active(state.leader);
  };
  for (const { partitions } of image.topics.values()) if (partitions.some(lacks)) return true;
  return false;
}

/**
 * The changes of partitions with eligible leaders after these changes of configs or registrations. With a lower `min.insync.replicas`,
 * the leader may commit records that the eligible leaders do not have.
 */
export function eligibilityRecords(
  image: MetadataImage,
  changes: readonly MetadataRecord[],
  context: ElectionContext,
): MetadataRecord[] {
  const { name } = minInsyncReplicas;
  const changed = replayAll(image, changes);
  const settingOf = (of: MetadataImage, id: BrokerId): string | undefined =>
    of.brokers.has(id) ? (registeredSettings(of, id).texts.get(name) ?? '') : undefined;
  const mayLower = (record: MetadataRecord): boolean =>
    record.kind === 'brokerRegistered'
      ? settingOf(image, record.broker.id) !== settingOf(changed, record.broker.id)
      : record.kind === 'configSet' && record.name === name;
  if (!changes.some(mayLower)) return [];
  const rules = new ElectionRules(changed, context);
  return changeRecords(changed, (state, topic) =>
    state.eligibleLeaders.length === 0 ? state : nextState(state, {}, rules.of(topic)),
  );
}

/**
 * Removes the replicas of an incomplete broker from ISRs and eligible leaders. If no other replica has all records, their logs are compared.
 * Any restart may be one from an older copy of the files. So a restarted replica that would lead is compared with those in service too.
 */
function removalRecords(
  image: MetadataImage,
  context: ElectionContext,
  incomplete: IncompleteBroker,
): MetadataRecord[] {
  const { brokerId, topics, missingLogs = [], flushPolicy, hasRestarted = false } = incomplete;
  const rules = new ElectionRules(image, context);
  const comparesLogs = hasCapability(image, 'logComparisons');
  const missing = new Map(missingLogs.map(({ topicId, partitions }) => [image.topics.get(topicId)?.name, partitions]));
  const lacksRecords = (topic: string, index: number): boolean =>
    topics === 'all' ||
    missing.get(topic)?.includes(index as PartitionIndex) === true ||
    (topics === 'unsynced' && rules.losesRecords(topic, brokerId, flushPolicy));
  const isOtherActive = (id: BrokerId): boolean => id !== brokerId && rules.isActive(id);
  const compared = (state: PartitionState, topic: string, awaitsAbsent: boolean): PartitionState =>
    comparesLogs
      ? nextState(state, { comparison: { awaitsAbsent, logs: state.comparison?.logs ?? [] } }, rules.of(topic))
      : state;
  const others = rules.brokersInService();
  others.delete(brokerId);
  const successorOf = lazySuccessors(image, others);
  return changeRecords(image, (state, topic, index) => {
    const complete = completeReplicas(state);
    if (state.replicas.length === 1 || !complete.includes(brokerId)) return state;
    if (!lacksRecords(topic, index)) {
      const wouldLead = hasRestarted && state.comparison === undefined && !complete.some(isOtherActive);
      return wouldLead && state.replicas.some(isOtherActive) ? compared(state, topic, false) : state;
    }
    if (complete.length === 1) return compared(state, topic, true);
    const isr = state.isr.filter((id) => id !== brokerId);
    const successor = successorOf(state, topic, index);
    const wanted = { isr: isr.length > 0 ? isr : state.eligibleLeaders, lost: [brokerId], successor };
    return nextState(state, wanted, rules.of(topic));
  });
}

/** Counts the leaders only if a partition has a choice. Most commands, such as those during a long silence, find none. */
function lazySuccessors(
  image: MetadataImage,
  inService: ReadonlySet<BrokerId>,
): (state: PartitionState, topic: string, index: number) => BrokerId | undefined {
  let successorOf: SuccessorOf | undefined;
  return (state, topic, index) => {
    if (inService.has(state.leader) || candidatesOf(state, inService).length < 2) return undefined;
    successorOf ??= chooseSuccessors(image, inService);
    return successorOf(topic, index);
  };
}

/**
 * The changes of partitions that only one broker can lead. There is one record for each such broker, whatever the
 * number of its partitions.
 */
function soleElectionRecords(image: MetadataImage): MetadataRecord[] {
  const changed = new Map<string, MetadataRecord>();
  for (const topic of image.topics.values()) {
    for (const state of topic.partitions) {
      const [brokerId = noBroker] = state.isr;
      if (!isSoleInSync(state) || state.eligibleLeaders.length > 0) continue;
      const canLead = isActive(image.brokers.get(brokerId));
      if (canLead && state.leader === noBroker) changed.set(`+${brokerId}`, { kind: 'leadershipsResumed', brokerId });
      else if (!canLead && state.leader === brokerId)
        changed.set(`-${brokerId}`, { kind: 'leadershipsSuspended', brokerId });
    }
  }
  return [...changed.values()];
}

interface Failover {
  readonly topic: string;
  /** The replica that should lead if the leader is out of service. */
  readonly successor: BrokerId | undefined;
}

/**
 * The partition with the leader and ISR that follow from the state of the brokers. Returns the same object if nothing
 * changes.
 */
function electLeader(state: PartitionState, failover: Failover, rules: ElectionRules): PartitionState {
  if (state.comparison !== undefined) return nextState(state, {}, rules.of(failover.topic));
  const next = withoutInactive(state, failover, rules);
  return next.leader === noBroker ? next : withoutSilentMembers(next, failover, rules);
}

function withoutInactive(state: PartitionState, { topic, successor }: Failover, rules: ElectionRules): PartitionState {
  const { isActive: active } = rules;
  const isSettled = state.leader === noBroker ? !state.replicas.some(active) : state.isr.every(active);
  if (isSettled) return state;
  const inSync = state.isr.filter(active);
  const hasCandidate = inSync.length > 0 || state.eligibleLeaders.some(active);
  const election = !hasCandidate && rules.allowsUnclean(topic) ? 'unclean' : 'online';
  return nextState(state, { isr: inSync.length > 0 ? inSync : state.isr, election, successor }, rules.of(topic));
}

/** Members that an ISR keeps when silent ones leave it. */
const inSyncMin = 2;

/**
 * The partition without a silent leader, and without the members of the ISR that are leaving, because producers would wait
 * for them. They stay in the ISR if the others could not commit records. An ISR is reduced to one member only when a broker
 * is fenced, because a short silence is no proof that its replica is lost.
 */
function withoutSilentMembers(
  state: PartitionState,
  { topic, successor }: Failover,
  rules: ElectionRules,
): PartitionState {
  const rest = state.isr.filter((id) => !rules.holdsUp(id, state));
  if (rest.length === state.isr.length) return state;
  const ofTopic = rules.of(topic);
  const wanted = Math.max(inSyncMin, Math.min(ofTopic.minInsyncReplicas, replicaCountOf(state)));
  return nextState(state, { isr: rules.hostCountOf(rest) >= wanted ? rest : state.isr, successor }, ofTopic);
}
