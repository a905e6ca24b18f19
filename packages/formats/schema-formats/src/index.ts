/** Avro, JSON Schema and Protobuf: parsing, canonical forms, compatibility and codecs. */
export type { AvroSchema } from './avro/types.ts';
export {
  type CompatibilityLevel,
  type CompatibilityProblem,
  checkCompatibility,
  compatibilityLevels,
} from './compatibility.ts';
export { diffSchemas, type SchemaDifference } from './diff.ts';
export type { JsonSchema } from './json/types.ts';
export { referencesMax, schemaLengthMax } from './limits.ts';
export { type ParsedSchema, parseSchema } from './parse-schema.ts';
export type { ProtobufSchema } from './protobuf/types.ts';
export {
  type CompatibilityPolicy,
  type ReferencedSchema,
  type SchemaSource,
  type SchemaType,
  schemaTypes,
} from './schema.ts';
export { SchemaError } from './schema-error.ts';
