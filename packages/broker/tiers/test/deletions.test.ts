import type { KeptPoint } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { comparedPoints, precedesDeletion, type Ranges, withoutExcessMarks } from '../src/bucket/deletions.ts';
import { keptPoints } from '../src/core/points.ts';

/** The marked minutes of a day with a point each minute. Each topic gets a record a minute, and its function gives its start. */
function markedMinutes(...starts: ((minute: number) => number)[]): number[] {
  const pointAt = (minute: number): Ranges =>
    starts.map((startAt, topic) => ({
      topicId: `${topic}`,
      partition: 0,
      startOffset: Math.max(0, startAt(minute)),
      endOffset: minute,
    }));
  const lasting: Ranges[] = [];
  const marked: number[] = [];
  for (let minute = 0; minute < 1440; minute += 1) {
    const isMarked = precedesDeletion(lasting.slice(-comparedPoints), pointAt(minute), pointAt(minute + 1));
    if (isMarked) marked.push(minute);
    if (isMarked || minute % 60 === 0) lasting.push(pointAt(minute));
  }
  return marked;
}

const emptiedAfter = (last: number) => (minute: number) => (minute > last ? last : 0);

test('ordinary retention marks no point, and a mistake in the same topic does', () => {
  expect(markedMinutes((minute) => Math.max(minute - 200, emptiedAfter(700)(minute)))).toEqual([700]);
});

test('each repetition of a mistake is marked', () => {
  const mistakes = [700, 705, 1000];

  expect(markedMinutes((minute) => mistakes.findLast((last) => minute > last) ?? 0)).toEqual(mistakes);
});

test.each([0, 1, 5, 20, 45, 59])('a topic that keeps %i minutes leaves room for the mistake in another', (kept) => {
  const marked = markedMinutes((minute) => minute - kept, emptiedAfter(700));

  expect(marked).toContain(700);
  expect(marked.length).toBeLessThanOrEqual(8);
});

test('a topic that is emptied every ten minutes marks few points', () => {
  expect(markedMinutes((minute) => minute - (minute % 10)).length).toBeLessThanOrEqual(8);
});

test('topics that are emptied in turn do not displace the last point with a deleted topic', async () => {
  const lastWithTopic = 7;
  const emptied = markedMinutes(
    (minute) => minute - (minute % 10),
    (minute) => minute - ((minute + 5) % 10),
  );
  const rangesAt = (minute: number): Ranges =>
    minute > lastWithTopic ? [] : [{ topicId: 'deleted', partition: 0, startOffset: 0, endOffset: minute }];
  const points: KeptPoint[] = Array.from({ length: 1440 }, (_, id) => ({
    id,
    takenAtMs: id * 60_000,
    snapshot: '',
    isComplete: true,
    precedesDeletion: id === lastWithTopic || emptied.includes(id),
  }));
  const keptIds = (all: readonly KeptPoint[]): number[] =>
    keptPoints(all, 86_400_000, { backupEnable: true, backupRetentionMs: 86_400_000 }).map(({ id }) => id);
  expect(keptIds(points)).not.toContain(lastWithTopic);

  const limited = await withoutExcessMarks(points, [], ({ id }) => Promise.resolve(rangesAt(id)));

  expect(keptIds(limited)).toEqual(expect.arrayContaining([lastWithTopic, ...emptied.slice(-20)]));
});
