/** An untiered log with the committed batches of a tiered partition, and the questions that both must answer alike. */
import { ErrorCode, type LeaderEpoch, type Offset, releaseAll } from '@ottla/base';
import { type BrokerServices, type FetchResult, nodeCaller, topicNamed } from '@ottla/broker';
import type { PartitionLog } from '@ottla/log';
import { batchCrc, batchEndOffset, forEachBatch } from '@ottla/record-batch';
import type { SeededRandomness } from '@ottla/testing';

export class Twin {
  readonly log: PartitionLog;
  readonly #place: {
    readonly topic: ReturnType<typeof topicNamed>;
    readonly partition: number;
    readonly currentLeaderEpoch: number;
  };

  constructor(log: PartitionLog, topic: string) {
    this.log = log;
    this.#place = { topic: topicNamed(topic), partition: log.partition, currentLeaderEpoch: -1 };
  }

  /** Copies what the replica knows to be committed. */
  async follow(replica: PartitionLog, nowMs: number): Promise<void> {
    const { log } = this;
    const [startOffset, endOffsetMax] = [log.endOffset, replica.highWatermark];
    if (endOffsetMax <= startOffset) return;
    const read = await replica.read({ startOffset, endOffsetMax, bytesMax: 1e6, minOneBatch: true, readAhead: false });
    if (read.kind !== 'batches') return;
    if (log.endOffset === startOffset)
      for (const chunk of read.chunks) log.append(chunk, { origin: 'replica', leaderEpoch: -1 as LeaderEpoch, nowMs });
    releaseAll(read.bufferRefs);
    log.noteHighWatermark(log.endOffset);
  }

  /** Asks a random question. Resolves with the two answers, or with undefined if the broker has none now. */
  async ask(services: BrokerServices, chance: SeededRandomness): Promise<readonly [string, string] | undefined> {
    const { log } = this;
    await log.sync();
    const stableEnd = Math.min(log.firstUnstableOffset ?? Infinity, log.writtenEndOffset) as Offset;
    if (stableEnd === 0) return undefined;
    const offset = chance.below(stableEnd) as Offset;
    const record = await log.recordFrom(offset, stableEnd);
    if (record === undefined || chance.chance(0.6))
      return this.#fetch(services, offset, stableEnd, chance.pick([1, 300, 1e6]));
    const { timestampMs } = record;
    const [at, expected] = chance.pick([
      [{ kind: 'offset', offset }, record],
      [{ kind: 'timestamp', timestampMs }, await log.offsetForTime(timestampMs, stableEnd)],
      [{ kind: 'earliest' }, { offset: 0, timestampMs: -1, leaderEpoch: log.epochOfOffset(0 as Offset) }],
    ] as const);
    const [found] = await services.offsets.listOffsets(nodeCaller, 'readUncommitted', [{ ...this.#place, at }]);
    if (found?.error !== ErrorCode.NONE) return undefined;
    const text = (one: Partial<typeof found> | undefined): string =>
      `${JSON.stringify(at)}: ${one?.offset} ${one?.timestampMs} ${one?.leaderEpoch}`;
    return [text(found), text(expected)];
  }

  /** The leader epochs of all offsets, and the producers, of a log that ends where the twin does. */
  historyOf(log: PartitionLog): string {
    const epochs = Array.from({ length: this.log.endOffset }, (_, offset) => log.epochOfOffset(offset as Offset));
    const changes = epochs.flatMap((epoch, offset) => (epoch === epochs[offset - 1] ? [] : `${epoch}@${offset}`));
    const producers = log
      .producers()
      .map((one) => `${one.producerId}/${one.producerEpoch}/${one.lastSequence}/${one.transactionStartOffset}`);
    return `epochs ${changes.join(' ')}, producers ${producers.sort().join(' ')}`;
  }

  /** A tier may return fewer batches, but they must be the next ones, with the same aborted transactions. */
  async #fetch(
    services: BrokerServices,
    fetchOffset: Offset,
    stableEnd: Offset,
    bytesMax: number,
  ): Promise<readonly [string, string] | undefined> {
    const partitions = [{ ...this.#place, fetchOffset, bytesMax, lastFetchedEpoch: -1 }];
    const request = { maxWaitMs: 500, minBytes: 1, bytesMax, isolation: 'readCommitted', partitions } as const;
    const result = await new Promise<FetchResult | undefined>((resolve) => {
      services.fetch.fetch(nodeCaller, request, ({ results, heldBytes }) => {
        services.fetch.release(heldBytes);
        resolve(results[0]);
      });
    });
    if (result?.error === ErrorCode.OFFSET_OUT_OF_RANGE) return [`offset ${fetchOffset} is out of range`, 'batches'];
    if (result?.error !== ErrorCode.NONE || result.bytes === 0) return undefined;
    const batches = batchesOf(result.chunks).filter(([endOffset]) => endOffset <= stableEnd);
    const endOffsetMax = (batches.at(-1)?.[0] ?? stableEnd) as Offset;
    const own: Uint8Array[] = [];
    for (let startOffset = fetchOffset; startOffset < endOffsetMax; ) {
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
    return [text(result.logStartOffset, batches, found), text(0, batchesOf(own), aborted)];
  }
}

function batchesOf(chunks: readonly Uint8Array[]): (readonly [endOffset: number, crc: number])[] {
  const batches: (readonly [number, number])[] = [];
  for (const chunk of chunks)
    forEachBatch(chunk, (at) => void batches.push([batchEndOffset(chunk, at), batchCrc(chunk, at)]));
  return batches;
}
