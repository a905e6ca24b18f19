/**
 * The metadata records of the schema registry. Registering a new schema under `orders-value` writes `schemaStored`, which gives it an id,
 * and `versionSet`, which makes that id the subject's next version. `state/registry.ts` explains the fields of a schema.
 *
 * `revision` counts the changes of the whole registry. A subject keeps the revision of its last change, so a registration is detected as
 * stale if the subject has changed since its compatibility check.
 */
import * as check from '../checks.ts';
import {
  converted,
  type Field,
  type FieldTable,
  flag,
  number,
  numberOrNone,
  numbers,
  type RecordIn,
  recordKind,
  repeated,
  struct,
  text,
  textOrUndefined,
} from '../encoding/fields.ts';
import type { SchemaContent, SchemaReference, StoredSchema, SubjectSettings } from '../state/registry.ts';

const contentFields: FieldTable<SchemaContent> = {
  type: text(2),
  text: text(3),
  metadata: text(4),
  fingerprint: text(5),
  normalFingerprint: text(6),
  guid: text(7),
  references: repeated(8, struct<SchemaReference>({ name: text(1), subject: text(2), version: number(3) })),
};

export const schemaContent = struct<SchemaContent>(contentFields);

export const registryKinds = {
  /** Stores a schema under a new id. A record for its first version follows. */
  schemaStored: recordKind(40, { schema: struct<StoredSchema>({ id: number(1), ...contentFields }) }),

  /** Adds a version to a subject, or restores one that was deleted softly. */
  versionSet: recordKind(41, {
    subject: text(1),
    revision: number(2),
    version: number(3),
    id: number(4),
    /** Whether it was deleted softly. Its id can still be read. A snapshot stores deleted versions in this way. */
    deleted: flag(5),
  }),

  /** Deletes versions. A permanent deletion also removes the schemas that no version uses afterwards. */
  versionsDeleted: recordKind(42, { subject: text(1), revision: number(2), versions: numbers(3), permanent: flag(4) }),

  /** Replaces the config and the mode of a subject, or of the registry if `subject` is empty. */
  subjectSettingsSet: recordKind(43, {
    subject: text(1),
    revision: number(2),
    settings: struct<SubjectSettings>({
      mode: textOrUndefined(3),
      compatibility: textOrUndefined(4),
      compatibilityPolicy: textOrUndefined(5),
      normalize: flagOrUndefined(6),
      validateNewSchemas: flagOrUndefined(7),
    }),
  }),

  /** Sets the counters, to skip ids or in a snapshot. If schema 7 was deleted permanently, the next id must still be 8. */
  registryReached: recordKind(44, { nextId: number(1), revision: number(2) }),
};

export type RegistryRecord = RecordIn<typeof registryKinds>;

/** False differs from undefined here: it overrides the setting of the registry. */
function flagOrUndefined(tag: number): Field<boolean | undefined> {
  return converted(check.orUndefined(check.flag()), numberOrNone(tag), {
    store: (value) => (value === undefined ? -1 : Number(value)),
    load: (raw) => (raw < 0 ? undefined : raw === 1),
  });
}
