/** A *twin* is an untiered log with the committed batches of a tiered partition. Both must return the same result for any query. */
import { ErrorCode, type LeaderEpoch, type Offset, releaseAll } from '@ottla/base';
import { type BrokerServices, type FetchResult, nodeCaller, topicNamed } from '@ottla/broker';
import type { PartitionLog } from '@ottla/log';
import { batchCrc, batchEndOffset, forEachBatch } from '@ottla/record-batch';
import type { SeededRandomness } from '@ottla/testing';

/** The response of the tiered partition, and that of its twin. */
export interface Responses {
  readonly own: string;
  readonly expected: string;
  readonly isFromBucket?: boolean;
}

/** A broker that is the leader according to its own metadata, which may be stale. */
export interface Leader {
  readonly services: BrokerServices;
  readonly log: PartitionLog;
  readonly leaderEpoch: number;
}

type Question = Parameters<BrokerServices['offsets']['listOffsets']>[2][number]['at'];

export class Twin {
  readonly log: PartitionLog;
  /** The size of each batch, by its end. */
  readonly #sizes = new Map<number, number>();
  readonly #topicPartition: {
    readonly topic: ReturnType<typeof topicNamed>;
    readonly partition: number;
    readonly currentLeaderEpoch: number;
  };
  /** The highest start that a leader has reported, and its epoch. An earlier leader may still report a lower one. */
  #highestStart = { offset: 0, leaderEpoch: 0 };
  /** The highest offset of a DeleteRecords request, whatever its outcome. */
  #requestedStart = 0;

  constructor(log: PartitionLog, topic: string) {
    this.log = log;
    this.#topicPartition = { topic: topicNamed(topic), partition: log.partition, currentLeaderEpoch: -1 };
  }

  /** Copies what the replica knows to be committed. */
  async follow(replica: PartitionLog, nowMs: number): Promise<void> {
    const { log } = this;
    const [startOffset, endOffsetMax] = [log.endOffset, replica.highWatermark];
    if (endOffsetMax <= startOffset) return;
    const read = await replica.read({ startOffset, endOffsetMax, bytesMax: 1e6, minOneBatch: true, readAhead: false });
    if (read.kind !== 'batches') return;
    this.#append(startOffset, read.chunks, nowMs);
    releaseAll(read.bufferRefs);
  }

  /**
   * Copies a batch that all replicas have uploaded and deleted between two calls of `follow`. Only the checks of acknowledged records verify
   * such a batch. If retention has removed it from the bucket too, the twin skips to the leader's start, which `whyStartTooHigh` then judges.
   */
  async followBucket(leader: Leader, nowMs: number): Promise<void> {
    const startOffset = this.log.endOffset;
    const result = await this.#fetchFrom(leader.services, startOffset, 1, 'readUncommitted');
    if (result?.error === ErrorCode.NONE) this.#append(startOffset, result.chunks, nowMs);
    if (result?.error !== ErrorCode.OFFSET_OUT_OF_RANGE) return;
    const start = await this.#startOn(leader);
    if (start === undefined || start <= this.log.endOffset) return;
    this.#noteStart(start, leader);
    await this.log.startAt(start as Offset);
  }

  #append(startOffset: number, chunks: readonly Uint8Array[], nowMs: number): void {
    const { log } = this;
    if (log.endOffset === startOffset)
      for (const chunk of chunks) {
        forEachBatch(chunk, (at, size) => void this.#sizes.set(batchEndOffset(chunk, at), size));
        log.append(chunk.slice(), { origin: 'replica', leaderEpoch: -1 as LeaderEpoch, nowMs });
      }
    log.noteHighWatermark(log.endOffset);
  }

  /** Sends DeleteRecords for some of the oldest records. Resolves with whether it was acknowledged. */
  async deleteSome(leader: Leader, chance: SeededRandomness): Promise<boolean> {
    const { offset } = this.#highestStart;
    const beforeOffset = offset + chance.below(1 + Math.floor(Math.max(0, this.log.endOffset - offset) / 2));
    this.#requestedStart = Math.max(this.#requestedStart, beforeOffset);
    const [result] = await leader.services.offsets.deleteRecords(nodeCaller, [
      { ...this.#topicPartition, beforeOffset },
    ]);
    if (result?.error === ErrorCode.NONE) this.#noteStart(beforeOffset, leader);
    return result?.error === ErrorCode.NONE;
  }

  /** Why the start is higher than DeleteRecords and `retention.bytes` allow; undefined if it is not. */
  whyStartTooHigh(retentionBytes: number): string | undefined {
    const { offset } = this.#highestStart;
    const bytes = [...this.#sizes].reduce((sum, [endOffset, size]) => sum + (endOffset > offset ? size : 0), 0);
    if (offset <= this.#requestedStart || bytes >= retentionBytes) return undefined;
    return `starts at ${offset} with ${bytes} bytes, but only the records before ${this.#requestedStart} were to be deleted`;
  }

  /**
   * Sends a random Fetch or ListOffsets query to the leader and to the twin; with `atEnd`, the query for the largest timestamp. Resolves
   * with both results, or with undefined if the broker cannot respond now or the log start has moved meanwhile.
   */
  async ask(leader: Leader, chance: SeededRandomness, atEnd = false): Promise<Responses | undefined> {
    const { log } = this;
    const previousStart = this.#highestStart;
    const start = await this.#startOn(leader);
    if (start === undefined || (start < previousStart.offset && leader.leaderEpoch < previousStart.leaderEpoch))
      return undefined;
    if (start < previousStart.offset)
      return { own: `the start ${start}`, expected: `at least ${previousStart.offset}` };
    this.#noteStart(start, leader);
    await log.sync();
    await log.deleteRecordsBefore(start as Offset);
    const stableEnd = Math.min(log.firstUnstableOffset ?? Infinity, log.writtenEndOffset) as Offset;
    if (stableEnd <= start) return start === log.endOffset ? { own: '', expected: '' } : undefined;
    const offset = (start + chance.below(stableEnd - start)) as Offset;
    const isFromBucket = offset < leader.log.startOffset;
    const record = await log.recordFrom(offset, stableEnd);
    let responses: Responses | undefined;
    if (atEnd)
      responses = await this.#lookUp(leader, { kind: 'maxTimestamp' }, await log.offsetOfMaxTimestamp(log.endOffset));
    else if (record === undefined || chance.chance(0.6))
      responses = await this.#fetch(leader.services, offset, stableEnd, chance.pick([1, 300, 1e6]));
    // A deposed leader may not know that the record is committed.
    else if (record.offset < leader.log.highWatermark) {
      const { timestampMs } = record;
      const [at, expected] = chance.pick([
        [{ kind: 'offset', offset }, record],
        [{ kind: 'timestamp', timestampMs }, await log.offsetForTime(timestampMs, stableEnd)],
        [{ kind: 'earliest' }, { offset: start, timestampMs: -1, leaderEpoch: log.epochOfOffset(start as Offset) }],
      ] as const);
      responses = await this.#lookUp(leader, at, expected);
    }
    const hasMoved = (await this.#startOn(leader)) !== start || log.startOffset !== start;
    return responses === undefined || hasMoved ? undefined : { ...responses, isFromBucket };
  }

  /** Describes a log as comparable text: its end, its leader epochs and, if no record was deleted, its producers. */
  historyOf(log: PartitionLog): string {
    const { offset: start } = this.#highestStart;
    const epochs = Array.from({ length: this.log.endOffset - start }, (_, at) =>
      log.epochOfOffset((start + at) as Offset),
    );
    const changes = epochs.flatMap((epoch, at) => (epoch === epochs[at - 1] ? [] : `${epoch}@${start + at}`));
    const producers = (start > 0 ? [] : log.producers.describe()).map(
      (one) => `${one.producerId}/${one.producerEpoch}/${one.lastSequence}/${one.transactionStartOffset}`,
    );
    return `end ${log.endOffset}, epochs ${changes.join(' ')}, producers ${producers.sort().join(' ')}`;
  }

  #noteStart(offset: number, { leaderEpoch }: Leader): void {
    if (offset > this.#highestStart.offset) this.#highestStart = { offset, leaderEpoch };
  }

  async #startOn({ services }: Leader): Promise<number | undefined> {
    const asked = [{ ...this.#topicPartition, at: { kind: 'earliest' } } as const];
    const [found] = await services.offsets.listOffsets(nodeCaller, 'readUncommitted', asked);
    return found?.error === ErrorCode.NONE ? found.offset : undefined;
  }

  async #lookUp(
    { services }: Leader,
    at: Question,
    expected: Readonly<Record<'offset' | 'timestampMs' | 'leaderEpoch', number>> | undefined,
  ): Promise<Responses | undefined> {
    const [found] = await services.offsets.listOffsets(nodeCaller, 'readUncommitted', [
      { ...this.#topicPartition, at },
    ]);
    if (found?.error !== ErrorCode.NONE) return undefined;
    // ListOffsets responds with -1 if there is no such record.
    const text = (one: typeof expected): string =>
      `${JSON.stringify(at)}: ${one?.offset ?? -1} ${one?.timestampMs ?? -1} ${one?.leaderEpoch ?? -1}`;
    return { own: text(found), expected: text(expected) };
  }

  #fetchFrom(
    services: BrokerServices,
    fetchOffset: Offset,
    bytesMax: number,
    isolation: 'readCommitted' | 'readUncommitted',
  ): Promise<FetchResult | undefined> {
    const partitions = [{ ...this.#topicPartition, fetchOffset, bytesMax, lastFetchedEpoch: -1 }];
    const request = { maxWaitMs: 500, minBytes: 1, bytesMax, isolation, partitions };
    return new Promise((resolve) => {
      services.fetch.fetch(nodeCaller, request, ({ results, heldBytes }) => {
        services.fetch.release(heldBytes);
        resolve(results[0]);
      });
    });
  }

  /** Fetches from the broker and the twin. The broker may return fewer batches, but the same ones, with the same aborts. */
  async #fetch(
    services: BrokerServices,
    fetchOffset: Offset,
    stableEnd: Offset,
    bytesMax: number,
  ): Promise<Responses | undefined> {
    const result = await this.#fetchFrom(services, fetchOffset, bytesMax, 'readCommitted');
    if (result?.error === ErrorCode.OFFSET_OUT_OF_RANGE)
      return { own: `offset ${fetchOffset} is out of range`, expected: 'batches' };
    if (result?.error !== ErrorCode.NONE || result.bytes === 0) return undefined;
    const batches = batchesOf(result.chunks).filter(([endOffset]) => endOffset <= stableEnd);
    const endOffsetMax = (batches.at(-1)?.[0] ?? stableEnd) as Offset;
    const own: Uint8Array[] = [];
    for (let startOffset = fetchOffset; startOffset < endOffsetMax;) {
      const read = await this.log.read({ startOffset, endOffsetMax, bytesMax: 1e6, minOneBatch: true });
      if (read.kind !== 'batches' || read.bytes === 0) break;
      own.push(...read.chunks);
      startOffset = read.nextOffset;
    }
    const aborted = (await this.log.abortedTransactions(fetchOffset, endOffsetMax)).map((one) => [
      one.producerId,
      one.startOffset,
    ]);
    const found = (result.abortedTransactions ?? [])
      .filter((one) => one.firstOffset < endOffsetMax)
      .map((one) => [one.producerId, one.firstOffset]);
    const text = (...parts: unknown[]): string => `from ${fetchOffset}: ${JSON.stringify(parts)}`;
    return {
      own: text(result.logStartOffset, batches, found),
      expected: text(this.log.startOffset, batchesOf(own), aborted),
    };
  }
}

function batchesOf(chunks: readonly Uint8Array[]): (readonly [endOffset: number, crc: number])[] {
  const batches: (readonly [number, number])[] = [];
  for (const chunk of chunks)
    forEachBatch(chunk, (at) => void batches.push([batchEndOffset(chunk, at), batchCrc(chunk, at)]));
  return batches;
}
