import { ErrorCode, noTopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import { PositionsScan } from '../src/index.ts';
import { committed, committing, Rig, stableGroup } from './rig.ts';

const positions = { kind: 'offsets', offsets: [{ partition: 0, offset: 120, metadata: '' }] } as const;
const restoring = { groupId: 'g', topic: 't', topicId: noTopicId, positions };

test('a scan has the offsets of one topic, and those of a transaction only after its commit', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 3, u: 5 }));
  rig.ask('commitOffsets', committing({ t: 7 }, { producer: { producerId: 1, producerEpoch: 0 } }));
  const scan = new PositionsScan('t', noTopicId);

  for (const record of rig.log) scan.replay(record);
  expect([...scan.positions()]).toMatchObject([['g', { offsets: [{ offset: 3 }] }]]);
  scan.transactionEnded({ producerId: 1, commit: true });

  expect([...scan.positions()]).toMatchObject([['g', { offsets: [{ offset: 7 }] }]]);
});

test('members cannot overwrite a restored position with their old one, but stay if they do not read the topic', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  const commitOld = () => rig.ask('commitOffsets', committing({ t: 17 }, { memberId: ids[0]!, generation }));
  expect([rig.ask('restorePositions', { ...restoring, topic: 'u' }), commitOld()]).toEqual([
    'restored',
    [ErrorCode.NONE],
  ]);

  expect(rig.ask('restorePositions', restoring)).toBe('membersRemoved');
  rig.reload();

  expect([commitOld(), committed(rig, 't')]).toEqual([[ErrorCode.UNKNOWN_MEMBER_ID], 120]);
});

test('a group that is gone is created again, and one of another kind is left alone', () => {
  const rig = new Rig();
  const ofQueue = { ...restoring, positions: { kind: 'share', addedFrom: 1, partitions: [] } } as const;

  const inputs = [restoring, ofQueue, { ...ofQueue, groupId: 'q' }, { ...restoring, groupId: 'q' }];

  expect(inputs.map((input) => rig.ask('restorePositions', input))).toEqual([
    'restored',
    'otherKind',
    'restored',
    'otherKind',
  ]);
});
