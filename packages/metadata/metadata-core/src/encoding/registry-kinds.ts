/** The formats of the records of the schema registry. The rules are in record-kinds.ts. */
import type { RegistryRecord } from '../records/schemas.ts';
import { FieldWriter } from './fields.ts';
import type { RecordFormats } from './record-format.ts';

export const registryFormats: RecordFormats<RegistryRecord['kind']> = {
  schemaStored: {
    number: 40,
    write({ schema }, fields) {
      fields.number(1, schema.id).text(2, schema.type).text(3, schema.text).text(4, schema.metadata);
      fields.text(5, schema.fingerprint).text(6, schema.normalFingerprint).text(7, schema.guid);
      for (const { name, subject, version } of schema.references)
        fields.nested(8, new FieldWriter().text(1, name).text(2, subject).number(3, version));
    },
    read: (fields) => ({
      kind: 'schemaStored',
      schema: {
        id: fields.number(1),
        type: fields.text(2),
        text: fields.text(3),
        metadata: fields.text(4),
        fingerprint: fields.text(5),
        normalFingerprint: fields.text(6),
        guid: fields.text(7),
        references: fields
          .nested(8)
          .map((one) => ({ name: one.text(1), subject: one.text(2), version: one.number(3) })),
      },
    }),
  },
  versionSet: {
    number: 41,
    write({ subject, version, id, deleted, revision }, fields) {
      fields.text(1, subject).number(2, revision).number(3, version).number(4, id).flag(5, deleted);
    },
    read: (fields) => ({
      kind: 'versionSet',
      subject: fields.text(1),
      revision: fields.number(2),
      version: fields.number(3),
      id: fields.number(4),
      deleted: fields.flag(5),
    }),
  },
  versionsDeleted: {
    number: 42,
    write({ subject, versions, permanent, revision }, fields) {
      fields.text(1, subject).number(2, revision).numbers(3, versions).flag(4, permanent);
    },
    read: (fields) => ({
      kind: 'versionsDeleted',
      subject: fields.text(1),
      revision: fields.number(2),
      versions: fields.numbers(3),
      permanent: fields.flag(4),
    }),
  },
  subjectSettingsSet: {
    number: 43,
    write({ subject, settings, revision }, fields) {
      fields.text(1, subject).number(2, revision).optionalText(3, settings.mode);
      fields.optionalText(4, settings.compatibility).optionalText(5, settings.compatibilityPolicy);
      fields.orNone(6, settings.normalize === undefined ? -1 : Number(settings.normalize));
      fields.orNone(7, settings.validateNewSchemas === undefined ? -1 : Number(settings.validateNewSchemas));
    },
    read: (fields) => ({
      kind: 'subjectSettingsSet',
      subject: fields.text(1),
      revision: fields.number(2),
      settings: {
        mode: fields.optionalText(3),
        compatibility: fields.optionalText(4),
        compatibilityPolicy: fields.optionalText(5),
        normalize: fields.orNone(6) < 0 ? undefined : fields.orNone(6) === 1,
        validateNewSchemas: fields.orNone(7) < 0 ? undefined : fields.orNone(7) === 1,
      },
    }),
  },
  registryReached: {
    number: 44,
    write: (record, fields) => void fields.number(1, record.nextId).number(2, record.revision),
    read: (fields) => ({ kind: 'registryReached', nextId: fields.number(1), revision: fields.number(2) }),
  },
};
