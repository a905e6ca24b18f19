/**
 * Applies records of the metadata log to an image, the immutable metadata at one position. This runs on every node, so it uses neither a
 * clock nor random numbers. It cannot fail: a record that does not fit the image is ignored. Plans never create such a record.
 */
import { unreachable } from '@ottla/base';
import type { MetadataImage } from './image.ts';
import type { MetadataRecord, RecordOf } from './record.ts';
import {
  replayEpochsReserved,
  replayRegistered,
  replayRenewed,
  replayResumed,
  replaySuspended,
  replayUnregistered,
} from './replay/brokers.ts';
import { replayCluster, replayFeatureLevel, replayProducerIds } from './replay/cluster.ts';
import { replayCoordination } from './replay/coordination.ts';
import { replayGenerationBegun, replayGenerationReached } from './replay/generation.ts';
import { replayMirror } from './replay/mirrors.ts';
import { replayPartitionsSet } from './replay/partitions.ts';
import { replayRegistry } from './replay/schemas.ts';
import { replayStandby } from './replay/standby.ts';
import {
  replayReplicationChosen,
  replayRestoreAdvanced,
  replayRestoreSet,
  replayTopicCreated,
  replayTopicDeleted,
  replayTopicLife,
  replayTopicSeal,
} from './replay/topics.ts';
import { aclKey } from './state/acl.ts';
import { archiveKey } from './state/archive.ts';
import { configKey } from './state/config-resource.ts';
import { credentialKey, firstUser } from './state/credential.ts';
import { quotaKey } from './state/quota-entity.ts';
import { replayRequestDone } from './state/request-names.ts';

/** The image after this record. */
export function replay(image: MetadataImage, record: MetadataRecord): MetadataImage {
  switch (record.kind) {
    case 'clusterInitialised':
      return replayCluster(image, record);
    case 'brokerRegistered':
      return replayRegistered(image, record);
    case 'brokerUnregistered':
      return replayUnregistered(image, record);
    case 'brokerEpochsReserved':
      return replayEpochsReserved(image, record);
    case 'leadershipsRenewed':
      return replayRenewed(image, record);
    case 'leadershipsSuspended':
      return replaySuspended(image, record);
    case 'leadershipsResumed':
      return replayResumed(image, record);
    case 'topicCreated':
      return replayTopicCreated(image, record);
    case 'replicationChosen':
      return replayReplicationChosen(image, record);
    case 'topicDeleted':
      return replayTopicDeleted(image, record);
    case 'topicLifeSet':
      return replayTopicLife(image, record);
    case 'topicSealSet':
      return replayTopicSeal(image, record);
    case 'topicRestoreSet':
      return replayRestoreSet(image, record);
    case 'topicRestoreAdvanced':
      return replayRestoreAdvanced(image, record);
    case 'partitionSet':
    case 'partitionReassigning':
      return replayPartitionsSet(image, [record]);
    case 'configSet':
      return replayConfigSet(image, record);
    case 'producerIdsReserved':
      return replayProducerIds(image, record);
    case 'quotaSet':
      return replayQuotaSet(image, record);
    case 'featureLevelSet':
      return replayFeatureLevel(image, record);
    case 'protectionsSet':
      return { ...image, cluster: { ...image.cluster, protections: record.protections } };
    case 'aclSet':
      return replayAclSet(image, record);
    case 'credentialSet':
      return replayCredentialSet(image, record);
    case 'credentialDeleted':
      return replayCredentialDeleted(image, record);
    case 'archiveSet':
      return { ...image, archives: image.archives.set(archiveKey(record.topicId, record.partition), record.pointer) };
    case 'bucketSet':
      return { ...image, bucket: record.bucket };
    case 'linkSet':
    case 'linkDeleted':
    case 'linkNoteSet':
    case 'topicMirrorSet':
    case 'mirrorEndSet':
    case 'mirrorCheckpointSet':
      return replayMirror(image, record);
    case 'originSet':
    case 'siteSet':
    case 'pointRangesSet':
    case 'pointPageSaved':
    case 'recordsSetAside':
    case 'leaderEpochsRaised':
    case 'logsCutBack':
    case 'partitionsRemoved':
      return replayStandby(image, record);
    case 'requestDone':
      return { ...image, requests: replayRequestDone(image.requests, record) };
    case 'generationBegun':
      return replayGenerationBegun(image, record);
    case 'checksumReached':
      return image;
    case 'generationReached':
      return replayGenerationReached(image, record);
    case 'sessionOpened':
    case 'sessionEnded':
    case 'keySet':
    case 'keyDeleted':
    case 'candidateSet':
    case 'candidateResigned':
    case 'revisionReached':
      return { ...image, coordination: replayCoordination(image.coordination, record) };
    case 'schemaStored':
    case 'versionSet':
    case 'versionsDeleted':
    case 'subjectSettingsSet':
    case 'registryReached':
      return { ...image, registry: replayRegistry(image.registry, record) };
    default:
      return unreachable(record);
  }
}

/** The image after all these records. Consecutive partition records of one topic are applied in one step. */
export function replayAll(image: MetadataImage, records: Iterable<MetadataRecord>): MetadataImage {
  let next = image;
  let run: RecordOf<'partitionSet' | 'partitionReassigning'>[] = [];
  for (const record of records) {
    const partition = record.kind === 'partitionSet' || record.kind === 'partitionReassigning' ? record : undefined;
    if (run.length > 0 && run[0]?.topicId !== partition?.topicId) {
      next = replayPartitionsSet(next, run);
      run = [];
    }
    if (partition !== undefined) run.push(partition);
    else next = replay(next, record);
  }
  return replayPartitionsSet(next, run);
}

function replayCredentialSet(image: MetadataImage, { credential }: RecordOf<'credentialSet'>): MetadataImage {
  return { ...image, credentials: image.credentials.set(credentialKey(credential), credential) };
}

function replayCredentialDeleted(image: MetadataImage, record: RecordOf<'credentialDeleted'>): MetadataImage {
  const cluster = record.user === firstUser ? { ...image.cluster, wasFirstUserDeleted: true as const } : image.cluster;
  return { ...image, cluster, credentials: image.credentials.delete(credentialKey(record)) };
}

/** Sets or deletes one quota. Names stay in order, so that equal quotas also have the same iteration order. */
function replayQuotaSet(image: MetadataImage, record: RecordOf<'quotaSet'>): MetadataImage {
  const key = quotaKey(record.entity);
  const limits = new Map(image.quotas.get(key)?.limits);
  limits.delete(record.name);
  if (record.value !== undefined) limits.set(record.name, record.value);
  if (limits.size === 0) return { ...image, quotas: image.quotas.delete(key) };
  const ordered = new Map([...limits].sort(([a], [b]) => (a < b ? -1 : 1)));
  return { ...image, quotas: image.quotas.set(key, { entity: record.entity, limits: ordered }) };
}

/** Sets or deletes one value. Names stay in order, so that equal configs also have the same iteration order. */
function replayConfigSet(image: MetadataImage, record: RecordOf<'configSet'>): MetadataImage {
  const key = configKey(record.resource);
  const values = new Map(image.configs.get(key));
  values.delete(record.name);
  if (record.value !== undefined) values.set(record.name, record.value);
  if (values.size === 0) return { ...image, configs: image.configs.delete(key) };
  const ordered = new Map([...values].sort(([a], [b]) => (a < b ? -1 : 1)));
  return { ...image, configs: image.configs.set(key, ordered) };
}

function replayAclSet(image: MetadataImage, { acl, present }: RecordOf<'aclSet'>): MetadataImage {
  const key = aclKey(acl);
  if (!present) return { ...image, acls: image.acls.delete(key) };
  return image.acls.has(key) ? image : { ...image, acls: image.acls.set(key, acl) };
}
