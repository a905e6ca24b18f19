/** A bounded cache whose entries are loaded once, and read without a promise. */

import { setNewest } from '@ottla/base';
import { cachedSchemasMax } from './limits.ts';

export class Loaded<Key, Value> {
  readonly #values = new Map<Key, Value>();
  readonly #loading = new Map<Key, Promise<void>>();

  get(key: Key): Value | undefined {
    return this.#values.get(key);
  }

  /** Concurrent calls share one load. A failure is not kept. */
  load(key: Key, load: () => Promise<Value>): Promise<void> {
    return this.#loading.getOrInsertComputed(key, () =>
      load()
        .then((value) => setNewest(this.#values, key, value, cachedSchemasMax))
        .finally(() => this.#loading.delete(key)),
    );
  }
}
