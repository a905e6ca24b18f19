import type { ParsedSchema } from '../parse-schema.ts';

/** TypeScript source that exports the type of the decoded values as `name`, which must be an identifier. */
export async function typeScriptOf(schema: ParsedSchema, name: string): Promise<string> {
  switch (schema.type) {
    case 'AVRO':
      return (await import('./avro.ts')).avroTypeScript(schema.root, name);
    case 'JSON':
      return (await import('./json.ts')).jsonTypeScript(schema.root, name);
    case 'PROTOBUF':
      return (await import('./protobuf.ts')).protobufTypeScript(schema.file, name);
  }
}
