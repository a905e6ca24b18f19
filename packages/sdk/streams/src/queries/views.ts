/** Queries. They read store partitions, so they see only committed state. */
import type { Windowed } from '../dsl/options.ts';
import { entriesEnd, entryId, packedKeyOf, sizedId, timeAt, timeChars, timeId } from '../encoding/ids.ts';
import { invalidTopology } from '../errors.ts';
import type { Graph, StoreSpec } from '../graph/graph.ts';
import { pageEntriesMax } from '../limits.ts';
import { segmentMsOf, windowOf } from '../operators/moving-windows.ts';
import { idsOf } from '../operators/processing.ts';
import type { KeyRange } from '../operators/processor.ts';
import type { Row, StorePartition } from '../state/storage.ts';

/** The rows of a table or store. */
export interface View<Key, Value> {
  /**
   * Returns the value of a key. Throws a `StreamsError` with the code `notHere` unless this instance runs the partition
   * of the key.
   */
  get(key: Key): Value | undefined;
  /** The rows of the partitions that this instance runs. Number keys are in the order of their values, and others in that of their bytes. */
  range(range?: KeyRange<Key>): Iterable<[Key, Value]>;
}

/** The results of an aggregation in windows, also those that are not final. */
export interface WindowView<Key, Value> {
  /** The windows of a key that begin in the range, both bounds included, oldest first. Throws like `View.get`. */
  windows(key: Key, range?: { readonly fromMs?: number; readonly toMs?: number }): [Windowed<Key>, Value][];
}

/** Finds the store partitions of a store that can be read now: all, or those that may have a key. */
export type StorePartitionFinder = (spec: StoreSpec, packedKey?: string) => readonly StorePartition[];

export function specOf(graph: Graph, store: string | { readonly name: string }): StoreSpec {
  const name = typeof store === 'string' ? store : store.name;
  const spec = graph.stores.get(name);
  if (spec !== undefined) return spec;
  throw invalidTopology(`there is no store ${name}; the topology has ${[...graph.stores.keys()].join(', ') || 'none'}`);
}

export function viewOf(
  spec: StoreSpec,
  find: StorePartitionFinder,
): View<unknown, unknown> | WindowView<unknown, unknown> {
  const unpacked = (stored: string): unknown => spec.value.unpack(stored.slice(timeChars));
  const { windows } = spec;
  if (windows !== undefined)
    return {
      windows: (key, { fromMs = -Infinity, toMs = Infinity } = {}) => {
        const packedKey = spec.key.pack(key);
        return find(spec, packedKey)
          .flatMap((storePartition) => windowsOf(storePartition, windows, packedKey, fromMs))
          .filter(({ start }) => start >= fromMs && start <= toMs)
          .map(({ start, end, stored }) => [{ key, start, end }, unpacked(stored)]);
      },
    };
  return {
    get: (key) => {
      const packedKey = spec.key.pack(key);
      for (const storePartition of find(spec, packedKey)) {
        const stored = storePartition.get(entryId(packedKey));
        if (stored !== undefined) return unpacked(stored);
      }
      return undefined;
    },
    *range(range = {}) {
      const [from, to] = idsOf(spec.key, range);
      for (const [id, stored] of merged(find(spec).map((storePartition) => rowsOf(storePartition, from, to))))
        yield [spec.key.unpack(packedKeyOf(id)), unpacked(stored)];
    },
  };
}

/** Ids begin with a time. So the key is looked up once for each time in the store partition. */
function windowsOf(
  storePartition: StorePartition,
  windows: NonNullable<StoreSpec['windows']>,
  packedKey: string,
  fromMs: number,
): { start: number; end: number; stored: string }[] {
  const { kind, sizeMs } = windows;
  const found: { start: number; end: number; stored: string }[] = [];
  for (let from = timeId(fromMs - segmentMsOf(windows)); ;) {
    const [first] = storePartition.range(from, entriesEnd, 1);
    if (first === undefined) return found;
    const start = timeAt(first[0], 0);
    from = timeId(start + 1);
    if (kind === 'fixed') {
      const stored = storePartition.get(timeId(start) + packedKey);
      if (stored !== undefined) found.push({ start, end: windows.endOf?.(start) ?? start + sizeMs, stored });
      continue;
    }
    const prefix = timeId(start) + sizedId(packedKey);
    for (const [id, stored] of rowsOf(storePartition, prefix, `${prefix}\xff`))
      found.push({ ...windowOf(id, kind, sizeMs), stored });
  }
}

function* rowsOf(storePartition: StorePartition, from: string, to: string): Generator<Row, void> {
  for (let next = from; ;) {
    const rows = storePartition.range(next, to, pageEntriesMax);
    yield* rows;
    const last = rows[pageEntriesMax - 1];
    if (last === undefined) return;
    next = `${last[0]}\0`;
  }
}

function* merged(sources: readonly Generator<Row, void>[]): Generator<Row, void> {
  const heads = sources.map((source) => ({ source, row: source.next().value }));
  for (;;) {
    let first: (typeof heads)[number] | undefined;
    for (const head of heads)
      if (head.row !== undefined && (first?.row === undefined || head.row[0] < first.row[0])) first = head;
    if (first?.row === undefined) return;
    yield first.row;
    first.row = first.source.next().value;
  }
}
