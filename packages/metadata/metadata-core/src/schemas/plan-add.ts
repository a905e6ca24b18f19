/** Plans a new version of a subject. */
import type { MetadataImage } from '../image.ts';
import { schemaIdMax, schemaIdsPerGeneration, versionsPerSubjectMax } from '../limits.ts';
import type { RegistryRecord } from '../records/schemas.ts';
import {
  type RegistryState,
  referrersOf,
  type SchemaContent,
  type StoredSchema,
  type Subject,
  schemasWith,
  subjectOf,
  versionOf,
} from '../state/registry.ts';
import { type AddVersion, type ChangeRegistryReply, RegistryCode, type RegistryRefusal } from './commands.ts';
import { modeProblem, registryRefusal } from './refusals.ts';

/**
 * Assigns the id and the version, unless the request gives them. The reply is `stale` if a subject has changed since the caller read it.
 */
export function planAddVersion(
  image: MetadataImage,
  subject: Subject,
  change: AddVersion,
): { readonly records: readonly RegistryRecord[]; readonly reply: ChangeRegistryReply } | RegistryRefusal {
  const { registry } = image;
  if (change.read.some((read) => subjectOf(registry, read.subject).revision !== read.revision))
    return { records: [], reply: { kind: 'stale' } };
  const schema = storedAs(image, change);
  const { id, guid } = schema;
  const next = (subject.versions.at(-1)?.version ?? 0) + 1;
  const version = change.version ?? next;
  const problem =
    modeProblem(registry, subject.name, change.id !== undefined) ??
    idProblem(registry, schema) ??
    versionProblem(subject, { version, id }, change.id === undefined ? next : version);
  if (problem !== undefined) return problem;
  const revision = registry.revision + 1;
  const records: RegistryRecord[] = registry.schemas.has(id) ? [] : [{ kind: 'schemaStored', schema }];
  records.push({ kind: 'versionSet', subject: subject.name, version, id, deleted: false, revision });
  // As in Confluent's registry, the new version replaces the deleted ones with the same schema.
  const versions = subject.versions
    .filter((old) => old.deleted && old.id === id && old.version < version)
    .map((old) => old.version)
    .filter((old) => [...referrersOf(registry, subject.name, old)].length === 0);
  if (versions.length > 0)
    records.push({ kind: 'versionsDeleted', subject: subject.name, versions, permanent: true, revision });
  return { records, reply: { kind: 'changed', versions: [version], id, guid } };
}

/** An equal schema has the same id in all subjects. */
function storedAs({ registry, generation }: MetadataImage, { schema, id }: AddVersion): StoredSchema {
  const equal = schemasWith(registry, 'fingerprint', schema.fingerprint).find(
    (stored) => isSame(stored, schema) && (id === undefined || id === stored.id),
  );
  if (equal !== undefined) return equal;
  // A restored backup lacks the ids that were assigned after it, but records may still contain them.
  const generations = Math.floor(schemaIdMax / schemaIdsPerGeneration);
  const chosen = id ?? Math.max(registry.nextId, (generation.number % generations) * schemaIdsPerGeneration + 1);
  const isFree = (guid: string): boolean => schemasWith(registry, 'guid', guid).every((other) => isSame(other, schema));
  // Confluent's GUID ignores the format, so {"type":"string"} would have the same one in Avro and in JSON Schema.
  const spare = `${schema.fingerprint.slice(0, -8)}${chosen.toString(16).padStart(8, '0')}`;
  return { ...schema, id: chosen, guid: isFree(schema.guid) ? schema.guid : spare };
}

function isSame(one: SchemaContent, other: SchemaContent): boolean {
  return one.fingerprint === other.fingerprint && one.metadata === other.metadata;
}

function idProblem(registry: RegistryState, schema: StoredSchema): RegistryRefusal | undefined {
  const { id } = schema;
  if (id < 0 || id > schemaIdMax)
    return registryRefusal(RegistryCode.notPermitted, `The id of a schema is from 0 to ${schemaIdMax}, not ${id}.`);
  const stored = registry.schemas.get(id);
  if (stored === undefined || isSame(stored, schema)) return undefined;
  const message = `Id ${id} belongs to another schema. An import cannot replace it, because records may use it.`;
  return registryRefusal(RegistryCode.notPermitted, message);
}

function versionProblem(
  subject: Subject,
  { version, id }: { readonly version: number; readonly id: number },
  expected: number,
): RegistryRefusal | undefined {
  const { name, versions } = subject;
  if (version < 1 || version > schemaIdMax)
    return registryRefusal(RegistryCode.invalidVersion, `A version is from 1 to ${schemaIdMax}, not ${version}.`);
  if (version !== expected)
    return registryRefusal(RegistryCode.invalidSchema, `The next version of '${name}' is ${expected}, not ${version}.`);
  const taken = versionOf(subject, version);
  if (taken !== undefined && taken.id !== id) {
    const message = `Version ${version} of '${name}' has the schema with id ${taken.id}; delete it permanently first.`;
    return registryRefusal(RegistryCode.notPermitted, message);
  }
  if (taken !== undefined || versions.length < versionsPerSubjectMax) return undefined;
  const message = `Subject '${name}' has ${versionsPerSubjectMax} versions, which is the limit; delete some permanently.`;
  return registryRefusal(RegistryCode.notPermitted, message);
}
