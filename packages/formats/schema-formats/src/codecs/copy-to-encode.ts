/** Copies what a codec will read of a value, before that codec is loaded. Unlike a general copy, this includes the results of getters and `toJSON`. */
import { types } from 'node:util';
import { nestingDepthMax } from '../limits.ts';
import type { SchemaType } from '../schema.ts';
import { type Fields, fail, isBytes, isDate, isFields, setOwn } from './codec.ts';
import { parseExact, refuseLossy, stringifyExact } from './exact-json.ts';
import { anyKey, avroOutline, type Outline, protobufOutline, shortName } from './outline.ts';

/**
 * Returns a value that is encoded as the given one would be now, or undefined, or throws. For JSON, it throws only what the codec would.
 * `readLate` is called if the codec reads a getter that was not copied, as when an imported message has the name of a local one.
 */
export type CopyToEncode = (value: unknown, readLate: (original: object) => void) => unknown;

interface Copying {
  readonly outline: Outline;
  readonly readLate: (original: object) => void;
  readonly ancestors: Set<object>;
}

export function copierFor(type: SchemaType, text: string, message?: string): CopyToEncode {
  if (type === 'JSON') return copyJson;
  const outline = type === 'AVRO' ? avroOutline(text) : protobufOutline(text, message);
  if (outline.root.length === 0) return () => fail('the schema has no outline');
  return (value, readLate) => copyOf(value, outline.root, { outline, readLate, ancestors: new Set() });
}

function copyJson(value: unknown): unknown {
  const text = stringifyExact(value);
  refuseLossy(value);
  const copy = parseExact(text);
  // The copy would round a number from `JSON.rawJSON`.
  if (stringifyExact(copy) !== text) return undefined;
  // A bare null would be a tombstone.
  return copy ?? { toJSON: () => null };
}

function copyOf(value: unknown, typeNames: readonly string[], copying: Copying): unknown {
  if (isBytes(value)) return new Uint8Array(value);
  if (isDate(value)) return new Date(value.getTime());
  if (!Array.isArray(value) && !isFields(value)) return value;
  const { ancestors } = copying;
  if (ancestors.has(value) || ancestors.size > nestingDepthMax) fail('the value has no end');
  ancestors.add(value);
  const copy = Array.isArray(value)
    ? Array.from(value, (item) => copyOf(item, typeNames, copying))
    : fieldsOf(value, typeNames, copying);
  ancestors.delete(value);
  return copy;
}

/** Calls only the getters of fields, because another one may load a relation from a database. */
function fieldsOf(value: Fields, typeNames: readonly string[], copying: Copying): Fields {
  const known = [...new Set(typeNames)].flatMap((name) => copying.outline.types.get(name) ?? []);
  if (types.isProxy(value)) fail('a proxy may have properties that it does not list');
  const prototypes = prototypesOf(value);
  if (known.length === 0 && prototypes.length > 1) fail('the fields of an instance are unknown');
  const keys = Object.keys(value);
  const memberOf = (name: string): unknown => {
    const member = value[name];
    if (typeof member !== 'object' || member === null) return member;
    const contained = known.flatMap((fields) => fields.get(name) ?? fields.get(anyKey) ?? []);
    if (keys.length === 1) contained.push(...branchesOf(name, typeNames));
    // It may be the model of an ORM, which refers to half of the heap.
    if (contained.length === 0 && known.length > 0) fail('a property is no field');
    return copyOf(member, contained, copying);
  };
  const copy: Fields = {};
  for (const name of keys) setOwn(copy, name, memberOf(name));
  for (const fields of known)
    for (const name of fields.keys())
      if (name !== anyKey && !(name in copy)) Object.defineProperty(copy, name, { value: memberOf(name) });
  for (const holder of [value, ...prototypes])
    for (const name of holder === Object.prototype ? [] : Object.getOwnPropertyNames(holder)) {
      if (holder === value ? Object.hasOwn(copy, name) : name in copy) continue;
      const get = (): unknown => {
        copying.readLate(value);
        return value[name];
      };
      Object.defineProperty(copy, name, { get });
    }
  return copy;
}

/** The value of an Avro union may be wrapped in an object whose only key names the branch. */
function branchesOf(key: string, typeNames: readonly string[]): readonly string[] {
  if (typeNames.length < 2) return [];
  return key === 'array' || key === 'map' ? typeNames : typeNames.filter((name) => name === shortName(key));
}

function prototypesOf(value: object): object[] {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype === null ? [] : [prototype, ...prototypesOf(prototype)];
}
