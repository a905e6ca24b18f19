/**
 * Copies an argument that is read after an `await`, because an application may change its objects as soon as a call returns. A spread
 * alone would miss the getters of a class or a proxy, so `names` lists the fields that will be read.
 */
export function copyFields<Value extends object>(value: Value, names: readonly string[]): Value {
  const copy = { ...value };
  for (const name of names as readonly (keyof Value)[]) {
    const member = Object.hasOwn(copy, name) ? undefined : value[name];
    if (member !== undefined) copy[name] = member;
  }
  return copy;
}
