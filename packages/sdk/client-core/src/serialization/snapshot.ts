/**
 * A snapshot of any value, for a serializer that can only be called later.
 *
 * It saves a shallow copy of each object in the value. When it is restored, the objects that have changed are replaced by their copies,
 * and so are the objects that contain them. If only `id` changes in `{ id, url }`, the serializer gets a new object with the old `id`
 * and the same `URL`. `structuredClone` would not do, because it drops classes with their getters, `toJSON` and private fields.
 */
import { isError, isInstance } from '@ottla/base';
import { instanceMembersMax } from '../limits.ts';

interface Saved {
  /** A shallow copy from the time of the snapshot. */
  readonly copy: object;
  readonly prototype: object | null;
  /** The objects that contain this one. */
  readonly parents: object[];
  /** How many more members may be copied below one class instance. It is limited because an ORM's entity may refer to a whole pool. */
  readonly allowance: { members: number } | undefined;
}

/** Returns a function that restores the value as it is now. Call that once, and serialize its result before the next `await`. */
export function takeSnapshot<Value>(value: Value): () => Value {
  const saved = new Map<object, Saved>();
  save(saved, value, undefined);
  // This loop and the one over `changed` also visit the entries that they add.
  for (const [parent, { copy }] of saved) for (const member of membersOf(copy)) save(saved, member, parent);
  return () => {
    const changed = new Map<unknown, Saved>([...saved].filter(([original, { copy }]) => !isSame(original, copy)));
    for (const { parents } of changed.values()) for (const one of parents) changed.set(one, saved.get(one) as Saved);
    const restored = (member: unknown): unknown => changed.get(member)?.copy ?? member;
    for (const [original, { copy, prototype }] of changed) {
      if (bytesIn(copy) !== undefined) continue;
      replaceMembers(copy, restored);
      addHiddenProperties(copy, original as object);
      if (Object.getPrototypeOf(copy) !== prototype) adoptClass(copy, original as object, prototype);
    }
    return restored(value) as Value;
  };
}

function save(saved: Map<object, Saved>, value: unknown, parent: object | undefined): void {
  if (typeof value !== 'object' || value === null) return;
  try {
    if (!saved.has(value)) {
      const allowance =
        (parent && saved.get(parent)?.allowance) ??
        (kindOf(value) === 'Object' && isInstance(value) ? { members: instanceMembersMax } : undefined);
      if (allowance !== undefined) {
        if (sizeOf(value) > allowance.members) return;
        allowance.members -= sizeOf(value);
      }
      const prototype = Object.getPrototypeOf(value) as object | null;
      saved.set(value, { copy: shallowCopy(value), prototype, parents: [], allowance });
    }
    if (parent !== undefined) saved.get(value)?.parents.push(parent);
  } catch {
    // A getter has thrown. The serializer reports that if it needs the member.
  }
}

const builtInKinds = new Set(['Object', 'Array', 'Map', 'Set', 'Date', 'ArrayBuffer', 'SharedArrayBuffer']);

/** Unlike `instanceof`, this also works for values of another realm, as under Jest. */
function kindOf(value: object): string {
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (builtInKinds.has(tag) || ArrayBuffer.isView(value)) return tag;
  // The class has a tag of its own.
  return Array.isArray(value) ? 'Array' : ([Map, Set, Date].find((base) => value instanceof base)?.name ?? 'Object');
}

function shallowCopy(value: object): object {
  switch (kindOf(value)) {
    case 'Object':
      // The spread keeps a property named `__proto__` as data.
      return { ...value };
    case 'Array':
      return [...(value as unknown[])];
    case 'Map':
      return new Map(value as Map<unknown, unknown>);
    case 'Set':
      return new Set(value as Set<unknown>);
    case 'Date':
      return new Date(value as Date);
    case 'ArrayBuffer':
    case 'SharedArrayBuffer':
      return (value as ArrayBuffer).slice(0);
    case 'DataView':
      return new DataView((bytesIn(value) as Uint8Array).slice().buffer);
    default:
      // All typed arrays share this method. The `slice` of a Buffer would not copy.
      return Uint8Array.prototype.slice.call(value);
  }
}

function bytesIn(value: object): Uint8Array | undefined {
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  return kindOf(value).endsWith('ArrayBuffer') ? new Uint8Array(value as ArrayBuffer) : undefined;
}

function sizeOf(value: object): number {
  if (Array.isArray(value)) return value.length;
  return kindOf(value) === 'Object' ? Object.keys(value).length : ((value as { size?: number }).size ?? 0);
}

/** The contents of an object or collection, for comparing and visiting: its names and values in one list. */
function membersOf(value: object): readonly unknown[] {
  if (Array.isArray(value)) return value;
  const kind = kindOf(value);
  if (kind === 'Object') return [...Object.keys(value), ...Object.values(value as Record<string, unknown>)];
  if (kind === 'Map' || kind === 'Set') return [...(value as Set<unknown>).entries()].flat();
  return kind === 'Date' ? [(value as Date).getTime()] : [];
}

function isSame(original: object, copy: object): boolean {
  try {
    const bytes = bytesIn(copy);
    if (bytes !== undefined) return Buffer.compare(bytes, bytesIn(original) as Uint8Array) === 0;
    const before = membersOf(copy);
    const now = membersOf(original);
    return before.length === now.length && before.every((member, index) => Object.is(member, now[index]));
  } catch {
    // The original can no longer be read, for example because its memory was transferred to a worker.
    return false;
  }
}

function replaceMembers(copy: object, restored: (member: unknown) => unknown): void {
  if (copy instanceof Map || copy instanceof Set) {
    const entries = [...(copy as Set<unknown>).entries()];
    copy.clear();
    for (const [key, member] of entries) {
      if (copy instanceof Map) copy.set(restored(key), restored(member));
      else copy.add(restored(member));
    }
  }
  const fields = copy as Record<string, unknown>;
  for (const name of Object.keys(fields)) fields[name] = restored(fields[name]);
}

/** A shallow copy misses the non-enumerable properties of an object, and the named properties of an array, a map or a date. */
function addHiddenProperties(copy: object, original: object): void {
  const isCollection = kindOf(copy) !== 'Object';
  try {
    for (const name of Reflect.ownKeys(original)) {
      if (Object.hasOwn(copy, name)) continue;
      const property = Object.getOwnPropertyDescriptor(original, name) as PropertyDescriptor;
      const isAddedLater = isCollection ? /^\d+$/.test(String(name)) : property.enumerable === true;
      if (!isAddedLater) Object.defineProperty(copy, name, property);
    }
  } catch {
    // The original is a revoked proxy, such as a finished draft of Immer.
  }
}

/**
 * No copy has the `#private` fields of its class. A getter or method that needs one throws a `TypeError`, and then runs on the original.
 * State in a hand-written `WeakMap` reads as undefined instead, so the manual forbids changing such an object while it waits.
 */
function adoptClass(copy: object, original: object, prototype: object | null): void {
  const withFallback =
    (method: () => unknown) =>
    (...values: unknown[]): unknown => {
      try {
        return Reflect.apply(method, copy, values);
      } catch (thrown) {
        if (!isError(thrown) || thrown.name !== 'TypeError') throw thrown;
        return Reflect.apply(method, original, values);
      }
    };
  Object.setPrototypeOf(copy, prototype);
  for (let heir = copy; isInstance(heir); heir = Object.getPrototypeOf(heir) as object) {
    const parent = Object.getPrototypeOf(heir) as object;
    for (const name of Reflect.ownKeys(parent)) {
      const property: Member = Object.getOwnPropertyDescriptor(parent, name) ?? {};
      // The members of a `class` are not enumerable. Others stay inherited, so that `for…in` finds them and `Object.keys` does not.
      if (name === 'constructor' || Object.hasOwn(copy, name) || property.enumerable === true) continue;
      const { get, value } = property;
      if (get !== undefined) Object.defineProperty(copy, name, { ...property, get: withFallback(get) });
      else if (typeof value === 'function')
        Object.defineProperty(copy, name, { ...property, value: withFallback(value as () => unknown) });
    }
  }
}

interface Member {
  readonly enumerable?: boolean;
  readonly get?: () => unknown;
  readonly value?: unknown;
}
