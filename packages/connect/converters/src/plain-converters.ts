/** Converters for text, bytes and single numbers. */
import { type ConverterPlugin, DataError, defineConverter, doubleText, getField, type Schema } from '@ottla/connect';
import { bufferOf, checkedInteger, isBytes, isStruct, mismatch, narrowed } from './data.ts';
import { writeData } from './json/write.ts';
import { floatText } from './numbers.ts';

const stringSchema: Schema = { type: 'string', optional: true };
const bytesSchema: Schema = { type: 'bytes', optional: true };

export const stringConverter: ConverterPlugin = defineConverter({
  name: 'string',
  doc: 'Text in UTF-8. A struct is written as `Struct{id=1}`, as in Kafka Connect, and an object without a schema as JSON.',
  classNames: ['org.apache.kafka.connect.storage.StringConverter'],
  settings: {},
  fixed: { 'converter.encoding': ['UTF-8', 'UTF8'] },
  ignored: ['schemas.enable', 'converter.type'],
  create: () => ({
    encode: (_topic, schema, value) =>
      value === null || value === undefined ? null : isBytes(value) ? value : shown(schema, value),
    decode: (_topic, bytes) => ({ schema: stringSchema, value: bytes && bufferOf(bytes).toString() }),
  }),
});

function shown(schema: Schema | undefined, value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' && schema?.type === 'float32') return floatText(value);
  if (typeof value === 'number' && schema?.type === 'float64') return doubleText(value);
  if (schema?.type === 'array' && Array.isArray(value))
    return `[${value.map((item) => shown(schema.items, item)).join(', ')}]`;
  if (schema?.type === 'map' && value instanceof Map)
    return `{${[...value].map(([key, member]) => `${shown(schema.keys, key)}=${shown(schema.values, member)}`).join(', ')}}`;
  if (schema?.type !== 'struct' || !isStruct(value)) return writeData(value);
  const present = schema.fields.filter(({ name }) => getField(value, name) !== null);
  return `Struct{${present.map((field) => `${field.name}=${shown(field.schema, value[field.name])}`).join(',')}}`;
}

export const bytesConverter: ConverterPlugin = defineConverter({
  name: 'bytes',
  doc: 'Passes bytes through unchanged.',
  classNames: ['org.apache.kafka.connect.converters.ByteArrayConverter'],
  settings: {},
  ignored: ['schemas.enable', 'converter.type'],
  create: () => ({
    encode: (_topic, _schema, value = null) =>
      value === null || isBytes(value)
        ? value
        : mismatch(value, 'bytes (other data needs the converter string or json)'),
    // A sink may change the bytes that it gets. A retry and a dead letter need the stored ones.
    decode: (_topic, bytes) => ({ schema: bytesSchema, value: bytes && new Uint8Array(bytes) }),
  }),
});

const numberTypes = {
  int16: { className: 'Short', size: 2, read: 'readInt16BE', write: 'writeInt16BE' },
  int32: { className: 'Integer', size: 4, read: 'readInt32BE', write: 'writeInt32BE' },
  int64: { className: 'Long', size: 8, read: 'readBigInt64BE', write: undefined },
  float32: { className: 'Float', size: 4, read: 'readFloatBE', write: 'writeFloatBE' },
  float64: { className: 'Double', size: 8, read: 'readDoubleBE', write: 'writeDoubleBE' },
} as const;

const numberPresets = Object.fromEntries(
  Object.entries(numberTypes).map(([type, { className }]) => [
    `org.apache.kafka.connect.converters.${className}Converter`,
    { 'number.type': type },
  ]),
);

export const numberConverter: ConverterPlugin = defineConverter({
  name: 'number',
  doc: "One number in big-endian bytes, as Kafka's serializers write it.",
  classNames: Object.keys(numberPresets),
  presets: numberPresets,
  settings: {
    'number.type': {
      type: 'enum',
      allowed: ['int16', 'int32', 'int64', 'float32', 'float64'],
      default: 'int64',
      doc: 'The type of the number.',
    },
  },
  ignored: ['schemas.enable', 'converter.type'],
  create: ({ 'number.type': type }) => {
    const { size, read, write } = numberTypes[type];
    const schema: Schema = { type, optional: true };
    return {
      encode: (_topic, _schema, value = null) => {
        if (value === null) return null;
        const bytes = Buffer.allocUnsafe(size);
        const isFloat = type === 'float32' || type === 'float64';
        const number = !isFloat
          ? checkedInteger(value, type)
          : typeof value === 'number'
            ? value
            : mismatch(value, type);
        if (write === undefined) bytes.writeBigInt64BE(BigInt(number));
        else bytes[write](Number(number));
        return bytes;
      },
      decode: (_topic, bytes) => {
        if (bytes === null) return { schema, value: null };
        if (bytes.length !== size) throw new DataError(`expected the ${size} bytes of ${type}, found ${bytes.length}`);
        const value = bufferOf(bytes)[read]();
        return { schema, value: typeof value === 'bigint' ? narrowed(value) : value };
      },
    };
  },
});
