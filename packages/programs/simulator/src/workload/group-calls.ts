/** The Kafka requests of consumer groups. All members use one group and one topic. */
import type { TopicId } from '@ottla/base';
import * as kafka from '@ottla/kafka-protocol';
import { groupRebalanceMs, groupSessionMs } from '../limits.ts';
import { type Call, callOf } from './kafka-client.ts';

/** The group of all members. */
export const groupId = 'crowd';
/** The topic whose offsets they commit. Nobody writes to it or deletes it. */
export const groupTopic = 'grouped';
export const groupPartitions = 4;

/** A member and the generation, or the epoch, that it has. */
export interface Membership {
  readonly memberId: string;
  readonly generation: number;
}

/** Joins, for the first time or again. An eager member owns no partitions then. */
export function joinCall(memberId: string): Call<kafka.JoinGroupResponse> {
  const subscription = { topics: [groupTopic], ownedPartitions: [] };
  const metadata = bytesOf(1, (writer) => kafka.encodeConsumerProtocolSubscription(writer, subscription, 1));
  return callOf(kafka.joinGroupApi, 6, {
    groupId,
    memberId,
    sessionTimeoutMs: groupSessionMs,
    rebalanceTimeoutMs: groupRebalanceMs,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata }],
  });
}

/** Asks for the assignment. The leader sends the partitions of all members. */
export function syncCall(
  { memberId, generation }: Membership,
  lists: ReadonlyMap<string, readonly number[]>,
): Call<kafka.SyncGroupResponse> {
  const assignments = [...lists].map(([id, partitions]) => ({
    memberId: id,
    assignment: bytesOf(1, (writer) =>
      kafka.encodeConsumerProtocolAssignment(writer, { assignedPartitions: topicPartitionsOf(partitions) }, 1),
    ),
  }));
  return callOf(kafka.syncGroupApi, 4, { groupId, memberId, generationId: generation, assignments });
}

export function heartbeatCall({ memberId, generation }: Membership): Call<kafka.HeartbeatResponse> {
  return callOf(kafka.heartbeatApi, 3, { groupId, memberId, generationId: generation });
}

export function leaveCall(memberId: string): Call<kafka.LeaveGroupResponse> {
  return callOf(kafka.leaveGroupApi, 4, { groupId, members: [{ memberId }] });
}

/** A heartbeat of the consumer protocol. `owned` is undefined if the member has nothing new to report. */
export function consumerHeartbeatCall(
  { memberId, generation }: Membership,
  topicId: TopicId,
  owned: readonly number[] | undefined,
): Call<kafka.ConsumerGroupHeartbeatResponse> {
  const isFull = owned !== undefined;
  return callOf(kafka.consumerGroupHeartbeatApi, 0, {
    groupId,
    memberId,
    memberEpoch: generation,
    rebalanceTimeoutMs: isFull ? groupRebalanceMs : -1,
    subscribedTopicNames: isFull ? [groupTopic] : null,
    serverAssignor: null,
    topicPartitions: isFull ? (owned.length === 0 ? [] : [{ topicId, partitions: owned }]) : null,
  });
}

export function commitCall(
  { memberId, generation }: Membership,
  offsets: ReadonlyMap<number, number>,
): Call<kafka.OffsetCommitResponse> {
  const partitions = [...offsets].map(([partitionIndex, committedOffset]) => ({
    partitionIndex,
    committedOffset,
    committedMetadata: '',
  }));
  const topics = [{ name: groupTopic, partitions }];
  return callOf(kafka.offsetCommitApi, 9, { groupId, memberId, generationIdOrMemberEpoch: generation, topics });
}

/** The committed offsets of these partitions. */
export function committedCall(partitionIndexes: readonly number[]): Call<kafka.OffsetFetchResponse> {
  return callOf(kafka.offsetFetchApi, 7, { groupId, topics: [{ name: groupTopic, partitionIndexes }] });
}

function topicPartitionsOf(partitions: readonly number[]) {
  return partitions.length === 0 ? [] : [{ topic: groupTopic, partitions }];
}

function bytesOf(version: number, encode: (writer: kafka.Writer) => void): Uint8Array {
  const writer = new kafka.Writer(256);
  writer.int16(version);
  encode(writer);
  return Buffer.concat(writer.finish());
}
