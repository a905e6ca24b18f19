/** Copies arguments that are read later. An application may change its objects as soon as a call returns. */
import { isInstance } from '@ottla/base';

/** Like a spread, which alone would miss the getters of a class. `names` are the fields that will be read. */
export function ownFields<Value extends object>(value: Value, names: readonly string[]): Value {
  const copy = { ...value };
  if (Object.getPrototypeOf(value) === Object.prototype || Array.isArray(value)) return copy;
  for (const name of names as readonly (keyof Value)[])
    if (name in value && !Object.hasOwn(copy, name)) copy[name] = value[name];
  return copy;
}

/** Copies the arrays and plain objects in this many levels of a request. Class instances stay themselves. */
export function ownData<Value>(value: Value, levels = 4): Value {
  if (levels === 0 || typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => ownData(item, levels - 1)) as Value;
  if (isInstance(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [name, ownData(member, levels - 1)]),
  ) as Value;
}
