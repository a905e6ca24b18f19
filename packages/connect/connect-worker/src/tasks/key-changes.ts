/**
 * Finds the records at which the keys of a topic get another schema, as from `int` to `bigint`. The same row then has a key with other
 * bytes, and so another partition. A sink merges partitions by time, so such a record needs a later timestamp than those before it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { ConnectRecord, Schema } from '@ottla/connect';
import type { Encoded } from './stages.ts';

export class KeyChanges {
  /** By the topic before the transforms, because those may send tables with different keys to one topic. */
  readonly #schemas = new Map<string, Schema>();
  /** The first records with a new schema, until `split` has had them. */
  readonly #firsts = new Set<Encoded>();

  add({ topic, keySchema }: Pick<ConnectRecord, 'topic' | 'keySchema'>, encoded: Encoded): void {
    const last = this.#schemas.get(topic);
    if (keySchema === last || keySchema === undefined) return;
    this.#schemas.set(topic, keySchema);
    if (last !== undefined && !isDeepStrictEqual(last, keySchema)) this.#firsts.add(encoded);
  }

  /** The clock must advance between two parts. The first one may be empty. */
  split(records: Encoded[]): Encoded[][] {
    if (this.#firsts.size === 0) return [records];
    const starts = [0, ...records.flatMap((record, index) => (this.#firsts.delete(record) ? index : []))];
    return starts.map((start, index) => records.slice(start, starts[index + 1]));
  }
}
