/**
 * An immutable map that shares structure with earlier versions. A change copies two arrays of 64 pointers and one short
 * leaf, whatever the size of the map. The time to compare two versions depends on their differences.
 *
 * The iteration order depends only on the keys (their hash, then the keys themselves), not on the history. So equal
 * maps have the same iteration order on every node. The two levels of 64 pointers are fixed, which is enough for a few
 * million entries.
 */

type Key = string | number;
type Leaf<K, V> = readonly (readonly [key: K, value: V])[];
type Branch<K, V> = readonly (Leaf<K, V> | undefined)[];

const fanout = 64;
const mask = fanout - 1;

/** A change between two maps. `before` is undefined for a new key, `after` for a deleted one. */
export interface MapChange<K, V> {
  readonly key: K;
  readonly before: V | undefined;
  readonly after: V | undefined;
}

/** The weight of an entry, such as its bytes. It must be a whole number that depends only on the entry. */
export type Weigh<K, V> = (key: K, value: V) => number;

/** An immutable map, as described at the top of this file. Values are never undefined. */
export class PersistentMap<K extends Key, V> {
  readonly size: number;
  /** The sum of the weights of all entries. */
  readonly weight: number;
  readonly #root: readonly (Branch<K, V> | undefined)[];
  readonly #weigh: Weigh<K, V> | undefined;

  private constructor(root: readonly (Branch<K, V> | undefined)[], size: number, weight: number, weigh?: Weigh<K, V>) {
    this.weight = weight;
    this.#weigh = weigh;
    this.#root = root;
    this.size = size;
  }

  /** The map without entries. */
  static empty<K extends Key, V>(weigh?: Weigh<K, V>): PersistentMap<K, V> {
    return new PersistentMap<K, V>(new Array<undefined>(fanout).fill(undefined), 0, 0, weigh);
  }

  get(key: K): V | undefined {
    const hash = hashOf(key);
    const leaf = this.#root[hash & mask]?.[(hash >>> 6) & mask];
    if (leaf === undefined) return undefined;
    for (const entry of leaf) if (entry[0] === key) return entry[1];
    return undefined;
  }

  has(key: K): boolean {
    return this.get(key) !== undefined;
  }

  /** A new map with this entry added or replaced. */
  set(key: K, value: V): PersistentMap<K, V> {
    const hash = hashOf(key);
    const leaf = this.#root[hash & mask]?.[(hash >>> 6) & mask] ?? [];
    const at = leaf.findIndex((entry) => entry[0] >= key);
    const found = at >= 0 && leaf[at]?.[0] === key;
    if (found && leaf[at]?.[1] === value) return this;
    const next = leaf.slice();
    if (found) next[at] = [key, value];
    else next.splice(at < 0 ? leaf.length : at, 0, [key, value]);
    const weight = this.weight + this.#weightOf(key, value) - this.#weightOf(key, found ? leaf[at]?.[1] : undefined);
    return this.#with(hash, next, this.size + (found ? 0 : 1), weight);
  }

  /** A new map without this key. */
  delete(key: K): PersistentMap<K, V> {
    const hash = hashOf(key);
    const leaf = this.#root[hash & mask]?.[(hash >>> 6) & mask];
    const next = leaf?.filter((entry) => entry[0] !== key);
    if (leaf === undefined || next === undefined || next.length === leaf.length) return this;
    const weight = this.weight - this.#weightOf(key, this.get(key));
    return this.#with(hash, next.length === 0 ? undefined : next, this.size - 1, weight);
  }

  *[Symbol.iterator](): IterableIterator<readonly [key: K, value: V]> {
    for (const branch of this.#root) {
      if (branch === undefined) continue;
      for (const leaf of branch) if (leaf !== undefined) yield* leaf;
    }
  }

  *keys(): IterableIterator<K> {
    for (const [key] of this) yield key;
  }

  *values(): IterableIterator<V> {
    for (const [, value] of this) yield value;
  }

  /** The changes from this map to `after`. Skips shared nodes. */
  changesTo(after: PersistentMap<K, V>): MapChange<K, V>[] {
    const changes: MapChange<K, V>[] = [];
    if (this === after) return changes;
    for (let high = 0; high < fanout; high += 1) {
      const ours = this.#root[high];
      const theirs = after.#root[high];
      if (ours === theirs) continue;
      for (let low = 0; low < fanout; low += 1) compareLeaves(ours?.[low], theirs?.[low], changes);
    }
    return changes;
  }

  #weightOf(key: K, value: V | undefined): number {
    return value === undefined ? 0 : (this.#weigh?.(key, value) ?? 0);
  }

  #with(hash: number, leaf: Leaf<K, V> | undefined, size: number, weight: number): PersistentMap<K, V> {
    const root = this.#root.slice();
    const branch = root[hash & mask]?.slice() ?? new Array<undefined>(fanout).fill(undefined);
    branch[(hash >>> 6) & mask] = leaf;
    root[hash & mask] = branch;
    return new PersistentMap(root, size, weight, this.#weigh);
  }
}

function compareLeaves<K, V>(
  before: Leaf<K, V> | undefined,
  after: Leaf<K, V> | undefined,
  changes: MapChange<K, V>[],
): void {
  if (before === after) return;
  const ours = new Map(before);
  for (const [key, value] of after ?? []) {
    const old = ours.get(key);
    ours.delete(key);
    if (old !== value) changes.push({ key, before: old, after: value });
  }
  for (const [key, value] of ours) changes.push({ key, before: value, after: undefined });
}

/** Distributes keys over the leaves: a multiplicative hash for numbers, a running hash for strings. */
function hashOf(key: Key): number {
  if (typeof key === 'number') return Math.imul(key ^ (key / 2 ** 32), 0x9e3779b1) >>> 15;
  let hash = 0x811c9dc5;
  for (let index = 0; index < key.length; index += 1) hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193);
  return (hash ^ (hash >>> 15)) >>> 0;
}
