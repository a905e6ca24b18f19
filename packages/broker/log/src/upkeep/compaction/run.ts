/** What the steps of one compaction run share, and how they read the log. */
import { backgroundStep, expiryMs } from '@ottla/base';
import {
  batchBaseOffset,
  batchRecordCount,
  batchSizeBytes,
  DECOMPRESSION_LIMITS,
  indexKeysTask,
  keyRowWords,
  type ListKeysOutput,
  listKeysTask,
} from '@ottla/record-batch';
import { reportUnreadable } from '../../damage/flaws.ts';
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
  /** The positions of the batches whose records cannot be read. They have no rows. */
  readonly unreadable: readonly number[];
}

export class CompactionRun {
  readonly core: LogCore;
  readonly nowMs: number;
  /** The run removes records because of newer ones below this offset. */
  usedEndOffset = 0;
  /** The end of the last tombstone or transaction marker that the run has removed because of its age. */
  removedTombstonesEnd = 0;
  /** The bytes that the run has freed. The size of the log does not tell this, because appends continue during the run. */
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

  /** The keys of the batches at these positions. All batches are checked, and unreadable ones are reported. */
  async keysOf(batches: Uint8Array, positions: readonly number[]): Promise<ChunkKeys> {
    // The task allocates a row for each record that a header claims, and a wrong header may claim two billion.
    if (positions.every((at) => batchRecordCount(batches, at) <= batchSizeBytes(batches, at))) {
      const found = await this.#listKeys(batches, positions);
      if (found.fault === '') return chunkKeysOf(found, []);
    }
    const unreadable = await this.#unreadableAmong(batches, positions);
    const readable = positions.filter((at) => !unreadable.includes(at));
    return chunkKeysOf(await this.#listKeys(batches, readable), unreadable);
  }

  #listKeys(batches: Uint8Array, positions: readonly number[]): Promise<ListKeysOutput> {
    return this.core.shared.ports.workerPool.run(listKeysTask, { batches, positions, ...DECOMPRESSION_LIMITS });
  }

  /** Throws if a checksum is wrong: that is damage, which another replica can repair. */
  async #unreadableAmong(batches: Uint8Array, positions: readonly number[]): Promise<number[]> {
    const { fault } = await this.#listKeys(batches, []);
    if (fault !== '') throw new CompactionError(fault);
    // With these bounds the task writes no row, and only lists the batches at which `listKeysTask` would fail.
    const input = { batches, startOffset: Number.MAX_SAFE_INTEGER, rowsMax: 0, ...DECOMPRESSION_LIMITS };
    const { unreadable: offsets } = await this.core.shared.ports.workerPool.run(indexKeysTask, input);
    const unreadable = positions.filter((at) => offsets.includes(batchBaseOffset(batches, at)));
    for (const at of unreadable)
      await reportUnreadable(this.core, batches.subarray(at, at + batchSizeBytes(batches, at)));
    return unreadable;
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

function chunkKeysOf({ keys, hasRemovable, fault }: ListKeysOutput, unreadable: readonly number[]): ChunkKeys {
  if (fault !== '') throw new CompactionError(fault);
  const rows = new Uint32Array(keys.buffer, keys.byteOffset, keys.byteLength / Uint32Array.BYTES_PER_ELEMENT);
  return { rows, hasRemovable, unreadable };
}
