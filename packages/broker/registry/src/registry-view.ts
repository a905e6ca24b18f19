/**
 * The schema registry as one caller may see it. A subject is authorized before it is looked up, and lists omit what the
 * caller may not see. An id without a readable subject resembles an unknown one.
 */

import type { Admission } from '@ottla/admission';
import { type Caller, clusterResource, type Operation } from '@ottla/login';
import {
  latestVersion,
  RegistryCode,
  type RegistryState,
  referrersOf,
  type SchemaUse,
  type StoredSchema,
  type SubjectSettings,
  type SubjectVersion,
  schemasWith,
  settingsInEffect,
  subjectNotFound,
  subjectOf,
  usesOf,
  versionNotFound,
  wholeRegistry,
} from '@ottla/metadata-core';
import { errorOf, RegistryError } from './registry-error.ts';

/** Which versions count: those that are not deleted, all, or only those that are deleted softly. */
export type DeletedFilter = 'without' | 'with' | 'only';

export interface RegisteredSchema extends StoredSchema, SchemaUse {}

/** A list that may be long. It has undefined for each entry that it leaves out, so that its reader can pause after any amount of work. */
type Steps<Item> = IterableIterator<Item | undefined>;

/** All methods throw a `RegistryError`. */
export class RegistryView {
  readonly state: RegistryState;
  readonly #admission: Pick<Admission, 'permits' | 'refusal'>;
  readonly #caller: Caller;

  constructor(state: RegistryState, admission: Pick<Admission, 'permits' | 'refusal'>, caller: Caller) {
    this.state = state;
    this.#admission = admission;
    this.#caller = caller;
  }

  /** Requires a right on a subject, or on the cluster for `wholeRegistry`. */
  require(operation: Operation, subject: string): void {
    const resource = subject === wholeRegistry ? clusterResource : { kind: 'subject' as const, name: subject };
    const refusal = this.#admission.refusal(this.#caller, operation, resource);
    if (refusal !== undefined) throw new RegistryError(RegistryCode.forbidden, refusal.message);
  }

  *subjects(prefix: string, filter: DeletedFilter): Steps<string> {
    for (const [name, { versions }] of this.state.subjects.from(prefix)) {
      if (!name.startsWith(prefix)) return;
      const isLive = versions.some(({ deleted }) => !deleted);
      yield versions.length > 0 && passes({ deleted: !isLive }, filter) && this.#may('describe', name)
        ? name
        : undefined;
    }
  }

  *versions(subject: string, filter: DeletedFilter): Steps<SubjectVersion> {
    for (const entry of this.#requireVersions(subject, filter)) yield passes(entry, filter) ? entry : undefined;
  }

  /** The schemas of a subject. */
  *newestFirst(subject: string, filter: DeletedFilter): Steps<RegisteredSchema> {
    this.require('read', subject);
    const versions = this.#requireVersions(subject, filter);
    for (let index = versions.length - 1; index >= 0; index -= 1) {
      const entry = versions[index];
      yield entry !== undefined && passes(entry, filter) ? this.#withSchema(subject, entry) : undefined;
    }
  }

  version(subject: string, version: number, filter: DeletedFilter): RegisteredSchema {
    this.require('read', subject);
    const versions = subjectOf(this.state, subject).versions.filter((entry) => passes(entry, filter));
    if (versions.length === 0) throw errorOf(subjectNotFound(subject));
    const found = version === latestVersion ? versions.at(-1) : versions.find((entry) => entry.version === version);
    if (found === undefined) throw errorOf(versionNotFound(subject, version));
    return this.#withSchema(subject, found);
  }

  /** The schemas of a subject, the oldest first. The caller of this method has checked the right. */
  history(subject: string, filter: DeletedFilter): RegisteredSchema[] {
    const { versions } = subjectOf(this.state, subject);
    return versions.filter((entry) => passes(entry, filter)).map((entry) => this.#withSchema(subject, entry));
  }

  /** The versions of all readable subjects with this prefix. */
  *schemas(prefix: string, filter: DeletedFilter, latestOnly: boolean): Steps<RegisteredSchema> {
    for (const subject of this.subjects(prefix, filter)) {
      yield undefined;
      if (subject === undefined || !this.#may('read', subject)) continue;
      const { versions } = subjectOf(this.state, subject);
      for (const entry of latestOnly ? [versions.findLast((one) => passes(one, filter))] : versions)
        yield entry !== undefined && passes(entry, filter) ? this.#withSchema(subject, entry) : undefined;
    }
  }

  /** The schema with this id or GUID, as a version of `subject` if that has it, otherwise of any readable subject. */
  schema(idOrGuid: number | string, subject?: string): RegisteredSchema {
    for (const { id } of this.#schemasFor(idOrGuid)) {
      const [use] = this.#uses(id);
      const [preferred] = subject === undefined ? [] : this.#uses(id, `${subject}\0`);
      const found = preferred ?? use;
      if (found !== undefined) return this.#withSchema(found.subject, { ...found, id });
    }
    throw schemaNotFound(idOrGuid);
  }

  idsOf(guid: string): number[] {
    return this.#schemasFor(guid)
      .map(({ id }) => id)
      .filter((id) => this.#isVisible(id, 'with'));
  }

  *uses(id: number, filter: DeletedFilter): Steps<SchemaUse> {
    let isVisible = false;
    for (const use of usesOf(this.state, id)) {
      const isReadable = this.#may('read', use.subject);
      isVisible ||= isReadable;
      yield isReadable && passes(use, filter) ? use : undefined;
    }
    if (!isVisible) throw schemaNotFound(id);
  }

  /** The ids of the schemas that reference this version. */
  *referrers(subject: string, version: number, filter: DeletedFilter): Steps<number> {
    const found = this.version(subject, version, 'with');
    for (const id of referrersOf(this.state, subject, found.version))
      yield this.#isVisible(id, filter) ? id : undefined;
  }

  /** The values that are set on the subject itself, and those that apply to it. */
  settings(subject: string): { readonly own: SubjectSettings; readonly inEffect: SubjectSettings } {
    this.require('describeConfigs', subject);
    return { own: subjectOf(this.state, subject).settings, inEffect: settingsInEffect(this.state, subject) };
  }

  /** All versions of a subject, which must have one that counts. */
  #requireVersions(subject: string, filter: DeletedFilter): readonly SubjectVersion[] {
    this.require('describe', subject);
    const { versions } = subjectOf(this.state, subject);
    if (!versions.some(({ deleted }) => !deleted || filter !== 'without')) throw errorOf(subjectNotFound(subject));
    return versions;
  }

  #schemasFor(idOrGuid: number | string): StoredSchema[] {
    if (typeof idOrGuid === 'string') return schemasWith(this.state, 'guid', idOrGuid.toLowerCase());
    const schema = this.state.schemas.get(idOrGuid);
    return schema === undefined ? [] : [schema];
  }

  *#uses(id: number, prefix?: string): IterableIterator<SchemaUse> {
    for (const use of usesOf(this.state, id, prefix)) if (this.#may('read', use.subject)) yield use;
  }

  #isVisible(id: number, filter: DeletedFilter): boolean {
    for (const use of this.#uses(id)) if (passes(use, filter)) return true;
    return false;
  }

  #may(operation: Operation, name: string): boolean {
    return this.#admission.permits(this.#caller, operation, { kind: 'subject', name });
  }

  #withSchema(subject: string, { version, id, deleted }: SubjectVersion): RegisteredSchema {
    const schema = this.state.schemas.get(id);
    if (schema === undefined) throw schemaNotFound(id);
    return { ...schema, subject, version, deleted };
  }
}

function passes({ deleted }: { readonly deleted: boolean }, filter: DeletedFilter): boolean {
  return filter === 'with' || deleted === (filter === 'only');
}

function schemaNotFound(idOrGuid: number | string): RegistryError {
  return new RegistryError(RegistryCode.schemaNotFound, `Schema ${idOrGuid} not found.`);
}
