/** Estimates of the memory that members with server-side assignment take. */
import {
  memberBytes,
  nameBytes,
  ownedPartitionBytes,
  ownedTopicBytes,
  targetPartitionBytes,
  targetTopicBytes,
} from '../../limits.ts';
import { protocolBytes } from '../classic/member.ts';
import type { ConsumerMember, ConsumerMemberDetails } from './consumer-member.ts';
import { countOf, type Partitions } from './partitions.ts';

/** A member with its subscription and its current partitions. */
export function consumerMemberBytes({ id, details, current: { assigned, revoking } }: ConsumerMember): number {
  const topicBytes = (assigned.size + revoking.size) * ownedTopicBytes;
  const partitionBytes = (countOf(assigned) + countOf(revoking)) * ownedPartitionBytes;
  return memberBytes + id.length + detailsBytes(details) + topicBytes + partitionBytes;
}

/** The texts and subscriptions that a member has sent. */
export function detailsBytes({ instanceId, rackId, clientId, topics, regex, classic }: ConsumerMemberDetails): number {
  const chars = (instanceId?.length ?? 0) + (rackId?.length ?? 0) + clientId.length + regex.length;
  return topics.reduce((sum, { length }) => sum + nameBytes + length, chars + protocolBytes(classic?.protocols ?? []));
}

/** The target assignment of a member. */
export function targetBytes(target: Partitions): number {
  return target.size * targetTopicBytes + countOf(target) * targetPartitionBytes;
}
