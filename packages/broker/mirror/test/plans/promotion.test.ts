import { noTopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import { decidePromotion, type Observation } from '../../src/plans/decide-promotion.ts';
import { planOffsets } from '../../src/plans/plan-offsets.ts';

const options = { quietMs: 5000, ignoreMembers: false, keepOffsets: false };
const group = (offset: number, hasMembers = false) => ({
  groupId: 'g',
  hasMembers,
  offsets: [{ topic: 't', partition: 0, offset, metadata: 'm' }],
});
const topicAt = (endOffset: number, problem = '') =>
  new Map([['t', { id: noTopicId, partitions: [{ endOffset, problem }] }]]);

function at(
  atMs: number,
  partition: Partial<Observation['partitions'][number]> = {},
  groups = [group(3)],
): Observation {
  return {
    atMs,
    groups,
    diverged: [],
    isPartial: false,
    partitions: [
      { key: 't-0', sourceEndOffset: 10, copiedEndOffset: 10, openTransactions: 0, problem: '', ...partition },
    ],
  };
}

test.each([
  ['M5: an offset beyond the copy is limited to its end', 90, 70, [70]],
  ['M5: no offset is copied while the end is unknown', 90, undefined, []],
  ['M6: 0 is an offset', 0, 70, [0]],
  ['-1 is no offset', -1, 70, []],
])('%s', (_, offset, end, expected) => {
  expect(planOffsets(group(offset), topicAt(end ?? -1)).offsets.map((one) => one.offset)).toEqual(expected);
});

test('a deleted offset follows, unless the source may have deleted its topic', () => {
  const deleted = { ...group(0), offsets: [] };
  const before = new Set(['t']);

  expect(planOffsets(deleted, topicAt(70), before)).toMatchObject({
    offsets: [{ offset: -1 }],
    forget: ['offsets:t:g'],
  });
  for (const topics of [topicAt(70, 'no such topic'), new Map()])
    expect(planOffsets(deleted, topics, before)).toMatchObject({ offsets: [], forget: [], isComplete: false });
});

test('a promotion needs two equal observations with the quiet time between them', () => {
  expect(decidePromotion(undefined, at(0), { ...options, quietMs: 0 }).kind).toBe('wait');
  expect(decidePromotion(at(0), at(4999), options)).toMatchObject({ kind: 'wait', since: { atMs: 0 } });
  expect(decidePromotion(at(0), at(5000), options).kind).toBe('promote');
});

test('M15: a source that grows is refused, even without a lag', () => {
  expect(decidePromotion(at(0), at(9000, { sourceEndOffset: 11, copiedEndOffset: 11 }), options).kind).toBe('refuse');
});

test.each([
  ['M17: a commit', at(0), at(9000, {}, [group(4)])],
  ['the marker of an open transaction', at(0, { sourceEndOffset: 9, openTransactions: 1 }), at(9000)],
  ['a group that has vanished', at(0), at(9000, {}, [])],
  ['an end that was unknown', at(0, { sourceEndOffset: undefined }), at(9000)],
])('%s begins the quiet time again', (_, before, now) => {
  expect(decidePromotion(before, now, options)).toMatchObject({ kind: 'wait', since: now });
});

test.each([
  [at(9000, { copiedEndOffset: 8 }), 'lacks 2 records'],
  [at(9000, { copiedEndOffset: 12 }), 'does not end where'],
  [at(9000, { copiedEndOffset: undefined, sourceEndOffset: undefined }), 'does not report'],
  [{ ...at(9000), isPartial: true }, 'not copied yet'],
  [at(9000, { openTransactions: 1 }), 'transactions are open'],
  [at(9000, { problem: 'the disk is full' }), 'the disk is full'],
  [at(9000, {}, [group(3, true)]), 'consumers of g still run'],
])('an unchanged source is not enough: %#', (now, reason) => {
  expect(decidePromotion({ ...now, atMs: 0 }, now, options)).toMatchObject({
    kind: 'wait',
    reason: expect.stringContaining(reason),
  });
});

test('members can be ignored', () => {
  expect(decidePromotion(at(0), at(9000, {}, [group(3, true)]), { ...options, ignoreMembers: true }).kind).toBe(
    'promote',
  );
});
