/** The jobs of the threads for schemas. Only those threads load this module. */
import { createHash } from 'node:crypto';
import type { TaskTools } from '@ottla/base';
import type { ResolvedSchema, SchemaJobs } from '@ottla/broker';
import {
  type CompatibilityLevel,
  type CompatibilityPolicy,
  checkCompatibility,
  loadCodecs,
  type ParsedSchema,
  parseSchema,
  SchemaError,
  type SchemaType,
} from '@ottla/schema-formats';
import { decodeValues, encodeValue } from './convert-values.ts';
import type { SchemaTaskInput, SchemaTaskOutput } from './schema-task.ts';
import { validateBatch } from './validate-batch.ts';

type Input<Kind extends keyof SchemaJobs> = SchemaJobs[Kind]['input'];
type Result<Kind extends keyof SchemaJobs> = Promise<SchemaJobs[Kind]['result']>;

/** Loads the code of all formats, so that the time limit of a job does not include that. */
export async function loadSchemaJobs(): Promise<typeof runJob> {
  const samples = { AVRO: '"int"', JSON: '{}', PROTOBUF: 'syntax = "proto3"; message A {}' };
  await Promise.allSettled(
    Object.entries(samples).map(([type, text]) =>
      parse({ type, text, references: [] }).then((schema) => loadCodecs(schema)),
    ),
  );
  return runJob;
}

async function runJob({ kind, input, batch }: SchemaTaskInput, tools: TaskTools): Promise<SchemaTaskOutput> {
  const jobs: { readonly [Kind in keyof SchemaJobs]: (input: Input<Kind>) => Result<Kind> } = {
    identify,
    compare,
    format: async ({ schema, format }) => (await parse(schema)).formatted(format),
    decode: decodeValues,
    encode: encodeValue,
    validate: (job) => validateBatch(job, batch ?? new Uint8Array(0), tools),
  };
  try {
    const result = await jobs[kind](JSON.parse(new TextDecoder().decode(input)) as never);
    return { result: JSON.stringify(result), refusal: undefined, isTooLarge: false };
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    return { result: '', refusal: `Invalid schema: ${error.message}`, isTooLarge: error.code === 'SCHEMA_TOO_COMPLEX' };
  }
}

function parse({ type, text, references }: ResolvedSchema, strict = false): Promise<ParsedSchema> {
  return parseSchema({ type: type as SchemaType, text, references, strict });
}

async function identify(job: Input<'identify'>): Result<'identify'> {
  const { schema, references, metadata, normalize, isImport } = job;
  const parsed = await parse(schema);
  const normalized = parsed.normalized();
  const text = normalize ? normalized : parsed.text;
  const sorted = references.map(({ name, subject, version }) => JSON.stringify([name, subject, version])).sort();
  const fingerprintOf = (form: string): string =>
    asUuid(
      createHash('sha256')
        .update(JSON.stringify([schema.type, form, sorted]))
        .digest('hex'),
    );
  return {
    type: schema.type,
    text,
    references,
    metadata,
    fingerprint: fingerprintOf(text),
    normalFingerprint: fingerprintOf(normalized),
    guid: guidOf(isImport ? schema.text : text, job),
    wasSerialized: parsed.type === 'PROTOBUF' && !parsed.countsMapEntries && /^[\w+/=\s-]+$/.test(schema.text),
  };
}

interface Metadata {
  readonly tags?: Record<string, string[]>;
  readonly properties?: Record<string, string>;
  readonly sensitive?: string[];
}

/** The MD5 sum of the parts that Confluent's registry sums, so that records with a GUID stay readable after an import. */
function guidOf(text: string, { references, metadata }: Input<'identify'>): string {
  const hash = createHash('md5').update(text);
  for (const { name, subject, version } of references)
    hash.update(name).update(subject).update(version.toString(16).padStart(8, '0'), 'hex');
  if (metadata !== '') {
    const { tags = {}, properties = {}, sensitive = [] } = JSON.parse(metadata) as Metadata;
    const entries = [tags, properties].flatMap((part) =>
      Object.entries<string | string[]>(part).sort(([a], [b]) => (a < b ? -1 : 1)),
    );
    hash.update(Uint8Array.of(1)).update([...entries.flat(2), ...sensitive].join(''));
  }
  return asUuid(hash.digest('hex'));
}

function asUuid(digits: string): string {
  return digits.slice(0, 32).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** A subject whose latest version breaks the rules for new schemas, as imported ones may, could otherwise never evolve. */
async function parseNew({ schema, earlier, validateNewSchemas }: Input<'compare'>): Promise<ParsedSchema> {
  try {
    return await parse(schema, validateNewSchemas !== false);
  } catch (error) {
    if (!(error instanceof SchemaError) || validateNewSchemas === false) throw error;
    const parsed = await parse(schema);
    const latest = validateNewSchemas === true ? undefined : earlier.at(-1);
    if (latest !== undefined && (await parse(latest, true).catch(() => undefined)) === undefined) return parsed;
    throw new SchemaError(
      error.code,
      `${error.message}; to accept it as it is, set the subject's validateNewSchemas to false`,
    );
  }
}

async function compare(job: Input<'compare'>): Result<'compare'> {
  const { earlier, level, policy } = job;
  const parsed = await parseNew(job);
  if (level === 'NONE') return [];
  // One earlier version at a time, the newest first, so that a long history needs little memory.
  for (const [index, old] of [...earlier.entries()].reverse()) {
    const versions = [await parse(old)];
    const problems = checkCompatibility(parsed, versions, level as CompatibilityLevel, policy as CompatibilityPolicy);
    if (problems.length > 0) return problems.map(({ message }) => ({ earlier: index, message }));
  }
  return [];
}
