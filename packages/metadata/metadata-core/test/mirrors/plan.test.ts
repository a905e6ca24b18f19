import { ErrorCode, type LeaderEpoch, noTopicId, type TopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  decodeRecords,
  deltaBetween,
  emptyImage,
  encodeRecords,
  type MetadataImage,
  type MirrorChange,
  type Revision,
  replayAll,
  snapshotRecords,
  topicByName,
  topicsOfMirror,
} from '../../src/index.ts';
import { clusterOf, createTopics, newTopic, run } from '../cluster-of-tests.ts';

const definition = {
  sourceClusterId: 'kafka',
  isPaused: false,
  bytesPerSecond: 0,
  settings: new Map([['a', 'b']]),
  secrets: Uint8Array.of(1),
};
const mirror = { link: 'old', sourceTopicId: noTopicId };
const change = (image: MetadataImage, one: MirrorChange, link = 'old') =>
  run(image, { kind: 'changeMirror', link, change: one });
const mirrorOf = (image: MetadataImage) => topicByName(image, 't')?.mirror;

const mirrored = change(clusterOf([undefined]), { kind: 'create', definition }).image;
const copying = run(mirrored, createTopics(newTopic('t', { partitions: 2, mirror }))).image;
const topicId = copying.topicIds.get('t') as TopicId;
const promoting = change(copying, { kind: 'promote', topicIds: [topicId] }).image;

function report(
  image: MetadataImage,
  partition: number,
  { endOffset = 5, isSealed = true, leaderEpoch = 0 } = {},
): MetadataImage {
  const end = { endOffset, sourceEndOffset: -1, abortedTransactions: 0, isSealed };
  return change(image, {
    kind: 'advance',
    reports: [{ topicId, partition, leaderEpoch: leaderEpoch as LeaderEpoch, end }],
  }).image;
}

test('a mirror needs level 10, a free and valid name, and a valid rate', () => {
  const earlier = { ...mirrored, cluster: { ...mirrored.cluster, metadataLevel: 9 } };
  const create = { kind: 'create', definition } as const;

  expect(change(earlier, create, 'new').reply.outcome.code).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect(change(mirrored, create).reply.outcome.code).toBe(ErrorCode.DUPLICATE_RESOURCE);
  expect(change(mirrored, create, 'a b').reply.outcome.code).toBe(ErrorCode.INVALID_REQUEST);
  expect(change(mirrored, { kind: 'update', definition: { bytesPerSecond: -1 } }).records).toEqual([]);
});

test('a mirror topic needs its mirror, and is not internal', () => {
  expect(run(clusterOf([undefined]), createTopics(newTopic('t', { mirror }))).records).toEqual([]);
  expect(run(mirrored, createTopics(newTopic('__consumer_offsets', { mirror }))).records).toEqual([]);
});

test('only its mirror adds partitions to a mirror topic, and only before the promotion', () => {
  const added = (image: MetadataImage, link?: string): number =>
    run(image, {
      kind: 'createPartitions',
      link,
      topics: [{ name: 't', count: 3, assignments: undefined }],
      validateOnly: false,
    }).records.length;

  expect([added(copying), added(copying, 'old'), added(promoting, 'old'), added(promoting)]).toEqual([0, 1, 0, 0]);
});

test('M14: one command promotes thousands of topics, and its repetition changes nothing', () => {
  const { image } = run(
    mirrored,
    createTopics(...Array.from({ length: 2000 }, (_, index) => newTopic(`t${index}`, { mirror }))),
  );
  const promote = { kind: 'promote', topicIds: [...image.topics.keys()] } as const;

  const first = change(image, promote);

  expect(topicsOfMirror(first.image, 'old').filter((topic) => topic.mirror.phase === 'promoting')).toHaveLength(2000);
  expect(change(first.image, promote)).toMatchObject({ records: [], reply: { outcome: { code: ErrorCode.NONE } } });
});

test('M16: a topic is promoted when the current leaders have sealed all its partitions', () => {
  const half = report(promoting, 0);

  expect(mirrorOf(report(half, 1, { isSealed: false }))?.phase).toBe('promoting');
  expect(mirrorOf(report(half, 1, { leaderEpoch: 7 }))?.phase).toBe('promoting');
  expect(mirrorOf(report(half, 1))?.phase).toBe('promoted');
});

test('the end of a partition can be corrected only until it is sealed (FAULT-919)', () => {
  const sealed = report(report(promoting, 0, { isSealed: false }), 0, { endOffset: 9 });

  expect(mirrorOf(report(sealed, 0, { endOffset: 12 }))?.ends.get(0)).toMatchObject({ endOffset: 9, isSealed: true });
});

const checkpoint = {
  sourceEpoch: 3,
  sourceEpochOffset: 1,
  completeAtMs: 1000,
  completeEndOffset: 2,
  skippedOffsets: 4,
  skippedEndOffset: 5,
};

function store(image: MetadataImage, changed = {}, { partition = 0, leaderEpoch = 0 } = {}) {
  const from = { topicId, partition, leaderEpoch: leaderEpoch as LeaderEpoch };
  return change(image, { kind: 'checkpoint', reports: [{ ...from, checkpoint: { ...checkpoint, ...changed } }] });
}

test('a checkpoint is in snapshots, and no late or invalid report replaces it', () => {
  const { image } = store(copying);

  expect(mirrorOf(replayAll(emptyImage, [...snapshotRecords(image)]))?.checkpoints.get(0)).toEqual(checkpoint);
  expect(store(image, {}, { leaderEpoch: 7 }).records).toEqual([]);
  for (const changed of [{ sourceEpoch: 2 }, { skippedEndOffset: 4 }, { skippedOffsets: -1 }])
    expect(store(image, changed).records).toEqual([]);
});

test.each([
  [true, -1],
  [false, 1000],
])('a stop clears the times of all checkpoints only if it warns of tombstones (%s)', (warnsOfTombstones, atMs) => {
  const before = store(store(copying).image, {}, { partition: 1 }).image;

  const { image } = change(before, { kind: 'stop', topicId, reason: 'r', warnsOfTombstones });

  expect([0, 1].map((index) => mirrorOf(image)?.checkpoints.get(index)?.completeAtMs)).toEqual([atMs, atMs]);
  expect(store(image).records).toEqual([]);
});

test('a late stop does not undo a promotion', () => {
  expect(change(promoting, { kind: 'stop', topicId, reason: 'late' }).records).toEqual([]);
});

test('a mirror can be deleted when its topics are promoted, which become ordinary ones', () => {
  expect(change(promoting, { kind: 'delete' }).reply.outcome.message).toContain('still has mirror topics: t.');

  const { image } = change(report(report(promoting, 0), 1), { kind: 'delete' });

  expect([image.links.size, image.topics.size, mirrorOf(image)]).toEqual([0, 1, undefined]);
});

test('snapshots and deltas have mirrors, notes and an unfinished promotion', () => {
  const { image } = change(report(promoting, 1), { kind: 'note', notes: new Map([['acl', '']]) });

  const read = replayAll(emptyImage, decodeRecords(encodeRecords(snapshotRecords(image))));

  expect(read.links.get('old')).toMatchObject(definition);
  expect([
    read.links.get('old')?.notes.get('acl'),
    mirrorOf(read)?.phase,
    mirrorOf(read)?.ends.get(1)?.endOffset,
  ]).toEqual(['', 'promoting', 5]);
  const { links, topicsCreated } = deltaBetween(emptyImage, image);
  expect(links.map(({ after }) => after)).toEqual([image.links.get('old')]);
  expect(topicsCreated.map(({ mirror }) => mirror)).toContain(mirrorOf(image));
});

test('restored metadata has its mirrors paused', () => {
  const image = replayAll(copying, [{ kind: 'generationBegun', generation: 1, revision: 100 as Revision }]);

  expect(image.links.get('old')?.isPaused).toBe(true);
});
