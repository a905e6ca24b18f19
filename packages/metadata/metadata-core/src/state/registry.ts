/** The state of the schema registry, and its queries. A schema is opaque text here: no plan and no replay parses one. */
import { OrderedMap } from '../collections/ordered-map.ts';
import { PersistentMap } from '../collections/persistent-map.ts';
import { valuesWithPrefix } from './coordination-state.ts';

/** One version of another subject, under the name by which a schema imports it. */
export interface SchemaReference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** A schema as the node that received it has checked it. */
export interface SchemaContent {
  /** AVRO, JSON or PROTOBUF. */
  readonly type: string;
  readonly text: string;
  readonly references: readonly SchemaReference[];
  /** Tags and properties as JSON with sorted keys; empty if there are none. */
  readonly metadata: string;
  /** A hash of type, text and references, in the form of a UUID. */
  readonly fingerprint: string;
  /** The same for the normalized text. */
  readonly normalFingerprint: string;
  readonly guid: string;
}

/** The content of an id never changes while a version uses it. */
export interface StoredSchema extends SchemaContent {
  readonly id: number;
}

export interface SubjectVersion {
  readonly version: number;
  readonly id: number;
  /** Whether it was deleted softly. Its id can still be read. */
  readonly deleted: boolean;
}

/** The config and the mode of a subject. An absent value is that of the registry. */
export interface SubjectSettings {
  readonly compatibility?: string | undefined;
  readonly compatibilityPolicy?: string | undefined;
  readonly normalize?: boolean | undefined;
  readonly validateNewSchemas?: boolean | undefined;
  readonly mode?: string | undefined;
}

export interface Subject {
  readonly name: string;
  /** In ascending order. */
  readonly versions: readonly SubjectVersion[];
  readonly settings: SubjectSettings;
  /** The revision of the registry at its last change; 0 for a subject without versions and settings. */
  readonly revision: number;
}

export interface RegistryState {
  readonly schemas: PersistentMap<number, StoredSchema>;
  /** The subject `wholeRegistry` has the settings of the registry. */
  readonly subjects: OrderedMap<Subject>;
  /** Ids by fingerprint, by GUID, and by the versions that they reference. The keys are those of `indexKeys`. */
  readonly index: OrderedMap<number>;
  /** The versions that use each id, by `useKey`. */
  readonly uses: OrderedMap<SchemaUse>;
  /** Above every id that was ever stored. */
  readonly nextId: number;
  readonly revision: number;
  /** The estimated memory of all schemas and subjects. */
  readonly bytes: number;
}

/** One version that has a schema. */
export interface SchemaUse {
  readonly subject: string;
  readonly version: number;
  readonly deleted: boolean;
}

export const emptyRegistry: RegistryState = Object.freeze({
  schemas: PersistentMap.empty<number, StoredSchema>(),
  subjects: OrderedMap.empty<Subject>(),
  index: OrderedMap.empty<number>(),
  uses: OrderedMap.empty<SchemaUse>(),
  nextId: 1,
  revision: 0,
  bytes: 0,
});

/** The name under which the settings of the registry are stored. No subject can have it. */
export const wholeRegistry = '';

/** The subject of this name; one without versions if it does not exist. */
export function subjectOf(registry: RegistryState, name: string): Subject {
  return registry.subjects.get(name) ?? { name, versions: [], settings: {}, revision: 0 };
}

/** One version of a subject, found by a binary search. */
export function versionOf({ versions }: Subject, version: number): SubjectVersion | undefined {
  let low = 0;
  for (let high = versions.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((versions[middle]?.version ?? 0) < version) low = middle + 1;
    else high = middle;
  }
  return versions[low]?.version === version ? versions[low] : undefined;
}

/** The settings of a subject, completed with those of the registry and the defaults. */
export function settingsInEffect(
  registry: RegistryState,
  name: string,
): SubjectSettings & { readonly compatibility: string; readonly mode: string } {
  const own = subjectOf(registry, name).settings;
  const common = subjectOf(registry, wholeRegistry).settings;
  return {
    compatibility: own.compatibility ?? common.compatibility ?? 'BACKWARD',
    compatibilityPolicy: own.compatibilityPolicy ?? common.compatibilityPolicy,
    normalize: own.normalize ?? common.normalize,
    validateNewSchemas: own.validateNewSchemas ?? common.validateNewSchemas,
    mode: common.mode === 'READONLY_OVERRIDE' ? common.mode : (own.mode ?? common.mode ?? 'READWRITE'),
  };
}

/** The schemas with this fingerprint or GUID, by ascending id. */
export function schemasWith(registry: RegistryState, what: 'fingerprint' | 'guid', value: string): StoredSchema[] {
  return [...valuesWithPrefix(registry.index, `${what[0] ?? ''}${value}\0`)].flatMap(
    (id) => registry.schemas.get(id) ?? [],
  );
}

/** The ids of the schemas that reference this version, in ascending order. */
export function referrersOf(registry: RegistryState, subject: string, version: number): Iterable<number> {
  return valuesWithPrefix(registry.index, `r${subject}\0${version}\0`);
}

/** The versions that have this id, in the subjects whose names begin with `prefix`. */
export function usesOf(registry: RegistryState, id: number, prefix = ''): Iterable<SchemaUse> {
  return valuesWithPrefix(registry.uses, `${id}\0${prefix}`);
}

/** The parts of a key are separated by a character that no subject contains. */
export function useKey(id: number, subject: string, version: number): string {
  return `${id}\0${subject}\0${sortable(version)}`;
}

export function indexKeys({ id, fingerprint, guid, references }: StoredSchema): string[] {
  const referenced = references.map(({ subject, version }) => `r${subject}\0${version}`);
  return [`f${fingerprint}`, `g${guid}`, ...referenced].map((key) => `${key}\0${sortable(id)}`);
}

function sortable(value: number): string {
  return value.toString(16).padStart(8, '0');
}
