/**
 * A worker task for compaction: writes successive stored batches again without the records that are not needed. Offsets,
 * producers and sequence numbers stay, and an unchanged batch stays as it is, byte for byte.
 */
import { CodecId, type TaskTools, type WorkerTask } from '@ottla/base';
import { GrowableBytes } from '../build/growable-bytes.ts';
import { varintBytes, writeVarint } from '../encoding/varint.ts';
import { AttributeBit, BatchField, batchHeaderBytes, batchPrefixBytes } from '../layout.ts';
import { openRecords } from '../read/open-records.ts';
import { VarintReader } from '../read/varint-reader.ts';
import { setBatchCrc } from '../view/batch-edit.ts';
import * as view from '../view/batch-view.ts';
import { writeInt16, writeInt32, writeInt64 } from '../view/big-endian.ts';
import { forEachBatch } from '../view/walk.ts';

/** What happens to a batch. */
export const BatchAction = {
  keep: 0,
  /** Removes the batch. */
  remove: 1,
  /** Removes all records. The header keeps the offsets and the producer's last sequence number. */
  empty: 2,
  /** Removes unneeded records, and the batch if none is left. */
  filter: 3,
  /** Removes unneeded records, and keeps the header if none is left. */
  filterOrEmpty: 4,
  /** Keeps the record and sets the time from which it may be removed. */
  setHorizon: 5,
} as const;
export type BatchAction = (typeof BatchAction)[keyof typeof BatchAction];

export interface CompactBatchesInput {
  /** Complete successive batches, checked by `listKeysTask`. */
  readonly batches: Uint8Array;
  /** A `BatchAction` for each batch. */
  readonly actions: readonly number[];
  /** The offsets of records whose key has a newer record: ascending words of 32 bits, relative to the first batch. */
  readonly superseded: Uint8Array;
  /** Records below it are removed, whatever their keys are. Default: 0. */
  readonly startOffset?: number;
  /** Records at or above this offset are kept, unless they are below `startOffset`. */
  readonly endOffset: number;
  /** Tombstones whose delete horizon is at or before this time are removed. */
  readonly nowMs: number;
  /** The delete horizon for batches that get one. */
  readonly horizonMs: number;
  readonly outputBytesMax: number;
  readonly ratioMax: number;
}

export interface CompactBatchesOutput {
  readonly batches: Uint8Array;
  /** Whether they differ from the input. */
  readonly isChanged: boolean;
  /** The number of removed records that had no key. */
  readonly keyless: number;
  /** The end of the last tombstone that was removed because of its age; 0 if none was. */
  readonly removedTombstonesEnd: number;
}

export const compactBatchesTask: WorkerTask<CompactBatchesInput, CompactBatchesOutput> = {
  name: 'record-batch.compact-batches',
  run(input, tools) {
    const { batches, actions } = input;
    const output = new GrowableBytes(0, batches.length);
    const filter = new RecordFilter(input, tools);
    let index = 0;
    let isChanged = false;
    forEachBatch(batches, (at, size) => {
      const batch = batches.subarray(at, at + size);
      const written = writeBatch(batch, actions[index] as BatchAction, filter);
      index += 1;
      if (written !== batch) isChanged = true;
      if (written !== undefined) append(output, written);
    });
    return {
      batches: output.bytes.subarray(0, output.length),
      isChanged,
      keyless: filter.keyless,
      removedTombstonesEnd: filter.removedTombstonesEnd,
    };
  },
};

function writeBatch(batch: Uint8Array, action: BatchAction, filter: RecordFilter): Uint8Array | undefined {
  if (action === BatchAction.keep) return batch;
  if (action === BatchAction.remove) return undefined;
  if (action === BatchAction.empty) return filter.emptied(batch);
  if (action === BatchAction.setHorizon) return filter.withHorizon(batch);
  return filter.filtered(batch, action === BatchAction.filterOrEmpty);
}

/** The positions of a record in the decompressed records. */
interface KeptRecord {
  readonly startsAt: number;
  /** The position after the length, at the attributes. */
  readonly bodyAt: number;
  readonly timestampDelta: number;
  /** The position after the timestamp. */
  readonly restAt: number;
  readonly endsAt: number;
}

class RecordFilter {
  keyless = 0;
  removedTombstonesEnd = 0;
  readonly #input: CompactBatchesInput;
  readonly #tools: TaskTools;
  readonly #firstOffset: number;
  readonly #superseded: Uint32Array;
  /** The position in `superseded`. */
  #supersededIndex = 0;

  constructor(input: CompactBatchesInput, tools: TaskTools) {
    this.#input = input;
    this.#tools = tools;
    this.#firstOffset = input.batches.length === 0 ? 0 : view.batchBaseOffset(input.batches, 0);
    const { buffer, byteOffset, byteLength } = input.superseded;
    this.#superseded = new Uint32Array(buffer, byteOffset, byteLength / Uint32Array.BYTES_PER_ELEMENT);
  }

  /** The batch without the unneeded records. */
  filtered(batch: Uint8Array, keepsHeader: boolean): Uint8Array | undefined {
    const records = this.#open(batch);
    const hasHorizon = view.batchHasDeleteHorizon(batch, 0);
    const isExpired = hasHorizon && view.batchBaseTimestamp(batch, 0) <= this.#input.nowMs;
    const found = { hasTombstone: false };
    const kept = readRecords(batch, records, (offset, { hasKey, hasValue }) => {
      if (offset < (this.#input.startOffset ?? 0)) return false;
      if (offset < this.#input.endOffset) {
        if (!this.#isNeeded(offset, hasKey)) return false;
        if (!hasValue && isExpired) {
          this.removedTombstonesEnd = offset + 1;
          return false;
        }
      }
      if (!hasValue) found.hasTombstone = true;
      return true;
    });
    if (kept.length === 0) return keepsHeader ? this.emptied(batch) : undefined;
    // A tombstone gets its horizon when every older record of its key is removed in the same run.
    const getsHorizon = found.hasTombstone && !hasHorizon && view.batchEndOffset(batch, 0) <= this.#input.endOffset;
    if (kept.length === view.batchRecordCount(batch, 0) && !getsHorizon) return batch;
    return this.#rebuilt(batch, records, { kept, horizonMs: getsHorizon ? this.#input.horizonMs : undefined });
  }

  /** The batch with a delete horizon. */
  withHorizon(batch: Uint8Array): Uint8Array {
    const records = this.#open(batch);
    const kept = readRecords(batch, records, () => true);
    return this.#rebuilt(batch, records, { kept, horizonMs: this.#input.horizonMs });
  }

  /** Only the header. */
  emptied(batch: Uint8Array): Uint8Array {
    const bytes = batch.slice(0, batchHeaderBytes);
    const attributes = view.batchAttributes(batch, 0) & ~(AttributeBit.codecMask | AttributeBit.deleteHorizon);
    writeInt16(bytes, BatchField.attributes, attributes);
    writeInt64(bytes, BatchField.baseTimestamp, -1);
    return this.#finished(bytes, 0);
  }

  #isNeeded(offset: number, hasKey: boolean): boolean {
    if (!hasKey) {
      this.keyless += 1;
      return false;
    }
    const relative = offset - this.#firstOffset;
    while ((this.#superseded[this.#supersededIndex] ?? Number.POSITIVE_INFINITY) < relative) this.#supersededIndex += 1;
    return this.#superseded[this.#supersededIndex] !== relative;
  }

  #open(batch: Uint8Array): Uint8Array {
    const { outputBytesMax, ratioMax } = this.#input;
    const { compression } = this.#tools;
    return openRecords(batch, 0, { compression, limits: { outputBytesMax, ratioMax }, ownership: 'borrowed' });
  }

  #rebuilt(
    batch: Uint8Array,
    records: Uint8Array,
    { kept, horizonMs }: { readonly kept: readonly KeptRecord[]; readonly horizonMs: number | undefined },
  ): Uint8Array {
    const oldBaseMs = view.batchBaseTimestamp(batch, 0);
    const target = new GrowableBytes(0, records.length);
    let maxTimestampMs = -1;
    for (const record of kept) {
      const timestampMs = oldBaseMs + record.timestampDelta;
      if (timestampMs > maxTimestampMs) maxTimestampMs = timestampMs;
      if (horizonMs === undefined) append(target, records.subarray(record.startsAt, record.endsAt));
      else appendWithDelta(target, records, record, timestampMs - horizonMs);
    }
    const codec = view.batchCodec(batch, 0);
    const plain = target.bytes.subarray(0, target.length);
    const stored = codec === CodecId.none ? plain : this.#tools.compression.compress(codec, plain);
    const bytes = new Uint8Array(batchHeaderBytes + stored.length);
    bytes.set(batch.subarray(0, batchHeaderBytes));
    bytes.set(stored, batchHeaderBytes);
    if (view.batchTimestampType(batch, 0) === view.TimestampType.createTime)
      writeInt64(bytes, BatchField.maxTimestamp, maxTimestampMs);
    if (horizonMs !== undefined) {
      writeInt16(bytes, BatchField.attributes, view.batchAttributes(batch, 0) | AttributeBit.deleteHorizon);
      writeInt64(bytes, BatchField.baseTimestamp, horizonMs);
    }
    return this.#finished(bytes, kept.length);
  }

  #finished(bytes: Uint8Array, recordCount: number): Uint8Array {
    writeInt32(bytes, BatchField.batchLength, bytes.length - batchPrefixBytes);
    writeInt32(bytes, BatchField.recordCount, recordCount);
    setBatchCrc(bytes, 0, this.#tools.crc32c);
    return bytes;
  }
}

/** The records that `stays` accepts. */
function readRecords(
  batch: Uint8Array,
  records: Uint8Array,
  stays: (offset: number, has: { readonly hasKey: boolean; readonly hasValue: boolean }) => boolean,
): KeptRecord[] {
  const baseOffset = view.batchBaseOffset(batch, 0);
  const reader = new VarintReader(records, 0, records.length);
  const kept: KeptRecord[] = [];
  for (let left = view.batchRecordCount(batch, 0); left > 0; left -= 1) {
    const startsAt = reader.at;
    const length = reader.length();
    const bodyAt = reader.at;
    reader.skipByte();
    const timestampDelta = reader.varlong();
    const restAt = reader.at;
    const offset = baseOffset + reader.varint();
    const keyBytes = reader.nullableLength();
    reader.at += Math.max(keyBytes, 0);
    const hasValue = reader.nullableLength() >= 0;
    const endsAt = bodyAt + length;
    reader.at = endsAt;
    if (stays(offset, { hasKey: keyBytes >= 0, hasValue }))
      kept.push({ startsAt, bodyAt, timestampDelta, restAt, endsAt });
  }
  return kept;
}

function append(target: GrowableBytes, bytes: Uint8Array): void {
  target.reserve(bytes.length);
  target.bytes.set(bytes, target.length);
  target.length += bytes.length;
}

/** Writes a record with another timestamp delta. */
function appendWithDelta(target: GrowableBytes, records: Uint8Array, record: KeptRecord, delta: number): void {
  const rest = records.subarray(record.restAt, record.endsAt);
  const length = 1 + varintBytes(delta) + rest.length;
  target.reserve(varintBytes(length) + length);
  const bodyAt = writeVarint(target.bytes, target.length, length);
  target.bytes[bodyAt] = records[record.bodyAt] ?? 0;
  target.length = writeVarint(target.bytes, bodyAt + 1, delta);
  append(target, rest);
}
