/** The row in a source's record, which may be a change event or the row itself. */
import {
  type ComparedRow,
  fieldSchemaOf,
  logicalNames,
  type Schema,
  type SchemaAndValue,
  type Struct,
} from '@ottla/connect';

/** An update in PostgreSQL may omit a large value that it did not change. The event then has Debezium's mark in that column. */
const mark = '__debezium_unavailable_value';
/** The mark as text, and as bytes in hexadecimal and in Base64. */
const unchangedMarks: readonly unknown[] = [
  mark,
  Buffer.from(mark).toString('hex'),
  Buffer.from(mark).toString('base64'),
];

/** Types that are normalized before a comparison. After a column is widened, equal values have more trailing zeros or a smaller unit. */
const padded = new Set<string | undefined>([logicalNames.decimal, 'io.debezium.time.ZonedTimestamp']);
const inMilliseconds = new Set<string | undefined>(['io.debezium.time.Timestamp', 'io.debezium.time.Time']);
const instant = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z$/;

/** Converts a record to the row that is compared with the table. Undefined if it has no key. */
export function rowOfEvent(
  name: string,
  key: SchemaAndValue,
  { schema, value }: SchemaAndValue,
): ComparedRow | undefined {
  const event = isStruct(value) && typeof value['op'] === 'string' && 'source' in value ? value : undefined;
  if (event?.['op'] === 't') return { name, values: null };
  if (key.value === null || key.value === undefined) return undefined;
  const parts = entriesOf(key.schema, key.value).sort(([one], [other]) => (one < other ? -1 : 1));
  const shown = parts
    .map(([column, text]) => `${column}=${/^[\w.:-]+$/.test(text ?? '') ? String(text) : JSON.stringify(text)}`)
    .join(' ');
  const row = event === undefined ? value : event['after'];
  if (row === null || row === undefined || (isStruct(row) && row['__deleted'] === 'true'))
    return { name, key: shown, values: null };
  // The transform unwrap adds fields with this prefix, which describe the event.
  const all = entriesOf(event === undefined ? schema : fieldSchemaOf(schema, 'after'), row).filter(
    ([column]) => event !== undefined || !column.startsWith('__'),
  );
  const values = all.filter(([, text]) => !unchangedMarks.includes(text));
  return { name, key: shown, values, isPartial: values.length < all.length };
}

function entriesOf(schema: Schema | undefined, value: unknown): [string, string | null][] {
  if (!isStruct(value)) return [['value', textOf(schema, value)]];
  const fields =
    schema?.type === 'struct' ? schema.fields : Object.keys(value).map((name) => ({ name, schema: undefined }));
  return fields.map((field) => [field.name, textOf(field.schema, value[field.name])]);
}

function textOf(schema: Schema | undefined, value: unknown): string | null {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string') {
    const isPadded = schema === undefined ? instant.test(value) : padded.has(schema.name);
    return isPadded && value.includes('.') ? value.replace(/\.?0*(Z?)$/, '$1') : value;
  }
  if (inMilliseconds.has(schema?.name)) return microsecondsOf(BigInt(value as number | bigint));
  if (typeof value === 'number' && schema?.type === 'float32') return String(Math.fround(value));
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value))
    return JSON.stringify(value.map((item) => textOf(schema?.type === 'array' ? schema.items : undefined, item)));
  return isStruct(value) ? JSON.stringify(entriesOf(schema, value)) : `${value as number | bigint | boolean}`;
}

/** The infinite timestamps are near 2^63 in both units. */
function microsecondsOf(milliseconds: bigint): string {
  return String(Math.abs(Number(milliseconds)) > 2 ** 62 ? milliseconds : milliseconds * 1_000n);
}

function isStruct(value: unknown): value is Struct {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}
