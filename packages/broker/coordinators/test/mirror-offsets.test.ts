import { ErrorCode, noTopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import { committed, committing, Rig, stableGroup } from './rig.ts';

const copied = (offsets: Record<string, number>) => ({
  groupId: 'g',
  offsets: Object.entries(offsets).map(([topic, offset]) => ({
    topic,
    topicId: noTopicId,
    partition: 0,
    offset,
    metadata: '',
  })),
});

test('M6: a copied offset follows a reset to 0, also after a failover, and has no leader epoch', () => {
  const rig = new Rig();
  rig.ask('mirrorOffsets', copied({ t: 50 }));
  rig.reload();

  rig.ask('mirrorOffsets', copied({ t: 0 }));

  const partitions = [{ topic: 't', topicId: noTopicId, partition: 0 }];
  expect(rig.ask('fetchOffsets', { groupId: 'g', partitions })).toMatchObject([{ offset: 0, leaderEpoch: -1 }]);
});

test('an unchanged offset is not written again', () => {
  const rig = new Rig();

  rig.ask('mirrorOffsets', copied({ t: 50 }));
  rig.ask('mirrorOffsets', copied({ t: 50 }));

  expect(rig.log).toHaveLength(1);
});

test.each([50, 90])('M7: after a commit here, the offset %i of the source changes only other topics', (offset) => {
  const rig = new Rig();
  rig.ask('mirrorOffsets', copied({ t: 50, u: 1 }));
  rig.ask('commitOffsets', committing({ t: 80 }));
  rig.reload();

  const reply = rig.ask('mirrorOffsets', copied({ t: offset, u: 2 }));

  expect(reply).toEqual({ error: ErrorCode.NONE, ownedTopics: ['t'] });
  expect([committed(rig, 't'), committed(rig, 'u')]).toEqual([80, 2]);
});

test('M7: members own the topics that they subscribe to, before their first commit', () => {
  const rig = new Rig();
  stableGroup(rig, 2);

  rig.ask('mirrorOffsets', copied({ t: 50, u: 2 }));

  expect([committed(rig, 't'), committed(rig, 'u')]).toEqual([-1, 2]);
});

test('a deletion at the source removes a copied offset for good, but no commit of a client', () => {
  const rig = new Rig();
  rig.ask('mirrorOffsets', copied({ t: 50, u: 1 }));
  rig.ask('commitOffsets', committing({ t: 80 }));

  const { ownedTopics } = rig.ask('mirrorOffsets', copied({ t: -1, u: -1 }));
  rig.reload();

  expect([committed(rig, 't'), committed(rig, 'u'), ownedTopics]).toEqual([80, -1, []]);
});

test('a commit here is reported only if it differs from the source', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 80, u: 80 }));

  expect(rig.ask('mirrorOffsets', copied({ t: 80, u: 79 })).ownedTopics).toEqual(['u']);
});
