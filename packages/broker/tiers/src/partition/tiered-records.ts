import { ErrorCode, type Offset } from '@ottla/base';
import {
  type AbortedTransaction,
  type KeyRows,
  type ReadOutcome,
  type ReadRequest,
  type TimestampedOffset,
  withoutEmptyBatches,
} from '@ottla/log';
import type { StoredRecords } from '@ottla/partitions';
import { unlessLost } from '../bucket/catalog.ts';
import { readProblemMs } from '../limits.ts';
import { noBatches, RemoteReader, unreadable } from '../reading/remote-reader.ts';
import { type Search, searchArchive } from '../reading/search.ts';
import type { PartitionArchive } from './partition-archive.ts';

/** The records of a tiered partition: from the log where it has them, and from the archive below that. */
export class TieredRecords implements StoredRecords {
  #lastDownload: { readonly problem: string | undefined; readonly atMs: number } | undefined;
  readonly #partitionArchive: PartitionArchive;
  readonly #reader: RemoteReader;

  constructor(partitionArchive: PartitionArchive) {
    this.#partitionArchive = partitionArchive;
    this.#reader = new RemoteReader({
      cache: partitionArchive.context.cache,
      archive: () => partitionArchive.open(),
      remoteEnd: () => this.#remoteEnd,
      downloaded: (problem) => {
        this.#lastDownload = { problem, atMs: partitionArchive.context.clock.monotonicMs() };
        if (problem !== undefined) partitionArchive.warn('remote.read.failed', problem);
        partitionArchive.partition.wakeReaders();
      },
    });
  }

  /** The error of the last download for a fetch, if that was recent. */
  get problem(): string | undefined {
    const { problem, atMs = 0 } = this.#lastDownload ?? {};
    return this.#partitionArchive.context.clock.monotonicMs() - atMs < readProblemMs ? problem : undefined;
  }

  get startOffset(): Offset {
    return this.#partitionArchive.startOffset;
  }

  /** Reads below this offset go to the bucket. A follower stops at the stable offset, because its metadata may lag behind its log. */
  get #remoteEnd(): number {
    const { partition, log, pointer } = this.#partitionArchive;
    return Math.min(log.startOffset, partition.isLeader ? pointer.endOffset : pointer.stableOffset);
  }

  read(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
    const { log } = this.#partitionArchive;
    if (request.startOffset < Math.max(log.startOffset, this.startOffset))
      return this.#hideEmptyBatches(this.#readOlder(request), request);
    const finish = (found: ReadOutcome): ReadOutcome | Promise<ReadOutcome> => {
      if (found.kind === 'damaged' && request.startOffset < this.#partitionArchive.pointer.stableOffset)
        return this.#hideEmptyBatches(this.#reader.read(request), request);
      // The file may have been deleted during the read.
      return found.kind === 'outOfRange' && request.startOffset < log.startOffset ? this.read(request) : found;
    };
    const outcome = log.read(request);
    return outcome instanceof Promise ? outcome.then(finish) : finish(outcome);
  }

  /** A transaction with a batch below the start of the log has its marker in the archive. */
  async abortedTransactions(startOffset: Offset, endOffset: Offset): Promise<readonly AbortedTransaction[]> {
    const { log } = this.#partitionArchive;
    if (startOffset >= this.#remoteEnd) return log.abortedTransactions(startOffset, endOffset);
    const remote = await this.#reader.aborted(startOffset, endOffset);
    if (endOffset <= this.#partitionArchive.pointer.stableOffset) return remote;
    const local = await log.abortedTransactions(startOffset, endOffset);
    return [...remote, ...local.filter((one) => !remote.some(({ markerOffset }) => markerOffset === one.markerOffset))];
  }

  /** For the index by key, which reads the records if their rows are missing or damaged. */
  async keyRows(offset: number): Promise<KeyRows | undefined> {
    return offset < this.#remoteEnd ? unlessLost((await this.#partitionArchive.open()).keyRows(offset)) : undefined;
  }

  offsetForTime(timestampMs: number, endOffset: Offset): Promise<TimestampedOffset | undefined> {
    return this.#lookUp(
      async () =>
        (await this.#search({ startOffset: 0, endOffset, timestampMs })) ??
        this.#partitionArchive.log.offsetForTime(timestampMs, endOffset),
    );
  }

  offsetOfMaxTimestamp(endOffset: Offset): Promise<TimestampedOffset | undefined> {
    return this.#lookUp(async () => {
      const best = await this.#partitionArchive.log.offsetOfMaxTimestamp(endOffset);
      return this.#search({ startOffset: 0, endOffset, timestampMs: undefined, best });
    });
  }

  recordFrom(startOffset: Offset, endOffset: Offset): Promise<TimestampedOffset | undefined> {
    const search = { startOffset, endOffset, timestampMs: -Infinity, skipsAborted: true };
    return this.#lookUp(
      async () => (await this.#search(search)) ?? this.#partitionArchive.log.recordFrom(startOffset, endOffset),
    );
  }

  #hideEmptyBatches(
    outcome: ReadOutcome | Promise<ReadOutcome>,
    request: ReadRequest,
  ): ReadOutcome | Promise<ReadOutcome> {
    if (request.hidesEmptyBatches !== true) return outcome;
    if (outcome instanceof Promise) return outcome.then((found) => this.#hideEmptyBatches(found, request));
    return withoutEmptyBatches(outcome, request, (next) => this.read({ ...next, hidesEmptyBatches: false }));
  }

  #readOlder(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
    const { partition, log, isVerified } = this.#partitionArchive;
    const { startOffset } = this;
    const isRemote = request.startOffset < this.#remoteEnd;
    if (request.startOffset < startOffset || !(isRemote || partition.isLeader))
      return { kind: 'outOfRange', errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, startOffset, endOffset: log.endOffset };
    if (request.startOffset >= request.endOffsetMax) return noBatches(request.startOffset);
    if (isRemote) return this.#reader.read(request);
    // Neither tier has the offset. The upload reports that.
    if (isVerified) return log.read({ ...request, startOffset: log.startOffset });
    return unreadable('the metadata is older than the bucket; run "ottla storage take-over"');
  }

  /** Repeats a lookup during which records have left the log. The log must also have reached a start that is in the metadata. */
  async #lookUp(lookUp: () => Promise<TimestampedOffset | undefined>): Promise<TimestampedOffset | undefined> {
    for (;;) {
      const localStart = this.#partitionArchive.log.startOffset;
      const found = await lookUp();
      if (found !== undefined && found.offset < this.#partitionArchive.pointer.startOffset)
        await this.#partitionArchive.log.deleteRecordsBefore(
          this.#partitionArchive.pointer.startOffset as Offset,
          'start',
        );
      else if (this.#partitionArchive.log.startOffset === localStart) return found;
    }
  }

  async #search(search: Search): Promise<TimestampedOffset | undefined> {
    const startOffset = Math.max(search.startOffset, this.startOffset);
    const endOffset = Math.min(search.endOffset, this.#remoteEnd);
    if (startOffset >= endOffset) return search.best;
    return searchArchive(await this.#partitionArchive.open(), this.#reader, this.#partitionArchive.context, {
      ...search,
      startOffset,
      endOffset,
    });
  }
}
