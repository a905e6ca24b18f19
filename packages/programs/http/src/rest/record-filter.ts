/**
 * The filter of a search, such as `berlin (value.total >= 100 or header.source = web)`. It has no loops and no patterns, so each condition
 * reads a record once.
 */

import { parseExact } from '@ottla/schema-formats';
import type { DecodedRecord } from './decoding.ts';
import { type Alternatives, type Condition, parseAlternatives } from './filter-syntax.ts';
import { bufferOf } from './record-shape.ts';

export type Filter = (record: DecodedRecord) => boolean;

/** The texts of a record, and the JSON in them, which is parsed at most once. */
interface Texts {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly (readonly [string, string | null])[];
  readonly parsed: Map<'key' | 'value', unknown>;
}

type Test = (texts: Texts) => boolean;

/** Throws an `HttpError`. */
export function parseFilter(filter: string): Filter {
  const holds = anyOf(parseAlternatives(filter));
  return ({ record, decodedKey, decodedValue }) =>
    holds({
      key: decodedKey?.json ?? textOf(record.key),
      value: decodedValue?.json ?? textOf(record.value),
      headers: record.headers.map(({ key, value }) => [key, textOf(value)]),
      parsed: new Map(),
    });
}

function anyOf(alternatives: Alternatives): Test {
  const tests = alternatives.map((all) =>
    all.map((one) => ('alternatives' in one ? anyOf(one.alternatives) : testOf(one))),
  );
  return (texts) => tests.some((all) => all.every((holds) => holds(texts)));
}

function testOf({ field, operator, operand }: Condition): Test {
  if (field === undefined) return containing(unquoted(operand).toLowerCase());
  const holds = comparison(operator, operand);
  return (texts) => fieldsOf(texts, field).some(holds);
}

const textOf = (bytes: Uint8Array | null): string | null => bytes && bufferOf(bytes).toString();

function unquoted(word: string): string {
  return /^".*"$/s.test(word) ? word.slice(1, -1).replace(/\\(["\\])/g, '$1') : word;
}

function containing(word: string): Test {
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
