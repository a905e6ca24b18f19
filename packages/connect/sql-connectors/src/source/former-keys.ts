/** Maps the keys of old records to their present form, after a migration has changed the primary key of a table or its type. */
import { type ConnectRecord, getField, isStruct, type Schema, type Struct } from '@ottla/connect';
import type { Column } from '../database.ts';

/** The key that the row of an old record has now. Undefined if the record lacks a column of it, as it does for a new column. */
export function presentKeyOf(
  { key, keySchema, value }: Pick<ConnectRecord, 'key' | 'keySchema' | 'value'>,
  columns: readonly Pick<Column, 'name' | 'type'>[],
): Struct | undefined {
  const row = isStruct(value) && isStruct(value['source']) ? (value['after'] ?? value['before']) : value;
  const known = { ...(isStruct(row) && row), ...(isStruct(key) && key) };
  // Whether a column has become binary. That needs a key schema, because schemaless text may be the Base64 of the same bytes.
  const isNowBytes = (present: Schema | undefined): boolean =>
    keySchema !== undefined && present?.type === 'bytes' && present.name === undefined;
  const entries = columns.map(({ name, type }) => {
    const part = withUuidText(getField(known, name), type?.schema);
    const isNumber = typeof part === 'number' || typeof part === 'bigint';
    // Only the migration knows which uuid a number has become.
    if (isNumber && type?.schema.name === 'io.debezium.data.Uuid') return [name, null] as const;
    if (part instanceof Uint8Array && type?.schema.type === 'string') return [name, null] as const;
    if (typeof part === 'string' && isNowBytes(type?.schema)) return [name, null] as const;
    return [name, isNumber && type?.schema.type === 'string' ? String(part) : part] as const;
  });
  return entries.length === 0 || entries.some(([, part]) => part === null) ? undefined : Object.fromEntries(entries);
}

/** Converts an old key to the present types of its columns: milliseconds to microseconds, and the bytes of a UUID to text. */
export function inPresentUnits(
  key: Struct,
  schema: Schema | undefined,
  columns: readonly Pick<Column, 'name' | 'type'>[],
): Struct {
  let result = key;
  for (const field of schema?.type === 'struct' ? schema.fields : []) {
    const present = columns.find(({ name }) => name === field.name)?.type?.schema;
    if (field.schema.type === 'bytes') result = { ...result, [field.name]: withUuidText(key[field.name], present) };
    if (field.schema.name === 'io.debezium.time.Timestamp' && present?.name === 'io.debezium.time.MicroTimestamp')
      result = { ...result, [field.name]: BigInt(key[field.name] as number | bigint) * 1_000n };
  }
  return result;
}

/** Converts a UUID from bytes to text. MariaDB logs it as bytes, which get published if the table is renamed before its types are read. */
function withUuidText(value: unknown, present: Schema | undefined): unknown {
  if (!(value instanceof Uint8Array) || present?.name !== 'io.debezium.data.Uuid') return value;
  return Buffer.from(value)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
