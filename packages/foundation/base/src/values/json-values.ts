/**
 * The JSON of users' values. `JSON.stringify` writes a `Set` as `{}` and NaN as null, and `JSON.parse` rounds 64-bit integers. Here a
 * value keeps its content, or the caller learns which part would not.
 *
 * `toJSON` is called, and fields that are undefined or functions are left out. An integer beyond 2^53 is a bigint in both directions.
 * So a *number* of that size is written with an exponent, as `1e+20`, and comes back as a number.
 */
import { parseExactJson } from './exact-json.ts';

/** A part of a value that JSON cannot hold. */
export interface JsonLoss {
  /** Names and indexes from the value to the part. */
  readonly path: readonly (string | number)[];
  /** For example `NaN`, or `an instance of Set`. */
  readonly what: string;
}

type Replacer = (this: unknown, name: string, member: unknown) => unknown;
type Fields = Record<string, unknown>;

/** The quick check leaves a deeper value, which may contain itself, to the exact code. */
const quickDepthMax = 100;
const safeMax = Number.MAX_SAFE_INTEGER;

/** Like `JSON.parse`, but an integer beyond 2^53 becomes a bigint. */
export function readJson(text: string): unknown {
  return mayHaveLargeInteger(text) ? parseExactJson(text) : JSON.parse(text);
}

/** Like `JSON.stringify`, but it writes bigints, and throws a `TypeError` for a loss. `root` begins the path in its message. */
export function writeJson(value: unknown, root = 'value'): string | undefined {
  if (isOrdinary(value, 0)) return JSON.stringify(value);
  return writeChecked(value, (loss) => {
    throw new TypeError(`${describeLoss(root, loss)}; convert it to text, a finite number, an array or a plain object`);
  });
}

/** Like `writeJson`, but each loss goes to `onLoss`, and is written as null. */
export function writeJsonReporting(value: unknown, onLoss: (loss: JsonLoss) => void): string | undefined {
  return isOrdinary(value, 0) ? JSON.stringify(value) : writeChecked(value, onLoss);
}

/** The losses of `writeJsonReporting`, for a caller that writes the text itself. */
export function reportJsonLosses(value: unknown, onLoss: (loss: JsonLoss) => void): void {
  if (!isOrdinary(value, 0)) writeChecked(value, onLoss);
}

/** `JSON.stringify` that also writes bigints. It checks nothing, so it is for values that were read from JSON, or checked otherwise. */
export function stringifyWithBigints(value: unknown, replacer?: Replacer): string {
  try {
    return JSON.stringify(value, replacer);
  } catch {
    // The value has a bigint, or the second attempt throws too.
    return withDigits(value, replacer ?? ((_name, member) => member), false) as string;
  }
}

/** For example `value.tags[0] is NaN, which JSON cannot hold`. */
export function describeLoss(root: string, { path, what }: JsonLoss): string {
  const steps = path.map((step) =>
    typeof step === 'string' && /^[a-z_$][\w$]*$/i.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`,
  );
  return `${root}${steps.join('')} is ${what}, which JSON cannot hold`;
}

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

/** Such an integer has at least 16 digits, so only each 16th character is read, and the digits around it. */
function mayHaveLargeInteger(text: string): boolean {
  for (let at = 15; at < text.length; at += 16) {
    if (!isDigit(text.charCodeAt(at))) continue;
    let start = at;
    while (start > 0 && isDigit(text.charCodeAt(start - 1))) start--;
    if (start + 15 >= text.length || !isDigit(text.charCodeAt(start + 15))) continue;
    // The digits are a fraction, or begin a string.
    const before = start === 0 ? 0 : text.charCodeAt(start - 1);
    const isNumber = before !== 0x2e && before !== 0x22;
    if (!isNumber && at - start < 32) continue;
    let end = at + 1;
    while (end < text.length && isDigit(text.charCodeAt(end))) end++;
    // Times in microseconds have 16 digits, and are below 9 × 10^15.
    if (isNumber && end - start >= (text.charCodeAt(start) === 0x39 ? 16 : 17)) return true;
    at = end;
  }
  return false;
}

/** Whether `JSON.stringify` certainly writes all of the value. It is several times faster without a replacer. */
function isOrdinary(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Math.abs(value) <= safeMax;
  if (typeof value === 'object') return value === null || isOrdinaryObject(value, depth);
  return typeof value === 'string' || typeof value === 'boolean';
}

/** `isOrdinary` for an object or array. For speed, its loops handle the commonest members without a call. */
function isOrdinaryObject(value: object, depth: number): boolean {
  if (depth > quickDepthMax) return false;
  const { toJSON } = value as Fields;
  if (toJSON !== undefined) return toJSON === Date.prototype.toJSON && !Number.isNaN(Number(value));
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) {
      const item: unknown = value[index];
      if (typeof item === 'number' ? !(Math.abs(item) <= safeMax) : !isOrdinary(item, depth + 1)) return false;
    }
    return true;
  }
  // Bytes would be listed one by one.
  if (ArrayBuffer.isView(value)) return false;
  let hasFields = false;
  for (const name in value) {
    // V8 removes this call for own fields.
    if (!Object.prototype.hasOwnProperty.call(value, name)) return false;
    hasFields = true;
    const member = (value as Fields)[name];
    if (typeof member === 'string' || member === undefined) continue;
    if (typeof member === 'number' ? !(Math.abs(member) <= safeMax) : !isOrdinary(member, depth + 1)) return false;
  }
  // An iterator, such as `map.values()`, has no fields, and may have `Object` as its constructor.
  return (hasFields && value.constructor === Object) || hiddenContentOf(value) === undefined;
}

/** The slow path: writes the value with a replacer that checks each member, and passes each loss with its path to `onLoss`. */
function writeChecked(value: unknown, onLoss: (loss: JsonLoss) => void): string | undefined {
  /** The objects around the present member, from the outermost, and the step to each. The step to the value itself is no part of a path. */
  const parents: unknown[] = [];
  const steps: (string | number)[] = [];
  function check(this: unknown, name: string, member: unknown): unknown {
    const depth = parents.lastIndexOf(this) + 1;
    const step = Array.isArray(this) ? Number(name) : name;
    const what = lossOf(member, this as Fields, step);
    if (what !== undefined) {
      onLoss({ path: [...steps.slice(0, depth), step].slice(1), what });
      return null;
    }
    if (typeof member === 'object' && member !== null) {
      parents.length = depth;
      parents.push(member);
      steps[depth] = step;
    }
    return member;
  }
  return withDigits(value, check, true);
}

/** `member` is the result of `toJSON`, if `parent[step]` has that method. */
function lossOf(member: unknown, parent: Fields, step: string | number): string | undefined {
  switch (typeof member) {
    case 'number':
      return Number.isFinite(member) ? undefined : String(member);
    case 'symbol':
      return 'a symbol';
    case 'undefined':
      return typeof step === 'number' ? 'undefined' : undefined;
    case 'function':
      return typeof step === 'number' ? 'a function' : undefined;
    case 'object':
      if (member === null) return tagOf(parent[step]) === 'Date' ? 'an invalid Date' : undefined;
      return Array.isArray(member) ? undefined : hiddenContentOf(member);
    default:
      return undefined;
  }
}

/** Unlike `instanceof`, this also works for values of another realm, as under Jest. */
const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

interface ClassTraits {
  readonly name: string;
  /** It is or extends a class of the language or the platform, such as `Set`, `Error` or `Response`. */
  readonly isBuiltIn: boolean;
  readonly hasPrivateFields: boolean;
  readonly hasGetters: boolean;
  /** The names of the data that the prototypes hold, as after `Object.create(defaults)`. */
  readonly fields: readonly string[];
}

/**
 * Only the source of a class shows its private fields: as `this.#cents`, or as TypeScript and esbuild compile that for targets before
 * ES2022. A call such as `this.#format()` is that of a private method, which holds no data.
 */
const privateFieldRead = /\bthis\.#[\w$]+(?![\w$(])|\(this, [\w$]+, "f"\)|__privateGet\(this,/;
const traitsByPrototype = new WeakMap<object, ClassTraits>();

/** Describes an object whose own enumerable fields are not all of its content. */
export function hiddenContentOf(value: object): string | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null;
  // Without a class, as `{}` in any realm. An `arguments` object has that prototype too, and must not decide for all of them.
  if (prototype === null || (Object.getPrototypeOf(prototype) === null && tagOf(value) === 'Object')) return undefined;
  const { name, isBuiltIn, hasPrivateFields, hasGetters, fields } =
    traitsByPrototype.get(prototype) ?? traitsOf(value, prototype);
  if (isBuiltIn) return `an instance of ${name}`;
  if (hasPrivateFields) return `an instance of ${name} with private fields`;
  const inherited = fields.find((field) => !Object.hasOwn(value, field));
  if (inherited !== undefined) return `an object with the inherited field ${inherited}`;
  return hasGetters && Object.keys(value).length === 0
    ? `an instance of ${name} with getters and no fields`
    : undefined;
}

/** Inspects a prototype chain for content that `JSON.stringify` would miss, and caches the result. */
function traitsOf(sample: object, prototype: object): ClassTraits {
  const chain: object[] = [];
  // The last prototype is `Object.prototype`.
  for (let one = prototype; Object.getPrototypeOf(one) !== null; one = Object.getPrototypeOf(one) as object)
    chain.push(one);
  const classes = chain.flatMap((one) =>
    Object.hasOwn(one, 'constructor') && typeof one.constructor === 'function' ? one.constructor : [],
  );
  const sources = classes.map((one) => Function.prototype.toString.call(one));
  const members = chain.flatMap((one) => Object.entries(Object.getOwnPropertyDescriptors(one)));
  const tag = tagOf(sample);
  // Any class can give itself a tag, as by a getter. Those of built-in classes are read-only values, or have no property at all.
  const hasBuiltInTag = chain.some(
    (one) => Object.getOwnPropertyDescriptor(one, Symbol.toStringTag)?.writable === false,
  );
  const traits = {
    name: (Object.hasOwn(prototype, 'constructor') && classes[0]?.name) || tag,
    isBuiltIn: hasBuiltInTag || ArrayBuffer.isView(sample) || (tag !== 'Object' && !(Symbol.toStringTag in sample)),
    hasPrivateFields: sources.some((source) => privateFieldRead.test(source)),
    hasGetters: members.some(([, member]) => member.get !== undefined),
    fields: members.flatMap(([name, { enumerable, value }]) =>
      enumerable === true && value !== undefined && typeof value !== 'function' ? name : [],
    ),
  };
  traitsByPrototype.set(prototype, traits);
  return traits;
}

/** The compiler's types do not declare it. */
declare const JSON: typeof globalThis.JSON & { rawJSON(text: string): unknown };

/** Writes each bigint with its digits, and with `usesExponents` each number beyond 2^53 with an exponent. */
function withDigits(value: unknown, replacer: Replacer, usesExponents: boolean): string | undefined {
  return JSON.stringify(value, function (this: unknown, name, original: unknown) {
    const member = replacer.call(this, name, original);
    if (typeof member === 'bigint') return JSON.rawJSON(String(member));
    const isLarge = usesExponents && typeof member === 'number' && Math.abs(member) > safeMax;
    return isLarge ? JSON.rawJSON(member.toExponential()) : member;
  });
}
