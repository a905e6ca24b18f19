import type { FetchPartition, FetchResult } from '@ottla/services';

/** A partition of a fetch, with the names that the response needs. */
export interface SessionPartition {
  /** Made of the topic's id or name and the partition index. */
  readonly key: string;
  readonly ask: FetchPartition;
}

interface Remembered {
  readonly ask: FetchPartition;
  /** The high watermark that the client received last; -1 if it must be sent again. */
  highWatermark: number;
  logStartOffset: number;
}

/**
 * The partitions that a client fetches repeatedly (KIP-227). The client only sends changes, and receives only
 * partitions with news.
 *
 * INV-SESSION-1: the session contains the partitions that were added and not forgotten, each with its newest
 * parameters.
 */
export class FetchSession {
  readonly id: number;
  /** Whether topics are named by id. A session never mixes ids and names. */
  readonly usesTopicIds: boolean;
  /** The epoch that the next request must have. */
  epoch = 1;
  lastUsedMs: number;
  readonly #partitions = new Map<string, Remembered>();

  constructor(id: number, usesTopicIds: boolean, nowMs: number) {
    this.id = id;
    this.usesTopicIds = usesTopicIds;
    this.lastUsedMs = nowMs;
  }

  get size(): number {
    return this.#partitions.size;
  }

  /** All partitions. Those that had data last are at the end, so that each one gets its turn. */
  partitions(): SessionPartition[] {
    return [...this.#partitions].map(([key, { ask }]) => ({ key, ask }));
  }

  /** Adds partitions or updates their parameters. A known partition keeps its position. */
  put(partitions: readonly SessionPartition[]): void {
    for (const { key, ask } of partitions) {
      const before = this.#partitions.get(key);
      this.#partitions.set(key, {
        ask,
        highWatermark: before?.highWatermark ?? -1,
        logStartOffset: before?.logStartOffset ?? -1,
      });
    }
  }

  forget(keys: readonly string[]): void {
    for (const key of keys) this.#partitions.delete(key);
  }

  /** Advances to the next epoch. The largest one is followed by 1. */
  advance(nowMs: number): void {
    this.epoch = this.epoch === 0x7fff_ffff ? 1 : this.epoch + 1;
    this.lastUsedMs = nowMs;
  }

  /** Notes what the client receives about a partition. False if nothing has changed for the client. */
  notify(key: string, result: FetchResult): boolean {
    const known = this.#partitions.get(key);
    if (known === undefined) return true;
    const changed =
      result.bytes > 0 ||
      result.error !== 0 ||
      result.divergingEpoch !== undefined ||
      result.preferredReplica !== undefined ||
      result.highWatermark !== known.highWatermark ||
      result.logStartOffset !== known.logStartOffset;
    if (!changed) return false;
    known.highWatermark = result.error === 0 ? result.highWatermark : -1;
    known.logStartOffset = result.logStartOffset;
    if (result.bytes > 0) {
      this.#partitions.delete(key);
      this.#partitions.set(key, known);
    }
    return true;
  }
}
