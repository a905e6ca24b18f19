/** The schema that a command line names: a file with its references, or a version of a subject. */
import { existsSync } from 'node:fs';
import { type ParsedSchema, SchemaError, type SchemaType } from '@ottla/schema-formats';
import type { Schema, SchemaReference, SchemaRegistry } from '@ottla/schemas';
import { homePath } from '../input/home-path.ts';
import { hasSchemaEnding, readSchemaFile } from '../input/schema-file.ts';
import { UsageError } from '../usage-error.ts';

export interface SchemaFileFlags {
  readonly type?: string;
  readonly reference?: readonly string[];
}

/** Whether an argument that may be a subject is a file. */
export const isSchemaFile = (text: string): boolean =>
  hasSchemaEnding(text) || (/[./\\]/.test(text) && existsSync(text));

/** Reads and parses the file, so that a mistake is reported with its name and line. */
export async function schemaOfFile(
  registry: SchemaRegistry,
  path: string,
  flags: SchemaFileFlags,
): Promise<Schema & { readonly parsed: ParsedSchema }> {
  const read = await readSchemaFile(
    homePath('the schema file', path),
    flags.type?.toUpperCase() as SchemaType | undefined,
  );
  const references: SchemaReference[] = [];
  for (const text of flags.reference ?? []) references.push(await referenceOf(registry, text));
  try {
    return { ...read, references, parsed: await registry.parse({ ...read, references }) };
  } catch (error) {
    throw error instanceof SchemaError
      ? new SchemaError(error.code, `${path} (${read.type}): ${error.message}`)
      : error;
  }
}

/** `name=subject`, `name=subject:version`, or a subject that is also the name. */
async function referenceOf(registry: SchemaRegistry, text: string): Promise<SchemaReference> {
  const [, name, rest = ''] = /^(?:([^=]+)=)?(.+)$/s.exec(text) ?? [];
  if (rest === '') throw new UsageError('--reference is empty; write it as name=subject or name=subject:version');
  const { subject, version } = subjectAndVersion(rest);
  return { name: name ?? subject, subject, version: version ?? (await registry.version(subject)).version };
}

/** `orders-value` or `orders-value:3`. */
export function subjectAndVersion(text: string): { subject: string; version: number | undefined } {
  const [, subject, version] = /^(.+):(\d+|latest)$/s.exec(text) ?? [];
  return {
    subject: subject ?? text,
    version: version === undefined || version === 'latest' ? undefined : Number(version),
  };
}
