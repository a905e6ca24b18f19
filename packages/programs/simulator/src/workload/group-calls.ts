/** The Kafka requests of consumer groups. All members use one group and one topic. */
import type { TopicId } from '@ottla/base';
import {
  ApiKey,
  type ConsumerGroupHeartbeatRequestInput,
  type ConsumerGroupHeartbeatResponse,
  decodeConsumerGroupHeartbeatResponse,
  decodeFindCoordinatorResponse,
  decodeHeartbeatResponse,
  decodeJoinGroupResponse,
  decodeLeaveGroupResponse,
  decodeOffsetCommitResponse,
  decodeOffsetFetchResponse,
  decodeSyncGroupResponse,
  encodeConsumerGroupHeartbeatRequest,
  encodeConsumerProtocolAssignment,
  encodeConsumerProtocolSubscription,
  encodeFindCoordinatorRequest,
  encodeHeartbeatRequest,
  encodeJoinGroupRequest,
  encodeLeaveGroupRequest,
  encodeOffsetCommitRequest,
  encodeOffsetFetchRequest,
  encodeSyncGroupRequest,
  type FindCoordinatorResponse,
  type HeartbeatResponse,
  type JoinGroupResponse,
  type LeaveGroupResponse,
  type OffsetCommitResponse,
  type OffsetFetchResponse,
  type Reader,
  type SyncGroupResponse,
  Writer,
} from '@ottla/kafka-protocol';
import { groupRebalanceMs, groupSessionMs } from '../limits.ts';
import type { Call } from './kafka-client.ts';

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

interface Codec<Request, Result> {
  readonly encode: (writer: Writer, request: Request, version: number) => void;
  readonly decode: (body: Reader, version: number) => Result;
}

/** A request in one version. */
export function call<Request, Result>(
  key: number,
  version: number,
  { encode, decode }: Codec<Request, Result>,
  request: Request,
): Call<Result> {
  return {
    key,
    version,
    write: (writer) => {
      encode(writer, request, version);
    },
    read: (body) => decode(body, version),
  };
}

/** The first request creates the topic with the committed offsets. */
export function findCoordinatorCall(): Call<FindCoordinatorResponse> {
  const codec = { encode: encodeFindCoordinatorRequest, decode: decodeFindCoordinatorResponse };
  return call(ApiKey.FindCoordinator, 2, codec, { key: groupId, keyType: 0 });
}

/** Joins, for the first time or again. The subscription contains the partitions that a cooperative member still has. */
export function joinCall(memberId: string, owned: readonly number[]): Call<JoinGroupResponse> {
  const subscription = { topics: [groupTopic], ownedPartitions: topicPartitionsOf(owned) };
  const metadata = bytesOf(1, (writer) => encodeConsumerProtocolSubscription(writer, subscription, 1));
  const codec = { encode: encodeJoinGroupRequest, decode: decodeJoinGroupResponse };
  return call(ApiKey.JoinGroup, 6, codec, {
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
): Call<SyncGroupResponse> {
  const assignments = [...lists].map(([id, partitions]) => ({
    memberId: id,
    assignment: bytesOf(1, (writer) =>
      encodeConsumerProtocolAssignment(writer, { assignedPartitions: topicPartitionsOf(partitions) }, 1),
    ),
  }));
  const codec = { encode: encodeSyncGroupRequest, decode: decodeSyncGroupResponse };
  return call(ApiKey.SyncGroup, 4, codec, { groupId, memberId, generationId: generation, assignments });
}

export function heartbeatCall({ memberId, generation }: Membership): Call<HeartbeatResponse> {
  const codec = { encode: encodeHeartbeatRequest, decode: decodeHeartbeatResponse };
  return call(ApiKey.Heartbeat, 3, codec, { groupId, memberId, generationId: generation });
}

export function leaveCall(memberId: string): Call<LeaveGroupResponse> {
  const codec = { encode: encodeLeaveGroupRequest, decode: decodeLeaveGroupResponse };
  return call(ApiKey.LeaveGroup, 4, codec, { groupId, members: [{ memberId }] });
}

/** A heartbeat of the consumer protocol. `owned` is undefined if the member has nothing new to report. */
export function consumerHeartbeatCall(
  { memberId, generation }: Membership,
  topicId: TopicId,
  owned: readonly number[] | undefined,
): Call<ConsumerGroupHeartbeatResponse> {
  const isFull = owned !== undefined;
  const request: ConsumerGroupHeartbeatRequestInput = {
    groupId,
    memberId,
    memberEpoch: generation,
    rebalanceTimeoutMs: isFull ? groupRebalanceMs : -1,
    subscribedTopicNames: isFull ? [groupTopic] : null,
    serverAssignor: null,
    topicPartitions: isFull ? (owned.length === 0 ? [] : [{ topicId, partitions: owned }]) : null,
  };
  const codec = { encode: encodeConsumerGroupHeartbeatRequest, decode: decodeConsumerGroupHeartbeatResponse };
  return call(ApiKey.ConsumerGroupHeartbeat, 0, codec, request);
}

export function commitCall(
  { memberId, generation }: Membership,
  offsets: ReadonlyMap<number, number>,
): Call<OffsetCommitResponse> {
  const partitions = [...offsets].map(([partitionIndex, committedOffset]) => ({
    partitionIndex,
    committedOffset,
    committedMetadata: '',
  }));
  const codec = { encode: encodeOffsetCommitRequest, decode: decodeOffsetCommitResponse };
  const request = {
    groupId,
    memberId,
    generationIdOrMemberEpoch: generation,
    topics: [{ name: groupTopic, partitions }],
  };
  return call(ApiKey.OffsetCommit, 9, codec, request);
}

/** The committed offsets of these partitions. */
export function committedCall(partitionIndexes: readonly number[]): Call<OffsetFetchResponse> {
  const codec = { encode: encodeOffsetFetchRequest, decode: decodeOffsetFetchResponse };
  return call(ApiKey.OffsetFetch, 7, codec, { groupId, topics: [{ name: groupTopic, partitionIndexes }] });
}

function topicPartitionsOf(partitions: readonly number[]) {
  return partitions.length === 0 ? [] : [{ topic: groupTopic, partitions }];
}

function bytesOf(version: number, encode: (writer: Writer) => void): Uint8Array {
  const writer = new Writer(256);
  writer.int16(version);
  encode(writer);
  return Buffer.concat(writer.finish());
}
