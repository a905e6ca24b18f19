/** The second step of a compaction run: writes segments again without the records that are not needed. */
import {
  BatchAction,
  batchBaseOffset,
  batchBaseTimestamp,
  batchEndOffset,
  batchHasDeleteHorizon,
  batchIsControl,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  compactBatchesTask,
  DECOMPRESSION_LIMITS,
  forEachBatch,
} from '@ottla/record-batch';
import type { AbortedTransaction } from '../../outcomes/read-outcome.ts';
import type { LastBatches } from '../../producers/producer-states.ts';
import type { Segment } from '../../segments/segment.ts';
import type { LatestOffsets } from './build-map.ts';
import { type ChunkKeys, CompactionError, type CompactionRun } from './run.ts';
import type { SegmentWriter } from './segment-writer.ts';
import type { Transactions } from './transactions.ts';

/** What decides which records stay. */
export interface CleaningRules {
  readonly latest: LatestOffsets;
  readonly transactions: Transactions;
  readonly lastBatches: ReadonlyMap<number, LastBatches>;
}

/** Writes the needed batches of a group of segments. */
export class SegmentCleaner {
  /** Whether the written batches differ from those that were read. */
  isChanged = false;
  /** The aborted transactions whose markers were written. */
  readonly aborted: AbortedTransaction[] = [];
  readonly #run: CompactionRun;
  readonly #rules: CleaningRules;
  readonly #writer: SegmentWriter;
  /** The lowest offset that the next batch may have. */
  #expected = 0;

  constructor(run: CompactionRun, rules: CleaningRules, writer: SegmentWriter) {
    this.#run = run;
    this.#rules = rules;
    this.#writer = writer;
  }

  /** Adds a segment. The last batch of the group stays, at least its header, so that the end offset is known. */
  async add(segment: Segment, isLast: boolean): Promise<void> {
    this.#expected = segment.baseOffset;
    await this.#run.readSegment(segment, async (batches, position) => {
      await this.#clean(segment, batches, isLast ? segment.writtenBytes - position : -1);
      return true;
    });
  }

  /** `lastEnd` is the position at which the group's last batch ends. */
  async #clean(segment: Segment, batches: Uint8Array, lastEnd: number): Promise<void> {
    const { core } = this.#run;
    const actionsByPosition = new Map<number, BatchAction>();
    const positions: number[] = [];
    forEachBatch(batches, (at, size) => {
      this.#checkOffset(segment, batches, at);
      const action = this.#actionFor(batches, at, at + size === lastEnd);
      if (action === BatchAction.filter || action === BatchAction.filterOrEmpty) positions.push(at);
      actionsByPosition.set(at, action);
    });
    const keys = await this.#run.keysOf(batches, positions);
    // Nobody knows which of their records are still needed, so unreadable batches stay as they are.
    for (const at of keys.unreadable) actionsByPosition.set(at, BatchAction.keep);
    const actions = [...actionsByPosition.values()];
    const superseded = await this.#supersededIn(keys, batchBaseOffset(batches, 0));
    const { compaction } = core.shared.metrics;
    compaction.readBytes.add(batches.length);
    const isNeeded = !keys.hasRemovable && superseded.length === 0 && actions.every(leavesRecords);
    const written = isNeeded ? batches : await this.#filtered(batches, actions, superseded);
    await this.#writer.write(written);
    compaction.writtenBytes.add(written.length);
  }

  async #filtered(batches: Uint8Array, actions: readonly BatchAction[], superseded: Uint32Array): Promise<Uint8Array> {
    const { core, nowMs } = this.#run;
    const result = await core.shared.ports.workerPool.run(compactBatchesTask, {
      batches,
      actions,
      superseded: new Uint8Array(superseded.buffer, superseded.byteOffset, superseded.byteLength),
      endOffset: this.#rules.latest.endOffset,
      nowMs,
      horizonMs: nowMs + core.settings.deleteRetentionMs,
      ...DECOMPRESSION_LIMITS,
    });
    this.isChanged ||= result.isChanged;
    this.#run.removedTombstonesEnd = Math.max(this.#run.removedTombstonesEnd, result.removedTombstonesEnd);
    core.shared.metrics.compaction.keyless.add(result.keyless);
    return result.batches;
  }

  /** The relative offsets of records whose key has a newer record. */
  async #supersededIn(keys: ChunkKeys, firstOffset: number): Promise<Uint32Array> {
    const { map } = this.#rules.latest;
    const found = new Uint32Array(keys.rows.length);
    let count = 0;
    await this.#run.forEachKey(keys, firstOffset, (at, offset) => {
      if (map.latest(keys.rows, at) > offset) found[count++] = offset - firstOffset;
      return true;
    });
    return found.subarray(0, count);
  }

  #actionFor(bytes: Uint8Array, at: number, isLast: boolean): BatchAction {
    const lastOfProducer = this.#rules.lastBatches.get(batchProducerId(bytes, at));
    if (batchIsControl(bytes, at)) return this.#actionForMarker(bytes, at, { isLast, lastOfProducer });
    const isAborted = this.#rules.transactions.noteBatch(bytes, at);
    const staysEmpty = isLast || lastOfProducer?.endOffsets.includes(batchEndOffset(bytes, at)) === true;
    if (batchRecordCount(bytes, at) === 0) return staysEmpty ? BatchAction.keep : BatchAction.remove;
    if (isAborted) return staysEmpty ? BatchAction.empty : BatchAction.remove;
    return staysEmpty ? BatchAction.filterOrEmpty : BatchAction.filter;
  }

  /** A marker without batches gets a delete horizon first, and is removed by a run after that time. */
  #actionForMarker(
    bytes: Uint8Array,
    at: number,
    { isLast, lastOfProducer }: { readonly isLast: boolean; readonly lastOfProducer: LastBatches | undefined },
  ): BatchAction {
    const marker = this.#rules.transactions.noteMarker(bytes, at);
    if (marker === undefined) return BatchAction.keep;
    const hasHorizon = batchHasDeleteHorizon(bytes, at);
    const isExpired = hasHorizon && batchBaseTimestamp(bytes, at) <= this.#run.nowMs;
    const hasProducerEpoch =
      lastOfProducer?.endOffsets.length === 0 && lastOfProducer.producerEpoch === batchProducerEpoch(bytes, at);
    if (marker.isLone && isExpired && !isLast && !hasProducerEpoch) {
      // A follower that has the records but never gets this marker would keep the transaction open.
      this.#run.removedTombstonesEnd = Math.max(this.#run.removedTombstonesEnd, batchEndOffset(bytes, at));
      return BatchAction.remove;
    }
    if (marker.aborted !== undefined) this.aborted.push(marker.aborted);
    return marker.isLone && !hasHorizon ? BatchAction.setHorizon : BatchAction.keep;
  }

  /** Throws if a batch's offsets are out of order. The CRC does not cover the base offset. */
  #checkOffset(segment: Segment, bytes: Uint8Array, at: number): void {
    const baseOffset = batchBaseOffset(bytes, at);
    const endOffset = batchEndOffset(bytes, at);
    if (baseOffset < this.#expected || endOffset <= baseOffset || endOffset > segment.endOffset)
      throw new CompactionError(`a batch states offset ${baseOffset} where ${this.#expected} should be`);
    this.#expected = endOffset;
  }
}

/** Whether a batch with this action stays as it is if none of its records is removable. */
function leavesRecords(action: BatchAction): boolean {
  return action === BatchAction.keep || action === BatchAction.filter || action === BatchAction.filterOrEmpty;
}
