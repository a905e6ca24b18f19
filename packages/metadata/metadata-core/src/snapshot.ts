/**
 * Converts an image to records that rebuild it, and computes its hash. Both use a fixed order that does not depend on
 * the history.
 */
import type { TopicId } from '@ottla/base';
import { encodeRecord } from './encode-records.ts';
import type { MetadataImage } from './image.ts';
import { partitionRecord } from './partitions/partition-records.ts';
import type { MetadataRecord } from './record.ts';
import { linkRecords, topicMirrorRecords } from './replay/mirrors.ts';
import { registryRecords } from './replay/schemas.ts';
import { standbyRecords } from './replay/standby.ts';
import { archiveKey } from './state/archive.ts';
import { resourceOfKey } from './state/config-resource.ts';
import type { CoordinationState } from './state/coordination-state.ts';
import { firstUser, ScramMechanism } from './state/credential.ts';
import { deletionsInOrder } from './state/deleted-topics.ts';
import { requestRecords } from './state/request-names.ts';

/**
 * The records that build this image from the empty one. They are generated lazily, so that a large image can be written
 * in parts.
 */
export function* snapshotRecords(image: MetadataImage): IterableIterator<MetadataRecord> {
  const { clusterId, metadataLevel, bootstrapId, balancesByDefault, replacesVotersByDefault } = image.cluster;
  if (clusterId !== '')
    yield {
      kind: 'clusterInitialised',
      clusterId,
      metadataLevel,
      ...(bootstrapId && { bootstrapId }),
      ...(balancesByDefault && { balancesByDefault }),
      ...(replacesVotersByDefault && { replacesVotersByDefault }),
    };
  yield* brokerRecords(image);
  // Deleted topics are remembered. Earlier versions ignore the deletion of an unknown topic, so this needs no feature level.
  for (const [topicId, name] of deletionsInOrder(image.deletedTopics))
    yield { kind: 'topicDeleted', topicId, ...(name !== '' && { name }) };
  for (const id of [...image.topics.keys()].sort()) yield* topicRecords(image, id);
  for (const [key, values] of byKey(image.configs))
    for (const [name, value] of values) yield { kind: 'configSet', resource: resourceOfKey(key), name, value };
  for (const [, { entity, limits }] of byKey(image.quotas))
    for (const [name, value] of limits) yield { kind: 'quotaSet', entity, name, value };
  if (image.nextProducerId > 0) yield { kind: 'producerIdsReserved', nextProducerId: image.nextProducerId };
  for (const [name, level] of byKey(image.features)) yield { kind: 'featureLevelSet', name, level };
  yield* coordinationRecords(image.coordination);
  for (const acl of image.acls.values()) yield { kind: 'aclSet', acl, present: true };
  if (image.cluster.protections !== undefined) yield { kind: 'protectionsSet', protections: image.cluster.protections };
  if (image.cluster.wasFirstUserDeleted === true)
    yield { kind: 'credentialDeleted', user: firstUser, mechanism: ScramMechanism.sha256 };
  for (const [, credential] of byKey(image.credentials)) yield { kind: 'credentialSet', credential };
  yield* registryRecords(image.registry);
  if (image.bucket.version > 0) yield { kind: 'bucketSet', bucket: image.bucket };
  yield* linkRecords(image);
  yield* standbyRecords(image);
  yield* requestRecords(image.requests);
  const { number: generation, due } = image.generation;
  if (due > 0) yield { kind: 'generationReached', generation, due };
}

/**
 * A hash of 16 hexadecimal digits. Equal images have equal hashes on every node. Different images very likely have
 * different ones.
 */
export function imageHash(image: MetadataImage): string {
  let one = 0x811c9dc5;
  let two = 0x9747b28c;
  for (const record of snapshotRecords(image)) {
    for (const byte of encodeRecord(record)) {
      one = Math.imul(one ^ byte, 0x01000193);
      two = Math.imul((two << 5) ^ (two >>> 27) ^ byte, 0x5bd1e995);
    }
  }
  return hex(one) + hex(two);
}

/** Lists the brokers. The next epoch has its own record, because the broker with the highest epoch may be unregistered. */
function* brokerRecords(image: MetadataImage): IterableIterator<MetadataRecord> {
  for (const [, broker] of byKey(image.brokers)) yield { kind: 'brokerRegistered', broker };
  if (image.nextBrokerEpoch > 1) yield { kind: 'brokerEpochsReserved', nextBrokerEpoch: image.nextBrokerEpoch };
}

function* topicRecords(image: MetadataImage, topicId: TopicId): IterableIterator<MetadataRecord> {
  const topic = image.topics.get(topicId);
  if (topic === undefined) return;
  const { name, replicationSource } = topic;
  yield { kind: 'topicCreated', topicId, name, ...(replicationSource && { replicationSource }) };
  if (topic.life !== undefined) yield { kind: 'topicLifeSet', topicId, life: topic.life };
  if (topic.seal !== undefined) yield { kind: 'topicSealSet', topicId, seal: topic.seal };
  if (topic.restore !== undefined) yield { kind: 'topicRestoreSet', topicId, ...topic.restore };
  yield* topicMirrorRecords(topic);
  for (const [index, state] of topic.partitions.entries()) yield partitionRecord(topicId, index, state);
  for (const partition of image.archives.size === 0 ? [] : topic.partitions.keys()) {
    const pointer = image.archives.get(archiveKey(topicId, partition));
    if (pointer !== undefined) yield { kind: 'archiveSet', topicId, partition, pointer };
  }
}

/**
 * Sessions come before their keys and candidates. The last revision has its own record, because its change may have
 * been a deletion.
 */
function* coordinationRecords(state: CoordinationState): IterableIterator<MetadataRecord> {
  const { revision } = state;
  for (const session of state.sessions.values()) yield { kind: 'sessionOpened', session };
  for (const key of state.keys.values()) yield { kind: 'keySet', key };
  for (const candidate of state.candidates.values()) yield { kind: 'candidateSet', candidate, revision };
  if (revision > 0) yield { kind: 'revisionReached', revision };
}

function byKey<Key extends string | number, Value>(
  entries: Iterable<readonly [Key, Value]>,
): (readonly [Key, Value])[] {
  return [...entries].sort(([one], [other]) => (one < other ? -1 : 1));
}

function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0');
}
