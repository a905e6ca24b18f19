/** Gives a document in MongoDB's Extended JSON a schema, with Debezium's types. All fields are optional. */

import { markedDigits } from '@ottla/base';
import { DataError, logicalNames, type Schema, type Struct, type StructSchema } from '@ottla/connect';
import { inField, isStruct, mismatch, narrowed } from '../data.ts';
import { parseMarking } from '../json/parse.ts';

export type Document = Record<string, unknown>;

type Typed = readonly [schema: Schema, value: unknown];

/** All numbers but small integers keep their text, because `1.0` is a double and `1` is not. */
export function parseDocument(text: string): Document {
  const json = parseMarking(text, (digits) => !/^-?\d{1,9}$/.test(digits));
  return isStruct(json) ? json : mismatch(json, 'a document');
}

/** Without `hasArrays`, an array becomes a struct. */
export function typedDocument(
  document: Struct,
  name: string | undefined,
  hasArrays: boolean,
): { readonly schema: StructSchema; readonly value: Struct } {
  const [schema, value] = typedStruct(Object.entries(document), name, hasArrays);
  return { schema: { ...schema, optional: false }, value };
}

/** The schema of null. In an array, it gives way to that of the other items. */
const unknown: Schema = { type: 'string', optional: true };

const optional = (type: Exclude<Schema['type'], 'array' | 'map' | 'struct'>): Schema => ({ type, optional: true });
const timestamp: Schema = { ...optional('int64'), name: logicalNames.timestamp, version: 1 };

function typedStruct(
  entries: [string, unknown][],
  name: string | undefined,
  hasArrays: boolean,
): [StructSchema, Struct] {
  const members = entries.map(([field, json]) => {
    try {
      return { field, typed: typed(json, name && `${name}.${field}`, hasArrays) };
    } catch (thrown) {
      throw inField(field, thrown);
    }
  });
  const fields = members.map(({ field, typed: [schema] }) => ({ name: field, schema }));
  const value = Object.fromEntries(members.map(({ field, typed: [, member] }) => [field, member]));
  return [{ type: 'struct', fields, name, optional: true }, value];
}

function typed(json: unknown, name: string | undefined, hasArrays: boolean): Typed {
  if (typeof json === 'string') return [optional('string'), json];
  if (typeof json === 'boolean') return [optional('boolean'), json];
  if (typeof json === 'number') return [optional('int32'), json];
  if (Array.isArray(json)) {
    if (!hasArrays)
      return typedStruct(
        json.map((item, index) => [`_${index}`, item]),
        name,
        hasArrays,
      );
    const items = json.map((item) => typed(item, name, hasArrays));
    const schema = items.reduce<Schema>((all, [one]) => merged(all, one), unknown);
    return [{ type: 'array', items: schema, optional: true }, items.map(([, item]) => item)];
  }
  if (!isStruct(json)) return [unknown, null];
  return typedNumber(markedDigits(json)) ?? typedWrapper(json) ?? typedStruct(Object.entries(json), name, hasArrays);
}

function typedNumber(digits: string | undefined): Typed | undefined {
  if (digits === undefined) return undefined;
  if (!/^-?\d+$/.test(digits)) return [optional('float64'), Number(digits)];
  return [optional((Number(digits) | 0) === Number(digits) ? 'int32' : 'int64'), narrowed(BigInt(digits))];
}

/** The schema and value of an Extended JSON wrapper such as `{"$oid": …}`, in any mode; undefined for an ordinary document. */
function typedWrapper(json: Struct): Typed | undefined {
  const [[key, inner] = ['', null]] = Object.entries(json);
  const member = (name: string): unknown => (isStruct(inner) ? inner[name] : undefined);
  switch (key) {
    case '$oid':
    case '$numberDecimal':
    case '$code':
    case '$symbol':
      return [optional('string'), String(inner)];
    case '$numberInt':
      return [optional('int32'), Number(inner)];
    case '$numberLong':
      return [optional('int64'), narrowed(BigInt(String(inner)))];
    case '$numberDouble':
      return [optional('float64'), Number(inner)];
    case '$binary':
      return [optional('bytes'), Buffer.from(String(member('base64') ?? inner), 'base64')];
    case '$date':
      return [timestamp, typeof inner === 'string' ? Date.parse(inner) : typed(inner, undefined, true)[1]];
    case '$timestamp':
      return [timestamp, 1_000 * Number(typed(member('t'), undefined, true)[1])];
    case '$regex':
    case '$regularExpression': {
      const [regex, options] = [member('pattern') ?? inner, member('options') ?? json['$options']];
      return typedStruct(Object.entries({ regex, options }), 'io.debezium.mongodb.regex', true);
    }
    case '$minKey':
    case '$maxKey':
    case '$undefined':
      return [unknown, null];
    default:
      return undefined;
  }
}

const numberTypes: readonly string[] = ['int32', 'int64', 'float64'];

/** The schema for two items of an array. Documents get the fields of both, and small integers the type of the other number. */
function merged(one: Schema, other: Schema): Schema {
  if (one === unknown || other === unknown) return one === unknown ? other : one;
  if (one.type === 'array' && other.type === 'array') return { ...one, items: merged(one.items, other.items) };
  if (one.type === 'struct' && other.type === 'struct') {
    const all = new Map(one.fields.map(({ name, schema }) => [name, schema]));
    for (const { name, schema } of other.fields) all.set(name, merged(all.get(name) ?? unknown, schema));
    return { ...one, fields: [...all].map(([name, schema]) => ({ name, schema })) };
  }
  if (one.name === other.name) {
    if (one.type === other.type || (other.type === 'int32' && numberTypes.includes(one.type))) return one;
    if (one.type === 'int32' && numberTypes.includes(other.type)) return other;
  }
  throw new DataError(`an array has items of the types ${one.type} and ${other.type}; set array.encoding to document`);
}
