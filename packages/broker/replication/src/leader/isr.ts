/**
 * The rules for the in-sync replicas of a partition, as its leader applies them. A follower leaves the ISR if it was not caught up
 * for `lagMsMax`, or has had no connection for `absenceMsMax`. It joins when its disk has everything that is committed, and
 * everything from before the current leader epoch (KIP-497), and when it has deleted the records that the leader has deleted.
 *
 * The leader only proposes. The metadata service decides, and until then the members of both sets count.
 */
import type { BrokerEpoch, BrokerId, Offset } from '@ottla/base';
import { canCommit, type LeaderState } from './leader-state.ts';

/** A follower as its subscription describes it. */
export interface SubscribedFollower {
  readonly follower: BrokerId;
  /** The epoch of the follower's process. A restarted follower has another one (KIP-903). */
  readonly brokerEpoch: BrokerEpoch;
  /** The first offset of the follower's log. */
  readonly startOffset: Offset;
  /** Whether it gets no further records because its volume has too little free space. */
  readonly lacksSpace: boolean;
}

/** What the leader knows about one follower. */
interface FollowerContact {
  brokerEpoch: BrokerEpoch;
  /** The first offset of its log, which is durable and never decreases. So it stays known while the follower is away. */
  startOffset: Offset;
  lacksSpace: boolean;
  isSubscribed: boolean;
  /** When it subscribed, or was lost. */
  sinceMs: number;
  /** The last time at which its disk had everything that the leader's disk had then. */
  caughtUpMs: number;
}

/** The contacts of one leadership. */
export interface IsrState {
  readonly beganMs: number;
  /** The end of the log when the current leader epoch began. It may have lost records since that were not written. */
  epochStart: Offset;
  readonly contacts: Map<BrokerId, FollowerContact>;
  /** The end of the log at the previous check. A follower that has reached it was caught up at that time. */
  readonly mark: { atMs: number; endOffset: Offset };
}

export interface IsrLimits {
  readonly lagMsMax: number;
  readonly absenceMsMax: number;
}

export function openIsr(epochStart: Offset, nowMs: number): IsrState {
  return { beganMs: nowMs, epochStart, contacts: new Map(), mark: { atMs: nowMs, endOffset: epochStart } };
}

/**
 * A follower receives records from now on. A new subscription does not prolong the time in which it must catch up. Otherwise a follower that cannot
 * store the next batch would stay in the ISR forever.
 */
export function noteSubscribed(state: IsrState, subscribed: SubscribedFollower, nowMs: number): void {
  const { follower, brokerEpoch, startOffset, lacksSpace } = subscribed;
  const caughtUpMs = state.contacts.get(follower)?.caughtUpMs ?? nowMs;
  const contact = { brokerEpoch, startOffset, lacksSpace, isSubscribed: true, sinceMs: nowMs, caughtUpMs };
  state.contacts.set(follower, contact);
}

/** A subscribed follower has deleted records, or its free space has changed. */
export function noteChanged(state: IsrState, { follower, startOffset, lacksSpace }: SubscribedFollower): void {
  const contact = state.contacts.get(follower);
  if (contact === undefined) return;
  contact.startOffset = startOffset;
  contact.lacksSpace = lacksSpace;
}

/**
 * The offset below which no replica that can lead has records. These are the members of the ISR, and the eligible leaders if the ISR
 * is too small (KIP-966). Other replicas delete their records before they join. So these records do not return with another leader,
 * except by an unclean election.
 */
export function lowWatermark(leader: LeaderState, state: IsrState, eligibleLeaders: readonly BrokerId[]): Offset {
  let lowest = leader.logStart;
  for (const follower of [...leader.maximalFollowers, ...eligibleLeaders])
    lowest = Math.min(lowest, state.contacts.get(follower)?.startOffset ?? 0) as Offset;
  return lowest;
}

/** The connection to a follower is lost, or the follower has unsubscribed. */
export function noteLost(state: IsrState, follower: BrokerId, nowMs: number): void {
  const contact = state.contacts.get(follower);
  if (contact === undefined || !contact.isSubscribed) return;
  contact.isSubscribed = false;
  contact.sinceMs = nowMs;
}

/** The epoch of the follower's process; -1 if it has never subscribed. */
export function brokerEpochOf(state: IsrState, follower: BrokerId): BrokerEpoch {
  return state.contacts.get(follower)?.brokerEpoch ?? (-1 as BrokerEpoch);
}

/**
 * Records which followers are caught up. Call it periodically, several times in `lagMsMax`. A follower that has everything that the disk of
 * the leader has confirmed is never behind: while that disk hangs, followers get no further records.
 *
 * Returns the number of members that certainly stay: they are connected, caught up, and have space.
 */
export function noteCaughtUp(leader: LeaderState, state: IsrState, nowMs: number): number {
  let staying = 0;
  for (const [follower, contact] of state.contacts) {
    const durable = contact.isSubscribed ? leader.followerDurable.get(follower) : undefined;
    if (durable === undefined) continue;
    if (durable >= leader.ownDurable) {
      contact.caughtUpMs = nowMs;
      if (!contact.lacksSpace && leader.isr.has(follower)) staying += 1;
    } else if (durable >= state.mark.endOffset) contact.caughtUpMs = Math.max(contact.caughtUpMs, state.mark.atMs);
  }
  state.mark.atMs = nowMs;
  state.mark.endOffset = leader.logEnd;
  return staying;
}

/**
 * Whether a follower outside the ISR has everything that a member must have. While the ISR is too small, the high watermark
 * stands still. A follower that has only reached it would soon leave again, so it must be caught up.
 */
export function mayJoin(leader: LeaderState, state: IsrState, follower: BrokerId): boolean {
  const durable = leader.followerDurable.get(follower);
  const contact = state.contacts.get(follower);
  return (
    durable !== undefined &&
    contact?.isSubscribed === true &&
    contact.startOffset >= leader.logStart &&
    !isStuck(leader, contact, follower) &&
    durable >= leader.highWatermark &&
    durable >= Math.min(state.epochStart, leader.logEnd) &&
    (canCommit(leader) || durable >= Math.min(state.mark.endOffset, leader.logEnd))
  );
}

/**
 * The new replica of a move within the host of the leader, if it has all records of the last check. See `JoinAwaited`. Call this before
 * `noteCaughtUp`. So a follower that hangs delays commits for at most two checks.
 */
export function nearSibling({ hosts, self, isr, followerDurable }: LeaderState, state: IsrState): BrokerId | undefined {
  if (hosts === undefined) return undefined;
  for (const [follower, { isSubscribed, lacksSpace }] of state.contacts) {
    if (isr.has(follower) || hosts.get(follower) !== hosts.get(self) || !isSubscribed || lacksSpace) continue;
    if ((followerDurable.get(follower) ?? -1) >= state.mark.endOffset) return follower;
  }
  return undefined;
}

/** The circumstances of a check. */
export interface IsrCheck {
  readonly replicas: readonly BrokerId[];
  readonly nowMs: number;
  readonly limits: IsrLimits;
  /** Whether the broker is active. Others do not join. */
  readonly isActive: (broker: BrokerId) => boolean;
}

/** The ISR that the leader should propose; undefined if the current one is right, or a proposal is open. */
export function nextIsr(leader: LeaderState, state: IsrState, check: IsrCheck): readonly BrokerId[] | undefined {
  if (leader.proposedIsr !== undefined || leader.resigned) return undefined;
  const isr = check.replicas.filter((replica) => {
    const isMember = leader.isr.has(replica);
    if (replica === leader.self) return isMember;
    const stays = isMember
      ? isInSync(leader, state, { replica, ...check })
      : check.isActive(replica) && mayJoin(leader, state, replica);
    // A member that has just caught up after a long time must not be removed at the next check.
    const contact = state.contacts.get(replica);
    if (stays && !isMember && contact !== undefined) contact.caughtUpMs = check.nowMs;
    return stays;
  });
  const isSame = isr.length === leader.isr.size && isr.every((replica) => leader.isr.has(replica));
  return isSame ? undefined : isr;
}

function isInSync(
  leader: LeaderState,
  state: IsrState,
  { replica, nowMs, limits }: IsrCheck & { readonly replica: BrokerId },
): boolean {
  const contact = state.contacts.get(replica);
  if (contact === undefined) return nowMs - state.beganMs <= limits.absenceMsMax;
  if (!contact.isSubscribed) return nowMs - contact.sinceMs <= limits.absenceMsMax;
  return nowMs - contact.caughtUpMs <= limits.lagMsMax && !isStuck(leader, contact, replica);
}

/** Whether a follower has no space and is behind. It gets no further records, so commits must not wait for it. */
function isStuck(leader: LeaderState, { lacksSpace }: FollowerContact, follower: BrokerId): boolean {
  return lacksSpace && (leader.followerDurable.get(follower) ?? 0) < leader.logEnd;
}

/** How far a follower is behind. */
export interface ReplicaLag {
  readonly follower: BrokerId;
  readonly records: number;
  /** The last time at which it had everything that the leader's disk had then. */
  readonly sinceMs: number;
}

/**
 * The lags of all replicas but the leader. A replica that has not connected in this leader epoch lacks at least the records
 * of the epoch: for example a crashed leader of the epoch before.
 */
export function lagsOf(leader: LeaderState, state: IsrState, replicas: readonly BrokerId[]): readonly ReplicaLag[] {
  const followers = replicas.filter((replica) => replica !== leader.self);
  return followers.map((follower) => ({
    follower,
    records: leader.logEnd - (leader.followerDurable.get(follower) ?? state.epochStart),
    sinceMs: state.contacts.get(follower)?.caughtUpMs ?? state.beganMs,
  }));
}
