import { expect, test } from 'vitest';
import { FormerMembers } from '../src/index.ts';
import { given, joinConsumer } from './consumer-rig.ts';
import { committed, committing, createTopic, joinReply, joinWithId, Rig, stableGroup } from './rig.ts';

function promote(rig: Rig): void {
  const members = new FormerMembers();
  for (const record of rig.log) members.replay(record);
  rig.log.push(...members.endingRecords(rig.nowMs));
  rig.commit();
  rig.reload();
}

test('a classic group keeps its offsets, and waits for no member of the other site', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 2);
  rig.ask('commitOffsets', committing({ 't-0': 7 }, { memberId: ids[0]!, generation }));

  promote(rig);
  const { id, to } = joinWithId(rig);

  expect(joinReply(rig, to)).toMatchObject({ leader: id, members: [{ memberId: id }] });
  expect(committed(rig, 't')).toBe(7);
});

test('the first new member of a group with server-side assignment gets all partitions', () => {
  const rig = new Rig();
  createTopic(rig, 't', 2);
  joinConsumer(rig, 'old');
  joinConsumer(rig, 'static', { instanceId: 'one' });

  promote(rig);

  expect(given(joinConsumer(rig, 'new', { instanceId: 'one' }))).toEqual([0, 1]);
});
