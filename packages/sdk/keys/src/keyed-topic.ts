import {
  ClosedError,
  Connection,
  clientOptionNames,
  InvalidOptionError,
  integerOption,
  type KnownOptions,
  listArgument,
  objectArgument,
  objectOption,
  platformOf,
  resolveClientOptions,
  type Serde,
  serdes,
  shown,
  textArgument,
  warnOfUnknownOptions,
  wordArgument,
} from '@ottla/client-core';
import { Appender } from './appender.ts';
import { bytesOfKey, decodeRecord, encodeRecord, loaded } from './encoding.ts';
import { KeyReader, lastRecord, partitionsWithKey } from './key-reader.ts';
import { followedPages, historyPages, type Page } from './pages.ts';
import { PositionGuard } from './position-guard.ts';
import { TopicLink } from './topic-link.ts';
import type {
  Appended,
  AppendOptions,
  FollowOptions,
  HistoryOptions,
  Key,
  KeyedTopicOptions,
  KeyOptions,
  KeyRecord,
  NewKeyRecord,
} from './types.ts';

const event = 'keys.option.unknown';
const optionNames: KnownOptions<KeyedTopicOptions<unknown>> = {
  ...clientOptionNames,
  event,
  of: 'new KeyedTopic',
  names: {
    ...clientOptionNames.names,
    serde: true,
    isolationLevel: true,
    partitioner: true,
    timeoutMs: true,
    onAmbiguousPosition: true,
  },
  renamed: { ...clientOptionNames.renamed, valueSerializer: 'serde', valueDeserializer: 'serde' },
};
const historyNames: KnownOptions<HistoryOptions> = {
  event,
  of: 'history',
  names: {
    partition: true,
    after: true,
    lifeId: true,
    skipDeleted: true,
    onDeleted: true,
    before: true,
    backwards: true,
    limit: true,
  },
};
const followNames: KnownOptions<FollowOptions> = {
  event,
  of: 'follow',
  names: { partition: true, after: true, lifeId: true, skipDeleted: true, onDeleted: true, signal: true },
};

/**
 * Reads and writes single keys of a topic with `key.index.enable=true`. It connects at its first use. All calls reject with an
 * `OttlaClientError`.
 */
export class KeyedTopic<Value = unknown> {
  readonly #link: TopicLink;
  readonly #reader: KeyReader;
  readonly #appender: Appender;
  readonly #serde: Serde<Value>;
  #appending = 0;
  #onIdle: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  /** Throws an `InvalidOptionError`. */
  constructor(topic: string, options: KeyedTopicOptions<Value> = {}) {
    textArgument('topic', topic);
    const settings = resolveClientOptions(options);
    const platform = platformOf(options);
    const { partitioner, isolationLevel = 'read_committed', timeoutMs = 60_000, onAmbiguousPosition } = options;
    warnOfUnknownOptions(platform.logger, options, optionNames);
    wordArgument('isolationLevel', isolationLevel, ['read_committed', 'read_uncommitted']);
    wordArgument('onAmbiguousPosition', onAmbiguousPosition ?? 'warn', ['refuse', 'warn']);
    integerOption('timeoutMs', timeoutMs, 1);
    if (partitioner !== undefined && typeof partitioner !== 'function')
      throw new InvalidOptionError(
        `partitioner is ${shown(partitioner)}; it must be a function such as partitionOfKey`,
      );
    this.#serde = objectOption('serde', options.serde, ['serialize', 'deserialize']) ?? (serdes.json as Serde<Value>);
    const connection = new Connection(settings, platform);
    connection.closeWithClient('writer', this);
    this.#link = new TopicLink(topic, connection, timeoutMs);
    const guard = new PositionGuard(topic, platform.logger, onAmbiguousPosition);
    this.#reader = new KeyReader(this.#link, guard, partitioner, isolationLevel === 'read_uncommitted');
    this.#appender = new Appender(this.#link, guard);
  }

  /** The last record of a key, which may be a tombstone; undefined if it has none. */
  async last(key: Key, options: KeyOptions = {}): Promise<KeyRecord<Value> | undefined> {
    const bytes = bytesOfKey(key);
    const { partition, last } = await this.#reader.locate(bytes, options);
    const { records, life } = last ?? (await this.#reader.page(bytes, partition, lastRecord));
    const [record] = records;
    if (record === undefined) return undefined;
    this.#reader.guard.returned(life, { key: bytes, partition, position: record.position });
    return decodeRecord(this.#serde, { topic: this.#link.name, partition, key: bytes, lifeId: life.id }, record);
  }

  /** The stored records of a key, the oldest first. They are requested in pages while the loop runs. */
  history(key: Key, options: HistoryOptions = {}): AsyncGenerator<KeyRecord<Value>, void> {
    const bytes = bytesOfKey(key);
    this.#checkNames(options, historyNames);
    return this.#decoded(bytes, historyPages(this.#reader, bytes, options));
  }

  /** The history of a key, and then each new record once. The loop ends with `signal` or `close`. */
  follow(key: Key, options: FollowOptions = {}): AsyncGenerator<KeyRecord<Value>, void> {
    const bytes = bytesOfKey(key);
    this.#checkNames(options, followNames);
    return this.#decoded(bytes, followedPages(this.#reader, bytes, options), options.signal);
  }

  /**
   * Stores all records or none, if the key has the expected position. Resolves when all in-sync replicas have them. Otherwise it rejects
   * with a `ConflictError`, which has the current position.
   */
  async append(key: Key, records: readonly NewKeyRecord<Value>[], options: AppendOptions): Promise<Appended> {
    const { name } = this.#link;
    const bytes = bytesOfKey(key);
    checkAppend(records, options);
    if (this.#closing !== undefined) throw new ClosedError(`the client of topic ${name} is closed`);
    this.#appending += 1;
    try {
      const loading = this.#serde.loadToSerialize?.(name, 'value');
      if (loading !== undefined) await loaded(loading, name);
      const encoded = records.map((record) => encodeRecord(this.#serde, name, record));
      const count = this.#link.partitionCount();
      const known = this.#reader.known(bytes, options, typeof count === 'number' ? count : await count);
      const partition = known ?? (await this.#reader.locate(bytes, options)).partition;
      return await this.#appender.append(partition, bytes, encoded, options);
    } finally {
      this.#appending -= 1;
      if (this.#appending === 0) this.#onIdle?.();
    }
  }

  /** The partitions that have records of a key. There are several if producers use different partitioners. */
  async partitionsOf(key: Key): Promise<number[]> {
    return partitionsWithKey(await this.#reader.search(bytesOfKey(key)));
  }

  /** Waits up to `timeoutMs` for the appends in flight, and ends all reads. */
  close(timeoutMs = 30_000): Promise<void> {
    this.#closing ??= new Promise((resolve) => {
      this.#onIdle = () => {
        this.#onIdle = undefined;
        timer.cancel();
        this.#link.close();
        resolve();
      };
      const timer = this.#link.connection.platform.timers.after(Math.min(timeoutMs, 2 ** 31 - 1), this.#onIdle);
      if (this.#appending === 0) this.#onIdle();
    });
    return this.#closing;
  }

  #checkNames(options: object, known: KnownOptions): void {
    objectArgument('options', options, 'an object, for example { after: position }');
    warnOfUnknownOptions(this.#link.connection.platform.logger, options, known);
  }

  async *#decoded(
    key: Uint8Array,
    pages: AsyncIterable<Page>,
    signal?: AbortSignal,
  ): AsyncGenerator<KeyRecord<Value>, void> {
    for await (const { partition, lifeId, records } of pages) {
      for (const record of records) {
        if (signal?.aborted === true) return;
        yield await decodeRecord(this.#serde, { topic: this.#link.name, partition, key, lifeId }, record);
      }
    }
  }
}

/** A missing condition is refused. `expected: last?.position` would otherwise write without one. */
function checkAppend(records: readonly unknown[], options: AppendOptions): void {
  if (listArgument('records', records).length === 0)
    throw new InvalidOptionError('records is empty; an append needs at least one');
  const { expected, id, lifeId } = objectArgument('options', options, 'an object with expected');
  if (lifeId !== undefined) textArgument('lifeId', lifeId);
  if (id !== undefined) textArgument('id', id);
  if (expected === null || (Number.isSafeInteger(expected) && expected >= 0)) return;
  throw new InvalidOptionError(
    `expected is ${shown(expected)}; it must be the position of the key's last record, or null if the key must be new. A Producer writes without a condition`,
  );
}
