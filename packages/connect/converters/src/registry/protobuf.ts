/**
 * Connect's schemas as Protobuf and back, with the types of Confluent's `ProtobufConverter`. The option `confluent.field_meta` keeps what
 * Protobuf cannot express. Lists and their items cannot be null or lists, so these are put into a box: a message with one field.
 */
import { type DescField, type DescMessage, getOption, ScalarType } from '@bufbuild/protobuf';
import {
  decimalFromBytes,
  decimalSchema,
  decimalToBytes,
  type Field,
  logicalNames,
  type PrimitiveType,
  type Schema,
  type Struct,
} from '@ottla/connect';
import type { ProtobufSchema } from '@ottla/schema-formats';
import { narrowed, scaleOf } from '../data.ts';
import { decimalScaleMax } from '../limits.ts';
import { dayMs } from '../transforms/date-format.ts';
import {
  type Convert,
  eachField,
  eachItem,
  entriesOf,
  entrySchemaOf,
  type Incoming,
  identifierOf,
  mapOfEntries,
  type Outgoing,
  orNull,
  same,
  Unmappable,
  unusedName,
} from './mapping.ts';

type Numbers = Readonly<Record<string, number | bigint>>;

const times = [
  {
    schema: { type: 'int64', name: logicalNames.timestamp, version: 1 },
    message: 'google.protobuf.Timestamp',
    write: (ms: number) => ({ seconds: Math.floor(ms / 1e3), nanos: (ms - Math.floor(ms / 1e3) * 1e3) * 1e6 }),
    read: ({ seconds, nanos }: Numbers) => Number(seconds) * 1e3 + Math.floor(Number(nanos) / 1e6),
  },
  {
    schema: { type: 'int32', name: logicalNames.date, version: 1 },
    message: 'google.type.Date',
    write: (days: number) => {
      const date = new Date(days * dayMs);
      return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() };
    },
    read: ({ year, month, day }: Numbers) =>
      new Date(0).setUTCFullYear(Number(year), Number(month) - 1, Number(day)) / dayMs,
  },
  {
    schema: { type: 'int32', name: logicalNames.time, version: 1 },
    message: 'google.type.TimeOfDay',
    write: (ms: number) => ({
      ...{ hours: Math.trunc(ms / 36e5), minutes: Math.trunc(ms / 6e4) % 60 },
      ...{ seconds: Math.trunc(ms / 1e3) % 60, nanos: (ms % 1e3) * 1e6 },
    }),
    read: ({ hours, minutes, seconds, nanos }: Numbers) =>
      Number(hours) * 36e5 + Number(minutes) * 6e4 + Number(seconds) * 1e3 + Math.trunc(Number(nanos) / 1e6),
  },
] as const;

const decimalMessage = 'confluent.type.Decimal';
const scalarNames: Partial<Record<string, string>> = {
  int8: 'int32',
  int16: 'int32',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
};

export function toProtobuf(schema: Schema): Outgoing {
  const imports = new Set<string>();
  const present = { ...schema, optional: false };
  const path = (schema.type === 'struct' ? (schema.name ?? 'ConnectDefault1') : 'ConnectDefault1')
    .split('.')
    .map(identifierOf);
  const { body, convert } = schema.type === 'struct' ? messageOf(schema.fields, imports) : boxOf(present, imports);
  const lines = [
    'syntax = "proto3";',
    ...(path.length > 1 ? [`package ${path.slice(0, -1).join('.')};`] : []),
    ...[...imports].map((name) => `import "${name.replaceAll('.', '/').toLowerCase()}.proto";`),
    `message ${path.at(-1) ?? ''} {\n${body}}`,
  ];
  return { text: lines.join('\n'), convert };
}

interface Message {
  readonly body: string;
  readonly convert: Convert;
}

/** The names and the nested messages of a message. */
interface Scope {
  readonly imports: Set<string>;
  readonly taken: Set<string>;
  readonly nested: Map<string, string>;
}

/** The type of a field or of its items. */
interface Used {
  readonly type: string;
  readonly convert: Convert;
  readonly params: Readonly<Record<string, string | undefined>>;
}

function boxOf(schema: Schema, imports: Set<string>): Message {
  const { body, convert } = messageOf([{ name: 'value', schema }], imports, true);
  return { body, convert: (value) => convert({ value }) };
}

function messageOf(fields: readonly Field[], imports: Set<string>, isBox = false): Message {
  const folded = new Set<string>();
  const names = fields.map(({ name }) =>
    unusedName(identifierOf(name), folded, (one) => one.replaceAll('_', '').toLowerCase()),
  );
  const scope = { imports, taken: new Set(names), nested: new Map<string, string>() };
  const members = fields.map(({ name: from, schema }, index) => {
    const name = names[index] ?? '';
    const { type, convert, params } = fieldTypeOf(schema, scope);
    const pairs = Object.entries({
      ...params,
      'connect.field': name === from ? undefined : from,
      'connect.box': isBox ? 'true' : undefined,
    })
      .filter(([, text]) => text !== undefined)
      .map(([key, text]) => `{key: ${JSON.stringify(key)}, value: ${JSON.stringify(text)}}`);
    if (pairs.length > 0) imports.add('confluent.meta');
    const option = pairs.length === 0 ? '' : ` [(confluent.field_meta) = {params: [${pairs.join(', ')}]}]`;
    const to = name.replace(/_+(.?)/g, (_text, letter: string) => letter.toUpperCase());
    return { from, to, convert, line: `${type} ${name} = ${index + 1}${option};\n` };
  });
  const nested = [...scope.nested].map(([body, name]) => `message ${name} {\n${body}}\n`);
  return { body: [...members.map(({ line }) => line), ...nested].join(''), convert: eachField(members) };
}

function nest({ body, convert }: Message, wanted: string, { nested, taken }: Scope): Used {
  const type = nested.get(body) ?? unusedName(wanted.charAt(0).toUpperCase() + wanted.slice(1), taken);
  nested.set(body, type);
  return { type, convert, params: {} };
}

function fieldTypeOf(schema: Schema, scope: Scope): Used {
  if (schema.type !== 'array' && schema.type !== 'map') {
    const used = singleTypeOf(schema, scope);
    return schema.optional === true && /^[a-z]/.test(used.type) ? { ...used, type: `optional ${used.type}` } : used;
  }
  if (schema.optional === true) return nest(boxOf({ ...schema, optional: false }, scope.imports), 'Box', scope);
  const items = schema.type === 'array' ? schema.items : entrySchemaOf(schema.keys, schema.values, 'Pair');
  const isBoxed = items.optional === true || items.type === 'array' || items.type === 'map';
  const { type, convert, params } = isBoxed
    ? nest(boxOf(items, scope.imports), 'Item', scope)
    : singleTypeOf(items, scope);
  const itemsOf = schema.type === 'array' ? eachItem(same) : entriesOf;
  return {
    type: `repeated ${type}`,
    convert: (value) => itemsOf(value).map(isBoxed ? convert : orNull(convert)),
    params: schema.type === 'map' ? { 'connect.type': 'map' } : params,
  };
}

function singleTypeOf(schema: Schema, scope: Scope): Used {
  const { type, name, version, parameters } = schema;
  const [scale, time] = [scaleOf(schema), times.find((one) => one.schema.name === name)];
  const imported = (message: string, convert: Convert): Used => {
    scope.imports.add(message);
    const { 'connect.decimal.precision': precision, ...others } = parameters ?? {};
    return { type: `.${message}`, convert, params: { ...others, precision } };
  };
  if (time !== undefined) return imported(time.message, (value) => time.write(Number(value)));
  if (scale !== undefined)
    return imported(decimalMessage, (text) => ({ value: decimalToBytes(String(text), scale), scale }));
  const params = {
    ...{ ...parameters, 'connect.name': name, 'connect.version': version?.toString() },
    'connect.type': type === 'int8' || type === 'int16' ? type : undefined,
  };
  if (type !== 'struct') return { type: scalarNames[type] ?? type, convert: same, params };
  const wanted = identifierOf(name?.split('.').at(-1) ?? 'ConnectDefault');
  return { ...nest(messageOf(schema.fields, scope.imports), wanted, scope), params };
}

type Params = Readonly<Record<string, string>>;

interface Reading {
  readonly paramsOf: (field: DescField) => Params;
  /** The messages around the current one. */
  readonly outer: readonly DescMessage[];
}

/** The number of `FieldPresence.EXPLICIT`. */
const explicitPresence = 1;

export function fromProtobuf({ registry }: ProtobufSchema, name = ''): Incoming {
  const [message, meta] = [registry.getMessage(name), registry.getExtension('confluent.field_meta')];
  if (message === undefined) throw new Unmappable();
  const paramsOf = (field: DescField): Params =>
    meta === undefined ? {} : ((getOption(field, meta) as { params?: Params }).params ?? {});
  return incomingMessage(message, {}, { paramsOf, outer: [] });
}

function incomingMessage(message: DescMessage, params: Params, { paramsOf, outer }: Reading): Incoming {
  const { typeName, fields: declared } = message;
  if (outer.includes(message)) throw new Unmappable();
  const time = times.find((one) => one.message === typeName);
  if (time !== undefined) return { schema: time.schema, convert: (value) => time.read(value as Numbers) };
  if (typeName === decimalMessage) return incomingDecimal(params);
  const fields = declared.map((field) => {
    const own = paramsOf(field);
    const { schema, convert } = incomingField(field, own, { paramsOf, outer: [...outer, message] });
    const presence: number = field.presence;
    const isNullable = presence === explicitPresence && field.fieldKind !== 'list' && field.fieldKind !== 'map';
    const to = own['connect.field'] ?? field.name;
    return { from: field.jsonName, to, convert, own, schema: isNullable ? { ...schema, optional: true } : schema };
  });
  const convert = eachField(fields);
  const [first] = fields;
  if (
    first?.own['connect.box'] === 'true' ||
    (first !== undefined && message.file.proto.name === 'google/protobuf/wrappers.proto')
  )
    return { schema: first.schema, convert: (box) => (convert(box) as Struct)[first.to] };
  const schema: Schema = {
    type: 'struct',
    name: typeName,
    fields: fields.map((one) => ({ name: one.to, schema: one.schema })),
  };
  return { schema: annotated(schema, params), convert };
}

function incomingField(field: DescField, params: Params, reading: Reading): Incoming {
  const item = field.message ? incomingMessage(field.message, params, reading) : incomingScalar(field.scalar, params);
  if (field.fieldKind === 'list' && params['connect.type'] === 'map') return mapOfEntries(item);
  if (field.fieldKind === 'list')
    return { schema: { type: 'array', items: item.schema }, convert: eachItem(item.convert) };
  if (field.fieldKind !== 'map') return item;
  const keys = incomingScalar(field.mapKey, {});
  // The codec has the keys as the names of properties.
  const keyOf = (name: string): unknown => {
    const { type } = keys.schema;
    return type === 'string' || type === 'bytes' ? name : type === 'boolean' ? name === 'true' : narrowed(BigInt(name));
  };
  return {
    schema: { type: 'map', keys: keys.schema, values: item.schema },
    convert: (map) => new Map(Object.entries(map as Struct).map(([key, value]) => [keyOf(key), item.convert(value)])),
  };
}

const scalarTypes = new Map<ScalarType, PrimitiveType>([
  [ScalarType.DOUBLE, 'float64'],
  [ScalarType.FLOAT, 'float32'],
  [ScalarType.BOOL, 'boolean'],
  [ScalarType.STRING, 'string'],
  [ScalarType.BYTES, 'bytes'],
  [ScalarType.INT32, 'int32'],
  [ScalarType.SINT32, 'int32'],
  [ScalarType.SFIXED32, 'int32'],
]);

/** Undefined stands for an enum. An unsigned integer of 64 bits is a decimal, because an int64 cannot hold it. */
function incomingScalar(scalar: ScalarType | undefined, params: Params): Incoming {
  if (scalar === undefined) return { schema: { type: 'string' }, convert: String };
  if (scalar === ScalarType.UINT64 || scalar === ScalarType.FIXED64)
    return { schema: decimalSchema(0), convert: String };
  const small = params['connect.type'];
  const type = small === 'int8' || small === 'int16' ? small : (scalarTypes.get(scalar) ?? 'int64');
  return {
    schema: annotated({ type }, params),
    convert: (value) => (typeof value === 'bigint' ? narrowed(value) : value),
  };
}

/** Without a scale in the schema, each value has its own, and the field is text. */
function incomingDecimal({ scale, precision }: Params): Incoming {
  const parameters = precision === undefined ? {} : { 'connect.decimal.precision': precision };
  return {
    schema: scale === undefined ? { type: 'string' } : decimalSchema(Number(scale), { parameters }),
    convert: (decimal) => {
      const { value, scale: own } = decimal as { value: Uint8Array; scale: number };
      if (Math.abs(own) > decimalScaleMax) throw new RangeError(`a decimal has the scale ${own}`);
      return decimalFromBytes(value, own);
    },
  };
}

function annotated(schema: Schema, params: Params): Schema {
  const { 'connect.name': name, 'connect.version': version } = params;
  const others = Object.entries(params).filter(([key]) => !/^connect\.(name|version|type|field|box)$/.test(key));
  return {
    ...schema,
    ...(name !== undefined && { name }),
    ...(version !== undefined && { version: Number(version) }),
    ...(others.length > 0 && { parameters: Object.fromEntries(others) }),
  };
}
