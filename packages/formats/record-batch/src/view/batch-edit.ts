/**
 * The changes that a broker makes to a producer's batch. The CRC does not cover the base offset and the leader epoch,
 * so they can be written at no cost. It covers the timestamps, so changing them requires a new CRC over the whole
 * batch.
 *
 * INV-BATCH-3: a valid batch stays valid when its base offset and leader epoch are written.
 */
import type { Crc32c, LeaderEpoch, Offset } from '@ottla/base';
import { AttributeBit, BatchField } from '../layout.ts';
import { batchAttributes, batchSizeBytes } from './batch-view.ts';
import { writeInt16, writeInt32, writeInt64 } from './big-endian.ts';

/** Sets the offset of the first record. The CRC remains valid. */
export function setBatchBaseOffset(bytes: Uint8Array, at: number, baseOffset: Offset): void {
  writeInt64(bytes, at + BatchField.baseOffset, baseOffset);
}

/** Sets the epoch of the leader that appends the batch. The CRC remains valid. */
export function setBatchLeaderEpoch(bytes: Uint8Array, at: number, leaderEpoch: LeaderEpoch): void {
  writeInt32(bytes, at + BatchField.leaderEpoch, leaderEpoch);
}

/** Sets the append time as the timestamp of all records, and updates the CRC. */
export function setBatchLogAppendTime(bytes: Uint8Array, at: number, appendTimeMs: number, crc32c: Crc32c): void {
  writeInt16(bytes, at + BatchField.attributes, batchAttributes(bytes, at) | AttributeBit.logAppendTime);
  writeInt64(bytes, at + BatchField.maxTimestamp, appendTimeMs);
  setBatchCrc(bytes, at, crc32c);
}

/** Sets the largest timestamp of the records, and updates the CRC. */
export function setBatchMaxTimestamp(bytes: Uint8Array, at: number, maxTimestampMs: number, crc32c: Crc32c): void {
  writeInt64(bytes, at + BatchField.maxTimestamp, maxTimestampMs);
  setBatchCrc(bytes, at, crc32c);
}

/** Updates the CRC. */
export function setBatchCrc(bytes: Uint8Array, at: number, crc32c: Crc32c): void {
  writeInt32(bytes, at + BatchField.crc, computeBatchCrc(bytes, at, crc32c));
}

/** The CRC-32C from the attributes to the end of the batch. */
export function computeBatchCrc(bytes: Uint8Array, at: number, crc32c: Crc32c): number {
  return crc32c(bytes.subarray(at + BatchField.attributes, at + batchSizeBytes(bytes, at)));
}
