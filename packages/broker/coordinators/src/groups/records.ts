/**
 * The records of `__consumer_offsets` in Kafka's format. Key and value begin with a version of 16 bits. The version of
 * the key is the type of the record.
 */
import {
  decodeGroupMetadataKey,
  decodeGroupMetadataValue,
  decodeOffsetCommitValue,
  encodeGroupMetadataKey,
  encodeGroupMetadataValue,
  encodeOffsetCommitKey,
  encodeOffsetCommitValue,
  type GroupMetadataValue,
  noUuid,
  ProtocolError,
  Reader,
} from '@ottla/kafka-protocol';
import type { CoordinatorRecord } from '../machine.ts';
import type { ClassicGroup } from './classic/classic-group.ts';
import { metadataOf } from './classic/member.ts';
import { type ConsumerGroupRecord, readConsumerGroupRecord } from './consumer/consumer-records.ts';
import type { CommittedOffset } from './offsets/committed-offset.ts';
import type { OffsetKeys } from './offsets/offset-keys.ts';
import { written } from './written.ts';

/** The record types. Kafka wrote type 0 for offsets in its first versions. */
const offsetType = 1;
const groupType = 2;

/** A record that was read. Without a value, the group or the offset was deleted. */
export type GroupRecord =
  | {
      readonly kind: 'offset';
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: CommittedOffset | undefined;
    }
  | { readonly kind: 'group'; readonly groupId: string; readonly value: GroupMetadataValue | undefined }
  | ConsumerGroupRecord;

/** The group's generation, its members and their assignments. */
export function groupRecord(group: ClassicGroup): CoordinatorRecord {
  const members = [...group.members].map((member) => ({
    memberId: member.id,
    groupInstanceId: member.instanceId ?? null,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeout: member.rebalanceTimeoutMs,
    sessionTimeout: member.sessionTimeoutMs,
    subscription: metadataOf(member, group.protocolName),
    assignment: member.assignment,
  }));
  const value = {
    protocolType: group.protocolType ?? '',
    generation: group.generation,
    protocol: group.protocolName ?? null,
    leader: group.leader ?? null,
    currentStateTimestamp: group.stateSinceMs,
    members,
  };
  return { key: groupKey(group.id), value: written(3, (writer) => encodeGroupMetadataValue(writer, value, 3)) };
}

/** Deletes a group. */
export function groupTombstone(groupId: string): CoordinatorRecord {
  return { key: groupKey(groupId), value: undefined };
}

/** A committed offset; undefined deletes it. */
export function offsetRecord(
  groupId: string,
  topic: string,
  partition: number,
  offset: CommittedOffset | undefined,
): CoordinatorRecord {
  const key = written(offsetType, (writer) => encodeOffsetCommitKey(writer, { group: groupId, topic, partition }, 0));
  if (offset === undefined) return { key, value: undefined };
  // Only version 1 has an expiry of its own, and only version 4 has the topic id.
  const version = offset.expiresMs >= 0 ? 1 : offset.topicId === noUuid ? 3 : 4;
  const value = {
    offset: offset.offset,
    leaderEpoch: offset.leaderEpoch,
    metadata: offset.metadata,
    commitTimestamp: offset.committedMs,
    expireTimestamp: offset.expiresMs,
    topicId: offset.topicId,
  };
  return { key, value: written(version, (writer) => encodeOffsetCommitValue(writer, value, version)) };
}

/** Reads a record; undefined if it has another type, or if it cannot be read. */
export function readGroupRecord({ key, value }: CoordinatorRecord, offsetKeys: OffsetKeys): GroupRecord | undefined {
  try {
    if (key[0] === 0 && (key[1] === 0 || key[1] === offsetType)) {
      const { group: groupId, topic, partition } = offsetKeys.read(key);
      return { kind: 'offset', groupId, topic, partition, value: value === undefined ? undefined : readOffset(value) };
    }
    const reader = new Reader(key);
    const type = reader.int16();
    if (type !== groupType) return readConsumerGroupRecord(type, reader, value);
    const { group: groupId } = decodeGroupMetadataKey(reader, 0);
    return { kind: 'group', groupId, value: value === undefined ? undefined : readGroup(value) };
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

function readOffset(value: Uint8Array): CommittedOffset {
  const reader = new Reader(value);
  const read = decodeOffsetCommitValue(reader, reader.int16());
  return {
    offset: read.offset,
    leaderEpoch: read.leaderEpoch,
    metadata: read.metadata,
    committedMs: read.commitTimestamp,
    expiresMs: read.expireTimestamp,
    topicId: read.topicId,
  };
}

function readGroup(value: Uint8Array): GroupMetadataValue {
  const reader = new Reader(value);
  return decodeGroupMetadataValue(reader, reader.int16());
}

function groupKey(group: string): Uint8Array {
  return written(groupType, (writer) => encodeGroupMetadataKey(writer, { group }, 0));
}
