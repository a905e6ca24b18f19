/** How a member moves to its target assignment, one heartbeat at a time. */
import type { TopicId } from '@ottla/base';
import type { ConsumerGroupHeartbeatRequestTopicPartitions } from '@ottla/kafka-protocol';
import { nextEpoch } from '../next-epoch.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, type MemberAssignment, MemberState } from './consumer-member.ts';
import { isSame, noPartitions, type OwnedPartitions, ownsAny, union } from './partitions.ts';

/** The partitions that a client reports as its own; null if it does not report them. */
export type Reported = readonly ConsumerGroupHeartbeatRequestTopicPartitions[] | null;

/**
 * The next assignment of a member, or the current one if it has to wait. First the member gives up what the target does
 * not contain. Then it receives what no other member has.
 */
export function reconciled(group: ConsumerGroup, member: ConsumerMember, reported: Reported): MemberAssignment {
  const { current } = member;
  if (group.isReconciled(current)) return current;
  const isRevoking = current.state === MemberState.unrevoked;
  if (isRevoking && ownsAny(reported, current.revoking)) return current;
  const next = nextAssignment(group, member, isRevoking ? nextEpoch(current.epoch) : current.epoch, reported);
  const isEqual =
    next.state === current.state &&
    next.epoch === current.epoch &&
    isSame(next.assigned, current.assigned) &&
    isSame(next.revoking, current.revoking);
  return isEqual ? current : next;
}

/**
 * Moves a member towards its target. It must first revoke the partitions that it loses. Then it gets the new epoch, and those new
 * partitions that are free.
 */
function nextAssignment(
  group: ConsumerGroup,
  member: ConsumerMember,
  epoch: number,
  reported: Reported,
): MemberAssignment {
  const { id, current } = member;
  const target = group.target(id);
  const isWanted = (topicId: TopicId, partition: number): boolean => target.get(topicId)?.has(partition) === true;
  const kept = filtered(current.assigned, isWanted);
  const unwanted = filtered(current.assigned, (topicId, partition) => !isWanted(topicId, partition));
  const previousEpoch = current.epoch;
  if (ownsAny(reported, unwanted)) {
    const revoking = union(unwanted, current.revoking);
    return { epoch, previousEpoch, state: MemberState.unrevoked, assigned: kept, revoking };
  }

  const assigned = new Map<TopicId, ReadonlyMap<number, number>>();
  let isMissing = false;
  for (const [topicId, partitions] of target) {
    const ofTopic = new Map<number, number>();
    for (const partition of partitions) {
      const own = kept.get(topicId)?.get(partition);
      if (own !== undefined || isFree(group, topicId, partition, id))
        ofTopic.set(partition, own ?? group.assignmentEpoch);
      else isMissing = true;
    }
    if (ofTopic.size > 0) assigned.set(topicId, ofTopic);
  }
  // INV-GROUP-4: a client that never reported a partition may be about to take it, because it received the assignment and
  // lost later responses. The partition is free when the client has sent its new epoch.
  const revoking = filtered(
    union(unwanted, current.revoking),
    (topicId, partition) => !isWanted(topicId, partition) && !hasReported(member, topicId, partition),
  );
  const state = isMissing ? MemberState.unreleased : MemberState.stable;
  return { epoch: group.assignmentEpoch, previousEpoch, state, assigned, revoking };
}

/**
 * Frees the partitions that waited until the client has received its current epoch. A partition that the client reports now
 * was taken before that, so the client must give it up first.
 */
export function confirmed(current: MemberAssignment, memberEpoch: number, reported: Reported): MemberAssignment {
  const isWaiting = current.revoking.size > 0 && current.state !== MemberState.unrevoked;
  if (!isWaiting || memberEpoch !== current.epoch) return current;
  const isTaken = reported !== null && ownsAny(reported, current.revoking);
  return isTaken ? { ...current, state: MemberState.unrevoked } : { ...current, revoking: noPartitions };
}

function hasReported({ reported }: ConsumerMember, topicId: TopicId, partition: number): boolean {
  return reported.some((topic) => topic.topicId === topicId && topic.partitions.includes(partition));
}

/** A partition that the member itself has just given up is free for it. */
function isFree(group: ConsumerGroup, topicId: TopicId, partition: number, id: string): boolean {
  const owner = group.owner(topicId, partition);
  return owner === undefined || owner === id;
}

function filtered(
  partitions: OwnedPartitions,
  isWanted: (topicId: TopicId, partition: number) => boolean,
): OwnedPartitions {
  const wanted = new Map<TopicId, ReadonlyMap<number, number>>();
  for (const [topicId, ofTopic] of partitions) {
    const some = new Map([...ofTopic].filter(([partition]) => isWanted(topicId, partition)));
    if (some.size > 0) wanted.set(topicId, some);
  }
  return wanted;
}
