import type { TopicId } from '@ottla/base';
import { archiveKey, emptyImage, type MetadataImage, noArchive, noBucket, replayAll } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { numbered, type PartitionObject } from '../src/bucket/layout.ts';
import { catalogGarbage, judgeObject, type Reachability } from '../src/core/garbage.ts';
import { tierRules } from '../src/rules.ts';

const topicId = 'live' as TopicId;
const deleted = { topicId: 'deleted' as TopicId };
const topic = { partitions: [{ leaderEpoch: 4 }, { leaderEpoch: 4 }] } as unknown as Parameters<
  MetadataImage['topics']['set']
>[1];
const image: MetadataImage = {
  ...emptyImage,
  bucket: { ...noBucket, era: 1000 },
  topics: emptyImage.topics.set(topicId, topic),
  deletedTopics: replayAll(emptyImage, [{ kind: 'topicDeleted', topicId: deleted.topicId }]).deletedTopics,
  archives: emptyImage.archives
    .set(archiveKey(topicId, 0), { ...noArchive, era: 1000, version: 5 })
    .set(archiveKey(topicId, 1), { ...noArchive, version: 5 }),
};

test.each<[string, string, Partial<PartitionObject>, Partial<Reachability>?]>([
  ['that no list has', 'delete', {}],
  ['that a list has', 'keep', {}, { isListed: true }],
  ['that a lost list may have', 'keep', {}, { areListsWhole: false }],
  ['of an upload in flight', 'keep', { version: 6 }],
  ['of an upload of an earlier leader', 'delete', { version: 6, leaderEpoch: 3 }],
  ['of a later era', 'keep', { era: 2000 }],
  ['of an earlier era', 'delete', { era: 0 }],
  ['that a take-over has left out', 'unknown', { era: 0 }, { keptEra: 1000 }],
  ['of a partition that has not chosen its archive', 'unknown', { era: 0, partition: 1 }],
  ['of a topic that the metadata has never seen', 'unknown', { topicId: 'new' as TopicId }],
  ['of a deleted topic', 'delete', deleted],
  ['of a deleted topic that a point has', 'keep', deleted, { isListed: true }],
  ['of a deleted topic that a lost list may have', 'keep', deleted, { areListsWhole: false }],
])('an object %s: %s', (_, decision, differences, reach) => {
  const object = { topicId, partition: 0, name: '', era: 1000, leaderEpoch: 4, version: 5, ...differences };

  expect(judgeObject(object, { isListed: false, areListsWhole: true, keptEra: 0, ...reach }, image, tierRules)).toBe(
    decision,
  );
});

test('kept points, two claims, all that is newer than the claim, and strange keys stay', () => {
  const snapshotOf = (id: number): string => `${numbered(id)}-${'a'.repeat(32)}`;
  const keysOf = (id: number): string[] => [
    `claims/${numbered(id)}`,
    `points/${numbered(id)}`,
    `snapshots/${snapshotOf(id)}.metadata`,
  ];
  const points = [{ id: 5, takenAtMs: 0, snapshot: snapshotOf(5), isComplete: true }];
  const keys = [...[3, 5, 7, 8].flatMap(keysOf), 'points/notes.txt'].sort();

  expect(catalogGarbage(keys, { ...noBucket, claim: 7, points })).toEqual(keysOf(3));
});
