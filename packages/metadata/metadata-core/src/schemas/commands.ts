import type { SchemaContent, SubjectSettings } from '../state/registry.ts';

/** The error codes of Confluent's API. The first three digits are the HTTP status. */
export const RegistryCode = {
  forbidden: 40301,
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectDeleted: 40404,
  subjectNotDeleted: 40405,
  versionDeleted: 40406,
  versionNotDeleted: 40407,
  noConfig: 40408,
  noMode: 40409,
  incompatible: 40901,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidCompatibility: 42203,
  invalidMode: 42204,
  notPermitted: 42205,
  referenced: 42206,
  invalidSubject: 42208,
  tooLarge: 42209,
  invalidRules: 42210,
  busy: 42901,
  timedOut: 50002,
  noLeader: 50004,
} as const;
export type RegistryCode = (typeof RegistryCode)[keyof typeof RegistryCode];

/** Stands for the highest version of a subject. */
export const latestVersion = -1;

/** One change of a subject, or of the settings of `wholeRegistry`. */
export interface ChangeRegistry {
  readonly kind: 'changeRegistry';
  readonly subject: string;
  readonly change: RegistryChange;
}

export type RegistryChange =
  | AddVersion
  | { readonly kind: 'deleteVersion'; readonly version: number; readonly permanent: boolean }
  | { readonly kind: 'deleteSubject'; readonly permanent: boolean }
  /** New schemas get higher ids. An import can still use these. */
  | { readonly kind: 'reserveIds'; readonly highest: number }
  /** Sets the values that are present, and deletes those that `unset` names. */
  | { readonly kind: 'setConfig'; readonly config: SubjectConfig; readonly unset: readonly (keyof SubjectConfig)[] }
  | { readonly kind: 'setMode'; readonly mode: string | undefined; readonly force: boolean };

export type SubjectConfig = Omit<SubjectSettings, 'mode'>;

/** Adds a schema that its node has checked against the subjects in `read`. */
export interface AddVersion {
  readonly kind: 'addVersion';
  readonly schema: SchemaContent;
  /** Only in mode IMPORT. */
  readonly id: number | undefined;
  readonly version: number | undefined;
  /** The reply is `stale` if one of these subjects has another revision. */
  readonly read: readonly { readonly subject: string; readonly revision: number }[];
}

export type ChangeRegistryReply = RegistryChanged | RegistryRefusal | { readonly kind: 'stale' };

export interface RegistryChanged {
  readonly kind: 'changed';
  /** The added version, or the deleted ones. */
  readonly versions: readonly number[];
  /** The id and the GUID of the added version. */
  readonly id?: number;
  readonly guid?: string;
  /** After a change of the config or the mode. */
  readonly settings?: { readonly before: SubjectSettings; readonly after: SubjectSettings };
}

export interface RegistryRefusal {
  readonly kind: 'refused';
  readonly code: RegistryCode;
  readonly message: string;
}
