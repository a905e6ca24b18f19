/** Reads subjects with their schemas, and orders the schemas by their references. */
import { messageOf } from '@ottla/base';
import { subjectNameProblem } from '@ottla/metadata-core';
import { compatibilityLevels, type SchemaType, schemaTypes } from '@ottla/schema-formats';
import type { RegistryConfig } from '@ottla/schemas';
import type { ClusterFile, WantedReference, WantedRegistry, WantedSchema, WantedSubject } from '../model.ts';
import type { Field } from './field.ts';

const configKeys = ['compatibility', 'compatibilityPolicy', 'normalize', 'validateNewSchemas'] as const;
const schemaKeys = ['file', 'schema', 'type', 'references', 'metadata', 'version'] as const;
const versionMax = 2 ** 31 - 1;

type Fields<Keys extends readonly string[]> = Partial<Record<Keys[number], Field>>;
type ReadText = (path: string) => Promise<string>;

/** A schema whose references are not resolved yet. */
interface Draft {
  readonly field: Field;
  readonly content: Omit<WantedSchema, 'references'>;
  /** Its number for references within the file. Version 3 of an export may become version 1 in another registry. */
  readonly version: number | undefined;
  readonly references: readonly Field[];
}

export function readRegistry(field: Field): WantedRegistry {
  return { line: field.line, config: readConfig(field.fields('the registry', configKeys)) };
}

export async function readSchemas(
  entries: readonly Field[],
  readText: ReadText,
): Promise<Pick<ClusterFile, 'subjects' | 'schemas'>> {
  const subjects: WantedSubject[] = [];
  const drafts = new Map<string, Draft[]>();
  for (const field of entries) {
    const { name, line } = field;
    field.refuse(subjectNameProblem(name)?.message);
    const fields = field.fields('a subject', [...schemaKeys, 'versions', ...configKeys]);
    const config = readConfig(fields);
    const own: Draft[] = [];
    for (const item of fields.versions?.items() ?? [])
      own.push(await readDraft(name, item, item.fields('a version', schemaKeys), readText));
    if (schemaKeys.some((key) => key in fields)) {
      fields.versions?.refuse('a subject has either one schema or "versions"; move its other keys into the list');
      own.push(await readDraft(name, field, fields, readText));
    }
    if (own.length + Object.keys(config).length === 0) field.refuse('a subject needs a "file" or a "schema"');
    subjects.push({ name, line, config });
    drafts.set(name, own);
  }
  return { subjects, schemas: sortByReferences(drafts) };
}

function readConfig({
  compatibility,
  compatibilityPolicy,
  normalize,
  validateNewSchemas,
}: Fields<typeof configKeys>): RegistryConfig {
  return {
    ...(compatibility && { compatibility: compatibility.word(compatibilityLevels) }),
    ...(compatibilityPolicy && { compatibilityPolicy: compatibilityPolicy.word(['STRICT', 'LENIENT']) }),
    ...(normalize && { normalize: normalize.flag() }),
    ...(validateNewSchemas && { validateNewSchemas: validateNewSchemas.flag() }),
  };
}

async function readDraft(
  subject: string,
  field: Field,
  fields: Fields<typeof schemaKeys>,
  readText: ReadText,
): Promise<Draft> {
  const { file, schema } = fields;
  if ((file === undefined) === (schema === undefined)) field.refuse('give either "file" or "schema"');
  const type = fields.type?.word(schemaTypes) ?? typeOfPath(file?.text() ?? '');
  if (type === undefined) (fields.type ?? field).refuse(`add "type" with one of ${schemaTypes.join(', ')}`);
  let text = schema?.kind === 'scalar' ? schema.text() : schema?.json();
  try {
    if (file !== undefined) text = await readText(file.text());
  } catch (error) {
    file?.refuse(messageOf(error));
  }
  if (fields.metadata?.kind !== 'map') fields.metadata?.refuse('metadata must be a map');
  const metadata: unknown = fields.metadata && JSON.parse(fields.metadata.json());
  return {
    field,
    content: { subject, line: (file ?? schema ?? field).line, type: type ?? 'AVRO', schema: text ?? '', metadata },
    version: fields.version?.count(versionMax),
    references: fields.references?.items() ?? [],
  };
}

/** `.json` is in use for both Avro and JSON Schema. */
function typeOfPath(path: string): SchemaType | undefined {
  if (/\.avsc$/i.test(path)) return 'AVRO';
  return /\.proto$/i.test(path) ? 'PROTOBUF' : undefined;
}

function sortByReferences(drafts: ReadonlyMap<string, readonly Draft[]>): WantedSchema[] {
  const begun = new Set<Draft>();
  const finished = new Map<Draft, WantedSchema>();

  function visit(draft: Draft): WantedSchema | undefined {
    if (!begun.has(draft)) {
      begun.add(draft);
      const siblings = drafts.get(draft.content.subject) ?? [];
      const previous = siblings[siblings.indexOf(draft) - 1];
      if (previous !== undefined) visit(previous);
      finished.set(draft, { ...draft.content, references: draft.references.map(resolve) });
    }
    if (!finished.has(draft)) draft.field.refuse('the references of this schema lead back to it; remove one');
    return finished.get(draft);
  }

  function resolve(field: Field): WantedReference {
    const fields = field.fields('a reference', ['subject', 'name', 'version']);
    if (fields.subject === undefined) field.refuse('a reference needs a subject');
    const subject = fields.subject?.text() ?? '';
    const version = fields.version?.count(versionMax);
    const draft = drafts.get(subject)?.findLast((one) => version === undefined || one.version === version);
    return { name: fields.name?.text() ?? subject, subject, target: (draft && visit(draft)) ?? version ?? 'latest' };
  }

  for (const draft of [...drafts.values()].flat()) visit(draft);
  return [...finished.values()];
}
