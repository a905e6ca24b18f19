/** Keeps a value for a serializer that is still loading. The application may change its objects as soon as its call returns. */
import { classNameOf, hasPrivateState, isInstance, type Logger } from '@ottla/base';
import { instanceMembersMax } from './limits.ts';
import { isFirstWarning } from './unknown-options.ts';

interface Saved {
  /** A shallow copy from the time of the call. */
  readonly copy: object;
  readonly prototype: object | null;
  readonly parents: object[];
  /** Shared by all objects below one class instance, which may refer to much more than its data. */
  readonly budget: { readonly of: object; members: number } | undefined;
}

/**
 * Returns a function that gives the value as it is now. Call that once, and serialize its result without an `await` between.
 *
 * Only objects that have changed by then, and those that contain them, are replaced by copies. The others stay themselves, because a
 * serializer may depend on their identity or on state that no copy has.
 */
export function snapshotOf<Value>(value: Value, logger: Logger): () => Value {
  if (typeof value !== 'object' || value === null) return () => value;
  const saved = new Map<object, Saved>();
  save(saved, value, undefined, logger);
  // This loop and the one over `changed` also visit the entries that they add.
  for (const [parent, { copy }] of saved) for (const member of membersOf(copy)) save(saved, member, parent, logger);
  return () => {
    const changed = new Map<unknown, Saved>([...saved].filter(([original, { copy }]) => !isSame(original, copy)));
    for (const { parents } of changed.values()) for (const one of parents) changed.set(one, saved.get(one) as Saved);
    const restored = (member: unknown): unknown => changed.get(member)?.copy ?? member;
    for (const [original, one] of changed) complete(one, original as object, restored, logger);
    return restored(value) as Value;
  };
}

function save(saved: Map<object, Saved>, value: unknown, parent: object | undefined, logger: Logger): void {
  if (typeof value !== 'object' || value === null) return;
  try {
    if (!saved.has(value)) {
      const prototype = Object.getPrototypeOf(value) as object | null;
      const budget =
        (parent && saved.get(parent)?.budget) ??
        (kindOf(value) === 'Object' && isInstance(value) ? { of: value, members: instanceMembersMax } : undefined);
      const isTooLarge = budget !== undefined && sizeOf(value) > budget.members;
      // Methods that use private state would fail on a copy.
      if (isTooLarge || hasPrivateState(prototype)) {
        warnOfUncopied(isTooLarge ? budget.of : value, logger);
        return;
      }
      if (budget !== undefined) budget.members -= sizeOf(value);
      saved.set(value, { copy: shallowCopyOf(value), prototype, parents: [], budget });
    }
    if (parent !== undefined) saved.get(value)?.parents.push(parent);
  } catch {
    // A getter has thrown. The serializer reports that if it needs the member.
  }
}

/** Only its getters or its `toJSON` could show a change, and those may have side effects or depend on the time. */
function warnOfUncopied(instance: object, logger: Logger): void {
  const name = classNameOf(instance);
  if (!isFirstWarning(logger, `class ${name}`)) return;
  logger.warn('client.value.uncopied', {
    class: name,
    advice:
      'this object cannot be copied while its schema loads; that is harmless if you do not change it before the call resolves; otherwise pass a plain object, or with a schema from the registry, await loadToSerialize of the serializer first',
  });
}

const builtInKinds = new Set(['Object', 'Array', 'Map', 'Set', 'Date', 'ArrayBuffer', 'SharedArrayBuffer']);

/** Unlike `instanceof`, this also works for values of another realm, as under Jest. */
function kindOf(value: object): string {
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (builtInKinds.has(tag) || ArrayBuffer.isView(value)) return tag;
  // The class has a tag of its own.
  return Array.isArray(value) ? 'Array' : ([Map, Set, Date].find((base) => value instanceof base)?.name ?? 'Object');
}

function shallowCopyOf(value: object): object {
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

/** Names and values in one list. */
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

/** Gives a shallow copy its restored members, and the class and hidden properties of its original. */
function complete(
  { copy, prototype }: Saved,
  original: object,
  restored: (member: unknown) => unknown,
  logger: Logger,
): void {
  if (bytesIn(copy) !== undefined) return;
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
  const isCollection = kindOf(copy) !== 'Object';
  Object.setPrototypeOf(copy, prototype);
  for (const name of namesIn(original)) {
    if (Object.hasOwn(copy, name)) continue;
    const property = Object.getOwnPropertyDescriptor(original, name) as PropertyDescriptor;
    // Other missing properties were added after the call.
    if (isCollection ? /^\d+$/.test(String(name)) : property.enumerable === true) continue;
    Object.defineProperty(copy, name, property);
    // Through such an object, the getters of MobX read the current state.
    if (typeof property.value === 'object' && property.value !== null && isInstance(copy) && !Array.isArray(copy))
      warnOfUncopied(copy, logger);
  }
}

function namesIn(original: object): (string | symbol)[] {
  try {
    return Reflect.ownKeys(original);
  } catch {
    // It is a revoked proxy, such as a finished draft of Immer.
    return [];
  }
}
