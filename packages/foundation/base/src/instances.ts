/** What can be known about the class of an application's object. */

/** False for a plain object, also one of another realm, as under Jest. */
export function isInstance(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}

export function classNameOf(value: object): string {
  const name = (value.constructor as { name?: string } | undefined)?.name ?? 'Object';
  return name === '' ? '(anonymous)' : name;
}

/** Whether it has private members, and no public field with a value. */
export function isOpaque(value: object): boolean {
  if (!hasPrivateState(Object.getPrototypeOf(value) as object | null)) return false;
  // A getter may have side effects.
  const properties = Object.values(Object.getOwnPropertyDescriptors(value));
  return properties.every((one) => one.enumerable === false || ('value' in one && one.value === undefined));
}

const privateStates = new WeakMap<object, boolean>();

/** Only the source of a class shows its private fields, or the `WeakMap` that a compiler makes of them. */
export function hasPrivateState(prototype: object | null): boolean {
  if (prototype === null) return false;
  let has = privateStates.get(prototype);
  if (has === undefined) {
    has =
      /\.#|(?:\.[gs]et|private\w*)\(this[,)]/i.test(String(prototype.constructor)) ||
      hasPrivateState(Object.getPrototypeOf(prototype) as object | null);
    privateStates.set(prototype, has);
  }
  return has;
}
