import { type KeptPoint, namedPointsMax } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { keptPoints, namingProblem } from '../src/core/points.ts';
import { olderPointsMax } from '../src/limits.ts';

const config = { backupEnable: true, backupRetentionMs: 240 };
/** Its id is its time. */
const point = (id: number, more: Partial<KeptPoint> = {}): KeptPoint => ({
  id,
  takenAtMs: id,
  snapshot: '',
  isComplete: true,
  ...more,
});
const idsOf = (points: readonly KeptPoint[]): number[] => points.map(({ id }) => id);

test('points are spread over the retention, and only a named one gets older', () => {
  let points: readonly KeptPoint[] = [];

  for (let nowMs = 1; nowMs <= 1005; nowMs += 1)
    points = keptPoints([...points, point(nowMs, nowMs === 13 ? { name: 'audit' } : {})], nowMs, config);

  expect(idsOf(points)).toEqual([
    13,
    ...Array.from({ length: olderPointsMax }, (_, part) => 770 + 10 * part),
    1004,
    1005,
  ]);
});

test('no point expires by a clock that is in doubt', () => {
  const points = [10, 20, 30, 40].map((id) => point(id));

  expect([1e9, -Infinity].map((nowMs) => idsOf(keptPoints(points, nowMs, config)))).toEqual([
    [30, 40],
    [10, 20, 30, 40],
  ]);
});

test('an incomplete point stays until a later one is complete', () => {
  const points = [point(10, { isComplete: false }), point(20), point(30, { isComplete: false })];

  expect(idsOf(keptPoints(points, 30, config))).toEqual([20, 30]);
});

test('a backup that is off keeps its newest point, and one that is removed only the named ones', () => {
  const points = [point(10, { name: 'audit' }), point(20), point(30)];

  const kept = [240, 0].map((backupRetentionMs) =>
    idsOf(keptPoints(points, 1e9, { backupEnable: false, backupRetentionMs })),
  );

  expect(kept).toEqual([[10, 30], [10]]);
});

test.each([
  [2, 'v1.2_b-3', undefined],
  [1, 'audit', undefined],
  [2, 'audit', 'point 1 is already kept'],
  [1, 'other', 'point 1 is already kept'],
  [2, '2027', 'begins with a letter'],
  [2, '', 'begins with a letter'],
  [3, 'other', 'is damaged'],
  [4, 'other', 'has no point 4'],
])('keeping point %d as "%s": %s', (id, name, problem) => {
  const points = [
    point(1, { name: 'audit' }),
    point(2),
    point(3, { damage: 'a segment' }),
    point(4, { isComplete: false }),
  ];

  expect(namingProblem(points, id, name)).toEqual(problem && expect.stringContaining(problem));
});

test('the number of named points is limited', () => {
  const named = Array.from({ length: namedPointsMax }, (_, id) => point(id, { name: `n${id}` }));

  expect(namingProblem([...named, point(1000)], 1000, 'more')).toContain('ottla backup release');
});
