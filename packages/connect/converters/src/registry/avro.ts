/** Connect's schemas as Avro and back, with the properties of Confluent's `AvroConverter`. */
import {
  decimalFromBytes,
  decimalSchema,
  decimalToBytes,
  logicalNames,
  type PrimitiveType,
  type Schema,
  type Struct,
  type StructSchema,
} from '@ottla/connect';
import { type AvroSchema, stringifyExact } from '@ottla/schema-formats';
import { bufferOf, isBytes, isStruct, narrowed, scaleOf } from '../data.ts';
import { dayMs } from '../transforms/date-format.ts';
import {
  annotationsOf,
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

const namespace = 'io.confluent.connect.avro';
const precisionParameter = 'connect.decimal.precision';
/** The precision of a decimal that has none. */
const precisionDefault = 64;

const avroNames: Readonly<Record<PrimitiveType, string>> = {
  ...{ int32: 'int', int64: 'long', float32: 'float', float64: 'double' },
  ...{ boolean: 'boolean', string: 'string', bytes: 'bytes', int8: 'int', int16: 'int' },
};

const logicalTypes = new Map<string | undefined, string>([
  [logicalNames.date, 'date'],
  [logicalNames.time, 'time-millis'],
  [logicalNames.timestamp, 'timestamp-millis'],
]);

interface Written {
  readonly json: unknown;
  readonly convert: Convert;
}

/** The records of one schema so far, by their definition. Avro defines each name once. */
interface Records {
  readonly names: Set<string>;
  readonly known: Map<string, Written>;
}

export function toAvro(schema: Schema): Outgoing {
  const { json, convert } = presentType(schema, { names: new Set(), known: new Map() });
  return { text: stringifyExact(json), convert };
}

function typeOf(schema: Schema, records: Records): Written {
  const { json, convert } = presentType(schema, records);
  if (schema.optional !== true) return { json, convert };
  // A default has the first type of its union.
  return { json: defaultOf(schema) === undefined ? ['null', json] : [json, 'null'], convert };
}

/** The Avro type of a schema without its optionality, and the function that converts its values. */
function presentType(schema: Schema, records: Records): Written {
  const { type, name, version, doc, parameters } = schema;
  const annotations = {
    ...{ 'connect.doc': doc, 'connect.version': version, 'connect.parameters': parameters },
    ...{ 'connect.default': defaultOf(schema), 'connect.name': name },
  };
  if (type === 'struct') return recordOf(schema, annotations, records);
  if (type === 'array') {
    const items = typeOf(schema.items, records);
    return { json: { type, items: items.json, ...annotations }, convert: eachItem(items.convert) };
  }
  if (type === 'map' && schema.keys.type === 'string' && schema.keys.optional !== true) {
    const { json: values, convert } = typeOf(schema.values, records);
    const entryOf = ({ key, value }: Struct): [string, unknown] => [String(key), orNull(convert)(value)];
    return {
      json: { type, values, ...annotations },
      convert: (map) => Object.fromEntries(entriesOf(map).map(entryOf)),
    };
  }
  if (type === 'map') {
    const entry = typeOf(entrySchemaOf(schema.keys, schema.values, `${namespace}.MapEntry`), records);
    return {
      json: { type: 'array', items: entry.json, ...annotations },
      convert: (map) => entriesOf(map).map(entry.convert),
    };
  }
  const scale = scaleOf(schema);
  const json = {
    ...{
      type: avroNames[type],
      ...annotations,
      'connect.type': type === 'int8' || type === 'int16' ? type : undefined,
    },
    logicalType: logicalTypes.get(name),
  };
  if (scale === undefined)
    return {
      json: Object.values(json).filter((one) => one !== undefined).length > 1 ? json : json.type,
      convert: same,
    };
  // Avro's decimals have no negative scale.
  if (scale < 0) return { json, convert: (text) => decimalToBytes(String(text), scale) };
  const precision = Math.max(Number(parameters?.[precisionParameter]) || precisionDefault, scale);
  return { json: { ...json, scale, precision, logicalType: 'decimal' }, convert: same };
}

function recordOf(schema: StructSchema, annotations: object, records: Records): Written {
  const definition = stringifyExact([annotations, schema.fields]);
  const known = records.known.get(definition);
  if (known !== undefined) return known;
  const path = (schema.name ?? `${namespace}.ConnectDefault`).split('.').map(identifierOf);
  const fullName = unusedName(path.join('.'), records.names);
  const taken = new Set<string>();
  const fields = schema.fields.map(({ name, schema: type }) => {
    const { json, convert } = typeOf(type, records);
    const to = unusedName(identifierOf(name), taken);
    const fallback = defaultOf(type) ?? (type.optional === true ? null : undefined);
    return {
      from: name,
      to,
      convert,
      json: { name: to, type: json, default: fallback, 'connect.field': to === name ? undefined : name },
    };
  });
  const convert = eachField(fields);
  records.known.set(definition, { json: fullName, convert });
  const names = { name: fullName.split('.').at(-1), namespace: path.slice(0, -1).join('.') || undefined };
  return { json: { type: 'record', ...names, fields: fields.map(({ json }) => json), ...annotations }, convert };
}

/** Only defaults of primitive types are kept. */
function defaultOf(schema: Schema): unknown {
  const scale = scaleOf(schema);
  const value =
    typeof schema.default === 'string' && scale !== undefined ? decimalToBytes(schema.default, scale) : schema.default;
  if (isBytes(value)) return bufferOf(value).toString('latin1');
  return typeof value === 'object' || (typeof value === 'number' && !Number.isFinite(value)) ? undefined : value;
}

type AvroType = AvroSchema['root'];
type Single = Exclude<AvroType, { kind: 'union' }>;

/** Avro's logical types that Connect lacks get Debezium's names, which sinks know. */
const connectNames = new Map<unknown, string | undefined>([
  ...[...logicalTypes].map(
    ([name, logical]) => [`${logical.startsWith('timestamp') ? 'long' : 'int'} ${logical}`, name] as const,
  ),
  ['long time-micros', 'io.debezium.time.MicroTime'],
  ['long timestamp-micros', 'io.debezium.time.MicroTimestamp'],
  ['long timestamp-nanos', 'io.debezium.time.NanoTimestamp'],
  ['string uuid', 'io.debezium.data.Uuid'],
]);

export const fromAvro = ({ root }: AvroSchema): Incoming => incomingOf(root, []);

/** `outer` has the records around the type. */
function incomingOf(type: AvroType, outer: readonly AvroType[]): Incoming {
  if (type.kind === 'union') return unionOf(type.branches, outer);
  const { schema, convert } = shapeOf(type, outer);
  const annotations = annotationsOf(propertyOf(type, 'connect.name'), (key) => propertyOf(type, key));
  const annotated = { ...schema, ...annotations };
  const scale = scaleOf(annotated);
  if (scale === undefined) return { schema: annotated, convert };
  return { schema: annotated, convert: (value) => (isBytes(value) ? decimalFromBytes(value, scale) : value) };
}

function shapeOf(type: Single, outer: readonly AvroType[]): Incoming {
  switch (type.kind) {
    case 'null':
    case 'enum':
      return { schema: { type: 'string', optional: type.kind === 'null' }, convert: same };
    case 'array': {
      const items = incomingOf(type.items, outer);
      const isEntry = type.items.kind === 'record' && type.items.name.startsWith(`${namespace}.MapEntry`);
      if (isEntry || propertyOf(type.items, 'connect.internal.type') === 'MapEntry') return mapOfEntries(items);
      return { schema: { type: 'array', items: items.schema }, convert: eachItem(items.convert) };
    }
    case 'map': {
      const { schema: values, convert } = incomingOf(type.values, outer);
      return {
        schema: { type: 'map', keys: { type: 'string' }, values },
        convert: (map) => new Map(Object.entries(map as Struct).map(([key, value]) => [key, orNull(convert)(value)])),
      };
    }
    case 'record':
      return structOf(type, outer);
    default:
      return primitiveOf(type);
  }
}

function structOf(type: Extract<AvroType, { kind: 'record' }>, outer: readonly AvroType[]): Incoming {
  if (outer.includes(type)) throw new Unmappable();
  const fields = type.fields.map((field) => {
    const original = field.properties.get('connect.field');
    const { schema, convert } = incomingOf(field.type, [...outer, type]);
    const fallback = plainOf(field.default);
    const isPlain =
      typeof fallback !== 'object' && fallback !== undefined && schema.type !== 'bytes' && schema.type !== 'struct';
    const to = typeof original === 'string' ? original : field.name;
    return { from: field.name, to, convert, schema: isPlain ? { ...schema, default: fallback } : schema };
  });
  const name = type.name.startsWith(`${namespace}.ConnectDefault`) ? undefined : type.name;
  const schema: Schema = { type: 'struct', name, fields: fields.map((one) => ({ name: one.to, schema: one.schema })) };
  return { schema, convert: eachField(fields) };
}

function primitiveOf(type: Single): Incoming {
  const logical = propertyOf(type, 'logicalType');
  if (logical === 'decimal' && (type.kind === 'bytes' || type.kind === 'fixed')) {
    const parameters = { [precisionParameter]: String(Number(propertyOf(type, 'precision'))) };
    return { schema: decimalSchema(Number(propertyOf(type, 'scale') ?? 0), { parameters }), convert: same };
  }
  const small = propertyOf(type, 'connect.type');
  const [wide = 'bytes'] = Object.entries(avroNames).find(([, kind]) => kind === type.kind) ?? [];
  const name = connectNames.get(`${type.kind} ${String(logical)}`);
  const schema: Schema = {
    type: wide === 'int32' && (small === 'int8' || small === 'int16') ? small : (wide as PrimitiveType),
    ...(name !== undefined && { name, version: 1 }),
  };
  const daysOf: Convert = (day) => (typeof day === 'string' ? Date.parse(`${day}T00:00:00Z`) / dayMs : day);
  const integerOf: Convert = (value) => (typeof value === 'bigint' ? narrowed(value) : Number(value));
  return { schema, convert: name === logicalNames.date ? daysOf : wide === 'int64' ? integerOf : same };
}

/** A union of several types is a struct with one optional field for each. */
function unionOf(all: readonly AvroType[], outer: readonly AvroType[]): Incoming {
  const optional = all.some(({ kind }) => kind === 'null');
  const branches = all
    .filter(({ kind }) => kind !== 'null')
    .map((type) => ({ ...incomingOf(type, outer), type, label: 'name' in type ? type.name : type.kind }));
  const [only] = branches;
  if (only !== undefined && branches.length === 1)
    return { schema: { ...only.schema, optional }, convert: only.convert };
  const taken = new Set<string>();
  const fields = branches.map((one) => ({
    ...one,
    name: unusedName(one.label.split('.').at(-1) ?? '', taken),
    kind: kindOf(one.type),
  }));
  // The codec names the branch only if the kind of a value does not show it.
  const isWrapped = new Set(fields.map(({ kind }) => kind)).size < fields.length;
  const convert: Convert = (value) => {
    const [label, inner] = isWrapped ? (Object.entries(value as Struct)[0] ?? []) : [undefined, value];
    const kind = isBytes(value)
      ? 'bytes'
      : value instanceof Date
        ? 'Date'
        : Array.isArray(value)
          ? 'array'
          : typeof value;
    const found = fields.find((one) => (isWrapped ? one.label === label : one.kind === kind));
    if (found === undefined) throw new RangeError('a time in a union is out of range');
    return Object.fromEntries(fields.map((one) => [one.name, one === found ? one.convert(inner) : null]));
  };
  const members = fields.map(({ name, schema }) => ({ name, schema: { ...schema, optional: true } }));
  return { schema: { type: 'struct', name: `${namespace}.Union`, optional, fields: members }, convert };
}

function kindOf(type: AvroType): string {
  const described = `${type.kind} ${String(propertyOf(type, 'logicalType'))}`;
  if (described === 'long timestamp-millis') return 'Date';
  if (['int date', 'bytes decimal', 'fixed decimal'].includes(described)) return 'string';
  const kinds: Partial<Record<string, string>> = {
    ...{ int: 'number', float: 'number', double: 'number', long: 'bigint' },
    ...{ enum: 'string', fixed: 'bytes', map: 'object', record: 'object' },
  };
  return kinds[type.kind] ?? type.kind;
}

const propertyOf = (type: AvroType, key: string): unknown =>
  type.kind === 'union' ? undefined : plainOf(type.properties.get(key));

/** The parser of schemas keeps objects as maps, and numbers as text. */
function plainOf(json: unknown): unknown {
  if (json instanceof Map)
    return Object.fromEntries([...(json as Map<string, unknown>)].map(([key, value]) => [key, plainOf(value)]));
  if (!isStruct(json)) return json;
  const text = String(json['text']);
  return /^-?\d+$/.test(text) ? narrowed(BigInt(text)) : Number(text);
}
