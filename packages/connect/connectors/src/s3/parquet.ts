/** Parquet for values with a schema. Each value is checked when it arrives, so that one bad record spoils no object. */
import { fromTwosComplement, printable } from '@ottla/base';
import {
  ConnectConfigError,
  DataError,
  decimalToBytes,
  type Field,
  getField,
  logicalNames,
  type PrimitiveSchema,
  type PrimitiveType,
  type Schema,
  type Struct,
  setField,
} from '@ottla/connect';
import { type ParquetWriteOptions, parquetWriteBuffer } from 'hyparquet-writer';
import { jsonOf } from '../value-text.ts';
import type { Format } from './format.ts';

type Element = NonNullable<ParquetWriteOptions['schema']>[number];
type Annotation = Omit<Element, 'name'>;

/** The elements of a field in the file's schema, and the conversion of its values, which adds to the size of the row. */
interface Column {
  readonly elements: readonly Element[];
  readonly convert: (value: unknown, size: { bytes: number }) => unknown;
}

const text: Annotation = { type: 'BYTE_ARRAY', converted_type: 'UTF8' };
const primitives: Readonly<Record<PrimitiveType, Annotation>> = {
  int8: { type: 'INT32', converted_type: 'INT_8' },
  int16: { type: 'INT32', converted_type: 'INT_16' },
  int32: { type: 'INT32' },
  int64: { type: 'INT64' },
  float32: { type: 'FLOAT' },
  float64: { type: 'DOUBLE' },
  boolean: { type: 'BOOLEAN' },
  string: text,
  bytes: { type: 'BYTE_ARRAY' },
};

const localTimestamp = (unit: 'MILLIS' | 'MICROS' | 'NANOS'): Annotation => ({
  type: 'INT64',
  logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: false, unit },
});
const logicalTypes = new Map<string | undefined, Annotation>([
  [logicalNames.date, { type: 'INT32', converted_type: 'DATE' }],
  [logicalNames.time, { type: 'INT32', converted_type: 'TIME_MILLIS' }],
  [logicalNames.timestamp, { type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }],
  ['io.debezium.time.Date', { type: 'INT32', converted_type: 'DATE' }],
  ['io.debezium.time.Timestamp', localTimestamp('MILLIS')],
  ['io.debezium.time.MicroTimestamp', localTimestamp('MICROS')],
  ['io.debezium.time.NanoTimestamp', localTimestamp('NANOS')],
]);

/** The digits of a decimal in 16 bytes. A wider one is written as text. */
const precisionMax = 38;
/** An estimate of the memory of one value beside its content. */
const valueBytes = 32;

export function parquetFormat(codec: string, gzip: (bytes: Uint8Array) => Uint8Array): Format {
  const known = new WeakMap<Schema, Column & { readonly shape: string; readonly fields: readonly Field[] }>();
  const tableOf = (schema: Schema | undefined) => {
    if (schema === undefined)
      throw new ConnectConfigError(
        'Parquet needs values with a schema. Use a value.converter that has schemas, or set format.class to json.',
      );
    let table = known.get(schema);
    if (table === undefined) {
      const fields = isTable(schema) ? schema.fields : [{ name: 'value', schema }];
      const root = columnOf('root', { type: 'struct', fields });
      table = { ...root, fields, shape: JSON.stringify(root.elements) };
      known.set(schema, table);
    }
    return table;
  };
  const name = codec === 'snappy' ? 'SNAPPY' : codec === 'gzip' ? 'GZIP' : 'UNCOMPRESSED';
  return {
    extension: { SNAPPY: '.snappy.parquet', GZIP: '.gz.parquet', UNCOMPRESSED: '.parquet' }[name],
    contentType: 'application/vnd.apache.parquet',
    shapeOf: (schema) => tableOf(schema).shape,
    rowOf: ({ value, valueSchema }) => {
      const size = { bytes: 0 };
      return { row: tableOf(valueSchema).convert(isTable(valueSchema) ? value : { value }, size), bytes: size.bytes };
    },
    encode: async (rows, schema) => {
      const { elements, fields } = tableOf(schema);
      const columnData = fields.map(({ name }) => ({ name, data: rows.map((row) => (row as Struct)[name]) }));
      const root = { name: 'root', num_children: fields.length };
      const options = { schema: [root, ...elements.slice(1)], rowGroupSize: 100_000, compressors: { GZIP: gzip } };
      return new Uint8Array(parquetWriteBuffer({ ...options, columnData, codec: name }));
    },
  };
}

function isTable(schema: Schema | undefined): schema is Schema & { type: 'struct' } {
  return schema?.type === 'struct' && schema.fields.length > 0;
}

function columnOf(name: string, schema: Schema): Column {
  const { annotation, children = [], convert } = typeOf(schema);
  const repetition = schema.optional === true ? 'OPTIONAL' : 'REQUIRED';
  return {
    elements: [{ name, repetition_type: repetition, ...annotation }, ...children],
    convert: (value, size) => {
      size.bytes += valueBytes + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0);
      const isNull = value === null || value === undefined;
      if (isNull && schema.optional === true) return null;
      const converted = isNull ? undefined : convert(value, size);
      if (converted !== undefined) return converted;
      throw new DataError(`The field "${printable(name)}" does not fit its type ${schema.name ?? schema.type}.`);
    },
  };
}

/** `convert` returns undefined for a value of another type. */
interface Type {
  readonly annotation: Annotation;
  readonly children?: readonly Element[];
  readonly convert: Column['convert'];
}

function typeOf(schema: Schema): Type {
  switch (schema.type) {
    case 'struct':
      // Parquet has no group without fields.
      return schema.fields.length === 0 ? { annotation: text, convert: jsonOf } : structOf(schema.fields);
    case 'array': {
      const item = columnOf('element', schema.items);
      return {
        annotation: { converted_type: 'LIST', num_children: 1 },
        children: [{ name: 'list', repetition_type: 'REPEATED', num_children: 1 }, ...item.elements],
        convert: (value, size) => (Array.isArray(value) ? value.map((one) => item.convert(one, size)) : undefined),
      };
    }
    case 'map': {
      const [keys, values] = [columnOf('key', { ...schema.keys, optional: false }), columnOf('value', schema.values)];
      const entry: Element = { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 };
      return {
        annotation: { converted_type: 'MAP', num_children: 1 },
        children: [entry, ...keys.elements, ...values.elements],
        convert: (map, size) =>
          map instanceof Map
            ? [...map].map(([key, value]) => ({ key: keys.convert(key, size), value: values.convert(value, size) }))
            : undefined,
      };
    }
    default: {
      if (schema.name === logicalNames.decimal) return decimalOf(schema);
      const [plain, logical] = [primitives[schema.type], logicalTypes.get(schema.name)];
      const annotation = logical !== undefined && logical.type === plain.type ? logical : plain;
      return { annotation, convert: (value) => primitiveOf(value, schema.type) };
    }
  }
}

function structOf(fields: readonly Field[]): Type {
  const columns = fields.map(({ name, schema }) => ({ name, ...columnOf(name, schema) }));
  return {
    annotation: { num_children: fields.length },
    children: columns.flatMap(({ elements }) => elements),
    convert: (value, size) => {
      if (typeof value !== 'object') return undefined;
      const row: Record<string, unknown> = {};
      for (const { name, convert } of columns) setField(row, name, convert(getField(value as Struct, name), size));
      return row;
    },
  };
}

function decimalOf({ parameters = {} }: PrimitiveSchema): Type {
  const scale = Number(parameters['scale'] ?? 0);
  const precision = Number(parameters['connect.decimal.precision'] ?? precisionMax);
  if (!(scale >= 0 && scale <= precision && precision >= 1 && precision <= precisionMax))
    return { annotation: text, convert: (value) => primitiveOf(value, 'string') };
  const limit = 10n ** BigInt(precision);
  return {
    annotation: { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, converted_type: 'DECIMAL', scale, precision },
    convert: (value) => {
      if (typeof value !== 'string') return undefined;
      const unscaled = fromTwosComplement(Buffer.from(decimalToBytes(value, scale)).toString('hex'));
      return unscaled < limit && unscaled > -limit ? unscaled : undefined;
    },
  };
}

function primitiveOf(value: unknown, type: PrimitiveType): unknown {
  if (type === 'string' || type === 'boolean') return typeof value === type ? value : undefined;
  // A view would keep the whole fetched batch in memory.
  if (type === 'bytes') return value instanceof Uint8Array ? new Uint8Array(value) : undefined;
  if (type === 'float32') return typeof value === 'number' ? Math.fround(value) : undefined;
  if (type === 'float64') return typeof value === 'number' ? value : undefined;
  if (typeof value !== 'bigint' && !Number.isSafeInteger(value)) return undefined;
  const integer = BigInt(value as bigint | number);
  if (BigInt.asIntN(Number(type.slice(3)), integer) !== integer) return undefined;
  return type === 'int64' ? integer : Number(integer);
}
