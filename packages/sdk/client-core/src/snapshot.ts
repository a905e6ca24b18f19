import { isBytes } from './arguments.ts';
import { serdes } from './serialization/serdes.ts';

/** The result of a serializer, for use later. Another serializer than these may return a view of its input, or reuse one buffer. */
export function ownOutput<Output>(serializer: object, output: Output): Output {
  if (serializer === serdes.json || serializer === serdes.string || !isBytes(output)) return output;
  return Uint8Array.prototype.slice.call(output) as Output;
}

/** For a call that needs an argument later: the application may change its objects and reuse its buffers as soon as the call returns. */
export function snapshotOf<Value>(value: Value): Value {
  return copyOf(value, new Map()) as Value;
}

/** Copies plain data. Instances of other classes are shared, because a copy would lose their methods or private fields. */
function copyOf(value: unknown, copies: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  if (isBytes(value)) return Uint8Array.prototype.slice.call(value);
  if (value instanceof Date) return new Date(value);
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Map.prototype) {
    const map = new Map<unknown, unknown>();
    copies.set(value, map);
    for (const [key, member] of value as Map<unknown, unknown>) map.set(key, copyOf(member, copies));
    return map;
  }
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isPlain && !Array.isArray(value)) return value;
  // The spread keeps a property named `__proto__` as data.
  const copy = (Array.isArray(value) ? [...(value as unknown[])] : { ...value }) as Record<string, unknown>;
  copies.set(value, copy);
  for (const name of Object.keys(copy)) copy[name] = copyOf(copy[name], copies);
  return copy;
}
