/** The check for a change of the schema registry from another node. */
import type {
  AddVersion,
  ChangeRegistry,
  RegistryChange,
  SchemaContent,
  SchemaReference,
  SubjectConfig,
} from '@ottla/metadata-core';
import { type Check, fields, flag, integer, kinds, list, maybe, one, text } from './check.ts';

const schema = fields<SchemaContent>({
  type: text,
  text,
  references: list(fields<SchemaReference>({ name: text, subject: text, version: integer })),
  metadata: text,
  fingerprint: text,
  normalFingerprint: text,
  guid: text,
});

const change = kinds<RegistryChange>({
  addVersion: fields<AddVersion>({
    kind: one('addVersion'),
    schema,
    id: maybe(integer),
    version: maybe(integer),
    read: list(fields<AddVersion['read'][number]>({ subject: text, revision: integer })),
  }),
  deleteVersion: fields({ kind: one('deleteVersion'), version: integer, permanent: flag }),
  deleteSubject: fields({ kind: one('deleteSubject'), permanent: flag }),
  setConfig: fields({
    kind: one('setConfig'),
    config: fields<SubjectConfig>({
      compatibility: maybe(text),
      compatibilityPolicy: maybe(text),
      normalize: maybe(flag),
      validateNewSchemas: maybe(flag),
    }),
    unset: list(one('compatibility', 'compatibilityPolicy', 'normalize', 'validateNewSchemas')),
  }),
  reserveIds: fields({ kind: one('reserveIds'), highest: integer }),
  setMode: fields({ kind: one('setMode'), mode: maybe(text), force: flag }),
});

export const changeRegistry: Check<ChangeRegistry> = fields<ChangeRegistry>({
  kind: one('changeRegistry'),
  subject: text,
  change,
});
