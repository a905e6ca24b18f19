import type { TopicId } from '@ottla/base';
import {
  allBrokers,
  ConfigResourceType,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  type Revision,
  replayAll,
  type SessionId,
} from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { changesBetween } from '../src/followed-metadata.ts';

const imageOf = (...records: MetadataRecord[]): MetadataImage => replayAll(emptyImage, records);
const followed = (from: MetadataImage, to: MetadataImage): MetadataImage => replayAll(from, changesBetween(from, to));
const contentOf = (image: MetadataImage): MetadataRecord[] => [...changesBetween(emptyImage, image)];
const orders = { type: ConfigResourceType.topic, name: 'orders' };

function topic(digit: string): MetadataRecord[] {
  return [
    { kind: 'topicCreated', topicId: digit.repeat(32) as TopicId, name: 'orders' },
    { kind: 'configSet', resource: orders, name: 'retention.ms', value: '-1' },
  ];
}

function key(path: string, byte: number, session?: SessionId): MetadataRecord {
  const revision = 5 as Revision;
  return {
    kind: 'keySet',
    key: { path, value: Uint8Array.of(byte), createRevision: revision, modRevision: revision, version: 1, session },
  };
}

function schema(subject: string, text: string): MetadataRecord[] {
  const content = {
    type: 'AVRO',
    text,
    references: [],
    metadata: '',
    fingerprint: text,
    normalFingerprint: text,
    guid: text,
  };
  return [
    { kind: 'schemaStored', schema: { id: 1, ...content } },
    { kind: 'versionSet', subject, version: 1, id: 1, deleted: false, revision: 1 },
  ];
}

test.each<[string, MetadataRecord[], MetadataRecord[]]>([
  ['a topic that was created again with the same config', topic('1'), topic('2')],
  ['a key with another value at the same revision', [key('/a', 1), key('/b', 1)], [key('/a', 2)]],
  ['another schema with the same id', schema('a', 'int'), schema('a', 'long')],
  ['a schema that only another subject has', schema('b', 'int'), schema('a', 'int')],
])('a standby gets %s', (_, own, primary) => {
  const after = followed(imageOf(...own), imageOf(...primary));

  expect(contentOf(after)).toEqual(expect.arrayContaining(primary));
  expect(contentOf(after)).toEqual(contentOf(imageOf(...primary)));
  expect([...changesBetween(after, imageOf(...primary))]).toEqual([]);
});

test('sessions, their keys, and the configs of brokers and of the bucket stay with their site', () => {
  const session = { id: 1 as SessionId, owner: 'worker', timeoutMs: 5000 };
  const shared: MetadataRecord = { kind: 'configSet', resource: allBrokers, name: 'log.retention.ms', value: '-1' };
  const primary = imageOf(
    { kind: 'sessionOpened', session },
    key('/claim', 1, session.id),
    { kind: 'configSet', resource: orders, name: 'remote.storage.enable', value: 'true' },
    { kind: 'configSet', resource: allBrokers, name: 'backup.enable', value: 'true' },
    shared,
  );

  expect(contentOf(primary)).toEqual([shared, { kind: 'revisionReached', revision: 5 }]);
});
