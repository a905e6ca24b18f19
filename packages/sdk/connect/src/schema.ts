/**
 * Kafka Connect's data model. A schema is a plain, immutable object. Converters and transforms cache by its identity, so
 * create it once and use the same object for all records of that shape.
 *
 * | type | value |
 * |---|---|
 * | `int8`, `int16`, `int32`, `float32`, `float64` | `number` |
 * | `int64` | `bigint`, or a `number` that is a safe integer |
 * | `boolean`, `string`, `bytes`, `array` | `boolean`, `string`, `Uint8Array`, array |
 * | `struct` | a plain object; a missing field is null |
 * | `map` | `Map` |
 *
 * A logical type has the value of its physical type, except that a decimal is its exact text: `'-12.30'`. Data without a
 * schema is what JSON has, and `bigint` and `Uint8Array`.
 */

export type PrimitiveType =
  'int8' | 'int16' | 'int32' | 'int64' | 'float32' | 'float64' | 'boolean' | 'string' | 'bytes';

/** The properties of all schemas. */
export interface SchemaBase {
  /** Whether the value may be null. */
  readonly optional?: boolean | undefined;
  /** The name of a struct or of a logical type. */
  readonly name?: string | undefined;
  readonly version?: number | undefined;
  readonly doc?: string | undefined;
  /** Describes the field. It never replaces a null. */
  readonly default?: unknown;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
}

export interface PrimitiveSchema extends SchemaBase {
  readonly type: PrimitiveType;
}

export interface ArraySchema extends SchemaBase {
  readonly type: 'array';
  readonly items: Schema;
}

export interface MapSchema extends SchemaBase {
  readonly type: 'map';
  readonly keys: Schema;
  readonly values: Schema;
}

export interface StructSchema extends SchemaBase {
  readonly type: 'struct';
  readonly fields: readonly Field[];
}

export interface Field {
  readonly name: string;
  readonly schema: Schema;
}

export type Schema = PrimitiveSchema | ArraySchema | MapSchema | StructSchema;

/** The value of a struct. */
export type Struct = Readonly<Record<string, unknown>>;

/** The schema of a key such as `1e3` or `1.10`. The JSON converter keeps its text, because as a number it would equal other keys. */
export const numberTextSchema: Schema = { type: 'string', name: 'ottla.NumberText' };

/** The names of Kafka Connect's logical types. */
export const logicalNames = {
  /** `bytes` with the parameter `scale`. The value is decimal text. */
  decimal: 'org.apache.kafka.connect.data.Decimal',
  /** `int32`: days since 1970. */
  date: 'org.apache.kafka.connect.data.Date',
  /** `int32`: milliseconds since midnight. */
  time: 'org.apache.kafka.connect.data.Time',
  /** `int64`: milliseconds since 1970. */
  timestamp: 'org.apache.kafka.connect.data.Timestamp',
} as const;

/** The schema of a decimal with `scale` digits after the point. */
export function decimalSchema(scale: number, base: SchemaBase = {}): PrimitiveSchema {
  const parameters = { scale: String(scale), ...base.parameters };
  return { version: 1, ...base, type: 'bytes', name: logicalNames.decimal, parameters };
}

/** Sets a field whose name comes from data. An assignment to `__proto__` would change the prototype instead. */
export function setField(struct: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== '__proto__') struct[name] = value;
  else Object.defineProperty(struct, name, { value, enumerable: true, writable: true, configurable: true });
}

/** Reads a field whose name comes from data. A missing field is null, also if it is named `constructor`. */
export function getField(struct: Struct, name: string): unknown {
  return Object.hasOwn(struct, name) ? (struct[name] ?? null) : null;
}

/** The schema of a field of a struct. Undefined if `schema` is no struct, or has no such field. */
export function fieldSchemaOf(schema: Schema | undefined, name: string): Schema | undefined {
  return schema?.type === 'struct' ? schema.fields.find((field) => field.name === name)?.schema : undefined;
}

/** A struct, or an object without a schema. */
export function isStruct(value: unknown): value is Struct {
  return (
    typeof value === 'object' &&
    value !== null &&
    !(Array.isArray(value) || value instanceof Uint8Array || value instanceof Map)
  );
}
