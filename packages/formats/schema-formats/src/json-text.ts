/** JSON that keeps the digits of numbers and the order of keys, which `JSON.parse` loses. */
import { nestingDepthMax } from './limits.ts';
import { positionIn, refuse, SchemaError } from './schema-error.ts';

/** A number as it was written. */
export class JsonNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject;
export type JsonObject = ReadonlyMap<string, Json>;

export const isObject = (value: Json | undefined): value is JsonObject => value instanceof Map;
export const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

const number = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const literals = [
  ['true', true],
  ['false', false],
  ['null', null],
] as const;

/** Parses JSON. Comments are skipped, as Avro's Java parser does. Of two equal keys, the later one counts. */
export function parseJson(text: string): Json {
  let at = 0;
  const value = read(0);
  if (peek() !== undefined) fail('the end of the text');
  return value;

  function fail(expected: string): never {
    const found = at < text.length ? JSON.stringify(text[at]) : 'the end of the text';
    return refuse(positionIn(text, at), `the text is not JSON: expected ${expected}, found ${found}`);
  }

  function peek(): string | undefined {
    for (;;) {
      const next = text[at];
      if (next === ' ' || next === '\n' || next === '\r' || next === '\t') at++;
      else if (next === '/' && (text[at + 1] === '/' || text[at + 1] === '*')) {
        const closing = text[at + 1] === '/' ? '\n' : '*/';
        const end = text.indexOf(closing, at + 2);
        at = end < 0 ? text.length : end + closing.length;
      } else return next;
    }
  }

  function take(sign: string): boolean {
    if (peek() !== sign) return false;
    at++;
    return true;
  }

  function read(depth: number): Json {
    if (depth > nestingDepthMax)
      throw new SchemaError(
        'SCHEMA_TOO_COMPLEX',
        `${positionIn(text, at)}: more than ${nestingDepthMax} nested levels`,
      );
    if (take('{')) return readObject(depth);
    if (take('[')) return readList(depth);
    if (peek() === '"') return readString();
    number.lastIndex = at;
    const digits = number.exec(text)?.[0];
    const [word, value] = literals.find(([word]) => text.startsWith(word, at)) ?? [
      digits,
      new JsonNumber(digits ?? ''),
    ];
    at += word?.length ?? fail('a value');
    return value;
  }

  function readObject(depth: number): Json {
    const members = new Map<string, Json>();
    if (take('}')) return members;
    do {
      const key = peek() === '"' ? readString() : fail('a name in double quotes');
      members.set(key, take(':') ? read(depth + 1) : fail('":"'));
    } while (take(','));
    return take('}') ? members : fail('"," or "}"');
  }

  function readList(depth: number): Json {
    const items: Json[] = [];
    if (take(']')) return items;
    do items.push(read(depth + 1));
    while (take(','));
    return take(']') ? items : fail('"," or "]"');
  }

  function readString(): string {
    const start = at;
    for (at++; text[at] !== '"'; at += text[at] === '\\' ? 2 : 1)
      if (at >= text.length || text.charCodeAt(at) < 0x20) fail('a closing quote');
    try {
      return JSON.parse(text.slice(start, ++at)) as string;
    } catch {
      return refuse(positionIn(text, start), 'the text is not JSON: this string has an invalid escape');
    }
  }
}

/** Compares by UTF-16 code units, as Java does. */
export const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** JSON without spaces. */
export function printJson(value: Json, keys: 'as written' | 'sorted' = 'as written'): string {
  if (value instanceof JsonNumber) return value.text;
  if (isList(value)) return `[${value.map((item) => printJson(item, keys)).join(',')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const members = keys === 'sorted' ? [...value].sort(([a], [b]) => byText(a, b)) : [...value];
  return `{${members.map(([key, member]) => `${JSON.stringify(key)}:${printJson(member, keys)}`).join(',')}}`;
}
