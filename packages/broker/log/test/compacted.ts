/** A compacted log for tests: records with keys, transactions, and the result for a reader. */
import type { LeaderEpoch, Offset, ProducerId } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import {
  batchBaseOffset,
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  buildEndTransactionBatch,
  forEachBatch,
  RecordBatchBuilder,
  readRecords,
} from '@ottla/record-batch';
import type { AbortedTransaction, LogManager, LogSettings, PartitionLog } from '../src/index.ts';
import { readTransactionMarker } from '../src/producers/transaction-marker.ts';
import { compression, type Rig, read } from './rig.ts';

/** Every append starts a segment, and every uncompacted segment is compacted. */
export const compactedSettings: Partial<LogSettings> = {
  compacted: true,
  retentionMs: -1,
  segmentBytes: 200,
  segmentMs: 0,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 1000,
  fileDeleteDelayMs: 0,
};

export interface KeyedBatch {
  /** Keys and values; a value of null is a tombstone. */
  readonly records: readonly (readonly [key: string | null, value: string | null])[];
  readonly producer?: { readonly id: number; readonly epoch?: number; readonly sequence: number };
  readonly transactional?: boolean;
  readonly codec?: 0 | 1;
  readonly timestampMs?: number;
}

export function keyedBatch({
  records,
  producer,
  transactional = false,
  codec = 0,
  timestampMs = 5,
}: KeyedBatch): Uint8Array {
  const builder = new RecordBatchBuilder({
    codec,
    transactional,
    ...(producer && {
      producer: {
        producerId: producer.id as ProducerId,
        producerEpoch: producer.epoch ?? 0,
        baseSequence: producer.sequence,
      },
    }),
  });
  const encode = (text: string | null): Uint8Array | null => (text === null ? null : new TextEncoder().encode(text));
  for (const [key, value] of records) builder.tryAppend({ key: encode(key), value: encode(value), timestampMs });
  return builder.build(compression, nodeCrc32c);
}

export function endTransaction(producerId: number, kind: 'commit' | 'abort', producerEpoch = 0): Uint8Array {
  return buildEndTransactionBatch(
    { kind, coordinatorEpoch: 0 },
    { producerId: producerId as ProducerId, producerEpoch },
    { timestampMs: 5, crc32c: nodeCrc32c },
  );
}

/** Stores each batch in a segment of its own. */
export async function storeAll(rig: Rig, log: PartitionLog, batches: readonly Uint8Array[]): Promise<void> {
  for (const bytes of batches) {
    let isControl = false;
    forEachBatch(bytes, (at) => void (isControl = batchIsControl(bytes, at)));
    const outcome = await rig.store(log, bytes, {
      origin: isControl ? 'coordinator' : 'client',
      leaderEpoch: 0 as LeaderEpoch,
    });
    if (outcome.kind !== 'appended') throw new Error(JSON.stringify(outcome));
  }
}

/** Commits all records, closes the segments, and compacts. */
export async function compact(rig: Rig, manager: LogManager, log: PartitionLog): Promise<void> {
  log.noteHighWatermark(log.endOffset);
  await rig.run(manager.upkeep());
  await rig.run(manager.compact());
}

export interface SeenRecord {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly timestampMs: number;
}

/** Reads committed records, as a consumer does that continues from its last position. */
export class CommittedReader {
  readonly records: SeenRecord[] = [];
  nextOffset: number;
  readonly #aborted = new Set<number>();

  constructor(startOffset: number) {
    this.nextOffset = startOffset;
  }

  /** Reads up to the last stable offset, in at most `readsMax` steps. */
  async read(
    rig: Rig,
    log: PartitionLog,
    readsMax = Number.POSITIVE_INFINITY,
    endOffsetMax: number = firstOpenOffset(log) ?? log.endOffset,
  ): Promise<void> {
    for (let reads = 0; reads < readsMax && this.nextOffset < endOffsetMax; reads += 1) {
      const from = this.nextOffset;
      const outcome = await read(rig, log, from, { bytesMax: 300, endOffsetMax });
      if (outcome.kind !== 'batches') throw new Error(`offset ${from}: ${JSON.stringify(outcome)}`);
      // A follower's high watermark may lie in a gap.
      if (outcome.bytes === 0 && endOffsetMax === log.highWatermark && endOffsetMax < log.endOffset) return;
      if (outcome.nextOffset <= from) throw new Error(`no progress at offset ${from}`);
      const aborted = await rig.run(log.abortedTransactions(from as Offset, outcome.nextOffset));
      for (const chunk of outcome.chunks) forEachBatch(chunk, (at) => this.#take(chunk, at, { from, aborted }));
      this.nextOffset = outcome.nextOffset;
    }
  }

  #take(
    chunk: Uint8Array,
    at: number,
    { from, aborted }: { readonly from: number; readonly aborted: readonly AbortedTransaction[] },
  ): void {
    const baseOffset = batchBaseOffset(chunk, at);
    const producerId = batchProducerId(chunk, at);
    for (const one of aborted)
      if (one.startOffset <= baseOffset && one.markerOffset >= baseOffset) this.#aborted.add(one.producerId);
    if (batchIsControl(chunk, at)) {
      if (readTransactionMarker(chunk, at)?.aborted === true) this.#aborted.delete(producerId);
      return;
    }
    if (batchIsTransactional(chunk, at) && this.#aborted.has(producerId)) return;
    for (const { offset, key, value, timestampMs } of readRecords(chunk, at, { compression }))
      if (offset >= from) this.records.push({ offset, key: textOf(key), value: textOf(value), timestampMs });
  }
}

/** The last stable offset that the log has when all of its markers are committed; undefined without an open transaction. */
export function firstOpenOffset(log: PartitionLog): number | undefined {
  const starts = log.producers.describe().flatMap(({ transactionStartOffset: start }) => (start < 0 ? [] : [start]));
  return starts.length === 0 ? undefined : Math.min(...starts);
}

function textOf(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : new TextDecoder().decode(bytes);
}

/** All records that a reader with read_committed gets. */
export async function committedRecords(rig: Rig, log: PartitionLog): Promise<readonly SeenRecord[]> {
  const reader = new CommittedReader(log.startOffset);
  await reader.read(rig, log);
  return reader.records;
}

/** The latest value of each key. */
export function latestValues(records: readonly SeenRecord[]): ReadonlyMap<string, string> {
  const latest = new Map<string, string>();
  for (const { key, value } of records) {
    if (key === null) continue;
    if (value === null) latest.delete(key);
    else latest.set(key, value);
  }
  return latest;
}
