/** The successive pages of `history` and `follow`. The position is kept here, so a change of the leader repeats and skips nothing. */
import { flagOption, integerArgument, SplitKeyError, TimedOutError, whenAborted } from '@ottla/client-core';
import type { KeyedRecord } from '@ottla/rpc';
import { Cursor } from './cursor.ts';
import { aboutKey } from './encoding.ts';
import { type KeyReader, transactionOf } from './key-reader.ts';
import { followWaitMsMax, searchWaitMsMax } from './limits.ts';
import type { FollowOptions, HistoryOptions } from './types.ts';

export interface Page {
  readonly partition: number;
  readonly lifeId: string;
  readonly records: readonly KeyedRecord[];
}

/** Yields a key's stored records page by page. `held` is called if the history ends before a record of an undecided transaction. */
export async function* historyPages(
  reader: KeyReader,
  key: Uint8Array,
  options: HistoryOptions,
  held?: () => void,
): AsyncGenerator<Page> {
  const backwards = flagOption('backwards', options.backwards ?? false);
  let endOffset = options.before === undefined ? undefined : integerArgument('before', options.before, 0);
  const cursor = new Cursor(reader, key, options, backwards ? endOffset : undefined);
  let left = options.limit === undefined ? Infinity : integerArgument('limit', options.limit, 0);
  const { partition } = await reader.locate(key, options);
  while (left > 0) {
    const range = {
      endOffset,
      backwards,
      maxRecords: Math.min(left, 2 ** 31 - 1),
      transaction: transactionOf(options),
    };
    const page = await reader.page(key, partition, (life) => ({
      ...range,
      startOffset: cursor.startOffsetIn(life, partition),
    }));
    if (backwards) endOffset = page.records.at(-1)?.position;
    else await cursor.pass(partition, page);
    cursor.deliver(partition, page);
    yield { partition, lifeId: page.life.id, records: page.records };
    if (backwards && !page.full) await cursor.ensureStored(partition, page);
    if (page.blocked && !page.full) held?.();
    left = page.full ? left - page.records.length : 0;
  }
}

/** Yields pages until the signal aborts or the client closes. After the first page, a timeout is only logged, and the read is repeated. */
export async function* followedPages(reader: KeyReader, key: Uint8Array, options: FollowOptions): AsyncGenerator<Page> {
  const { connection, name: topic } = reader.link;
  const call = new FollowCall(reader, key, options);
  const { signal } = options;
  reader.link.ensureOpen();
  for (let hasBegun = false; signal?.aborted !== true; hasBegun = true) {
    let forget: (() => void) | undefined;
    const stopped = new Promise<undefined>((resolve) => {
      forget = signal && whenAborted(connection.platform.timers, signal, () => resolve(undefined));
    });
    try {
      const page = await Promise.race([call.next(), stopped]);
      if (page !== undefined) yield page;
    } catch (error) {
      if (connection.isClosed) return;
      if (!hasBegun || !(error instanceof TimedOutError)) throw error;
      connection.platform.logger.warn('keys.follow.waiting', { topic, reason: error.message });
    } finally {
      forget?.();
    }
  }
}

/** The state of one `follow()` call: the key's partition, and the cursor in it. */
class FollowCall {
  readonly #reader: KeyReader;
  readonly #key: Uint8Array;
  readonly #options: FollowOptions;
  readonly #cursor: Cursor;
  #partition: number | undefined;
  /** A producer with another partitioner may write the key at any time, so the search is repeated after each such interval. */
  #intervalMs = followWaitMsMax;
  #searchedAtMs = -Infinity;

  constructor(reader: KeyReader, key: Uint8Array, options: FollowOptions) {
    this.#reader = reader;
    this.#key = key;
    this.#options = options;
    this.#cursor = new Cursor(reader, key, options);
  }

  /** Reads the next page, which is empty if no record arrives in time. */
  async next(): Promise<Page> {
    const { requestTimeoutMs } = this.#reader.link.connection.settings;
    const isFirst = this.#partition === undefined;
    const partition = await this.#locate();
    const maxWaitMs = isFirst ? 0 : Math.min(this.#intervalMs, Math.ceil(requestTimeoutMs / 2));
    const page = await this.#reader.page(this.#key, partition, (life) => ({
      startOffset: this.#cursor.startOffsetIn(life, partition),
      maxWaitMs,
    }));
    await this.#cursor.pass(partition, page);
    this.#cursor.deliver(partition, page);
    return { partition, lifeId: page.life.id, records: page.records };
  }

  /** Finds the key's partition, at most once per interval. Throws if the key has moved to another one after a position was known. */
  async #locate(): Promise<number> {
    const { connection, name } = this.#reader.link;
    const nowMs = connection.platform.clock.monotonicMs();
    const before = this.#partition;
    if (before !== undefined && nowMs - this.#searchedAtMs < this.#intervalMs) return before;
    const { partition, last } = await this.#reader.locate(this.#key, this.#options);
    const isNowhere = last?.records.length === 0;
    this.#searchedAtMs = nowMs;
    this.#intervalMs = isNowhere ? searchWaitMsMax : followWaitMsMax;
    if (before !== undefined && before !== partition) {
      if (isNowhere) return before;
      if (this.#cursor.hasPosition) throw new SplitKeyError(aboutKey(name, this.#key), [before, partition]);
      this.#cursor.restart();
    }
    this.#partition = partition;
    return partition;
  }
}
