/** The entry to the three parsers. The code of a format is loaded with its first schema. */
import type { AvroSchema } from './avro/types.ts';
import type { JsonSchema } from './json/types.ts';
import { referencedLengthMax, referencesMax, schemaLengthMax } from './limits.ts';
import type { ProtobufSchema } from './protobuf/types.ts';
import type { ReferencedSchema, SchemaSource, SchemaType } from './schema.ts';
import { refuse, SchemaError } from './schema-error.ts';

export type ParsedSchema = AvroSchema | JsonSchema | ProtobufSchema;

type Parser = (text: string, references: readonly ReferencedSchema[], strict: boolean) => ParsedSchema;

const parsers: Record<SchemaType, () => Promise<Parser>> = {
  AVRO: async () => (await import('./avro/avro-schema.ts')).parseAvro,
  JSON: async () => (await import('./json/json-schema.ts')).parseJsonSchema,
  PROTOBUF: async () => (await import('./protobuf/protobuf-schema.ts')).parseProtobuf,
};

const loaded: Partial<Record<SchemaType, Parser>> = {};

/** Parses and validates a schema. Rejects with a `SchemaError`. */
export async function parseSchema<Type extends SchemaType>(
  source: SchemaSource & { readonly type: Type },
): Promise<Extract<ParsedSchema, { type: Type }>> {
  const { text, references = [], strict = false } = source;
  const length = references.reduce((sum, reference) => sum + reference.text.length, text.length);
  requireAtMost(text.length, schemaLengthMax, 'characters');
  requireAtMost(references.length, referencesMax, 'references');
  requireAtMost(length, referencedLengthMax, 'characters with its references');
  if (text.trim() === '') refuse('line 1, column 1', 'the schema is empty');
  const parse = (loaded[source.type] ??= await parsers[source.type]());
  const used = references.map(({ name, text }) => ({ name, text: withoutMark(text) }));
  return parse(withoutMark(text), used, strict) as Extract<ParsedSchema, { type: Type }>;
}

function requireAtMost(count: number, limit: number, unit: string): void {
  if (count > limit)
    throw new SchemaError('SCHEMA_TOO_COMPLEX', `the schema has ${count} ${unit}; at most ${limit} are allowed`);
}

/** Editors put a byte order mark in front of a file. */
const withoutMark = (text: string): string => (text.startsWith('\uFEFF') ? text.slice(1) : text);
