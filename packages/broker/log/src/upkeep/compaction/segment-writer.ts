/**
 * Writes the segment that replaces compacted ones. Its files have names of their own, so the log does not use them before
 * the partition file names them.
 */
import type { FileHandle } from '@ottla/base';
import { batchBaseOffset, forEachBatch } from '@ottla/record-batch';
import { indexLocation } from '../../checkpoints/load-index.ts';
import { persistAborted } from '../../checkpoints/transaction-index.ts';
import { temporarySuffix } from '../../files/paths.ts';
import { SegmentIndex } from '../../indexes/segment-index.ts';
import { COMPACTION_INDEX_BYTES } from '../../limits.ts';
import type { LogCore } from '../../log-core.ts';
import type { AbortedTransaction } from '../../outcomes/read-outcome.ts';
import { largestTimestamp } from '../../segments/batch-facts.ts';
import { Segment } from '../../segments/segment.ts';

export class SegmentWriter {
  readonly segment: Segment;
  readonly #core: LogCore;
  readonly #path: string;
  readonly #index = new SegmentIndex();
  #file: FileHandle | undefined;
  #position = 0;
  #indexSavedAt = 0;

  constructor(core: LogCore, baseOffset: number, generation: number) {
    this.#core = core;
    this.segment = new Segment(baseOffset, generation);
    this.#path = core.pathOf(this.segment) + temporarySuffix;
  }

  /** Appends complete batches. */
  async write(batches: Uint8Array): Promise<void> {
    if (batches.length === 0) return;
    this.#file ??= await this.#core.shared.ports.files.open(this.#path, 'write');
    await this.#file.write([batches], this.#position);
    forEachBatch(batches, (at, sizeBytes) => {
      const position = this.#position + at;
      const batch = { baseOffset: batchBaseOffset(batches, at), maxTimestampMs: largestTimestamp(batches, at) };
      this.#index.note({ ...batch, position, sizeBytes }, this.#core.settings.indexIntervalBytes);
    });
    this.#position += batches.length;
    if (this.#position - this.#indexSavedAt >= COMPACTION_INDEX_BYTES) await this.#saveIndex();
  }

  /** Makes the files durable, except for their names. `replaced` are the segments whose batches were written. */
  async finish(replaced: readonly Segment[], aborted: readonly AbortedTransaction[]): Promise<Segment> {
    const { segment } = this;
    await this.#file?.sync();
    await this.close();
    await this.#core.shared.ports.files.rename(this.#path, this.#core.pathOf(segment));
    segment.settle(this.#position, replaced.at(-1)?.endOffset ?? segment.baseOffset);
    segment.maxTimestampMs = this.#index.maxTimestampMs;
    segment.firstAppendMs = replaced[0]?.firstAppendMs ?? -1;
    segment.lastAppendMs = replaced.at(-1)?.lastAppendMs ?? -1;
    segment.nameIsDurable = true;
    segment.aborted = [...aborted];
    segment.abortedCount = aborted.length;
    await this.#saveIndex();
    if (aborted.length > 0) {
      await persistAborted(this.#core, segment);
      segment.aborted = undefined;
    }
    segment.index = this.#index;
    return segment;
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  async #saveIndex(): Promise<void> {
    this.#indexSavedAt = this.#position;
    await this.#index.persist(indexLocation(this.#core, this.segment));
  }
}
