/** A bounded cache whose entries are loaded once, and read without a promise. */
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
        .then((value) => {
          const [oldest] = this.#values.keys();
          if (this.#values.size >= cachedSchemasMax && oldest !== undefined) this.#values.delete(oldest);
          this.#values.set(key, value);
        })
        .finally(() => this.#loading.delete(key)),
    );
  }
}
