/** Applies the records of the schema registry, and converts its state to records. */
import { schemaEntryBytes } from '../limits.ts';
import type { RecordOf } from '../record.ts';
import type { RegistryRecord } from '../records/schemas.ts';
import {
  indexKeys,
  type RegistryState,
  type SchemaContent,
  type StoredSchema,
  type Subject,
  subjectOf,
  useKey,
  usesOf,
} from '../state/registry.ts';

export function replayRegistry(registry: RegistryState, record: RegistryRecord): RegistryState {
  switch (record.kind) {
    case 'schemaStored':
      return withSchema(registry, record.schema);
    case 'versionSet':
      return withVersion(registry, record);
    case 'versionsDeleted':
      return withoutVersions(registry, record);
    case 'subjectSettingsSet': {
      const { settings, revision } = record;
      return withSubject(registry, { ...subjectOf(registry, record.subject), settings, revision });
    }
    case 'registryReached':
      return {
        ...registry,
        nextId: Math.max(registry.nextId, record.nextId),
        revision: Math.max(registry.revision, record.revision),
      };
  }
}

/** The records that rebuild the state. An unused registry has none, so that older versions can read the snapshot. */
export function* registryRecords(registry: RegistryState): IterableIterator<RegistryRecord> {
  for (const schema of registry.schemas.values()) yield { kind: 'schemaStored', schema };
  for (const { name: subject, versions, settings, revision } of registry.subjects.values()) {
    for (const version of versions) yield { kind: 'versionSet', subject, ...version, revision };
    if (hasValues(settings)) yield { kind: 'subjectSettingsSet', subject, settings, revision };
  }
  if (registry.revision > 0) yield { kind: 'registryReached', nextId: registry.nextId, revision: registry.revision };
}

function withSchema(registry: RegistryState, schema: StoredSchema): RegistryState {
  if (registry.schemas.has(schema.id)) return registry;
  return {
    ...registry,
    schemas: registry.schemas.set(schema.id, schema),
    index: indexKeys(schema).reduce((index, key) => index.set(key, schema.id), registry.index),
    nextId: Math.max(registry.nextId, schema.id + 1),
    bytes: registry.bytes + schemaBytes(schema),
  };
}

/** Inserts a version in order, or updates its `deleted` flag. Ignored if the schema is unknown, or the version has another schema. */
function withVersion(registry: RegistryState, record: RecordOf<'versionSet'>): RegistryState {
  const { subject: name, version, id, deleted, revision } = record;
  const subject = subjectOf(registry, name);
  let at = subject.versions.length;
  while ((subject.versions[at - 1]?.version ?? -1) >= version) at -= 1;
  const replaced = subject.versions[at]?.version === version ? subject.versions[at] : undefined;
  if (!registry.schemas.has(id) || (replaced !== undefined && replaced.id !== id)) return registry;
  const versions = subject.versions.slice();
  versions.splice(at, replaced === undefined ? 0 : 1, { version, id, deleted });
  const uses = registry.uses.set(useKey(id, name, version), { subject: name, version, deleted });
  return withSubject({ ...registry, uses }, { ...subject, versions, revision });
}

/** A soft deletion only marks the versions. A permanent one removes them, and the schemas that no other version uses. */
function withoutVersions(registry: RegistryState, record: RecordOf<'versionsDeleted'>): RegistryState {
  const { subject: name, permanent, revision } = record;
  const subject = subjectOf(registry, name);
  const named = new Set(record.versions);
  let next = registry;
  for (const { version, id } of subject.versions) {
    if (!named.has(version)) continue;
    const key = useKey(id, name, version);
    if (permanent) next = withoutUnused({ ...next, uses: next.uses.delete(key) }, id);
    else next = { ...next, uses: next.uses.set(key, { subject: name, version, deleted: true }) };
  }
  const versions = permanent
    ? subject.versions.filter(({ version }) => !named.has(version))
    : subject.versions.map((entry) => (named.has(entry.version) ? { ...entry, deleted: true } : entry));
  return withSubject(next, { ...subject, versions, revision });
}

function withoutUnused(registry: RegistryState, id: number): RegistryState {
  const schema = registry.schemas.get(id);
  const [use] = usesOf(registry, id);
  if (schema === undefined || use !== undefined) return registry;
  return {
    ...registry,
    schemas: registry.schemas.delete(id),
    index: indexKeys(schema).reduce((index, key) => index.delete(key), registry.index),
    bytes: registry.bytes - schemaBytes(schema),
  };
}

function withSubject(registry: RegistryState, subject: Subject): RegistryState {
  const { subjects } = registry;
  const bytes = subjectBytes(subject);
  return {
    ...registry,
    subjects: bytes === 0 ? subjects.delete(subject.name) : subjects.set(subject.name, subject),
    revision: Math.max(registry.revision, subject.revision),
    bytes: registry.bytes + bytes - subjectBytes(subjectOf(registry, subject.name)),
  };
}

function schemaBytes({ text, metadata, references }: SchemaContent): number {
  let bytes = 2 * schemaEntryBytes + text.length + metadata.length;
  for (const { name, subject } of references) bytes += schemaEntryBytes + name.length + 2 * subject.length;
  return bytes;
}

/** 0 for a subject that has nothing to store. */
function subjectBytes({ name, versions, settings }: Subject): number {
  return (versions.length + (hasValues(settings) ? 1 : 0)) * (schemaEntryBytes + name.length);
}

function hasValues(settings: object): boolean {
  return Object.values(settings).some((value) => value !== undefined);
}
