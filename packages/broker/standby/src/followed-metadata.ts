/** The metadata that a standby has in common with its primary. Brokers, replicas, sessions and the bucket belong to each site. */
import { type BackgroundPorts, backgroundStep, firstLife } from '@ottla/base';
import {
  decodeRecords,
  encodeRecord,
  isFollowedConfig,
  joinEncodedRecords,
  type MetadataImage,
  type MetadataRecord,
  type RegistryState,
  replayAll,
  resourceOfKey,
  type SubjectVersion,
  subjectOf,
  versionOf,
} from '@ottla/metadata-core';
import { pageBytesMax, recordsPerStep } from './limits.ts';

/**
 * The records that give `from` the followed metadata of `to`. Topics come without partitions. If one image is derived from the other, the
 * time depends only on their difference.
 */
export function* changesBetween(from: MetadataImage, to: MetadataImage): Generator<MetadataRecord> {
  const originOf = ({ cluster }: MetadataImage): string => cluster.originClusterId ?? cluster.clusterId;
  yield* ifChanged(originOf(from), originOf(to), (clusterId) => ({ kind: 'originSet', clusterId }));
  const topics = from.topics.changesTo(to.topics);
  const deletions = topics.flatMap(({ key: topicId, after }): MetadataRecord[] =>
    after === undefined ? [{ kind: 'topicDeleted', topicId }] : [],
  );
  yield* deletions;
  for (const { key: topicId, before, after } of topics) {
    if (after === undefined) continue;
    if (before === undefined) yield { kind: 'topicCreated', topicId, name: after.name };
    const first = firstLife(topicId);
    yield* ifChanged(before?.life ?? first, after.life ?? first, (life) => ({ kind: 'topicLifeSet', topicId, life }));
    yield* ifChanged(before?.restore, after.restore, (restore) => ({ kind: 'topicRestoreSet', topicId, ...restore }));
  }
  // A deletion takes the configs with it, also if a new topic of that name has the same ones.
  yield* configChanges(replayAll(from, deletions), to);
  yield* accessChanges(from, to);
  yield* keyChanges(from, to);
  yield* registryChanges(from.registry, to.registry);
  if (to.nextProducerId > from.nextProducerId) yield { kind: 'producerIdsReserved', nextProducerId: to.nextProducerId };
}

/** Encodes records into at least one page. */
export async function pagesOf(records: Iterable<MetadataRecord>, ports: BackgroundPorts): Promise<Uint8Array[]> {
  const pages: Uint8Array[] = [];
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for (const record of records) {
    if (bytes >= pageBytesMax) {
      pages.push(joinEncodedRecords(parts.splice(0)));
      bytes = 0;
    }
    const part = encodeRecord(record);
    parts.push(part);
    bytes += part.length;
    if (parts.length % recordsPerStep === 0 || bytes >= pageBytesMax) await backgroundStep(ports);
  }
  return [...pages, joinEncodedRecords(parts)];
}

export function withPage(image: MetadataImage, page: Uint8Array): MetadataImage {
  return replayAll(image, decodeRecords(page));
}

/** The record that sets `after`, unless that is missing or equal to `before`. */
export function ifChanged<Value>(
  before: Value | undefined,
  after: Value | undefined,
  recordOf: (value: Value) => MetadataRecord,
): MetadataRecord[] {
  if (after === undefined || after === before) return [];
  const record = recordOf(after);
  return before !== undefined && Buffer.compare(encodeRecord(recordOf(before)), encodeRecord(record)) === 0
    ? []
    : [record];
}

function* configChanges(from: MetadataImage, to: MetadataImage): Generator<MetadataRecord> {
  for (const { key, before, after } of from.configs.changesTo(to.configs)) {
    const resource = resourceOfKey(key);
    for (const name of changedNames(before, after))
      if (isFollowedConfig(resource, name)) yield { kind: 'configSet', resource, name, value: after?.get(name) };
  }
  for (const { before, after } of from.quotas.changesTo(to.quotas)) {
    const entity = (after ?? before)?.entity;
    if (entity === undefined) continue;
    for (const name of changedNames(before?.limits, after?.limits))
      yield { kind: 'quotaSet', entity, name, value: after?.limits.get(name) };
  }
}

function changedNames(
  before: ReadonlyMap<string, unknown> = new Map(),
  after: ReadonlyMap<string, unknown> = new Map(),
): string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name));
}

function* accessChanges(from: MetadataImage, to: MetadataImage): Generator<MetadataRecord> {
  for (const { before, after } of from.acls.changesTo(to.acls)) {
    if (after === undefined && before !== undefined) yield { kind: 'aclSet', acl: before, present: false };
    yield* ifChanged(before, after, (acl) => ({ kind: 'aclSet', acl, present: true }));
  }
  for (const { before, after } of from.credentials.changesTo(to.credentials)) {
    if (after === undefined && before !== undefined)
      yield { kind: 'credentialDeleted', user: before.user, mechanism: before.mechanism };
    yield* ifChanged(before, after, (credential) => ({ kind: 'credentialSet', credential }));
  }
}

/** The changes of coordination keys. Keys that belong to a session are left out, because no session moves to the other site. */
function* keyChanges(
  { coordination: from }: MetadataImage,
  { coordination: to }: MetadataImage,
): Generator<MetadataRecord> {
  const { revision } = to;
  for (const change of from.keys.changesTo(to.keys)) {
    const before = change.before?.session === undefined ? change.before : undefined;
    const after = change.after?.session === undefined ? change.after : undefined;
    if (after === undefined && before !== undefined) yield { kind: 'keyDeleted', path: before.path, revision };
    yield* ifChanged(before, after, (key) => ({ kind: 'keySet', key }));
  }
  if (revision > from.revision) yield { kind: 'revisionReached', revision };
}

/**
 * Deleting the last version that uses a schema deletes the schema. So all deletions come first, and each added version stores its schema.
 */
function* registryChanges(from: RegistryState, to: RegistryState): Generator<MetadataRecord> {
  const subjects = from.subjects
    .changesTo(to.subjects)
    .map(({ key }) => ({ before: subjectOf(from, key), after: subjectOf(to, key) }));
  const isKept = (old: SubjectVersion | undefined, next: SubjectVersion | undefined): boolean =>
    old !== undefined &&
    old.id === next?.id &&
    from.schemas.get(old.id)?.fingerprint === to.schemas.get(old.id)?.fingerprint;
  for (const { before, after } of subjects) {
    const versions = before.versions
      .filter((old) => !isKept(old, versionOf(after, old.version)))
      .map(({ version }) => version);
    if (versions.length > 0)
      yield { kind: 'versionsDeleted', subject: after.name, versions, permanent: true, revision: after.revision };
  }
  for (const { before, after } of subjects) {
    const { name: subject, revision } = after;
    for (const next of after.versions) {
      const old = versionOf(before, next.version);
      const schema = isKept(old, next) ? undefined : to.schemas.get(next.id);
      if (schema !== undefined) yield { kind: 'schemaStored', schema };
      if (schema !== undefined || old?.deleted !== next.deleted)
        yield { kind: 'versionSet', subject, ...next, revision };
    }
    yield* ifChanged(before.settings, after.settings, (settings) => ({
      kind: 'subjectSettingsSet',
      subject,
      settings,
      revision,
    }));
  }
  if (to.nextId > from.nextId || to.revision > from.revision)
    yield { kind: 'registryReached', nextId: to.nextId, revision: to.revision };
}
