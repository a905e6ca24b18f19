/** One open LevelDB store. */
import { type KeyRange, type KeyValueOperation, type KeyValueStore, KeyValueStoreError, messageOf } from '@ottla/base';
import type { Level } from 'level';
import { bytesPerFetch, entriesPerFetch } from '../limits.ts';
import { storeErrorCode } from './store-errors.ts';

type Entry = readonly [key: Uint8Array, value: Uint8Array];

export class LevelKeyValueStore implements KeyValueStore {
  private readonly path: string;
  private readonly store: Level<Uint8Array, Uint8Array>;
  /** Completes a synced batch, on a system where the sync of LevelDB is not enough. */
  private readonly flush: (() => Promise<void>) | undefined;

  constructor(path: string, store: Level<Uint8Array, Uint8Array>, flush: (() => Promise<void>) | undefined) {
    this.flush = flush;
    this.path = path;
    this.store = store;
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    // The library's type omits that the value may be missing.
    const value = await this.run<Uint8Array | undefined>('read from', () => this.store.get(key));
    return value === undefined ? undefined : plain(value);
  }

  async batch(operations: readonly KeyValueOperation[], options: { readonly sync: boolean }): Promise<void> {
    await this.run('write to', () => {
      const batch = this.store.batch();
      for (const operation of operations) {
        if (operation.kind === 'put') batch.put(operation.key, operation.value);
        else batch.del(operation.key);
      }
      return batch.write({ sync: options.sync });
    });
    if (options.sync && this.flush !== undefined) await this.run('sync', this.flush);
  }

  /** The iterator, and with it the snapshot, is created here and not at the first `next`. */
  entries(range: KeyRange = {}): AsyncIterable<Entry> {
    const options = {
      highWaterMarkBytes: bytesPerFetch,
      ...(range.from === undefined ? {} : { gte: range.from }),
      ...(range.to === undefined ? {} : { lt: range.to }),
      reverse: range.reverse === true,
      limit: range.limit ?? -1,
    };
    const iterator = this.store.iterator(options);
    const fetch = (): Promise<Entry[]> => this.run('read from', () => iterator.nextv(entriesPerFetch));
    return walk(fetch, () => iterator.close());
  }

  async close(): Promise<void> {
    await this.run('close', () => this.store.close());
  }

  private async run<T>(action: string, operation: () => Promise<T>): Promise<T> {
    try {
      return await operation();
    } catch (thrown) {
      const code = storeErrorCode(thrown);
      const why = code === 'closed' ? 'it was closed' : messageOf(thrown);
      throw new KeyValueStoreError(code, `cannot ${action} the store ${this.path}: ${why}`, { cause: thrown });
    }
  }
}

async function* walk(fetch: () => Promise<Entry[]>, close: () => Promise<void>): AsyncGenerator<Entry> {
  try {
    for (;;) {
      const entries = await fetch();
      if (entries.length === 0) return;
      for (const [key, value] of entries) yield [plain(key), plain(value)] as const;
    }
  } finally {
    await close();
  }
}

/**
 * LevelDB always returns a `Buffer`. The result is no `Buffer`, because `Buffer.slice` shares memory and
 * `Uint8Array.slice` copies.
 */
function plain(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
