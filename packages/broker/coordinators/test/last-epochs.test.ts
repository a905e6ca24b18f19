/** The last epoch of each kind of group is followed by 1. */
import { expect, test } from 'vitest';
import { ClassicGroup } from '../src/groups/classic/classic-group.ts';
import { groupRecord } from '../src/groups/classic/classic-records.ts';
import { ConsumerGroup } from '../src/groups/consumer/consumer-group.ts';
import { epochRecord } from '../src/groups/consumer/consumer-records.ts';
import { ShareGroup } from '../src/groups/share/share-group.ts';
import { raiseEpoch } from '../src/groups/share/share-records.ts';
import { beat, given, joinConsumer } from './consumer-rig.ts';
import { committed, committing, createTopic, Rig, stableGroup } from './rig.ts';

const last = 2 ** 31 - 1;

test('a consumer group hands a partition over across its last epoch, and still fences the former owner', () => {
  const rig = new Rig();
  const topicId = createTopic(rig, 't', 2);
  rig.log.push(epochRecord(Object.assign(new ConsumerGroup('g', rig.nowMs), { epoch: last - 1 })));
  rig.commit();
  rig.reload();
  expect(joinConsumer(rig, 'a').memberEpoch).toBe(last);

  expect(joinConsumer(rig, 'b').memberEpoch).toBe(1);
  const partitions = [...given(beat(rig, 'a', last))!];
  rig.reload();
  expect(beat(rig, 'a', last, { topicPartitions: [{ topicId, partitions }] }).memberEpoch).toBe(1);
  beat(rig, 'a', 1);

  const moved = 1 - partitions[0]!;
  expect(given(beat(rig, 'b', 1))).toEqual([moved]);
  rig.ask('commitOffsets', committing({ [`t-${moved}`]: 9 }, { memberId: 'b', generation: 1 }));
  rig.ask('commitOffsets', committing({ [`t-${moved}`]: 5 }, { memberId: 'a', generation: last }));
  expect(committed(rig, 't', moved)).toBe(9);
});

test('the members of a share group continue after its last epoch', () => {
  const rig = new Rig();
  createTopic(rig, 't', 1);
  rig.log.push(raiseEpoch(Object.assign(new ShareGroup('g'), { epoch: last - 2 })));
  rig.commit();
  rig.reload();
  const member = { groupId: 'g', rackId: null, topics: ['t'], clientId: '', clientHost: '', readsFromStart: false };
  const epochAfter = (memberId: string, memberEpoch: number): number =>
    rig.ask('shareHeartbeat', { ...member, memberId, memberEpoch }).memberEpoch;

  expect([epochAfter('a', 0), epochAfter('b', 0), epochAfter('a', last)]).toEqual([last, 1, 1]);
});

test.each([
  [last - 1, last],
  [last, 1],
])('a classic group goes from generation %i to %i', (generation, next) => {
  const rig = new Rig();
  rig.log.push(groupRecord(Object.assign(new ClassicGroup('g', rig.nowMs), { generation })));
  rig.commit();
  rig.reload();

  expect(stableGroup(rig, 2).generation).toBe(next);
});
