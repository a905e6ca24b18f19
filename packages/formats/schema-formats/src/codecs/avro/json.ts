/**
 * Avro values as plain JSON: longs with all their digits, bytes in base64, timestamps in ISO 8601. A union's value is wrapped only if
 * JSON does not show its branch. The input may always be wrapped, as in Avro's own JSON encoding.
 */
import { type AvroType, type AvroUnion, branchName } from '../../avro/types.ts';
import { isList, isObject, type Json, JsonNumber } from '../../json-text.ts';
import { CodecError, type Fields, inside, isBytes, isDate, mismatch } from '../codec.ts';
import { plainOf } from '../exact-json.ts';
import { isSpecialNumber } from './defaults.ts';
import { branchFinder, InBranch } from './encode.ts';
import { kindOfType, logicalOf } from './values.ts';

/** Converts what has a special form in JSON. The encoder refuses what does not fit. */
export function valueOfJson(type: AvroType, json: Json): unknown {
  if (type.kind === 'union') return unionValue(type, json);
  const member = (key: string | number, of: AvroType | undefined, one: Json): unknown => {
    try {
      return of === undefined ? one : valueOfJson(of, one);
    } catch (thrown) {
      throw inside(key, thrown);
    }
  };
  if (type.kind === 'array' && isList(json)) return json.map((item, index) => member(index, type.items, item));
  if ((type.kind === 'map' || type.kind === 'record') && isObject(json)) {
    const typeOf = (key: string) =>
      type.kind === 'map' ? type.values : type.fields.find(({ name }) => name === key)?.type;
    return Object.fromEntries([...json].map(([key, one]) => [key, member(key, typeOf(key), one)]));
  }
  const kind = kindOfType(type);
  if (json instanceof JsonNumber && logicalOf(type)?.name === 'decimal') return json.text;
  if ((type.kind === 'float' || type.kind === 'double') && (json instanceof JsonNumber || isSpecialNumber(json)))
    return Number(json instanceof JsonNumber ? json.text : json);
  if (typeof json !== 'string') return plainOf(json, BigInt);
  if (type.kind === 'long' && /^-?\d{1,19}$/.test(json)) return BigInt(json);
  if (kind === 'Date') return timeOf(json);
  if (kind === 'bytes') return /^[\w+/-]*={0,2}$/.test(json) ? Buffer.from(json, 'base64') : mismatch(json, 'base64');
  return json;
}

/** `Date` would move the 31st of February to March, and drop the digits below a millisecond. */
function timeOf(text: string): Date {
  const [, day] = /^([\d+-]{10,13})T[\d:]{5,8}(?:\.\d{1,3}0{0,9})?(?:Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const midnight = new Date(`${day ?? ''}T00:00:00Z`);
  if (day !== undefined && midnight.getUTCDate() === Number(day.slice(-2))) return new Date(text);
  return mismatch(text, 'a time such as "2026-01-31T12:00:00Z", in whole milliseconds');
}

function unionValue(type: AvroUnion, json: Json): unknown {
  if (json === null) return null;
  const as = (branch: AvroType, one: Json): unknown =>
    new InBranch(type.branches.indexOf(branch), valueOfJson(branch, one));
  const others = type.branches.filter(({ kind }) => kind !== 'null');
  const sameKindBranches = others.filter((branch) => jsonKindOf(branch) === kindOfJson(json));
  const [name, inner = null] = isObject(json) && json.size === 1 ? ([...json][0] ?? []) : [];
  const named = others.find((branch) => branchName(branch) === name);
  const [plain] = sameKindBranches;
  const mayBePlain =
    plain?.kind === 'map' || (plain?.kind === 'record' && plain.fields.some((field) => field.name === name));
  if (named !== undefined && (isWrappedInJson(type) || !mayBePlain)) return as(named, inner);
  const [only, second] = sameKindBranches.length > 0 ? sameKindBranches : others;
  if (only !== undefined && second === undefined) return as(only, json);
  const names = others.map(branchName);
  throw new CodecError(
    `name the type of this value, as in {"${branchName(only ?? type)}": …}; it is one of ${names.join(', ')}`,
  );
}

function jsonKindOf(type: AvroType): string {
  const kind = kindOfType(type);
  return kind === 'bigint' ? 'number' : kind === 'bytes' || kind === 'Date' ? 'string' : kind;
}

const kindOfJson = (json: Json): string =>
  json instanceof JsonNumber ? 'number' : isList(json) ? 'array' : typeof json;

const isWrappedInJson = ({ branches }: AvroUnion): boolean => new Set(branches.map(jsonKindOf)).size < branches.length;

const finders = new WeakMap<AvroUnion, ReturnType<typeof branchFinder>>();

/** Finds the branch of a date or time beyond the range of `Date`. It is decoded as an integer, which `branchFinder` might not match. */
function integerBranch({ branches }: AvroUnion, value: unknown): { index: number; isWrapped: false } | undefined {
  const kind = typeof value === 'bigint' ? 'long' : typeof value === 'number' ? 'int' : undefined;
  if (kind === undefined || branches.some((branch) => kindOfType(branch) === typeof value)) return undefined;
  return { index: branches.findIndex((branch) => branch.kind === kind), isWrapped: false };
}

/** The JSON of a decoded value. */
export function jsonOfValue(type: AvroType, value: unknown): string {
  const members = (pairs: readonly (readonly [string, AvroType])[]): string =>
    `{${pairs.map(([key, of]) => `${JSON.stringify(key)}:${jsonOfValue(of, (value as Fields)[key])}`).join(',')}}`;
  if (value === null) return 'null';
  if (type.kind === 'record') return members(type.fields.map((field) => [field.name, field.type]));
  if (type.kind === 'map') return members(Object.keys(value as Fields).map((key) => [key, type.values]));
  if (type.kind === 'array') return `[${(value as unknown[]).map((item) => jsonOfValue(type.items, item)).join(',')}]`;
  if (type.kind === 'union') {
    const find = finders.getOrInsertComputed(type, branchFinder);
    const { index, isWrapped } = integerBranch(type, value) ?? find(value);
    const branch = type.branches[index] ?? type;
    const text = jsonOfValue(branch, isWrapped ? Object.values(value as Fields)[0] : value);
    const hasUnusualJsonKind = text.startsWith('"') !== (jsonKindOf(branch) === 'string');
    return isWrappedInJson(type) || hasUnusualJsonKind ? `{${JSON.stringify(branchName(branch))}:${text}}` : text;
  }
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`;
  return JSON.stringify(
    isBytes(value) ? Buffer.from(value).toString('base64') : isDate(value) ? value.toISOString() : value,
  );
}
