/** Hands a record to several operators. A function of the user may change what it gets, so no other branch gets the same objects. */
import { types } from 'node:util';
import type { Node, Receiver } from '../graph/graph.ts';

export function toBranches(children: readonly Node[], receiverOf: (node: Node) => Receiver): Receiver {
  const receivers = children.map((child, index): Receiver => {
    const receiver = receiverOf(child);
    if (index === children.length - 1 || onlyWrites(child)) return receiver;
    return (key, value, timestamp, old) => receiver(copied(key), copied(value), timestamp, copied(old));
  });
  const [only] = receivers;
  if (only !== undefined && receivers.length === 1) return only;
  return (key, value, timestamp, old) => {
    for (const receiver of receivers) receiver(key, value, timestamp, old);
  };
}

function onlyWrites({ handling, sink, children }: Node): boolean {
  return handling === 'passes' ? children.every(onlyWrites) : handling === 'keeps' && sink !== undefined;
}

/** Copies data. An instance of another class is shared, because a copy would lack its private fields. */
function copied(value: unknown, known?: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (types.isTypedArray(value)) return value.slice();
  if (prototype === Date.prototype) return new Date(value as Date);
  const copies = known ?? new Map<object, unknown>();
  if (copies.has(value)) return copies.get(value);
  const noted = <Copy>(copy: Copy): Copy => {
    copies.set(value, copy);
    return copy;
  };
  if (prototype === Map.prototype) {
    const copy = noted(new Map<unknown, unknown>());
    for (const [key, member] of value as Map<unknown, unknown>) copy.set(copied(key, copies), copied(member, copies));
    return copy;
  }
  if (prototype === Set.prototype) {
    const copy = noted(new Set<unknown>());
    for (const member of value as Set<unknown>) copy.add(copied(member, copies));
    return copy;
  }
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isPlain && !Array.isArray(value)) return value;
  const copy = noted((isPlain ? { ...value } : (value as unknown[]).slice()) as Record<string, unknown>);
  if (prototype === null) Object.setPrototypeOf(copy, null);
  for (const name in copy) if (typeof copy[name] === 'object') copy[name] = copied(copy[name], copies);
  return copy;
}
