import { ottlaVersion } from './version.ts';

/**
 * A `WeakMap` that all copies of this version in a process share. A bundler may give each route its own copy of a module, and the
 * application passes objects between them. Other versions get another map, because the entries are internal.
 */
export function weakMapOfAllCopies<Key extends object, Value>(name: string): WeakMap<Key, Value> {
  const key = Symbol.for(`ottla.${ottlaVersion}.${name}`);
  const known = Reflect.get(globalThis, key) as WeakMap<Key, Value> | undefined;
  if (known !== undefined) return known;
  const map = new WeakMap<Key, Value>();
  // This has no effect on a frozen global object. Each copy then keeps its own map.
  Reflect.defineProperty(globalThis, key, { value: map });
  return map;
}
