/** The serializers of the three formats. The type argument is the type of the values; `ottla schema types` generates it. */
import { InvalidOptionError, shown } from '@ottla/client-core';
import { type SchemaType, stringifyExact } from '@ottla/schema-formats';
import { SchemaSerde } from './schema-serde.ts';
import { checkSerdeOptions, type OwnSchemaOptions, type RegisteredSchemaOptions } from './serde-options.ts';

/** Writes with this Avro schema, given as text or as its JSON value, and reads each record in the shape of this schema. */
export function avro<Value = unknown>(schema: string | object, options: OwnSchemaOptions = {}): SchemaSerde<Value> {
  // A bare `string` or `long` is a schema too.
  return own('AVRO', typeof schema === 'string' && /^\w+$/.test(schema) ? `"${schema}"` : schema, options, 'avro');
}

/** Writes and reads JSON, and checks each value against this JSON Schema. */
export function jsonSchema<Value = unknown>(
  schema: string | object,
  options: OwnSchemaOptions = {},
): SchemaSerde<Value> {
  return own('JSON', schema, options, 'jsonSchema');
}

/** Writes a message of this `.proto` text, and reads each message with its definition in this text. */
export function protobuf<Value = unknown>(schema: string, options: OwnSchemaOptions = {}): SchemaSerde<Value> {
  return own('PROTOBUF', schema, options, 'protobuf');
}

/** Uses the schema from the registry, in any format. It never registers a schema. */
export function fromRegistry<Value = unknown>(options: RegisteredSchemaOptions = {}): SchemaSerde<Value> {
  checkSerdeOptions(options, 'fromRegistry');
  return new SchemaSerde(undefined, options);
}

function own<Value>(type: SchemaType, schema: unknown, options: OwnSchemaOptions, call: string): SchemaSerde<Value> {
  checkSerdeOptions(options, call);
  const isJson = type !== 'PROTOBUF' && typeof schema === 'object' && schema !== null;
  const text = ArrayBuffer.isView(schema)
    ? new TextDecoder().decode(schema as Uint8Array)
    : isJson
      ? stringifyExact(schema)
      : schema;
  if (typeof text !== 'string')
    throw new InvalidOptionError(`the schema of ${call}() is ${shown(schema)}; it must be its text`);
  return new SchemaSerde({ type, schema: text.replace(/^\uFEFF/, ''), references: options.references }, options);
}
