/**
 * Decides when a snapshot of the image is written: after a number of records or bytes, or on request. One at a time.
 */
import { ErrorCode, type Logger, outcome, success, type Timers } from '@ottla/base';
import { encodeRecord, hasCapability, type SnapshotTaken } from '@ottla/metadata-core';
import { snapshotAfterRecords } from '../limits.ts';
import type { CommittedEntry, LogSnapshot, ReplicatedLog } from '../log/replicated-log.ts';
import type { CommittedState } from './committed-state.ts';
import { writeSnapshot } from './snapshot-writer.ts';

export interface SnapshotsOptions {
  readonly log: ReplicatedLog;
  readonly committed: CommittedState;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly isRunning: () => boolean;
  /** Bytes of entries after which a snapshot is written, if the last one was not larger. */
  readonly afterBytes: number;
}

export class Snapshots {
  readonly #options: SnapshotsOptions;
  #recordsSince = 0;
  #bytesSince = 0;
  /** The size of the latest snapshot. */
  #snapshotBytes = 0;
  #currentWrite: Promise<SnapshotTaken> | undefined;

  constructor(options: SnapshotsOptions) {
    this.#options = options;
  }

  /** A snapshot was installed by the log. */
  installed({ pieces }: LogSnapshot): void {
    this.#snapshotBytes = totalBytes(pieces);
  }

  /**
   * Entries with this number of records were applied. Snapshots are written so rarely that they have fewer bytes in
   * total than the entries.
   */
  count(entries: readonly CommittedEntry[], records: number): void {
    this.#recordsSince += records;
    this.#bytesSince += totalBytes(entries.map((entry) => entry.bytes));
    if (!this.#options.isRunning() || this.#currentWrite !== undefined || this.#bytesSince < this.#snapshotBytes)
      return;
    if (this.#recordsSince >= snapshotAfterRecords || this.#bytesSince >= this.#options.afterBytes) void this.take();
  }

  /** Writes a snapshot, or waits for the current one. Never rejects: a disk error is reported to the log's follower. */
  take(): Promise<SnapshotTaken> {
    this.#currentWrite ??= this.#take().then((taken) => {
      this.#currentWrite = undefined;
      return taken;
    });
    return this.#currentWrite;
  }

  async #take(): Promise<SnapshotTaken> {
    const { log, committed, timers, logger, isRunning } = this.#options;
    if (!isRunning()) return this.#failed('the metadata of this node is not running');
    this.#recordsSince = 0;
    this.#bytesSince = 0;
    const { image, position } = committed;
    const { term } = log.leadership();
    if (this.#snapshotIndex() >= position - 1) return { outcome: success, position: this.#snapshotIndex() };
    const { checksum } = committed.checksums.latest;
    const ending = hasCapability(image, 'metadataChecksums')
      ? [encodeRecord({ kind: 'checksumReached', checksum })]
      : [];
    const pieces = (await writeSnapshot(image, timers, () => !isRunning()))?.concat(ending);
    if (pieces !== undefined && (await log.saveSnapshot({ position, term, pieces }))) {
      this.#snapshotBytes = totalBytes(pieces);
      logger.info('metadata.snapshot', { position, bytes: this.#snapshotBytes });
    } else if (this.#snapshotIndex() < position - 1)
      return this.#failed('it could not be stored; see the log of this node');
    return { outcome: success, position: this.#snapshotIndex() };
  }

  #failed(why: string): SnapshotTaken {
    const message = `No snapshot of the metadata was written: ${why}.`;
    return { outcome: outcome(ErrorCode.KAFKA_STORAGE_ERROR, message), position: this.#snapshotIndex() };
  }

  /** The last entry of the latest snapshot in the log. */
  #snapshotIndex(): number {
    return this.#options.log.member?.status().snapshotIndex ?? 0;
  }
}

function totalBytes(pieces: readonly Uint8Array[]): number {
  let total = 0;
  for (const piece of pieces) total += piece.length;
  return total;
}
