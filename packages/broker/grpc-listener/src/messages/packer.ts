/**
 * Packs single records into record batches, at least one for each partition, in the order of their arrival. Only this
 * file and `subscription.ts` handle single records in the broker.
 */
import { ErrorCode, type ProtocolOutcome, partitionOfKey } from '@ottla/base';
import { topicNamed } from '@ottla/partitions';
import { RecordBatchBuilder, TIMESTAMP_MS_MAX } from '@ottla/record-batch';
import type { PublishRecord } from '@ottla/rpc';
import type { ProducePartition } from '@ottla/services';
import { publishBatchBytesMax } from '../limits.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { KeylessPartitions } from './keyless-partitions.ts';

/** Records for one partition. */
export interface PackedBatch extends ProducePartition {
  readonly topicName: string;
  /** The positions of the records in the request, with the timestamp that each one got. */
  readonly packedRecords: readonly PackedRecord[];
}

/** One record of a batch. */
export interface PackedRecord {
  readonly slot: number;
  readonly timestampMs: number;
}

/** A record that could not be packed. */
export interface Unpacked {
  readonly slot: number;
  readonly partition: number;
  readonly error: ErrorCode;
  readonly message: string;
}

interface OpenBatch {
  readonly topic: string;
  readonly partition: number;
  readonly builder: RecordBatchBuilder;
  readonly packedRecords: PackedRecord[];
}

/** Packs the records of one request. Records for the topics of `refusals` get those errors. */
export function packRecords(
  parts: GrpcListenerParts,
  records: readonly PublishRecord[],
  refusals: ReadonlyMap<string, ProtocolOutcome>,
): { readonly batches: readonly PackedBatch[]; readonly unpacked: readonly Unpacked[] } {
  const open = new Map<string, OpenBatch>();
  const batches: PackedBatch[] = [];
  const unpacked: Unpacked[] = [];
  const keyless = new KeylessPartitions(parts);
  const nowMs = parts.platform.clock.wallMs();
  for (const [slot, record] of records.entries()) {
    const refusal = refusals.get(record.topic);
    const partition =
      refusal === undefined
        ? choosePartition(parts, record, keyless)
        : { error: refusal.code, message: refusal.message };
    if (typeof partition !== 'number') {
      unpacked.push({ slot, partition: record.partition ?? -1, ...partition });
      continue;
    }
    const timestampMs = record.timestampMs ?? nowMs;
    const batch = batchWithRoom(parts, { open, batches }, record, { partition, timestampMs });
    batch.packedRecords.push({ slot, timestampMs });
  }
  for (const batch of open.values()) batches.push(closed(parts, batch));
  return { batches, unpacked };
}

/** Appends the record to the partition's current batch, or to a new one if that is full. */
function batchWithRoom(
  parts: GrpcListenerParts,
  state: { readonly open: Map<string, OpenBatch>; readonly batches: PackedBatch[] },
  record: PublishRecord,
  target: { readonly partition: number; readonly timestampMs: number },
): OpenBatch {
  const key = `${target.partition}:${record.topic}`;
  const whole = {
    key: record.key ?? null,
    value: record.value ?? null,
    headers: record.headers.map((header) => ({ key: header.key, value: header.value ?? null })),
    timestampMs: target.timestampMs,
  };
  const there = state.open.get(key);
  if (there?.builder.tryAppend(whole) === true) return there;
  if (there !== undefined) state.batches.push(closed(parts, there));
  const builder = new RecordBatchBuilder({ batchBytesMax: publishBatchBytesMax });
  builder.tryAppend(whole);
  const made: OpenBatch = { topic: record.topic, partition: target.partition, builder, packedRecords: [] };
  state.open.set(key, made);
  return made;
}

function closed(parts: GrpcListenerParts, batch: OpenBatch): PackedBatch {
  return {
    topicName: batch.topic,
    topic: topicNamed(batch.topic),
    partition: batch.partition,
    batches: batch.builder.build(parts.platform.compression, parts.platform.crc32c),
    packedRecords: batch.packedRecords,
  };
}

/** The record's own partition, else that of its key, else the next for keyless records. An error if the record is invalid. */
function choosePartition(
  parts: GrpcListenerParts,
  record: PublishRecord,
  keyless: KeylessPartitions,
): number | { readonly error: ErrorCode; readonly message: string } {
  const { timestampMs = 0 } = record;
  if (timestampMs < -1 || timestampMs > TIMESTAMP_MS_MAX) {
    return {
      error: ErrorCode.INVALID_TIMESTAMP,
      message: `timestamp_ms must be from -1 to ${TIMESTAMP_MS_MAX}; omit it to use the server's time`,
    };
  }
  const count = parts.partitionCount(record.topic);
  if (count === undefined) return { error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message: '' };
  const { partition, key } = record;
  if (partition === undefined)
    return key === undefined ? keyless.next(record.topic, record.value?.length ?? 0) : partitionOfKey(key, count);
  if (partition >= 0 && partition < count) return partition;
  return {
    error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    message: `the topic has the partitions 0 to ${count - 1}; choose one of them, or leave the partition out`,
  };
}
