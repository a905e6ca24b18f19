/**
 * The next state of a partition after a change of its brokers, ISR or replicas. All changes of existing partitions are
 * computed here: the end of a reassignment, the eligible leaders (KIP-966), the leader and the epochs.
 *
 * A normal election takes a member of the ISR or an eligible leader, and compares no logs. Logs are compared only if such a replica may
 * itself have lost records, for example in a restart, and no other can safely lead. `state.comparison` is then set (see `comparison.ts`).
 */
import type { BrokerId } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import { noBroker } from '../state/broker.ts';
import {
  awaitsMoveEnd,
  completeReplicas,
  isExtraReplica,
  type LogComparison,
  leadership,
  type PartitionState,
  type Reassignment,
  replicaCountOf,
} from '../state/partition.ts';
import { type ComparisonWait, comparisonResult } from './comparison.ts';

/**
 * The leader that is elected if several can lead. `online`: the current one. `preferred`: the first replica. `unclean`:
 * the current one, or any active replica if otherwise there is no leader. That loses records.
 */
export type Election = 'online' | 'preferred' | 'unclean';

/** The requested change. Fields that are missing stay as they are. */
export interface PartitionChangeWanted {
  readonly replicas?: readonly BrokerId[];
  /** Null ends a reassignment. */
  readonly reassignment?: Reassignment | null;
  /** Not empty. */
  readonly isr?: readonly BrokerId[];
  readonly recovering?: boolean;
  readonly placedByHand?: boolean;
  readonly election?: Election;
  /** The replica that should lead, if it is in the ISR and in service. A leader that could continue hands over to it first. */
  readonly successor?: BrokerId | undefined;
  /** The leader confirms that the whole ISR has all acknowledged records, also those with acks=1. So it may be replaced now. */
  readonly isHandedOver?: boolean | undefined;
  /** The leader has proposed this change, so its process runs. */
  readonly isFromLeader?: boolean;
  /** Replicas that may have lost acknowledged records. They do not become or remain eligible leaders. */
  readonly lost?: readonly BrokerId[];
  /** Starts a comparison of logs, or updates its reports. The partition has no leader until the comparison ends. */
  readonly comparison?: LogComparison;
  /** The timed wait of the comparison has ended. */
  readonly isWaitOver?: boolean;
}

/** The facts outside of the partition on which its next state depends. */
export interface PartitionRules {
  /** Whether a broker can lead partitions now. */
  readonly isActive: (id: BrokerId) => boolean;
  /** Whether its node does not respond to the metadata leader. Such a broker leads only if no other replica can. */
  readonly isSilent: (id: BrokerId) => boolean;
  /** `minInsyncReplicas` counts hosts, here as on the leader (`canCommit`). */
  readonly hostCountOf: (ids: readonly BrokerId[]) => number;
  readonly minInsyncReplicas: number;
  /** Whether all brokers are of a version that hands a partition over on request. */
  readonly awaitsHandOvers: boolean;
  /** Whether the feature level allows the fields for comparisons of logs. */
  readonly comparesLogs: boolean;
  readonly brokers: MetadataImage['brokers'];
  readonly allowsUnclean: () => boolean;
  /** Whether a crash of this broker can lose acknowledged records, and all leaders are of a version that confirms the end of a move. */
  readonly needsConfirmation: (id: BrokerId) => boolean;
}

/**
 * Applies the requested change, ends a complete move (reassignment), elects the leader and raises the epochs. Returns the same object if
 * nothing changes.
 *
 * A leader that could continue may have acknowledged records with acks=1 that its followers lack. So it is replaced only after it has let
 * them catch up, and reports `isHandedOver`. Until then, a move that removes it stays open, and a requested election is only stored, as
 * `electsPreferred` or `successor`.
 */
export function nextState(state: PartitionState, wanted: PartitionChangeWanted, rules: PartitionRules): PartitionState {
  const reassignment = wanted.reassignment === undefined ? state.reassignment : (wanted.reassignment ?? undefined);
  const requested = { replicas: wanted.replicas ?? state.replicas, isr: wanted.isr ?? state.isr, reassignment };
  const canLead = (id: BrokerId): boolean => requested.isr.includes(id) && rules.isActive(id) && !rules.isSilent(id);
  const comparison = wanted.comparison ?? state.comparison;
  const keepsLeader =
    comparison === undefined && rules.awaitsHandOvers && wanted.isHandedOver !== true && canLead(state.leader);
  const { placement, leader } = afterMove(
    requested,
    { ...wanted, leader: state.leader, keepsLeader, isCompared: comparison !== undefined },
    rules,
  );
  const hasMovedByHand = reassignment?.origin === 'hand' && placement.reassignment === undefined;
  const placedByHand = hasMovedByHand || (wanted.placedByHand ?? state.placedByHand === true);
  const eligibleLeaders = eligibleAfter(state, placement, { ...rules, lost: wanted.lost ?? none });
  const wantsPreferred = wanted.election === 'preferred' || state.electsPreferred === true;
  const election = wanted.election ?? (wantsPreferred ? 'preferred' : 'online');
  // A preferred election or a new list of replicas cancels the hand-over to a successor.
  const isOverruled = wantsPreferred || wanted.replicas !== undefined || reassignment !== undefined;
  const requestedSuccessor = wanted.successor ?? (isOverruled ? undefined : state.successor);
  const successor =
    requestedSuccessor !== undefined && requestedSuccessor !== state.leader && canLead(requestedSuccessor)
      ? requestedSuccessor
      : undefined;
  // The election tries the successor first, unless the leader has yet to hand over.
  const firstCandidate = keepsLeader ? leader : (successor ?? leader);
  const elected =
    comparison !== undefined
      ? electByLogs({ ...state, comparison }, { ...placement, eligibleLeaders }, waitOf(wanted, rules), rules)
      : elect({ ...placement, eligibleLeaders, leader: firstCandidate }, keepsLeader ? 'online' : election, rules);
  const [preferred = noBroker] = placement.replicas;
  const electsPreferred = keepsLeader && wantsPreferred && preferred !== state.leader && canLead(preferred);
  const recovering = elected.isUnclean || (wanted.recovering ?? state.recovering);
  const next = withNextEpochs(state, {
    ...placement,
    ...elected,
    recovering,
    placedByHand,
    electsPreferred,
    successor: keepsLeader ? successor : undefined,
  });
  return next !== state && rules.comparesLogs ? withHistory(state, next, elected.isUnclean) : next;
}

interface Placement {
  readonly replicas: readonly BrokerId[];
  readonly isr: readonly BrokerId[];
  readonly reassignment: Reassignment | undefined;
}

interface Leadership extends Pick<PartitionChangeWanted, 'isFromLeader'> {
  readonly leader: BrokerId;
  readonly keepsLeader: boolean;
  readonly isCompared: boolean;
}

/**
 * Ends a complete move, unless a replica that it removes may have the last copy of a record. The move stays open in three cases:
 * - Logs are being compared, and a replica that the move removes may turn out to have the most complete one.
 * - The move removes the leader, which has not handed over yet.
 * - With `flush.policy=os`, all remaining ISR members may have lost power without being fenced yet. One of them must first lead, and show
 *   by a proposal that it runs.
 */
function afterMove(
  placement: Placement,
  { leader, keepsLeader, isCompared, isFromLeader }: Leadership,
  { needsConfirmation }: PartitionRules,
): { readonly placement: Placement; readonly leader: BrokerId } {
  const { replicas, isr, reassignment } = placement;
  if (reassignment === undefined || isCompared || !awaitsMoveEnd(placement)) return { placement, leader };
  const target = replicas.filter((id) => !reassignment.removing.includes(id));
  const isRemoved = reassignment.removing.includes(leader);
  if (keepsLeader && isRemoved) return { placement, leader };
  const ended = { replicas: target, isr: isr.filter((id) => target.includes(id)), reassignment: undefined };
  const isConfirmed = isFromLeader === true && ended.isr.includes(leader);
  if (isConfirmed || !ended.isr.every(needsConfirmation)) return { placement: ended, leader };
  // The replicas that remain are listed first, so one of them is elected.
  return { placement, leader: isRemoved ? noBroker : leader };
}

/**
 * While the ISR is smaller than `min.insync.replicas`, no record is committed. So the replicas that leave it then still
 * have all committed records, and can lead without data loss.
 */
function eligibleAfter(
  before: Pick<PartitionState, 'isr' | 'eligibleLeaders'>,
  placement: Placement,
  { minInsyncReplicas, hostCountOf, lost }: PartitionRules & { readonly lost: readonly BrokerId[] },
): readonly BrokerId[] {
  const { replicas, isr } = placement;
  const copies = placement.reassignment === undefined ? isr.length : hostCountOf(isr);
  if (copies >= Math.min(minInsyncReplicas, replicaCountOf(placement))) return none;
  const wereComplete = completeReplicas(before);
  return replicas.filter((id) => wereComplete.includes(id) && !isr.includes(id) && !lost.includes(id));
}

interface Candidates {
  readonly replicas: readonly BrokerId[];
  readonly isr: readonly BrokerId[];
  readonly eligibleLeaders: readonly BrokerId[];
  /** The current leader, or its successor. */
  readonly leader: BrokerId;
}

interface Elected {
  readonly leader: BrokerId;
  readonly isr: readonly BrokerId[];
  readonly eligibleLeaders: readonly BrokerId[];
  readonly isUnclean: boolean;
  readonly comparison?: LogComparison | undefined;
}

/**
 * Which reports a comparison needs before it elects. `nobody`: none, because an unclean election was requested. `lastComplete`: the timeout
 * has passed, so one from the last ISR or the eligible leaders is enough. `active`: those of the active brokers. `all`: all awaited ones.
 */
function waitOf({ election, isWaitOver }: PartitionChangeWanted, { allowsUnclean }: PartitionRules): ComparisonWait {
  if (election === 'unclean') return 'nobody';
  if (isWaitOver === true) return 'lastComplete';
  return allowsUnclean() ? 'active' : 'all';
}

/** Elects the replica with the most complete log, or nobody while reports are missing. A forced election may take any active replica. */
function electByLogs(
  state: PartitionState,
  placement: Placement & Pick<Candidates, 'eligibleLeaders'>,
  wait: ComparisonWait,
  rules: PartitionRules,
): Elected {
  const { replicas, isr, eligibleLeaders } = placement;
  const result = comparisonResult({ ...state, replicas, isr, eligibleLeaders }, rules.brokers, wait);
  const forced = wait === 'nobody' ? replicas.filter(rules.isActive) : none;
  const leader = result?.leader ?? forced.find((id) => !isExtraReplica(state, id)) ?? forced[0];
  if (leader === undefined)
    return { leader: noBroker, isr, eligibleLeaders, isUnclean: false, comparison: state.comparison };
  if (result?.isUnclean !== false) return { leader, isr: [leader], eligibleLeaders: none, isUnclean: true };
  const others = eligibleAfter(placement, { ...placement, isr: [leader] }, { ...rules, lost: result.behind });
  return { leader, isr: [leader], eligibleLeaders: others, isUnclean: false };
}

/** Elects a replica with all committed records, if possible one that is not silent. Only an unclean election falls back to others. */
function elect(candidates: Candidates, election: Election, { isActive, isSilent }: PartitionRules): Elected {
  const { replicas, isr, eligibleLeaders } = candidates;
  const complete =
    electComplete(candidates, election, (id) => isActive(id) && !isSilent(id)) ??
    electComplete(candidates, election, isActive);
  if (complete !== undefined) return complete;
  const any = election === 'unclean' ? replicas.find(isActive) : undefined;
  if (any === undefined) return { leader: noBroker, isr, eligibleLeaders, isUnclean: false };
  return { leader: any, isr: [any], eligibleLeaders: none, isUnclean: true };
}

/** Elects a replica with all committed records; undefined if none of them can lead. */
function electComplete(
  { replicas, isr, eligibleLeaders, leader }: Candidates,
  election: Election,
  canLead: (id: BrokerId) => boolean,
): Elected | undefined {
  const [preferred = noBroker] = replicas;
  const order = election === 'preferred' ? [preferred, leader, ...replicas] : [leader, ...replicas];
  const inSync = order.find((id) => isr.includes(id) && canLead(id));
  if (inSync !== undefined) return { leader: inSync, isr, eligibleLeaders, isUnclean: false };
  const eligible = replicas.find((id) => eligibleLeaders.includes(id) && canLead(id));
  if (eligible === undefined) return undefined;
  const others = replicas.filter((id) => id !== eligible && (isr.includes(id) || eligibleLeaders.includes(id)));
  return { leader: eligible, isr: [eligible], eligibleLeaders: others, isUnclean: false };
}

/**
 * Increases the epochs. The leader epoch also increases when a replica was removed, so that its requests from the
 * earlier epoch are refused.
 */
function withNextEpochs(
  state: PartitionState,
  next: Placement &
    Omit<Elected, 'isUnclean'> &
    Pick<PartitionChangeWanted, 'successor'> &
    Readonly<Record<'recovering' | 'placedByHand' | 'electsPreferred', boolean>>,
): PartitionState {
  const { replicas, isr, eligibleLeaders, recovering, reassignment, placedByHand, electsPreferred } = next;
  const isNewEpoch = next.leader !== state.leader || !state.replicas.every((id) => replicas.includes(id));
  const { leader, leaderEpoch } = leadership(next.leader, state.leaderEpoch + (isNewEpoch ? 1 : 0));
  const isSame =
    leader === state.leader &&
    next.comparison === state.comparison &&
    recovering === state.recovering &&
    placedByHand === (state.placedByHand === true) &&
    electsPreferred === (state.electsPreferred === true) &&
    next.successor === state.successor &&
    reassignment?.origin === state.reassignment?.origin &&
    isSameList(replicas, state.replicas) &&
    isSameList(isr, state.isr) &&
    isSameList(eligibleLeaders, state.eligibleLeaders) &&
    isSameList(reassignment?.adding, state.reassignment?.adding) &&
    isSameList(reassignment?.removing, state.reassignment?.removing);
  if (isSame) return state;
  return {
    replicas,
    isr,
    eligibleLeaders,
    leader,
    leaderEpoch,
    partitionEpoch: state.partitionEpoch + 1,
    recovering,
    ...(reassignment === undefined ? {} : { reassignment }),
    ...(placedByHand ? { placedByHand } : {}),
    ...(electsPreferred ? { electsPreferred } : {}),
    ...(next.successor === undefined ? {} : { successor: next.successor }),
    ...(next.comparison === undefined ? {} : { comparison: next.comparison }),
  };
}

/** Adds the facts by which a later comparison tells committed records from others, see `mostComplete`. */
function withHistory(before: PartitionState, next: PartitionState, isUnclean: boolean): PartitionState {
  const complete = completeReplicas(next);
  const members = completeReplicas(before).map((brokerId) => ({ brokerId, leaderEpoch: before.leaderEpoch }));
  const formerMembers = [...(before.formerMembers ?? []), ...members].filter(
    ({ brokerId }) => next.replicas.includes(brokerId) && !complete.includes(brokerId),
  );
  const uncleanEpoch = isUnclean ? next.leaderEpoch : before.uncleanEpoch;
  // These replicas were away when a paired site truncated its logs. One that is complete again has truncated too, and leaves the list.
  const uncutReplicas = (before.uncutReplicas ?? none).filter(
    (id) => next.replicas.includes(id) && !complete.includes(id),
  );
  return {
    ...next,
    ...(uncutReplicas.length > 0 && { uncutReplicas }),
    ...(formerMembers.length > 0 && { formerMembers }),
    ...(uncleanEpoch !== undefined && { uncleanEpoch }),
  };
}

function isSameList(one: readonly BrokerId[] | undefined, other: readonly BrokerId[] | undefined): boolean {
  if (one === other) return true;
  return one?.length === other?.length && (one ?? none).every((id, index) => id === other?.[index]);
}

const none: readonly BrokerId[] = [];
