/** Which values survive JSON or `structuredClone`, and where the others would lose content. */
import { types } from 'node:util';
import { hiddenContentOf, isInstance } from '@ottla/base';
import { jsonDepthMax } from '../limits.ts';

/** Whether JSON gives an equal value back. */
export function isJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value !== 'object') return Number.isFinite(value) && !Object.is(value, -0);
  if (depth > jsonDepthMax || Object.getOwnPropertySymbols(value).length > 0) return false;
  if (Array.isArray(value)) {
    for (const member of value) if (!isJson(member, depth + 1)) return false;
    return Object.keys(value).length === value.length;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) if (!isJson((value as Record<string, unknown>)[name], depth + 1)) return false;
  return true;
}

/** Gets the path and class of a part that comes back as a plain object. */
export type LossListener = (loss: string) => void;

/** Throws if a part of the value would not come back from the format of `structuredClone`. */
export function checkCloneable(
  value: unknown,
  onLoss: LossListener | undefined,
  path = 'value',
  seen: Set<object> = new Set(),
): void {
  if (typeof value === 'function' || typeof value === 'symbol') throw refusal(path, `a ${typeof value}`, storeAdvice);
  if (typeof value !== 'object' || value === null || seen.has(value)) return;
  seen.add(value);
  if (ArrayBuffer.isView(value)) return;
  const kind = kindOf(value);
  if (hasSymbolKey(value)) throw refusal(path, 'an object with a symbol as key', storeAdvice);
  const hidden = kind === 'Object' ? hiddenContentOf(value) : undefined;
  if (hidden !== undefined) throw refusal(path, hidden, storeAdvice);
  const className = kind === 'Object' ? classWithMethodsOf(value) : undefined;
  if (className !== undefined) onLoss?.(`${path} is an instance of ${className}`);
  if (kind === 'Object' || kind === 'Array') {
    for (const [name, member] of Object.entries(value)) checkCloneable(member, onLoss, pathOf(path, value, name), seen);
    return;
  }
  if (!cloned.has(kind)) throw refusal(path, `an instance of ${kind}`, storeAdvice);
  const [lost] = kind === 'String' ? [] : Object.keys(value);
  if (lost !== undefined) throw refusal(pathOf(path, value, lost), `a property of an instance of ${kind}`, storeAdvice);
  if (Error.isError(value)) checkCloneable(value.cause, onLoss, `${path}.cause`, seen);
  if (types.isSet(value) || types.isMap(value))
    for (const [index, member] of [...value].entries()) checkCloneable(member, onLoss, `[...${path}][${index}]`, seen);
}

export function refusal(path: string, what: string, advice: string): TypeError {
  return new TypeError(`${path} is ${what}, which would not come back without a serde; ${advice}`);
}

export function pathOf(path: string, parent: object, name: string): string {
  if (Array.isArray(parent) && /^\d+$/.test(name)) return `${path}[${name}]`;
  return /^[a-z_$][\w$]*$/i.test(name) ? `${path}.${name}` : `${path}[${JSON.stringify(name)}]`;
}

/** `Object` also for instances of classes, but not for built-in ones such as `URL`, whose content is hidden. */
export function kindOf(value: object): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}

export function hasSymbolKey(value: object): boolean {
  return Object.getOwnPropertySymbols(value).some((symbol) =>
    Object.prototype.propertyIsEnumerable.call(value, symbol),
  );
}

const storeAdvice = 'convert it, or give the store a serde of your own that keeps it';
const cloned: ReadonlySet<string> = new Set(
  'Date Map Set RegExp Error ArrayBuffer Boolean Number String BigInt'.split(' '),
);

/** A class with only public fields loses no content. Under Jest, the last prototype may be the `Object.prototype` of another realm. */
function classWithMethodsOf(value: object): string | undefined {
  if (!isInstance(value)) return undefined;
  const prototype = Object.getPrototypeOf(value) as object;
  if (Reflect.ownKeys(prototype).every((name) => name === 'constructor')) return classWithMethodsOf(prototype);
  return (prototype.constructor as { name?: string } | undefined)?.name || 'a class';
}
