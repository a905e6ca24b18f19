/**
 * Finds the last records of partitions. The end offset minus a number is not enough: markers of transactions and of a mirror's promotion
 * have offsets too, and compaction leaves gaps. So ranges of growing size are read backwards from the end.
 */
import { TimedOutError } from '@ottla/client-core';
import type { Consumer } from './consumer.ts';
import { lastRecordsMax, lastRecordsPollMs } from './limits.ts';
import { partitionKey, type TopicPartition } from './record.ts';

/** A partition with its first offset and its end. */
export interface PartitionRange extends TopicPartition {
  readonly startOffset: number;
  readonly endOffset: number;
}

interface Search {
  readonly range: PartitionRange;
  readonly isLate: () => boolean;
  readonly resolve: (offset: number) => void;
  readonly reject: (error: unknown) => void;
  /** The number of records that must still be found below `toOffset`. */
  missing: number;
  /** The offsets that are being read. */
  fromOffset: number;
  toOffset: number;
  /** The offsets of the last records among them; at most `missing` after each poll. */
  found: number[];
}

/** Searches with a consumer without a group, which nothing else may use meanwhile. An unavailable partition does not delay the others. */
export class LastRecords {
  readonly #consumer: Consumer<unknown, unknown>;
  readonly #searches = new Map<string, Search>();
  #isPolling = false;

  constructor(consumer: Consumer<unknown, unknown>) {
    this.#consumer = consumer;
  }

  /**
   * The offset from which the partition has `count` records, or all if it has fewer. A count above 10,000 is taken as a number of
   * offsets. Rejects with a `TimedOutError` when `isLate` returns true.
   */
  startOf(range: PartitionRange, count: number, isLate: () => boolean): Promise<number> {
    const { startOffset, endOffset: toOffset } = range;
    const fromOffset = Math.max(startOffset, toOffset - count);
    if (fromOffset === startOffset || count > lastRecordsMax) return Promise.resolve(fromOffset);
    return new Promise((resolve, reject) => {
      this.#searches.set(partitionKey(range), {
        range,
        isLate,
        resolve,
        reject,
        missing: count,
        fromOffset,
        toOffset,
        found: [],
      });
      this.#assign();
      this.#consumer.seek(range, fromOffset);
      // oxlint-disable-next-line ottla/contained-callbacks -- it rejects the searches with its error
      if (!this.#isPolling) void this.#poll();
    });
  }

  #assign(): void {
    this.#consumer.assign(Array.from(this.#searches.values(), ({ range }) => range));
  }

  async #poll(): Promise<void> {
    this.#isPolling = true;
    try {
      while (this.#searches.size > 0) {
        for (const record of await this.#consumer.poll(lastRecordsPollMs)) {
          const search = this.#searches.get(partitionKey(record));
          if (search !== undefined && record.offset < search.toOffset) search.found.push(record.offset);
        }
        for (const [key, search] of this.#searches) if (this.#advance(search)) this.#searches.delete(key);
        this.#assign();
      }
    } catch (error) {
      for (const { reject } of this.#searches.values()) reject(error);
      this.#searches.clear();
    }
    this.#isPolling = false;
  }

  /** Once a range is read, resolves the search, or continues in the range before it, eight times as large. Returns whether it has ended. */
  #advance(search: Search): boolean {
    const { range, missing, fromOffset, toOffset } = search;
    search.found = search.found.slice(-missing);
    const isRead = (this.#consumer.positionNow(range) ?? 0) >= toOffset;
    if (isRead && (search.found.length === missing || fromOffset === range.startOffset)) {
      search.resolve(search.found[0] ?? fromOffset);
      return true;
    }
    if (search.isLate()) {
      search.reject(new TimedOutError(`the last records of ${range.topic}-${range.partition} were not read in time`));
      return true;
    }
    if (!isRead) return false;
    search.missing -= search.found.splice(0).length;
    search.toOffset = fromOffset;
    search.fromOffset = Math.max(range.startOffset, fromOffset - 8 * (toOffset - fromOffset));
    this.#consumer.seek(range, search.fromOffset);
    return false;
  }
}
