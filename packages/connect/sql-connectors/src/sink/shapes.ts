/** Finds the key and the row in a record, with or without schemas and with or without Debezium's envelope. */

import {
  DataError,
  type Field,
  fieldSchemaOf,
  isStruct,
  type Schema,
  type SinkRecord,
  type Struct,
  type StructSchema,
} from '@ottla/connect';
import { cachedShapesMax, recentShapesMax } from '../limits.ts';
import { formerKeyHeader } from '../values/structs.ts';
import { numberSchema } from './kinds.ts';

/** Stands for a null without a schema. It says nothing about the type of a new column. */
export const unknownSchema: Schema = { type: 'string', optional: true };

export interface Content {
  /** Debezium's `op`; `d` also for a tombstone, and empty for a plain row. */
  readonly op: string;
  /** For a delete, the old row if the record has one. */
  readonly row: Struct | null;
  readonly schema: StructSchema | undefined;
  readonly source: Struct | undefined;
}

const inferred = new Map<string, StructSchema>();
/** The latest inferred schemas. They are tried first, because most keys and rows have the shape of a recent one. */
const recent: StructSchema[] = [];
const plain = {
  bigint: { type: 'int64' },
  string: { type: 'string' },
  boolean: { type: 'boolean' },
  bytes: { type: 'bytes' },
  array: { type: 'array', items: unknownSchema },
  object: { type: 'struct', fields: [] },
} as const;
const tombstone: Content = { op: 'd', row: null, schema: undefined, source: undefined };

export function contentOf({ value, valueSchema }: SinkRecord): Content {
  if (value === null || value === undefined) return tombstone;
  if (!isStruct(value))
    throw new DataError(
      'The value has no fields. Use a converter that reads them, such as json, or the transform hoist-field.',
    );
  const { op, source } = value;
  if (typeof op !== 'string' || !isStruct(source) || !('after' in value || 'before' in value))
    return { op: '', row: value, schema: schemaOf(value, valueSchema), source: undefined };
  const part = op === 'd' ? 'before' : 'after';
  const row = value[part];
  if (!isStruct(row)) return { op, row: null, schema: undefined, source };
  return { op, row, schema: schemaOf(row, fieldSchemaOf(valueSchema, part)), source };
}

/** The value of `formerKeyHeader`, if the record has it. */
export function formerKeyOf({ headers }: SinkRecord): unknown {
  return headers?.find(({ name }) => name === formerKeyHeader)?.value;
}

/** The declared schema, or else an inferred one. Rows with the same names and types get the same inferred object. */
export function schemaOf(row: Struct, declared: Schema | undefined): StructSchema {
  if (declared?.type === 'struct') return declared;
  for (const schema of recent) if (hasShape(row, schema)) return schema;
  const schema = interned(Object.keys(row).map((name) => ({ name, schema: schemaOfValue(row[name] ?? null) })));
  if (recent.unshift(schema) > recentShapesMax) recent.pop();
  return schema;
}

function hasShape(row: Struct, { fields }: StructSchema): boolean {
  let index = 0;
  for (const name in row) {
    const field = fields[index++];
    if (field?.name !== name || field.schema !== schemaOfValue(row[name] ?? null)) return false;
  }
  return index === fields.length;
}

/** The schema of a key that is a single value. */
export function singleKeySchema(name: string, key: unknown, declared: Schema | undefined): StructSchema {
  return interned([{ name, schema: declared ?? schemaOfValue(key) }]);
}

function interned(fields: readonly Field[]): StructSchema {
  let shape = '';
  for (const { name, schema } of fields)
    shape += `${name.length}:${name}${schema === unknownSchema ? '' : schema.type}${schema.name ?? ''},`;
  let schema = inferred.get(shape);
  if (schema === undefined) {
    if (inferred.size >= cachedShapesMax) inferred.clear();
    schema = { type: 'struct', fields };
    inferred.set(shape, schema);
  }
  return schema;
}

function schemaOfValue(value: unknown): Schema {
  if (value === null) return unknownSchema;
  if (typeof value === 'number') return numberSchema;
  if (typeof value === 'string') return plain.string;
  if (typeof value === 'boolean') return plain.boolean;
  if (typeof value === 'bigint') return plain.bigint;
  return Array.isArray(value) ? plain.array : value instanceof Uint8Array ? plain.bytes : plain.object;
}
