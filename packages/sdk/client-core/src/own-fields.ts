/** Copies arguments that are read later. An application may change its objects as soon as a call returns. */
import { types } from 'node:util';
import { isInstance } from '@ottla/base';

/** Like a spread, which alone would miss the getters of a class or a proxy. `names` are the fields that will be read. */
export function ownFields<Value extends object>(value: Value, names: readonly string[]): Value {
  const copy = { ...value };
  for (const name of names as readonly (keyof Value)[]) {
    const member = Object.hasOwn(copy, name) ? undefined : value[name];
    if (member !== undefined) copy[name] = member;
  }
  return copy;
}

/** Copies the arrays and plain objects in this many levels of a request. Instances, proxies and objects with getters stay themselves, because a copy could lack a field. */
export function ownData<Value>(value: Value, levels = 4): Value {
  if (levels === 0 || typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => ownData(item, levels - 1)) as Value;
  if (types.isProxy(value) || isInstance(value)) return value;
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(value);
  for (const property of Object.values(properties)) {
    if (!('value' in property)) return value;
    property.value = ownData<unknown>(property.value, levels - 1);
  }
  return Object.create(Object.getPrototypeOf(value) as object | null, properties) as Value;
}
