import type { StoredSchema, SubjectSettings, SubjectVersion } from '../state/registry.ts';

export type RegistryRecord = SchemaStored | VersionSet | VersionsDeleted | SubjectSettingsSet | RegistryReached;

/** Stores a schema under a new id. A record for its first version follows. */
export interface SchemaStored {
  readonly kind: 'schemaStored';
  readonly schema: StoredSchema;
}

/** Adds a version to a subject, or restores one that was deleted softly. */
export interface VersionSet extends SubjectVersion {
  readonly kind: 'versionSet';
  readonly subject: string;
  readonly revision: number;
}

/** Deletes versions. A permanent deletion also removes the schemas that no version uses afterwards. */
export interface VersionsDeleted {
  readonly kind: 'versionsDeleted';
  readonly subject: string;
  readonly versions: readonly number[];
  readonly permanent: boolean;
  readonly revision: number;
}

/** Replaces the config and the mode of a subject or of the registry. */
export interface SubjectSettingsSet {
  readonly kind: 'subjectSettingsSet';
  readonly subject: string;
  readonly settings: SubjectSettings;
  readonly revision: number;
}

/** The counters, because the schema with the highest id may be deleted. Only in snapshots. */
export interface RegistryReached {
  readonly kind: 'registryReached';
  readonly nextId: number;
  readonly revision: number;
}
