import { ErrorCode } from '@ottla/base';
import type { DescribeGroupsResponseDescribedGroupInput } from '@ottla/kafka-protocol';
import type { GroupKind } from '../group-kind.ts';
import type { CommitOffsetsInput } from '../messages.ts';
import type { CommittedOffset } from '../offsets/committed-offset.ts';
import type { Turn } from '../turn.ts';
import { type ClassicGroup, GroupState } from './classic-group.ts';
import { groupRecord, groupTombstone, readClassicRecord } from './classic-records.ts';
import { metadataOf, noAssignment } from './member.ts';
import { checkMember, expireMembers, heartbeat, leave, nextDeadlineMs, sync } from './membership.ts';
import { rebalance } from './rebalancing.ts';

/** Groups of the classic protocol, and groups that only store offsets. */
export const classicKind: GroupKind<ClassicGroup> = {
  readRecord: readClassicRecord,
  isStored: ({ generation }) => generation > 0,
  tombstones: ({ id }) => [groupTombstone(id)],
  resume,
  nextDeadlineMs,
  expireMembers,
  extendDeadlines: (_turn, group, extended) => {
    for (const member of group.members) member.expiresAtMs = extended(member.expiresAtMs, member.sessionTimeoutMs);
    const { joinDeadlineMs, syncDeadlineMs, rebalanceTimeoutMs } = group;
    if (joinDeadlineMs !== undefined) group.joinDeadlineMs = extended(joinDeadlineMs, rebalanceTimeoutMs);
    if (syncDeadlineMs !== undefined) group.syncDeadlineMs = extended(syncDeadlineMs, rebalanceTimeoutMs);
  },
  awaitsMembers: ({ pending }) => pending.size > 0,
  heartbeat: (turn, group, input) => {
    heartbeat(turn, group, input);
    // A heartbeat only extends a session, so no deadline has become earlier.
    return false;
  },
  sync,
  leave,
  admitCommit: (turn, group, input) => {
    const error = reasonAgainstCommit(group, input);
    const member = group.member(input.memberId);
    if (error === ErrorCode.NONE && member !== undefined) member.expiresAtMs = turn.after(member.sessionTimeoutMs);
    return () => error;
  },
  // Members of other protocol types do not tell which topics they read.
  reasonAgainstOffsetDelete: ({ size, protocolType }) =>
    size > 0 && protocolType !== 'consumer' ? ErrorCode.NON_EMPTY_GROUP : ErrorCode.NONE,
  retentionStart,
  list: ({ id, type, protocolType = '', state }) => ({ groupId: id, protocolType, state, type }),
  describe,
};

function resume(turn: Turn, group: ClassicGroup): void {
  if (group.isIncomplete) {
    // The offsets are retained from now on, not from the last rebalance.
    group.enter(GroupState.empty, turn.now.wallMs);
    group.isIncomplete = false;
    turn.append([groupRecord(group)]);
  }
  for (const member of group.members) member.expiresAtMs = turn.after(member.sessionTimeoutMs);
  // After a downgrade, the members have not elected a leader yet.
  if (group.size > 0 && group.leader === undefined) rebalance(turn, group);
}

/**
 * Clients that assign partitions to themselves commit without a generation. They may do so while the group has no
 * members.
 */
function reasonAgainstCommit(group: ClassicGroup, input: CommitOffsetsInput): ErrorCode {
  const { generation, memberId, instanceId } = input;
  if (generation < 0 && group.state === GroupState.empty) return ErrorCode.NONE;
  if (generation < 0 && memberId === '' && instanceId === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  const error = checkMember(group, memberId, instanceId);
  if (error !== ErrorCode.NONE) return error;
  if (generation !== group.generation) return ErrorCode.ILLEGAL_GENERATION;
  return group.state === GroupState.completing && input.producer === undefined
    ? ErrorCode.REBALANCE_IN_PROGRESS
    : ErrorCode.NONE;
}

/**
 * When the retention of an offset begins. In a group without members it begins when the last one has left, so a consumer
 * that was stopped for a night finds its offsets although it committed them weeks ago. Undefined during a rebalance and
 * for members with unknown topics: then nothing expires.
 */
function retentionStart(group: ClassicGroup): ((offset: CommittedOffset) => number) | undefined {
  if (group.state === GroupState.empty) {
    const onlyStoresOffsets = group.protocolType === undefined;
    return ({ committedMs }) => (onlyStoresOffsets ? committedMs : Math.max(committedMs, group.stateSinceMs));
  }
  return group.state === GroupState.stable && group.topics !== undefined ? ({ committedMs }) => committedMs : undefined;
}

/** Subscriptions and assignments are known when the group is stable. */
function describe(group: ClassicGroup): DescribeGroupsResponseDescribedGroupInput {
  const isStable = group.state === GroupState.stable;
  return {
    errorCode: ErrorCode.NONE,
    groupId: group.id,
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: isStable ? (group.protocolName ?? '') : '',
    members: [...group.members].map((member) => ({
      memberId: member.id,
      groupInstanceId: member.instanceId ?? null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: isStable ? metadataOf(member, group.protocolName) : noAssignment,
      memberAssignment: isStable ? member.assignment : noAssignment,
    })),
  };
}
