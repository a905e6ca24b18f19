/** Avro, JSON Schema and Protobuf: parsing, canonical forms, compatibility and codecs. */
export type { AvroSchema } from './avro/types.ts';
export { type Codec, CodecError } from './codecs/codec.ts';
export { createEarlyEncoder, type EarlyEncoder, finishWithBytes } from './codecs/early-encoder.ts';
export { exactNumberOf, parseExact, refuseLossy, stringifyExact } from './codecs/exact-json.ts';
export { type Frame, frameBytes, readFrame, schemaHeaderNames } from './codecs/framing.ts';
export { type CodecOptions, type Codecs, loadCodecs, type MessageCodec } from './codecs/load-codecs.ts';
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
export { typeScriptOf } from './typescript/type-script-of.ts';
