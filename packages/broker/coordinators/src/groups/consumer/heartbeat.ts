/**
 * ConsumerGroupHeartbeat: the one request with which a member joins, stays, reports its partitions and leaves. Checks and
 * error codes are those of Apache Kafka.
 */
import { ErrorCode } from '@ottla/base';
import type { ConsumerGroupHeartbeatRequest } from '@ottla/kafka-protocol';
import { groupMembersMax } from '../../limits.ts';
import type { ConsumerHeartbeatInput } from '../messages.ts';
import type { Turn } from '../turn.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMemberDetails, leavingEpoch, MemberState, noDetails, pausingEpoch } from './consumer-member.ts';
import { currentRecord } from './consumer-records.ts';
import { refreshExpression } from './expressions.ts';
import { addMember, advance, hasSameSubscription, removeConsumerMember } from './membership.ts';
import { isSame, listOf, noPartitions, ownsOnly } from './partitions.ts';
import type { Refusal } from './refusal.ts';
import { hasRoomFor, noMemory } from './room.ts';

/**
 * Handles a valid request. All replies wait for the records that they depend on. Returns false if the request is refused,
 * and then leaves the members as they are.
 */
export function consumerHeartbeat(turn: Turn, group: ConsumerGroup, input: ConsumerHeartbeatInput): boolean {
  const { request, to } = input;
  const known = group.member(request.memberId)?.details.regex;
  const expression = request.memberEpoch < 0 ? '' : (request.subscribedTopicRegex ?? known ?? '');
  const refusal =
    reasonAgainst(turn, group, request) ??
    reasonAgainstGrowth(turn, group, input) ??
    refreshExpression(turn, group, expression, input.maySee) ??
    // The expression may match more topics now.
    reasonAgainstGrowth(turn, group, input);
  if (refusal !== undefined) {
    turn.refuseConsumerHeartbeat(to, refusal);
  } else if (request.memberEpoch < 0) {
    leave(turn, group, request);
    const { memberId, memberEpoch } = request;
    turn.replyCommitted('consumerHeartbeat', to, {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      memberId,
      memberEpoch,
      heartbeatIntervalMs: 0,
    });
  } else {
    beat(turn, group, input);
  }
  return refusal === undefined;
}

/** Why the heartbeat is rejected; undefined if it is accepted. Member epoch 0 joins the group, and a negative one leaves it. */
function reasonAgainst(turn: Turn, group: ConsumerGroup, request: ConsumerGroupHeartbeatRequest): Refusal | undefined {
  const { memberId, memberEpoch, instanceId, topicPartitions } = request;
  const holder = instanceId === null ? undefined : group.staticMember(instanceId);
  if (memberEpoch === 0) {
    const membersMax = Math.min(turn.settings.consumerMembersMax, groupMembersMax);
    if (group.size >= membersMax && group.member(memberId) === undefined && holder === undefined)
      return {
        error: ErrorCode.GROUP_MAX_SIZE_REACHED,
        message: `The group has ${membersMax} members, which is its maximum.`,
      };
    // A classic member does not tell when it stops, so its successor replaces it at once.
    const isReleased = holder?.current.epoch === pausingEpoch || holder?.details.classic !== undefined;
    if (holder !== undefined && holder.id !== memberId && !isReleased)
      return {
        error: ErrorCode.UNRELEASED_INSTANCE_ID,
        message: `The instance id ${instanceId} belongs to member ${holder.id}, which has not left.`,
      };
    return undefined;
  }
  if (instanceId !== null && holder === undefined)
    return {
      error: ErrorCode.UNKNOWN_MEMBER_ID,
      message: `The group has no member with the instance id ${instanceId}.`,
    };
  if (holder !== undefined && holder.id !== memberId)
    return {
      error: ErrorCode.FENCED_INSTANCE_ID,
      message: `Member ${holder.id} has taken over the instance id ${instanceId}.`,
    };
  const member = group.member(memberId);
  if (member === undefined)
    return { error: ErrorCode.UNKNOWN_MEMBER_ID, message: `Member ${memberId} does not belong to the group.` };
  const { epoch, previousEpoch, assigned } = member.current;
  // After the loss of a response, the client still has the epoch before.
  const isBehind = memberEpoch === previousEpoch && ownsOnly(topicPartitions, assigned);
  if (memberEpoch < 0 || memberEpoch === epoch || (memberEpoch < epoch && isBehind)) return undefined;
  return {
    error: ErrorCode.FENCED_MEMBER_EPOCH,
    message: `The member has epoch ${epoch}, not ${memberEpoch}. It must give up its partitions and join again.`,
  };
}

function reasonAgainstGrowth(turn: Turn, group: ConsumerGroup, input: ConsumerHeartbeatInput): Refusal | undefined {
  const { memberId, memberEpoch, instanceId } = input.request;
  if (turn.mayGrow || memberEpoch < 0) return undefined;
  const before = (group.member(memberId) ?? (instanceId === null ? undefined : group.staticMember(instanceId)))
    ?.details;
  return hasRoomFor(turn, group, before, updated(before ?? noDetails, input)) ? undefined : noMemory;
}

/**
 * Adds or updates the member of an accepted heartbeat. The response has the assignment if it has changed, or if the request is a full one.
 */
function beat(turn: Turn, group: ConsumerGroup, input: ConsumerHeartbeatInput): void {
  const { request, to } = input;
  const { memberId, memberEpoch, instanceId, rebalanceTimeoutMs, subscribedTopicNames, topicPartitions } = request;
  const known = group.member(memberId);
  const predecessor = instanceId === null ? undefined : group.staticMember(instanceId);
  const before = (known ?? predecessor)?.details ?? noDetails;
  const member = known ?? addMember(turn, group, memberId === '' ? turn.newId() : memberId, predecessor);
  const details = updated(before, input);
  const earlier = advance(turn, group, member, { before, details, epoch: memberEpoch, owned: topicPartitions });

  const { current } = member;
  const isFull =
    memberEpoch === 0 || (rebalanceTimeoutMs !== -1 && subscribedTopicNames !== null && topicPartitions !== null);
  const sendsAssignment = isFull || !isSame(earlier.assigned, current.assigned);
  turn.replyCommitted('consumerHeartbeat', to, {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    memberId: member.id,
    memberEpoch: current.epoch,
    heartbeatIntervalMs: turn.timesOf(group.id).consumerHeartbeatMs,
    assignment: sendsAssignment ? { topicPartitions: listOf(current.assigned) } : null,
    addedFrom: group.reading?.sizes,
  });
}

/** Fields that the request leaves out stay as they are. Returns the same object if nothing has changed. */
function updated(
  before: ConsumerMemberDetails,
  { request, clientId, clientHost }: ConsumerHeartbeatInput,
): ConsumerMemberDetails {
  const { subscribedTopicNames: names } = request;
  const after: ConsumerMemberDetails = {
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    topics: names === null ? before.topics : [...new Set(names)].sort(),
    regex: request.subscribedTopicRegex ?? before.regex,
    assignor: request.serverAssignor ?? before.assignor,
    classic: undefined,
  };
  const hasSameRest = (Object.keys(after) as (keyof ConsumerMemberDetails)[]).every(
    (field) => field === 'topics' || after[field] === before[field],
  );
  return hasSameRest && hasSameSubscription(before, after) ? before : after;
}

function leave(
  turn: Turn,
  group: ConsumerGroup,
  { memberId, memberEpoch, instanceId }: ConsumerGroupHeartbeatRequest,
): void {
  const member = group.member(memberId);
  if (member === undefined) return;
  if (memberEpoch === leavingEpoch || instanceId === null) {
    removeConsumerMember(turn, group, memberId);
    return;
  }
  // The partitions stay with the instance until it is back, or until its session ends.
  group.setCurrent(member, {
    ...member.current,
    epoch: pausingEpoch,
    state: MemberState.stable,
    revoking: noPartitions,
  });
  member.rebalancedByMs = Infinity;
  turn.append([currentRecord(group.id, member)]);
}
