import { expect, it } from 'vitest';
import { foldedStack } from '../src/text/stack.ts';
import { timelineOf } from '../src/text/timeline.ts';

const stepsOf = (job: Parameters<typeof timelineOf>[0]): string[] =>
  timelineOf(job, 1_000).map(({ title, ms }) => `${title}: ${ms}`);
const failure = (attempt: number, startedMs: number, atMs: number) => ({
  attempt,
  startedMs,
  atMs,
  error: 'no',
});

it('has a wait before each attempt, and each attempt of a dead job once', () => {
  const failures = [failure(1, 110, 130), failure(2, 200, 200)];

  expect(stepsOf({ state: 'dead', attempts: 2, addedMs: 100, startedMs: 200, finishedMs: 200, failures })).toEqual([
    'Waited: 10',
    'Attempt 1 failed: 20',
    'Waited: 70',
    'Attempt 2 failed: 0',
  ]);
});

it('ends the timeline of an unfinished job at the present', () => {
  const job = { addedMs: 100, failures: [failure(1, 110, 130)] };

  expect(stepsOf({ ...job, state: 'delayed', attempts: 1, startedMs: 110 }).at(-1)).toBe('Waiting: 870');
  expect(stepsOf({ ...job, state: 'active', attempts: 2, startedMs: 900 }).at(-1)).toBe('Attempt 2 is running: 100');
});

it('does not count attempts that the node has dropped, or one without a start, as waiting', () => {
  expect(stepsOf({ state: 'completed', attempts: 3, addedMs: 100, startedMs: 500, finishedMs: 600 })).toEqual([
    'Earlier attempts and waits: 400',
    'Attempt 3 completed: 100',
  ]);
  expect(
    stepsOf({ state: 'dead', attempts: 1, addedMs: 100, failures: [{ attempt: 1, atMs: 130, error: 'no' }] }),
  ).toEqual(['Attempt 1 failed: undefined']);
});

it('folds the frames of Ottla and Node.js, and keeps those of the application and its other libraries', () => {
  const own = [
    'Error: see node_modules/ottla/README.md',
    '    at Client.query (/app/node_modules/pg/lib/client.js:1:1)',
    '    at send (/app/ottla/send.js:2:3)',
  ];
  const cause = ['Caused by: Error: EIO', '    at open (C:\\app\\disk.js:1:1)'];
  const stack = [
    ...own,
    '    at run (file:///app/node_modules/ottla/dist/chunk.js:1:1)',
    '    at async Promise.all (index 0)',
    '    at process.processTicksAndRejections (node:internal/process/task_queues:105:5)',
    ...cause,
    '    at C:\\app\\node_modules\\@ottla\\queue\\dist\\attempt.js:1:1',
  ];

  expect(foldedStack(stack.join('\n')).split('\n')).toEqual([
    ...own,
    '    … 3 frames of Ottla and Node.js',
    ...cause,
    '    … 1 frame of Ottla and Node.js',
  ]);
});
