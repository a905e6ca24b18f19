/** Makes the driver's values from Extended JSON and from Connect's data. A document is a `Map`, which keeps the order of all names. */
import { DataError, getField, logicalNames, type Schema, type Struct } from '@ottla/connect';
import type { Driver } from './client.ts';
import { nestingDepthMax } from './limits.ts';

export type Fields = Map<string, unknown>;

const dayMs = 86_400_000;
const timeUnitsMs = new Map<string | undefined, number>([
  [logicalNames.timestamp, 1],
  [logicalNames.date, dayMs],
  ['io.debezium.time.Timestamp', 1],
  ['io.debezium.time.Date', dayMs],
]);

/** Converts a value of Connect to BSON, guided by its schema. Names are never operators or wrappers, even if they begin with `$`. */
export function bsonOfData(driver: Driver, schema: Schema | undefined, value: unknown): unknown {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string')
    return schema?.name === logicalNames.decimal ? driver.Decimal128.fromString(value) : value;
  if (typeof value === 'number' || typeof value === 'bigint') {
    const unitMs = timeUnitsMs.get(schema?.name);
    if (unitMs !== undefined) return dateOf(Number(value) * unitMs);
    if (schema?.type.startsWith('float') ?? (typeof value === 'number' && !Number.isSafeInteger(value)))
      return new driver.Double(Number(value));
    return integerOf(driver, BigInt(value), schema?.type === 'int64');
  }
  if (typeof value !== 'object' || ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value))
    return value.map((item) => bsonOfData(driver, schema?.type === 'array' ? schema.items : undefined, item));
  const members: [unknown, Schema | undefined, unknown][] =
    schema?.type === 'struct'
      ? schema.fields.map((field) => [field.name, field.schema, getField(value as Struct, field.name)])
      : (value instanceof Map ? [...(value as Fields)] : Object.entries(value)).map(([name, member]) => [
          name,
          schema?.type === 'map' ? schema.values : undefined,
          member,
        ]);
  return new Map(members.map(([name, inner, member]) => [nameOf(name), bsonOfData(driver, inner, member)]));
}

function nameOf(key: unknown): string {
  if (typeof key === 'string' || typeof key === 'number' || typeof key === 'bigint' || typeof key === 'boolean')
    return String(key);
  throw new DataError('a map has a key that cannot be the name of a field');
}

function integerOf(driver: Driver, value: bigint, isLong: boolean): unknown {
  if (!isLong && BigInt.asIntN(32, value) === value) return Number(value);
  return BigInt.asIntN(64, value) === value ? value : driver.Decimal128.fromString(String(value));
}

function dateOf(timeMs: number): Date {
  const date = new Date(timeMs);
  if (Number.isNaN(date.getTime())) throw new DataError('a date is invalid, or more than 270,000 years from now');
  return date;
}

/** Parses Extended JSON in its strict, relaxed or canonical mode. Throws a `SyntaxError` for text that is not JSON. */
export function bsonOfText(driver: Driver, text: string): unknown {
  const tokens =
    /\s*("[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]:,]|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|NaN|-?Infinity|$)/y;
  const fail = (): never => {
    throw new SyntaxError('the text is not JSON');
  };
  const next = (): string => tokens.exec(text)?.[1] ?? fail();
  const stringOf = (token: string): string =>
    !token.startsWith('"') ? fail() : token.includes('\\') ? (JSON.parse(token) as string) : token.slice(1, -1);
  const list = (closing: string, read: (token: string) => void): void => {
    let token = next();
    if (token === closing) return;
    read(token);
    while ((token = next()) === ',') read(next());
    if (token !== closing) fail();
  };
  const value = (token: string, depth: number): unknown => {
    if (depth > nestingDepthMax) throw new DataError(`the document has more than ${nestingDepthMax} levels`);
    if (token === '[') {
      const items: unknown[] = [];
      list(']', (first) => items.push(value(first, depth + 1)));
      return items;
    }
    if (token === '{') {
      const fields: Fields = new Map();
      list('}', (name) => fields.set(stringOf(name), next() === ':' ? value(next(), depth + 1) : fail()));
      return unwrapped(driver, fields);
    }
    if (token === 'null' || token === 'true' || token === 'false') return token === 'null' ? null : token === 'true';
    if (!/^[-\dNI]/.test(token)) return stringOf(token);
    if (!/^-?\d+$/.test(token)) return new driver.Double(Number(token));
    return token.length < 10 ? Number(token) || 0 : integerOf(driver, BigInt(token), false);
  };
  const result = value(next(), 0);
  return next() === '' ? result : fail();
}

/** The value of a wrapper such as `{"$oid": "…"}`. Other documents stay. */
function unwrapped(driver: Driver, fields: Fields): unknown {
  const [first] = fields.keys();
  if (fields.size > 2 || first?.startsWith('$') !== true) return fields;
  const [inner, second] = fields.values();
  const member = (name: string): unknown => (inner instanceof Map ? inner.get(name) : undefined);
  const binary = (data: unknown, subtype: unknown): unknown =>
    new driver.Binary(Buffer.from(String(data), 'base64'), Number.parseInt(String(subtype), 16));
  switch (`${[...fields.keys()].join()} ${inner instanceof Map ? 'document' : typeof inner}`) {
    case '$oid string':
      return new driver.ObjectId(String(inner));
    case '$numberLong string':
      return integerOf(driver, BigInt(String(inner)), true);
    case '$numberInt string':
      return integerOf(driver, BigInt(String(inner)), false);
    case '$numberDouble string':
      return new driver.Double(Number(inner));
    case '$numberDecimal string':
      return driver.Decimal128.fromString(String(inner));
    case '$date string':
      return dateOf(Date.parse(String(inner)));
    case '$date number':
    case '$date bigint':
      return dateOf(Number(inner));
    case '$binary,$type string':
      return binary(inner, second);
    case '$binary document':
      return binary(member('base64'), member('subType'));
    case '$regex,$options string':
      return new driver.BSONRegExp(String(inner), String(second));
    case '$regularExpression document':
      return new driver.BSONRegExp(String(member('pattern')), String(member('options')));
    case '$timestamp document':
      return new driver.Timestamp({ t: Number(member('t')), i: Number(member('i')) });
    case '$code string':
    case '$code,$scope string':
      return new driver.Code(String(inner), second as Fields | undefined);
    case '$symbol string':
      return new driver.BSONSymbol(String(inner));
    case '$minKey number':
      return new driver.MinKey();
    case '$maxKey number':
      return new driver.MaxKey();
    case '$undefined boolean':
      return null;
    default:
      return fields;
  }
}
