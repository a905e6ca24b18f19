/** The record of a committed offset in Kafka's format. */
import {
  decodeOffsetCommitValue,
  encodeOffsetCommitKey,
  encodeOffsetCommitValue,
  noUuid,
  Reader,
} from '@ottla/kafka-protocol';
import type { CoordinatorRecord } from '../../machine.ts';
import { written } from '../written.ts';
import type { CommittedOffset } from './committed-offset.ts';

/** The type of the record. Kafka wrote type 0 for offsets in its first versions. */
export const offsetType = 1;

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

export function readOffset(value: Uint8Array): CommittedOffset {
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
