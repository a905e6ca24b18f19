import { type BrokerId, ErrorCode, oldestPeer } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  emptyImage,
  type FeatureUpdate,
  type MetadataImage,
  metadataLevel,
  reachableLevels,
  replay,
  type UpdateFeatures,
} from '../../src/index.ts';
import { run, withSessions } from '../cluster-of-tests.ts';

const update = (updates: FeatureUpdate[], validateOnly = false): UpdateFeatures => ({
  kind: 'updateFeatures',
  updates,
  validateOnly,
});
const atLevel1: MetadataImage = { ...withSessions(0), cluster: { clusterId: 'tests', metadataLevel: 1 } };
const two = { name: 'metadata.version', level: 2 };

test('a new cluster has the level of the version that created it', () => {
  expect(withSessions(0).cluster.metadataLevel).toBe(metadataLevel);
});

test.each<[string, FeatureUpdate[]]>([
  ['of an unknown feature', [{ name: 'of.tomorrow', level: 1 }]],
  ['above the maximum of this version', [{ name: 'metadata.version', level: metadataLevel + 1 }]],
  ['that is not a whole number', [{ name: 'metadata.version', level: 1.5 }]],
  ['below the current one', [{ name: 'metadata.version', level: 1 }]],
])('a level %s is refused', (_, updates) => {
  const { reply, records } = run(withSessions(0), update(updates));

  expect(reply.updates[0]?.outcome.code).toBe(ErrorCode.FEATURE_UPDATE_FAILED);
  expect(records).toEqual([]);
});

test('if one change is refused, no level changes', () => {
  const { reply, records } = run(atLevel1, update([two, { name: 'of.tomorrow', level: 1 }]));

  expect(reply.updates.map(({ outcome }) => outcome.code)).toEqual([0, ErrorCode.FEATURE_UPDATE_FAILED]);
  expect(records).toEqual([]);
});

test('a validation changes nothing, and the current level is no change', () => {
  expect(run(atLevel1, update([two], true)).records).toEqual([]);
  expect(run(withSessions(0), update([{ ...two, level: metadataLevel }])).records).toEqual([]);
  expect(run(atLevel1, update([two])).image.cluster.metadataLevel).toBe(2);
});

test('the level of an unknown feature is kept, also in snapshots', () => {
  const on = replay(withSessions(0), { kind: 'featureLevelSet', name: 'of.tomorrow', level: 3 });
  const off = replay(on, { kind: 'featureLevelSet', name: 'of.tomorrow', level: 0 });

  expect(on.features.get('of.tomorrow')).toBe(3);
  expect(off.features.size).toBe(0);
});

test('the levels of a cluster that was not initialised cannot be changed', () => {
  const { reply, records } = run(emptyImage, update([two]));

  expect(reply.updates[0]?.outcome).toMatchObject({ code: ErrorCode.FEATURE_UPDATE_FAILED });
  expect(records).toEqual([]);
});

test('the highest reachable level is that of the oldest node', () => {
  const register = (image: MetadataImage, brokerId: number, max: number): MetadataImage =>
    run(image, {
      kind: 'registerBroker',
      brokerId: brokerId as BrokerId,
      incarnationId: String(brokerId).repeat(32),
      endpoints: [],
      rack: undefined,
      fenced: false,
      features: [{ name: 'metadata.version', min: 1, max }],
    }).image;
  const mixed = register(register(atLevel1, 2, metadataLevel), 1, oldestPeer.level);

  const enables = expect.arrayContaining(['Sessions', 'Keys']) as unknown;
  expect(reachableLevels(mixed)).toEqual([
    { name: 'metadata.version', level: 1, highest: oldestPeer.level, olderNodes: [1], enables },
  ]);
  expect(reachableLevels(mixed)[0]?.enables).not.toContain('Times of arrival for replicas that catch up');
  expect(reachableLevels(register(mixed, 1, metadataLevel))).toMatchObject([
    { highest: metadataLevel, olderNodes: [] },
  ]);
  const others = new Map([
    [3, 0],
    [4, metadataLevel],
  ]);
  expect(reachableLevels(mixed, others)).toMatchObject([{ level: 1, highest: 1, olderNodes: [1, 3] }]);
});

test('the index by key is refused until each node can keep one', () => {
  const atLevel9: MetadataImage = { ...withSessions(1), cluster: { clusterId: 'tests', metadataLevel: 9 } };
  const configs = new Map([['key.index.enable', 'true']]);
  const topics = [{ name: 'events', partitions: 1, replicationFactor: 1, assignments: [], configs }];

  const { reply } = run(atLevel9, { kind: 'createTopics', topics, validateOnly: false });

  expect(reply.topics[0]?.outcome.message).toContain('need level 10');
});

test('configs of queues are refused until no node can ignore them', () => {
  const atLevel7: MetadataImage = { ...withSessions(1), cluster: { clusterId: 'tests', metadataLevel: 7 } };
  const configs = new Map([['retention.keep.unfinished', 'true']]);
  const topics = [{ name: 'jobs', partitions: 1, replicationFactor: 1, assignments: [], configs }];

  const { reply } = run(atLevel7, { kind: 'createTopics', topics, validateOnly: false });

  expect(reply.topics[0]?.outcome.message).toContain('need level 8');
});
