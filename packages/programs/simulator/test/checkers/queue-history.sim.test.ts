import { expect, test } from 'vitest';
import { type Attempt, QueueHistory } from '../../src/queues/history.ts';

const first: Attempt = {
  worker: 'w',
  data: { name: 'a', dueMs: 0 },
  key: 'k',
  offset: 5,
  attempt: 1,
  beganMs: 10,
  endedMs: 20,
  result: 'returned',
};
const next: Attempt = { ...first, data: { name: 'b', dueMs: 0 }, offset: 6, beganMs: 20, endedMs: 30 };

test.each<[string, (history: QueueHistory) => unknown]>([
  ['', ({ attempts }) => attempts.push(next)],
  ['early-job', ({ attempts }) => attempts.push({ ...next, data: { name: 'b', dueMs: 21 } })],
  ['too-many-attempts', ({ attempts }) => attempts.push({ ...next, attempt: 4 })],
  ['repeated-attempt', ({ attempts }) => attempts.push({ ...next, data: first.data })],
  ['accepted-job-returned', ({ attempts }) => attempts.push({ ...next, data: first.data, attempt: 2 })],
  ['two-holders', ({ attempts }) => attempts.push({ ...next, beganMs: 19 })],
  ['key-order', ({ attempts }) => attempts.push({ ...next, offset: 4 })],
  ['lost-job', ({ added }) => added.add('b')],
  ['accepted-job-dead', ({ dead }) => dead.add('a')],
  [
    'schedule-runs',
    ({ runs }) => runs.set('0-0', { plannedMs: 1_000, missed: 0 }).set('0-1', { plannedMs: 1_000, missed: 0 }),
  ],
])('a history breaks exactly the rule "%s"', (invariant, change) => {
  const history = new QueueHistory();
  history.added.add('a');
  history.attempts.push(first);

  change(history);

  expect(
    history
      .check({ attemptsMax: 3, everyMs: 1_000 })
      .map((one) => one.invariant)
      .join(),
  ).toBe(invariant);
});

test('while workers live, a job uses no more attempts than it had starts', () => {
  const history = new QueueHistory();
  history.attempts.push({ ...first, attempt: 2 });
  history.attemptsOfDead.set('b', 1);

  const violations = history.check({ attemptsMax: 3, everyMs: 1_000, workersLive: true });

  expect(violations.map(({ invariant }) => invariant)).toEqual(['attempt-without-start', 'attempt-without-start']);
});
