/** What the steps of one compaction run share, and how they read the log. */
import { backgroundStep, expiryMs } from '@ottla/base';
import { DECOMPRESSION_LIMITS, keyRowWords, listKeysTask } from '@ottla/record-batch';
import { isGone } from '../../files/file-pool.ts';
import { COMPACTION_KEYS_PER_STEP } from '../../limits.ts';
import type { LogCore } from '../../log-core.ts';
import { visitBatches } from '../../reading/record-scan.ts';
import type { Segment } from '../../segments/segment.ts';

/** The run ends early because the log is being closed, is no longer to be compacted, or has lost segments. */
export class CompactionStopped extends Error {
  override readonly name = 'CompactionStopped';
}

/** The log cannot be compacted. */
export class CompactionError extends Error {
  override readonly name = 'CompactionError';
}

/** The keys of successive batches. */
export interface ChunkKeys {
  /** See `ListKeysOutput.keys`. */
  readonly rows: Uint32Array;
  readonly hasRemovable: boolean;
}

export class CompactionRun {
  readonly core: LogCore;
  readonly nowMs: number;
  /** The run removes records because of newer ones below this offset. */
  usedEndOffset = 0;
  /** The end of the last tombstone or transaction marker that the run has removed because of its age. */
  removedTombstonesEnd = 0;
  /** The size of the log does not tell this, because appends continue during the run. */
  removedBytes = 0;
  readonly #isStopped: () => boolean;
  readonly #truncations: number;

  constructor(core: LogCore, isStopped: () => boolean) {
    const { clock } = core.shared.ports;
    this.core = core;
    this.nowMs = clock.wallMs();
    // The clock may have jumped since the compactor has chosen this log.
    this.#isStopped = expiryMs(clock) === -Infinity ? () => true : isStopped;
    this.#truncations = core.status.truncations;
  }

  /** Whether the log was truncated since the run began. The newer records that the run has seen may be gone. */
  get isOutdated(): boolean {
    return this.core.status.truncations !== this.#truncations;
  }

  /** Throws if the run must end. */
  check(): void {
    if (this.#isStopped() || this.isOutdated) throw new CompactionStopped('the compaction was stopped');
  }

  /**
   * Reads a segment from its beginning. Calls `visit` with complete successive batches and their position until it
   * returns false. The bytes are reused after each call. Throws if the segment does not consist of complete batches.
   */
  async readSegment(
    segment: Segment,
    visit: (batches: Uint8Array, position: number) => Promise<boolean>,
  ): Promise<void> {
    try {
      await this.#read(segment, visit);
    } catch (error) {
      if (!isGone(error) || this.core.segments.has(segment)) throw error;
      throw new CompactionStopped('retention deleted a segment during the compaction');
    }
  }

  async #read(segment: Segment, visit: (batches: Uint8Array, position: number) => Promise<boolean>): Promise<void> {
    const scan = { position: 0, isStopped: false };
    await visitBatches(this.core, segment, 0, async (batches) => {
      this.check();
      const [first] = batches;
      const bytes = batches.reduce((sum, batch) => sum + batch.length, 0);
      if (first !== undefined)
        scan.isStopped = !(await visit(new Uint8Array(first.buffer, first.byteOffset, bytes), scan.position));
      scan.position += bytes;
      return !scan.isStopped;
    });
    if (!scan.isStopped && scan.position !== segment.writtenBytes)
      throw new CompactionError(`${this.core.pathOf(segment)} has no complete batch at position ${scan.position}`);
  }

  /** The keys of the batches at these positions. All batches are checked. */
  async keysOf(batches: Uint8Array, positions: readonly number[]): Promise<ChunkKeys> {
    const { workerPool } = this.core.shared.ports;
    const found = await workerPool.run(listKeysTask, { batches, positions, ...DECOMPRESSION_LIMITS });
    if (found.fault !== '') throw new CompactionError(found.fault);
    const { buffer, byteOffset, byteLength } = found.keys;
    return {
      rows: new Uint32Array(buffer, byteOffset, byteLength / Uint32Array.BYTES_PER_ELEMENT),
      hasRemovable: found.hasRemovable,
    };
  }

  /**
   * Calls `visit` with the position of the hash and the offset of each key until it returns false. Other work gets its
   * turn in between.
   */
  async forEachKey(
    { rows }: ChunkKeys,
    firstOffset: number,
    visit: (at: number, offset: number) => boolean,
  ): Promise<void> {
    for (let row = 0; row < rows.length; row += keyRowWords) {
      if (row > 0 && row % (COMPACTION_KEYS_PER_STEP * keyRowWords) === 0) await backgroundStep(this.core.shared.ports);
      if (!visit(row + 1, firstOffset + (rows[row] as number))) return;
    }
  }
}
