import { expect, test } from 'vitest';
import { type NodeHistory, sumOfHistories } from '../src/nodes/history.ts';

function historyOf(nodeId: number, records: number[], more: Partial<NodeHistory> = {}): NodeHistory {
  const rest = { stepMs: 10_000, ageMs: 9_990, receivedMs: 109_990, isPartial: false, absentNodeIds: [] };
  return { nodeId, records, lags: records, busiestTopics: [{ topic: 't', records: 5 }], ...rest, ...more };
}

test('the last point waits for a node that has not taken its sample yet', () => {
  const history = sumOfHistories([historyOf(1, [10, 20]), historyOf(2, [100, 200, 300], { ageMs: 5 })], []);

  expect(history).toEqual({
    stepMs: 10_000,
    points: [
      { timeMs: 90_000, recordsPerSecond: 11, lag: 110 },
      { timeMs: 100_000, recordsPerSecond: 22, lag: 220 },
    ],
    busiestTopics: [{ topic: 't', recordsPerSecond: 1 }],
  });
});

test('a restarted node and one that leaves out topics are named', () => {
  const histories = [
    historyOf(1, [1, 1, 1, 1], { isPartial: true }),
    historyOf(2, [5]),
    historyOf(3, [], { ageMs: 0 }),
  ];

  const { points, incompleteBecause } = sumOfHistories(histories, ['node 4 is out of service']);

  expect(points.map(({ lag }) => lag)).toEqual([1, 1, 1, 6]);
  expect(incompleteBecause).toMatch(/^node 4 .*; node 2 has no samples .*; node 3 has no .*; node 1 has left out/);
});

test('the jobs of a queue are added up, and its waiting jobs are unknown while no node has it loaded', () => {
  const jobs = { completed: [0, 20], failed: [0, 5], waiting: [0, 7], loadedPartitions: [0, 1] };

  const { points } = sumOfHistories([historyOf(1, [0, 0], { jobs }), historyOf(2, [0, 0], { jobs })], []);

  expect(points.map((point) => point.jobs)).toEqual([
    { completedPerSecond: 0, failedPerSecond: 0, waiting: undefined },
    { completedPerSecond: 4, failedPerSecond: 1, waiting: 14 },
  ]);
});
