/** How members of a group with server-side assignment join, move to their target assignment, and leave. */
import { reportedSurplusMax } from '../../limits.ts';
import type { Turn } from '../turn.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import {
  type ConsumerMember,
  type ConsumerMemberDetails,
  type MemberAssignment,
  MemberState,
  noAssignment,
  noDetails,
  pausingEpoch,
} from './consumer-member.ts';
import { currentRecord, memberRecord, memberTombstones, targetEpochRecord, targetRecord } from './consumer-records.ts';
import { forgetExpression } from './expressions.ts';
import { countOf, noPartitions } from './partitions.ts';
import { confirmed, type Reported, reconciled } from './reconciliation.ts';
import { beginEpoch, refreshEpoch, refreshTarget } from './target.ts';

/** Adds a member. A static member takes over the partitions of its predecessor. */
export function addMember(
  turn: Turn,
  group: ConsumerGroup,
  id: string,
  predecessor: ConsumerMember | undefined,
): ConsumerMember {
  const member: ConsumerMember = {
    id,
    details: predecessor?.details ?? noDetails,
    current: { ...noAssignment, assigned: predecessor?.current.assigned ?? noPartitions },
    reported: [],
    expiresAtMs: Infinity,
    rebalancedByMs: Infinity,
  };
  const target = predecessor && group.target(predecessor.id);
  if (predecessor !== undefined) {
    group.remove(predecessor.id);
    turn.append(memberTombstones(group.id, predecessor.id));
  }
  group.add(member);
  if (target !== undefined) {
    group.setTarget(member.id, target);
    turn.append([targetRecord(group.id, member.id, target)]);
  }
  return member;
}

/** The content of a member's request. */
export interface Report {
  /** Its details before the request. The same object if nothing has changed. */
  readonly before: ConsumerMemberDetails;
  readonly details: ConsumerMemberDetails;
  /** The epoch that the client has received last. */
  readonly epoch: number;
  readonly owned: Reported;
}

/** Stores the content of a request, and moves the member one step towards its target. Returns its former assignment. */
export function advance(turn: Turn, group: ConsumerGroup, member: ConsumerMember, report: Report): MemberAssignment {
  const { before, details, epoch, owned } = report;
  if (details !== before || member.current.epoch === 0) {
    group.setDetails(member, details);
    turn.append([memberRecord(group.id, member)]);
    forgetExpression(turn, group, before.regex);
  }
  // A static member is back with the same id.
  if (member.current.epoch === pausingEpoch)
    group.setCurrent(member, { ...member.current, epoch: 0, previousEpoch: 0 });
  refreshEpoch(turn, group, !hasSameSubscription(before, details));
  refreshTarget(turn, group);

  const earlier = member.current;
  group.setCurrent(member, confirmed(earlier, epoch, owned));
  const current = reconciled(group, member, owned);
  if (owned !== null) member.reported = isPlausible(owned, earlier) ? owned : [];
  if (current !== earlier) {
    group.setCurrent(member, current);
    turn.append([currentRecord(group.id, member)]);
    const mustRevoke = current.state === MemberState.unrevoked;
    member.rebalancedByMs = mustRevoke ? turn.after(details.rebalanceTimeoutMs) : Infinity;
  }
  extendSession(turn, group, member);
  return earlier;
}

/** Whether the reported partitions are few enough to keep. The memory estimate of a member counts only those that it owns. */
function isPlausible(reported: NonNullable<Reported>, { assigned, revoking }: MemberAssignment): boolean {
  const owned = assigned.size + countOf(assigned) + revoking.size + countOf(revoking);
  return reported.reduce((sum, { partitions }) => sum + 1 + partitions.length, 0) <= owned + reportedSurplusMax;
}

/** The member is alive. Classic members have chosen their session timeout themselves. */
export function extendSession(turn: Turn, group: ConsumerGroup, member: ConsumerMember): void {
  const { classic } = member.details;
  member.expiresAtMs = turn.after(classic?.sessionTimeoutMs ?? turn.timesOf(group.id).consumerSessionTimeoutMs);
}

/** Whether both members subscribe to the same topics. */
export function hasSameSubscription(one: ConsumerMemberDetails, other: ConsumerMemberDetails): boolean {
  if (one.regex !== other.regex || one.topics.length !== other.topics.length) return false;
  return one.topics.every((topic, index) => topic === other.topics[index]);
}

/** Removes a member, and frees its partitions. */
export function removeConsumerMember(turn: Turn, group: ConsumerGroup, id: string): void {
  const member = group.remove(id);
  if (member === undefined) return;
  forgetExpression(turn, group, member.details.regex);
  turn.append(memberTombstones(group.id, id));
  beginEpoch(turn, group);
  if (group.size > 0) return;
  group.reading = undefined;
  group.emptySinceMs = turn.now.wallMs;
  turn.append([targetEpochRecord(group, group.emptySinceMs)]);
}

/** Removes the members whose session has ended, or that have not taken part in a rebalance in time. */
export function expireConsumerMembers(turn: Turn, group: ConsumerGroup): void {
  for (const { id, expiresAtMs, rebalancedByMs } of [...group.members])
    if (Math.min(expiresAtMs, rebalancedByMs) <= turn.now.monotonicMs) removeConsumerMember(turn, group, id);
}

/** When the next timeout of the group passes; Infinity if there is none. */
export function nextConsumerDeadlineMs(group: ConsumerGroup): number {
  let nextMs = Infinity;
  for (const { expiresAtMs, rebalancedByMs } of group.members) nextMs = Math.min(nextMs, expiresAtMs, rebalancedByMs);
  return nextMs;
}

/** The coordinator has loaded the group. All timeouts begin again. The members of an incomplete group must join again. */
export function resumeConsumers(turn: Turn, group: ConsumerGroup): void {
  if (group.isIncomplete) {
    for (const { id } of [...group.members]) removeConsumerMember(turn, group, id);
    for (const expression of [...group.matches.keys()]) forgetExpression(turn, group, expression);
    group.isIncomplete = false;
  }
  for (const member of group.members) {
    const { current, details } = member;
    group.targetPartitions += countOf(group.target(member.id));
    extendSession(turn, group, member);
    member.rebalancedByMs = current.revoking.size > 0 ? turn.after(details.rebalanceTimeoutMs) : Infinity;
  }
}
