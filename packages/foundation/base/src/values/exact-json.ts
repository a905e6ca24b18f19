/**
 * Parses JSON without rounding. `JSON.parse` keeps 15 digits, so longer numbers are first replaced by objects that hold their text. That
 * is several times faster than a parser in JavaScript. For invalid text, each function throws the `SyntaxError` of `JSON.parse`.
 */

/** The only property of such an object, which is called a marked number. Its first character is invalid in JSON outside of a string. */
const mark = '\x7fottla.digits';
const number = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?`;
/** Integers of 16 digits are exact up to 9 × 10^15, so times in microseconds need no mark. */
const long = String.raw`-?(?:9[\d.]{15}|[\d.]{16}[\d.eE])`;
const longNumbers = new RegExp(String.raw`([:,[]\s?)(?=${long})(${number})`, 'g');
const quotesAndNumbers = new RegExp(String.raw`\\.|"|${number}`, 'g');

/** Converts the digits of an integer beyond 2^53. */
export type LargeInteger = (digits: string) => unknown;

/**
 * Like `JSON.parse`, but `large` converts each integer beyond 2^53. If the text has a long number, a value with more than `depthMax`
 * nested levels is refused with a `RangeError`.
 */
export function parseExactJson(text: string, large: LargeInteger = BigInt, depthMax: number = Infinity): unknown {
  if (!hasLongNumber(text)) return JSON.parse(text);
  // A text can have an object with the name of the mark. The rounded value tells it from a number.
  const rounded: unknown = text.includes('\x7f') || text.includes('u007') ? JSON.parse(text) : undefined;
  return replaceMarks(markLongNumbers(text), rounded, 0, { large, depthMax });
}

/** Long numbers in the result must be read with `markedDigits`, or be replaced by `unmarkedJson`. */
export function parseMarkedJson(text: string): unknown {
  return hasLongNumber(text) ? markLongNumbers(text) : JSON.parse(text);
}

/** Like `parseMarkedJson`, for all numbers that pass the test. */
export function parseJsonMarking(text: string, isMarked: (digits: string) => boolean): unknown {
  let isInString = false;
  const marked = text.replace(quotesAndNumbers, (token) => {
    if (token === '"') isInString = !isInString;
    else if (!isInString && !token.startsWith('\\') && isMarked(token)) return `{"${mark}":"${token}"}`;
    return token;
  });
  try {
    return JSON.parse(marked);
  } catch {
    // The original text is invalid too, and gives the right position.
    return JSON.parse(text);
  }
}

/** The text of a marked number. */
export const markedDigits = (value: unknown): string | undefined =>
  typeof value === 'object' && value !== null ? (value as Record<string, string | undefined>)[mark] : undefined;

/** Replaces marked numbers in place. Integers beyond 2^53 become bigints. */
export function unmarkedJson(value: unknown): unknown {
  return replaceMarks(value, undefined, 0, asBigints);
}

/** Whether 16 digits or points follow each other. It reads few characters, because any other character rules out 16 positions. */
export function hasLongNumber(text: string): boolean {
  for (let start = 0, at = 15; at < text.length;) {
    const code = text.charCodeAt(at);
    if (code > 57 || (code < 48 && code !== 46)) {
      start = at + 1;
      at += 16;
    } else if (at-- === start) return true;
  }
  return false;
}

/** Parses the text with its long numbers marked. It first tries one quick replacement, and otherwise scans the text token by token. */
function markLongNumbers(text: string): unknown {
  if (!/^\s*[-\d]/.test(text) && !/\s\s-?[\d.]{16}/.test(text)) {
    try {
      return JSON.parse(text.replace(longNumbers, `$1{"${mark}":"$2"}`));
    } catch {
      // The replacement was inside of a string, or the text is invalid.
    }
  }
  return parseJsonMarking(text, (digits) => digits.length >= 16);
}

interface Replacing {
  readonly large: LargeInteger;
  readonly depthMax: number;
}

const asBigints: Replacing = { large: BigInt, depthMax: Infinity };

/** Turns marked numbers into values, in place. `rounded` is the same part of the value without marks, if that is known. */
function replaceMarks(value: unknown, rounded: unknown, depth: number, replacing: Replacing): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const digits = typeof rounded === 'object' ? undefined : markedDigits(value);
  if (digits !== undefined) {
    const near = Number(digits);
    return Number.isSafeInteger(near) || !/^-?\d+$/.test(digits) ? near : replacing.large(digits);
  }
  const members = value as Record<string, unknown>;
  for (const name of Object.keys(members)) {
    if (depth >= replacing.depthMax) throw new RangeError(`more than ${replacing.depthMax} nested levels`);
    const member = members[name];
    if (typeof member !== 'object') continue;
    const exact = replaceMarks(member, (rounded as typeof members | undefined)?.[name], depth + 1, replacing);
    // The property is an own one, so this also works for `__proto__`.
    if (exact !== member) members[name] = exact;
  }
  return value;
}
