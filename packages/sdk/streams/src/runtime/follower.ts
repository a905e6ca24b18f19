/** Copies the committed records of partitions to store partitions, in the background: for restores, standbys and global tables. */

import { nextTurn } from '@ottla/base';
import { type ClientOptions, type ClientPlatform, type Duration, OttlaClientError, wait } from '@ottla/client-core';
import { Consumer, type ConsumerRecord, partitionKey, type TopicPartition, WakeupError } from '@ottla/consumer';
import { deletionsKeptMs, markerPollMs, pollMsMax, pollRecordsMax, rejoinPauseMs } from '../limits.ts';
import type { Change, Storage, StorePartition } from '../state/storage.ts';

export type RawRecord = ConsumerRecord<Uint8Array | null, Uint8Array | null>;

export interface Followed extends TopicPartition {
  readonly lifeId: string;
  readonly storePartition: StorePartition;
  /** Whether all records of the topic are written in transactions. */
  readonly hasMarkers: boolean;
  readonly changeOf: (record: RawRecord) => Change | undefined;
}

export interface FollowerParts {
  readonly client: ClientOptions<Duration>;
  readonly platform: ClientPlatform;
  readonly storage: Storage;
  readonly counts: { restored: number };
  /** Returns a promise if the records cannot be decoded before it resolves. */
  readonly load?: (records: readonly RawRecord[]) => Promise<void> | undefined;
  readonly failed: (error: unknown) => void;
}

export class Follower {
  readonly #parts: FollowerParts;
  readonly #consumer: Consumer;
  readonly #followed = new Map<string, Followed>();
  readonly #waiting = new Set<{ readonly source: Followed; readonly offset: number; readonly resolve: () => void }>();
  #loop: Promise<void> | undefined;
  #isClosed = false;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.#consumer = new Consumer({
      ...parts.client,
      ...{ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' },
      ...{ maxPollRecords: 10 * pollRecordsMax, fetchMaxWaitMs: pollMsMax },
    });
  }

  get partitions(): Followed[] {
    return [...this.#followed.values()];
  }

  /** Continues at the checkpoint of the store partition. Has no effect if the partition is followed. */
  add(source: Followed): void {
    if (this.#followed.has(partitionKey(source)) || this.#isClosed) return;
    this.#followed.set(partitionKey(source), source);
    this.#consumer.assign(this.partitions);
    this.#consumer.seek(source, offsetOf(source));
    this.#loop ??= this.#run().catch(this.#parts.failed);
  }

  /** The store partition gets no more writes from here, and calls of `reached` resolve. */
  remove(source: TopicPartition): void {
    if (!this.#followed.delete(partitionKey(source)) || this.#isClosed) return;
    this.#consumer.assign(this.partitions);
    this.#release();
  }

  /** Stops following the partitions whose topic is in another life. Returns whether there were any. */
  removeOtherLives(lifeIds: ReadonlyMap<string, string>): boolean {
    const stale = this.partitions.filter(({ topic, lifeId }) => lifeIds.get(topic) !== lifeId);
    for (const source of stale) this.remove(source);
    return stale.length > 0;
  }

  /** Resolves when the store partition has all records below the offset, or the partition is not followed. */
  reached(source: Followed, offset: number): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.add({ source, offset, resolve });
      this.#release();
      if (this.#waiting.size > 0) this.#consumer.wakeup();
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#followed.clear();
    this.#release();
    await this.#consumer.close();
    await this.#loop;
  }

  #release(): void {
    for (const waiter of this.#waiting) {
      if (this.#followed.has(partitionKey(waiter.source)) && offsetOf(waiter.source) < waiter.offset) continue;
      this.#waiting.delete(waiter);
      waiter.resolve();
    }
  }

  async #run(): Promise<void> {
    const { platform, load } = this.#parts;
    while (!this.#isClosed) {
      const records = await this.#poll();
      const positions = this.partitions.map((source) => ({ source, offset: this.#consumer.positionNow(source) }));
      if (load !== undefined) await load(records);
      this.#write(records, positions);
      this.#release();
      if (records.length > 0) await nextTurn(platform.timers);
    }
  }

  async #poll(): Promise<RawRecord[]> {
    try {
      return await this.#consumer.poll(this.#waiting.size > 0 ? markerPollMs : 10 * pollMsMax);
    } catch (thrown) {
      if (thrown instanceof WakeupError || this.#isClosed) return [];
      if (!(thrown instanceof OttlaClientError && thrown.retriable)) throw thrown;
      await wait(this.#parts.platform.timers, rejoinPauseMs);
      return [];
    }
  }

  #write(records: readonly RawRecord[], positions: readonly { source: Followed; offset: number | undefined }[]): void {
    const { storage, platform, counts } = this.#parts;
    const moved = positions.flatMap(({ source, offset = 0 }) => {
      if (offset <= offsetOf(source) || this.#followed.get(partitionKey(source)) !== source) return [];
      const changes: Change[] = [];
      for (const record of records) {
        const change =
          record.partition === source.partition && record.topic === source.topic && source.changeOf(record);
        if (change) changes.push(change);
      }
      counts.restored += changes.length;
      return [{ source, offset, changes }];
    });
    if (moved.length === 0) return;
    storage.transaction(() => {
      for (const { source, offset, changes } of moved) advance(source, changes, offset, platform.clock.wallMs());
    });
  }
}

/** The offset of the next record that the store partition needs. */
export function offsetOf({ storePartition, partition }: Followed): number {
  return storePartition.checkpoint?.offsets[partition] ?? 0;
}

/** Only within a transaction of the storage. */
export function advance(source: Followed, changes: readonly Change[], offset: number, wallMs: number): void {
  const { storePartition, lifeId, partition } = source;
  storePartition.write(changes, {
    topicId: lifeId,
    offsets: { ...storePartition.checkpoint?.offsets, [partition]: offset },
    wallMs,
  });
}

/**
 * Empties a store partition that cannot continue at its checkpoint: its topic is in another life, or compaction may have removed deletions that it has
 * not seen. With transactions, a single offset behind the checkpoint is a marker.
 */
export function clearIfStale(source: Followed, endOffset: number, wallMs: number): void {
  const { checkpoint } = source.storePartition;
  const behind = endOffset - offsetOf(source);
  const isOld = wallMs - (checkpoint?.wallMs ?? 0) > deletionsKeptMs && behind > (source.hasMarkers ? 1 : 0);
  if (checkpoint?.topicId !== source.lifeId || behind < 0 || isOld) source.storePartition.clear();
}
