/** Whether an object is an instance of a class. False for a plain object, also one of another realm, as under Jest. */
export function isInstance(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}
