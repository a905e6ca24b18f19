/** JoinGroup. */
import { ErrorCode } from '@ottla/base';
import type { JoinGroupRequest } from '@ottla/kafka-protocol';
import {
  groupBytesMax,
  groupMembersMax,
  memberIdPrefixCharsMax,
  newMemberJoinMsMax,
  pendingMemberMsMax,
  smallMemberBytesMax,
} from '../../limits.ts';
import type { RequestId } from '../../machine.ts';
import type { JoinInput } from '../messages.ts';
import type { Turn } from '../turn.ts';
import { type ClassicGroup, GroupState } from './classic-group.ts';
import { groupRecord } from './classic-records.ts';
import {
  copiedProtocols,
  hasProtocols,
  type Member,
  noAssignment,
  protocolBytes,
  subscriptionBytes,
} from './member.ts';
import { checkMember } from './membership.ts';
import { extendInitialDelay, joined, rebalance, removeMember, respondToJoin, subscriptionsOf } from './rebalancing.ts';

/** A client joins, for the first time or again. The reply waits until all members of the generation have joined. */
export function join(turn: Turn, group: ClassicGroup, input: JoinInput): void {
  const { request, to } = input;
  const { memberId } = request;
  if (!hasRoom(turn, group, request) || (!turn.mayGrow && grows(group, request))) {
    const known = group.member(memberId);
    removeMember(turn, group, memberId, ErrorCode.GROUP_MAX_SIZE_REACHED);
    turn.refuseJoin(to, ErrorCode.GROUP_MAX_SIZE_REACHED);
    if (known !== undefined) rebalance(turn, group);
  } else if (!group.accepts(request.protocolType, request.protocols)) {
    turn.refuseJoin(to, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, memberId);
  } else if (memberId === '') {
    joinWithoutId(turn, group, input);
  } else if (group.pending.has(memberId) && request.groupInstanceId === null) {
    addMember(turn, group, input, memberId);
  } else {
    joinAgain(turn, group, input);
  }
}

/**
 * Whether the group's size limits admit this member. During a rebalance, only the members that have joined count. So a group that is too
 * large after a change of `group.max.size` loses those that join last.
 */
function hasRoom(turn: Turn, group: ClassicGroup, { memberId, protocols }: JoinGroupRequest): boolean {
  const membersMax = Math.min(turn.settings.membersMax, groupMembersMax);
  const known = group.member(memberId);
  const bytes = subscriptionBytes(protocols) - (known === undefined ? 0 : subscriptionBytes(known.protocols));
  if (group.subscriptionBytes + bytes > groupBytesMax) return false;
  if (group.state === GroupState.preparing) return known?.joinWait !== undefined || group.joined < membersMax;
  if (known !== undefined || group.pending.has(memberId)) return true;
  return group.size < membersMax && group.size + group.pending.size < groupMembersMax;
}

/** Whether the join needs more memory: a new member, or larger subscriptions. A static member that replaces its predecessor is not new. */
function grows(group: ClassicGroup, { memberId, groupInstanceId, protocols }: JoinGroupRequest): boolean {
  const known = group.member(
    (groupInstanceId === null ? undefined : group.staticMemberId(groupInstanceId)) ?? memberId,
  );
  return (
    known === undefined || protocolBytes(protocols) > Math.max(protocolBytes(known.protocols), smallMemberBytesMax)
  );
}

function joinWithoutId(turn: Turn, group: ClassicGroup, input: JoinInput): void {
  const { request } = input;
  const instanceId = request.groupInstanceId ?? undefined;
  const memberId = newMemberId(turn, input);
  const replaced = instanceId === undefined ? undefined : group.staticMemberId(instanceId);
  const member = replaced === undefined ? undefined : group.member(replaced);
  if (member !== undefined) {
    replaceStaticMember(turn, group, input, { member, memberId });
  } else if (instanceId === undefined && input.asksForMemberId) {
    group.pending.set(memberId, turn.after(Math.min(request.sessionTimeoutMs, pendingMemberMsMax)));
    turn.refuseJoin(input.to, ErrorCode.MEMBER_ID_REQUIRED, memberId);
  } else {
    addMember(turn, group, input, memberId);
  }
}

/** An id that shows to which client it belongs. */
export function newMemberId(turn: Turn, { request, clientId }: JoinInput): string {
  return `${(request.groupInstanceId ?? clientId).slice(0, memberIdPrefixCharsMax)}-${turn.newId()}`;
}

function addMember(turn: Turn, group: ClassicGroup, input: JoinInput, id: string): void {
  const { request, clientId, clientHost, to } = input;
  if (group.size === 0) group.protocolType = request.protocolType;
  group.add({
    id,
    instanceId: request.groupInstanceId ?? undefined,
    clientId,
    clientHost,
    ...timeoutsOf(request),
    protocols: copiedProtocols(request.protocols),
    assignment: noAssignment,
    joinWait: to,
    syncWait: undefined,
    isNew: true,
    mustSync: false,
    expiresAtMs: turn.after(newMemberJoinMsMax),
  });
  extendInitialDelay(turn, group);
  rebalance(turn, group);
}

/** A known member joins: after a rebalance began, because its response was lost, or because its subscription changed. */
function joinAgain(turn: Turn, group: ClassicGroup, input: JoinInput): void {
  const { request, to } = input;
  const error = checkMember(group, request.memberId, request.groupInstanceId);
  const member = group.member(request.memberId);
  if (error !== ErrorCode.NONE || member === undefined) {
    turn.refuseJoin(to, error, request.memberId);
    return;
  }
  // The leader joins again when the topics have changed, so it always causes a rebalance in a stable group.
  const isRepeated =
    hasProtocols(member, request.protocols) &&
    (group.state === GroupState.completing || (group.state === GroupState.stable && group.leader !== member.id));
  update(turn, group, member, request, to);
  if (isRepeated) respondToJoin(turn, group, member);
  else rebalance(turn, group);
}

function update(turn: Turn, group: ClassicGroup, member: Member, request: JoinGroupRequest, to: RequestId): void {
  // The client has given up its earlier request.
  if (member.joinWait !== undefined) turn.refuseJoin(member.joinWait, ErrorCode.REBALANCE_IN_PROGRESS, member.id);
  Object.assign(member, timeoutsOf(request));
  if (!member.isNew) member.expiresAtMs = turn.after(member.sessionTimeoutMs);
  if (!hasProtocols(member, request.protocols)) group.setProtocols(member, copiedProtocols(request.protocols));
  group.setJoinWait(member, to);
}

/**
 * A static member was restarted. It takes over the membership and the assignment of its predecessor, which is fenced. Its
 * restart causes no rebalance if the group is stable and keeps its protocol.
 */
function replaceStaticMember(
  turn: Turn,
  group: ClassicGroup,
  { request, to, maySkipAssignment }: JoinInput,
  { member: old, memberId }: { readonly member: Member; readonly memberId: string },
): void {
  const formerLeader = group.leader;
  removeMember(turn, group, old.id, ErrorCode.FENCED_INSTANCE_ID);
  const member: Member = { ...old, id: memberId, joinWait: undefined, syncWait: undefined, isNew: false };
  group.add(member);
  if (formerLeader !== undefined) group.leader = formerLeader === old.id ? memberId : formerLeader;
  update(turn, group, member, request, to);
  if (group.state !== GroupState.stable || group.electedProtocol() !== group.protocolName) {
    rebalance(turn, group);
    return;
  }
  turn.append([groupRecord(group)]);
  group.setJoinWait(member, undefined);
  const isLeader = group.leader === memberId;
  const reply = joined(group, member, isLeader && maySkipAssignment ? subscriptionsOf(group) : []);
  // A leader that cannot be told to skip the assignment is not told that it leads.
  turn.replyCommitted('join', to, {
    ...reply,
    ...(maySkipAssignment ? { skipAssignment: isLeader } : { leader: formerLeader ?? '' }),
  });
}

/** Version 0 of JoinGroup has no rebalance timeout. Its session timeout is used for both. */
export function timeoutsOf({ sessionTimeoutMs, rebalanceTimeoutMs }: JoinGroupRequest): {
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
} {
  return { sessionTimeoutMs, rebalanceTimeoutMs: rebalanceTimeoutMs < 0 ? sessionTimeoutMs : rebalanceTimeoutMs };
}
