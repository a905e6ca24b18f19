/** The successive pages of `history` and `follow`. The position is kept here, so a change of the leader repeats and skips nothing. */
import { flagOption, integerArgument, OffsetOutOfRangeError, TimedOutError } from '@ottla/client-core';
import type { KeyedRecord, ReadKeyResponse } from '@ottla/rpc';
import { aboutKey } from './encoding.ts';
import { SplitKeyError } from './errors.ts';
import type { KeyReader } from './key-reader.ts';
import { followWaitMsMax, searchWaitMsMax } from './limits.ts';
import type { FollowOptions, HistoryOptions, KeyReadOptions } from './types.ts';

export interface Page {
  readonly partition: number;
  readonly records: readonly KeyedRecord[];
}

/** The lowest offset that a reader still needs. */
class Cursor {
  readonly #topic: string;
  readonly #key: Uint8Array;
  readonly #skipsDeleted: boolean;
  /** Undefined: the start of the partition, wherever that is. */
  offset: number | undefined;

  constructor(topic: string, key: Uint8Array, { after, skipDeleted = false }: KeyReadOptions) {
    this.#topic = topic;
    this.#key = key;
    this.#skipsDeleted = flagOption('skipDeleted', skipDeleted);
    this.offset = after === undefined || after === null ? undefined : integerArgument('after', after, 0) + 1;
  }

  /** Throws if the partition begins above the cursor. */
  ensureStored(partition: number, { logStartOffset }: ReadKeyResponse): void {
    const { offset } = this;
    if (offset === undefined || offset >= logStartOffset || this.#skipsDeleted) return;
    throw new OffsetOutOfRangeError(
      `${aboutKey(this.#topic, this.#key)} may have had records at the offsets ${offset} to ${logStartOffset - 1}, which are deleted; pass skipDeleted: true to read those that are left`,
      { topic: this.#topic, partition, offset },
    );
  }

  /** Moves beyond a page that was read forwards. */
  pass(partition: number, page: ReadKeyResponse): void {
    this.ensureStored(partition, page);
    const last = page.full ? page.records.at(-1) : undefined;
    this.offset = Math.max(this.offset ?? 0, last === undefined ? page.endOffset : last.position + 1);
  }
}

export async function* historyPages(reader: KeyReader, key: Uint8Array, options: HistoryOptions): AsyncGenerator<Page> {
  const cursor = new Cursor(reader.link.name, key, options);
  const backwards = flagOption('backwards', options.backwards ?? false);
  let endOffset = options.before === undefined ? undefined : integerArgument('before', options.before, 0);
  let left = options.limit === undefined ? Infinity : integerArgument('limit', options.limit, 0);
  const { partition } = await reader.locate(key, options);
  while (left > 0) {
    const range = { startOffset: cursor.offset ?? 0, endOffset, backwards, maxRecords: Math.min(left, 2 ** 31 - 1) };
    const page = await reader.page(key, partition, range);
    if (backwards) endOffset = page.records.at(-1)?.position;
    else cursor.pass(partition, page);
    yield { partition, records: page.records };
    if (backwards && !page.full) cursor.ensureStored(partition, page);
    left = page.full ? left - page.records.length : 0;
  }
}

export async function* followedPages(reader: KeyReader, key: Uint8Array, options: FollowOptions): AsyncGenerator<Page> {
  const { connection, name: topic } = reader.link;
  const follower = new Follower(reader, key, options);
  const { signal } = options;
  reader.link.ensureOpen();
  for (let hasBegun = false; signal?.aborted !== true; hasBegun = true) {
    let stop = (): void => undefined;
    const stopped = new Promise<undefined>((resolve) => (stop = () => resolve(undefined)));
    signal?.addEventListener('abort', stop);
    try {
      const page = await Promise.race([follower.next(), stopped]);
      if (page !== undefined) yield page;
    } catch (error) {
      if (connection.isClosed) return;
      if (!hasBegun || !(error instanceof TimedOutError)) throw error;
      connection.platform.logger.warn('keys.follow.waiting', { topic, reason: error.message });
    } finally {
      signal?.removeEventListener('abort', stop);
    }
  }
}

class Follower {
  readonly #reader: KeyReader;
  readonly #key: Uint8Array;
  readonly #options: FollowOptions;
  readonly #cursor: Cursor;
  #partition: number | undefined;
  /** Whether the application has a position in that partition. */
  #hasPosition: boolean;
  /** A producer with another partitioner may write the key at any time, so the search is repeated after each such interval. */
  #intervalMs = followWaitMsMax;
  #searchedAtMs = -Infinity;

  constructor(reader: KeyReader, key: Uint8Array, options: FollowOptions) {
    this.#reader = reader;
    this.#key = key;
    this.#options = options;
    this.#cursor = new Cursor(reader.link.name, key, options);
    this.#hasPosition = this.#cursor.offset !== undefined;
  }

  /** The page may be empty. */
  async next(): Promise<Page> {
    const { requestTimeoutMs } = this.#reader.link.connection.settings;
    const isFirst = this.#partition === undefined;
    const partition = await this.#locate();
    const maxWaitMs = isFirst ? 0 : Math.min(this.#intervalMs, Math.ceil(requestTimeoutMs / 2));
    const page = await this.#reader.page(this.#key, partition, { startOffset: this.#cursor.offset ?? 0, maxWaitMs });
    this.#cursor.pass(partition, page);
    this.#hasPosition ||= page.records.length > 0;
    return { partition, records: page.records };
  }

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
      if (this.#hasPosition) throw new SplitKeyError(aboutKey(name, this.#key), [before, partition]);
      this.#cursor.offset = undefined;
    }
    this.#partition = partition;
    return partition;
  }
}
