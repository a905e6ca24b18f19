/**
 * The filter of a search: conditions that must all hold, such as `berlin value.total >= 100, header.source = web`. It has no loops and no
 * patterns, so each condition reads a record once.
 */

import { HttpError } from '@ottla/http-guards';
import { parseExact } from '@ottla/schema-formats';
import { filterConditionsMax } from '../limits.ts';
import type { DecodedRecord } from './decoding.ts';
import { bufferOf } from './record-shape.ts';

export type Filter = (record: DecodedRecord) => boolean;

/** The texts of a record, and the JSON in them, which is parsed at most once. */
interface Texts {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly (readonly [string, string | null])[];
  readonly parsed: Map<'key' | 'value', unknown>;
}

const quoted = String.raw`"(?:[^"\\]|\\.)*"`;
/** A comma ends a word, unless it stands inside of it, as in `1,5`. */
const bare = String.raw`(?:[^\s,]|,(?!\s|$|(?:key|value|header)\b))`;
const condition = new RegExp(
  String.raw`((?:key|value)(?:\.[^\s=!<>~]+)?|header\.[^\s=!<>~]+)\s*(==?|!=|<=?|>=?|~)\s*(${quoted}|${bare}*)|${quoted}|${bare}+`,
  'g',
);

/** Throws an `HttpError`. */
export function parseFilter(filter: string): Filter {
  const parts = [...filter.matchAll(condition)];
  const joining = (index: number): string | undefined =>
    parts[index - 1]?.[1] === undefined && parts[index + 1]?.[1] === undefined
      ? undefined
      : parts[index]?.[0].toLowerCase();
  if (parts.some((_, index) => joining(index) === 'or'))
    throw new HttpError(
      400,
      'all conditions of a filter must hold; search twice instead of "or", or put that word in double quotes',
    );
  const conditions = parts
    .filter((_, index) => joining(index) !== 'and')
    .map(([whole, field, operator = '', operand = '']) => {
      if (field === undefined) return containing(unquoted(whole).toLowerCase());
      if (operand === '')
        throw new HttpError(400, `the filter ends after "${whole.trim()}"; add a value, or "" for empty text`);
      const holds = comparison(operator, operand);
      return (texts: Texts): boolean => fieldsOf(texts, field).some(holds);
    });
  if (conditions.length > filterConditionsMax)
    throw new HttpError(400, `a filter has at most ${filterConditionsMax} conditions; put a phrase in double quotes`);
  return ({ record, decodedKey, decodedValue }) => {
    const texts: Texts = {
      key: decodedKey !== undefined && 'json' in decodedKey ? decodedKey.json : textOf(record.key),
      value: decodedValue !== undefined && 'json' in decodedValue ? decodedValue.json : textOf(record.value),
      headers: record.headers.map(({ key, value }) => [key, textOf(value)]),
      parsed: new Map(),
    };
    return conditions.every((holds) => holds(texts));
  };
}

const textOf = (bytes: Uint8Array | null): string | null => bytes && bufferOf(bytes).toString();

function unquoted(word: string): string {
  return /^".*"$/s.test(word) ? word.slice(1, -1).replace(/\\(["\\])/g, '$1') : word;
}

function containing(word: string): (texts: Texts) => boolean {
  return ({ key, value, headers }) =>
    [key, value, ...headers.flat()].some((text) => text?.toLowerCase().includes(word));
}

/** The values at a path. An array stands for each of its items, unless the path names an index. */
function fieldsOf(texts: Texts, field: string): readonly unknown[] {
  const [part, ...path] = field.split('.') as ['key' | 'value' | 'header', ...string[]];
  if (part === 'header') return texts.headers.filter(([name]) => name === path.join('.')).map(([, value]) => value);
  const text = texts[part];
  if (path.length === 0) return text?.startsWith('"') === true ? [jsonOf(text) ?? text] : [text];
  if (!texts.parsed.has(part)) texts.parsed.set(part, jsonOf(text));
  let found = [texts.parsed.get(part)];
  for (const name of path)
    found = (/^\d+$/.test(name) ? found : found.flat()).flatMap((one) =>
      typeof one === 'object' && one !== null && Object.hasOwn(one, name)
        ? [(one as Record<string, unknown>)[name]]
        : [],
    );
  return found.flat();
}

function jsonOf(text: string | null): unknown {
  try {
    return parseExact(text ?? '');
  } catch {
    // A record that is not JSON has no fields.
    return undefined;
  }
}

function comparison(operator: string, operand: string): (found: unknown) => boolean {
  const wanted = operand === 'null' ? null : unquoted(operand);
  const wantedNumber = numberOf(operand);
  return (found) => {
    const isScalar = ['string', 'number', 'bigint', 'boolean'].includes(typeof found);
    if (!isScalar || wanted === null) return (found === wanted) === operator.startsWith('=') && /^[=!]/.test(operator);
    const text = String(found);
    if (operator === '~') return text.toLowerCase().includes(wanted.toLowerCase());
    const number = wantedNumber === undefined ? undefined : numberOf(text);
    if (wantedNumber !== undefined && number === undefined) return operator === '!=';
    const [one, other] = [number ?? text, wantedNumber ?? wanted];
    const order = one < other ? '<' : one > other ? '>' : '=';
    return operator === '!=' ? order !== '=' : operator.includes(order);
  };
}

/** Integers are exact. */
function numberOf(text: string): number | bigint | undefined {
  if (/^-?\d{1,100}$/.test(text)) return BigInt(text);
  return /^-?\d{1,100}(\.\d{1,100})?(e[+-]?\d{1,3})?$/i.test(text) ? Number(text) : undefined;
}
