/** Fails the records whose keys can never meet those of the other side of a join. They would otherwise only miss their rows. */
import { types } from 'node:util';
import { isBytes, partitionOfKey } from '@ottla/client-core';
import type { Codec } from '../encoding/codec.ts';
import { inOrderOf } from '../encoding/field-order.ts';
import { bytesOf, entriesEnd, entryId, packedKeyOf } from '../encoding/ids.ts';
import { shownKey } from '../encoding/shown-key.ts';
import type { Flow, Source, StoreSpec, TaskContext } from '../graph/graph.ts';
import { comparedKeysMax } from '../limits.ts';
import type { Store } from '../state/store.ts';
import { through } from './flows.ts';

/**
 * Two serdes of the user may give equal keys the same bytes, or not: with a schema registry, each key begins with the id of its schema.
 * Only a record shows which is the case. Other codecs are compared when the topology is built.
 */
export function checkedSerdes(flow: Flow, other: Codec, join: string, hasWindows = false): Flow {
  const { key: own, graph } = flow;
  // One serde may have another schema for each topic.
  if (own.format !== 'custom' || own === other || (own.serde === other.serde && own.loadToEncode === undefined))
    return flow;
  graph.encoders.add(other);
  graph.comparedKeys.add(own);
  const reason = `the two sides of ${join} have key serdes that give equal keys different bytes, as two schemas do, so equal keys are in different partitions`;
  const remedy =
    'give both sides the same plain key with selectKey, such as selectKey(({ id }) => id); for a table, call it on the stream of its topic, and then toTable';
  const checked = through(flow, 'check keys', (task, forward) => (key, value, timestamp, old) => {
    const plain = hasWindows ? (key as { readonly key: unknown }).key : key;
    const isCompared = plain !== null && graph.comparedKeys.has(own);
    const packed = isCompared ? own.pack(plain) : '';
    const expected = isCompared ? other.pack(plain) : '';
    if (packed !== expected) {
      const partitionOf = (binary: string): number => partitionOfKey(bytesOf(binary), task.partitionCount);
      if (partitionOf(packed) !== partitionOf(expected)) throw new TypeError(`${reason}; ${remedy}`);
      task.warnOnce('streams.join.keys', { in: join, reason: `${reason} as soon as the topics have several`, remedy });
    }
    forward(key, value, timestamp, old);
  });
  checked.node.handling = 'passes';
  return checked;
}

/** The input topic whose order of fields a computed key for this table must have. Undefined unless its keys are the JSON of a producer. */
export function sampledSourceOf({ graph, key, node, isPartitioned }: Flow): Source | undefined {
  const source = graph.sourcesOf([node]).find((one) => one.key === key && !one.topic.isInternal);
  if (key.format !== 'json' || !isPartitioned || source === undefined) return undefined;
  graph.sampled.add(source);
  return source;
}

/** A stream with new keys, each in the order of fields that the other side of its join has. */
export function withFieldsOf(flow: Flow, other: Flow): Flow {
  const source = sampledSourceOf(other);
  if (source === undefined) return flow;
  const ordered = through(flow, 'order fields', (task, forward) => (key, value, timestamp) => {
    forward(inOrderOf(task.sampleOf(source), key), value, timestamp);
  });
  ordered.node.handling = 'passes';
  return ordered;
}

/** Lists at most `count` packed keys of one side of a join, from this one on. */
export type KeyLister = (fromPackedKey: string, count: number) => Iterable<string>;

function keysIn(store: Store): KeyLister {
  return function* (from, count) {
    let left = count;
    for (const { id } of store.scan(entryId(from), entriesEnd)) {
      yield packedKeyOf(id);
      left -= 1;
      if (left === 0) return;
    }
  };
}

/**
 * Returns the check for a key that has found no partner. It throws if the other side has keys, and none of them is of the same kind. Other
 * codecs than these two reject a key of the wrong type themselves.
 */
export function missCheck(codec: Codec, list: KeyLister, join: string): (key: unknown) => void {
  if (codec.format !== 'json' && codec.format !== 'any') return () => undefined;
  // The bytes of JSON have the fields in their given order, and the bytes choose the partition.
  const isOrdered = codec.format === 'json';
  const accepted: unknown[] = [];
  return (key) => {
    if (accepted.length > 0 && accepted.some((one) => isAlike(key, one, isOrdered))) return;
    const packed = codec.pack(key);
    const stored = codec.unpack(packed);
    if (accepted.some((one) => isAlike(stored, one, isOrdered))) return;
    let other: unknown;
    // Keys of one type have the same first byte, or sort next to each other. Objects of one kind share a longer prefix, such as
    // `{"type":"user"`, and may sort behind any number of other objects. So the first key from each longer prefix on is compared too.
    for (let length = 0; length <= packed.length; length += 1) {
      for (const packedKey of list(packed.slice(0, length), length <= 1 ? comparedKeysMax : 1)) {
        other = codec.unpack(packedKey);
        if (isAlike(stored, other, isOrdered)) return void accepted.push(other);
      }
      if (other === undefined) return;
    }
    const remedy = isAlike(stored, other, false)
      ? 'JSON keys are compared by their bytes, so give the fields of both the same order, or call selectKey((key) => key) on the stream of each topic, and toTable for a table'
      : 'give both the same type and fields';
    throw new TypeError(
      `the key ${shownKey(key)} finds no partner in ${join}, whose other side only has keys of another kind, such as ${shownKey(other)}; ${remedy}. If such keys have been processed, reset the application`,
    );
  };
}

/** Whether two keys have the same type, and objects the same fields, apart from optional ones of one of them. Null may stand for any type. */
function isAlike(one: unknown, other: unknown, isOrdered: boolean): boolean {
  if (one === null || other === null) return true;
  if (typeof one !== 'object' || typeof other !== 'object') return typeof one === typeof other;
  const kind = kindOf(one);
  if (kind !== kindOf(other)) return false;
  if (kind === 'bytes' || kind === 'date') return true;
  const names = Object.keys(one);
  const otherNames = Object.keys(other);
  const isMemberAlike = (name: string): boolean =>
    isAlike(Reflect.get(one, name) ?? null, Reflect.get(other, name) ?? null, isOrdered);
  if (kind === 'array') return names.every(isMemberAlike);
  const shared = names.filter((name) => otherNames.includes(name));
  if (shared.length < Math.min(names.length, otherNames.length)) return false;
  const hasOrder = otherNames.filter((name) => shared.includes(name)).every((name, index) => shared[index] === name);
  return (hasOrder || !isOrdered) && shared.every(isMemberAlike);
}

function kindOf(key: object): 'array' | 'bytes' | 'date' | 'object' {
  if (Array.isArray(key)) return 'array';
  if (isBytes(key)) return 'bytes';
  return types.isDate(key) ? 'date' : 'object';
}

/** For the rows of a table. Windows have no keys that a user makes. */
export function rowMissCheck(
  task: TaskContext,
  { origins }: { readonly origins: readonly StoreSpec[] },
  join: string,
): (key: unknown) => void {
  const [spec] = origins;
  return spec === undefined || spec.windows !== undefined
    ? () => undefined
    : missCheck(spec.key, keysIn(task.store(spec)), join);
}

/** Whether this task has a row for `rowMissCheck` to compare with. */
export function hasRows(task: TaskContext, { origins: [spec] }: { readonly origins: readonly StoreSpec[] }): boolean {
  return spec !== undefined && task.store(spec).scan(entryId(''), entriesEnd).next().done !== true;
}
