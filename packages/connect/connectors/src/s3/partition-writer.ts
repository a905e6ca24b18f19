/**
 * Writes the records of one partition, each once. An object has consecutive records; its name has the first offset and its
 * metadata the last. Objects are never replaced. A new owner skips the offsets that the bucket has, and so continues at
 * the same name as a former owner that still runs. The conditional write lets only one of them create that object.
 */
import { sharedEndOffset, type TopicLife } from '@ottla/base';
import { ConnectConfigError, type Schema, type TopicPartition } from '@ottla/connect';
import type { Bucket } from './bucket.ts';
import type { Format } from './format.ts';

export interface Store {
  readonly bucket: Bucket;
  readonly format: Format;
}

export interface Entry {
  readonly offset: number;
  readonly timestamp: number;
  readonly row: unknown;
  readonly bytes: number;
}

/** The records for one object. */
export interface Chunk {
  readonly directory: string;
  readonly shape: string;
  readonly schema: Schema | undefined;
  readonly openedMs: number;
  entries: Entry[];
}

interface StoredObject {
  readonly key: string;
  readonly startOffset: number;
}

export class PartitionWriter {
  /** Oldest first. Only the last one gets more records. */
  readonly chunks: Chunk[] = [];
  bytes = 0;
  /** Records before this offset are stored, buffered or skipped. */
  nextOffset = 0;
  readonly #store: Store;
  readonly #name: string;
  readonly #partition: number;
  /** The topic's incarnation. A topic that is restored or created again has another one, and reuses offsets. */
  readonly #life: TopicLife | undefined;
  /** The directory that is known to have no objects after the last written one, so the next write needs no listing. */
  #directoryWithoutLaterObjects: string | undefined;

  constructor(store: Store, { topic, partition }: TopicPartition, life: TopicLife | undefined) {
    this.#partition = partition;
    this.#life = life;
    this.#store = store;
    this.#name = `${topic}+${partition}+`;
  }

  /** Stores the oldest chunk. After an error, it can be called again. */
  async writeOldest(): Promise<void> {
    const chunk = this.chunks[0];
    if (chunk === undefined) return;
    const prefix = `${chunk.directory}/${this.#name}`;
    for (let first = chunk.entries[0]; first !== undefined; first = chunk.entries[0]) {
      const { before, after } =
        this.#directoryWithoutLaterObjects === chunk.directory ? {} : await this.#findNeighbours(prefix, first.offset);
      if (before !== undefined && (await this.#skipStored(chunk, before))) continue;
      const entries = chunk.entries.filter(({ offset }) => offset < (after?.startOffset ?? Infinity));
      const last = entries.at(-1) ?? first;
      const { bucket, format } = this.#store;
      const key = prefix + padded(first.offset) + format.extension;
      const rows = entries.map(({ row }) => row);
      const metadata = {
        'last-offset': String(last.offset),
        'first-timestamp': String(first.timestamp),
        'last-timestamp': String(last.timestamp),
        ...(this.#life && { 'topic-life': this.#life.id }),
      };
      this.#directoryWithoutLaterObjects = undefined;
      if (await bucket.create(key, await format.encode(rows, chunk.schema), format.contentType, metadata)) {
        this.#drop(chunk, last.offset);
        if (after === undefined) this.#directoryWithoutLaterObjects = chunk.directory;
      } else await this.#skipStored(chunk, { key, startOffset: first.offset });
    }
    this.chunks.shift();
  }

  /** Drops the entries that the object has, and returns whether there were any. */
  async #skipStored(chunk: Chunk, { key, startOffset }: StoredObject): Promise<boolean> {
    const metadata = await this.#store.bucket.metadataOf(key);
    const lastOffset = Number(metadata['last-offset']);
    // A topic that was restored or created again has the same offsets for other records, also in the middle of an object.
    const sharedEnd = this.#life ? sharedEndOffset(this.#life, metadata['topic-life'], this.#partition) : Infinity;
    const isForeign = chunk.entries.some(
      ({ offset, timestamp }) =>
        (offset >= sharedEnd && offset <= lastOffset) ||
        (offset === startOffset && (String(timestamp) !== metadata['first-timestamp'] || !(lastOffset >= offset))) ||
        (offset === lastOffset && String(timestamp) !== metadata['last-timestamp']),
    );
    if (isForeign)
      throw new ConnectConfigError(
        `The object ${key} has other records with the same offsets, from another topic or program. Choose another topics.dir.`,
      );
    return this.#drop(chunk, lastOffset);
  }

  #drop(chunk: Chunk, lastOffset: number): boolean {
    const dropped = chunk.entries.filter(({ offset }) => offset <= lastOffset);
    chunk.entries = chunk.entries.slice(dropped.length);
    for (const { bytes } of dropped) this.bytes -= bytes;
    return dropped.length > 0;
  }

  /** The last object that starts at or before `offset`, and the first one behind it. */
  async #findNeighbours(
    prefix: string,
    offset: number,
  ): Promise<Partial<Record<'before' | 'after', StoredObject | undefined>>> {
    const { bucket } = this.#store;
    const whole = await bucket.list(prefix);
    if (!whole.hasMore) return neighbours(objectsOf(whole.keys, prefix), offset);
    // Keys can be listed only forwards, and sort like their offsets only if they have the same number of digits.
    const digits = padded(offset).length;
    const lowest = digits > 10 ? 10 ** (digits - 1) : 0;
    for (let span = 64; ; span *= 8) {
      const from = Math.max(offset - span, lowest);
      let found: ReturnType<typeof neighbours> = { before: undefined, after: undefined };
      for (let after = prefix + padded(from), hasMore = true; hasMore && found.after === undefined;) {
        const page = await bucket.list(prefix, after);
        const objects = objectsOf(page.keys, prefix).filter(({ startOffset }) => padded(startOffset).length === digits);
        found = neighbours(found.before === undefined ? objects : [found.before, ...objects], offset);
        after = page.keys.at(-1) ?? after;
        hasMore = page.hasMore;
      }
      if (found.before !== undefined || from === lowest) return found;
    }
  }
}

function padded(offset: number): string {
  return String(offset).padStart(10, '0');
}

function objectsOf(keys: readonly string[], prefix: string): StoredObject[] {
  return keys
    .map((key) => ({ key, startOffset: Number.parseInt(key.slice(prefix.length), 10) }))
    .filter(({ startOffset }) => startOffset >= 0)
    .sort((one, other) => one.startOffset - other.startOffset);
}

function neighbours(objects: readonly StoredObject[], offset: number) {
  return {
    before: objects.findLast(({ startOffset }) => startOffset <= offset),
    after: objects.find(({ startOffset }) => startOffset > offset),
  };
}
