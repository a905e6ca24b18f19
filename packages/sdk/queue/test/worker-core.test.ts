/** The transitions of held jobs, without a node or a clock. */
import { expect, test } from 'vitest';
import type { HeldJob } from '../src/delivery/held-job.ts';
import { endLock, enter, isLocked } from '../src/delivery/job-phase.ts';
import { type CoreSettings, WorkerCore } from '../src/worker/worker-core.ts';
import { group, heldJob } from './held-jobs.ts';

function coreWith(jobs: readonly HeldJob[], chosen: Partial<CoreSettings> = {}) {
  const settings = { size: 1, concurrency: 1, batchWaitMs: 0, isStopped: false, ...chosen };
  const effects: string[] = [];
  const core = new WorkerCore(settings, {
    putBack: (job) => {
      if (isLocked(job)) effects.push(`put back ${job.offset}`);
      endLock(job);
    },
    renew: (job) => {
      job.lock.renewal = 'sent';
      effects.push(`renew ${job.offset}`);
    },
    announce: (job) => effects.push(`announce ${job.offset}`),
    start: (run) => effects.push(`start ${run.jobs.map(({ offset }) => offset).join()}`),
    advanceAfter: (ms) => effects.push(`wait ${ms}`),
    creditRose: () => effects.push('credit'),
  });
  core.take(jobs);
  /** Returns the effects since the last call. */
  const advance = (nowMs = 0, { isCongested = false, mayStart = true } = {}): string[] => {
    core.noteConfirmations();
    core.advance({ nowMs: () => nowMs, isCongested: () => isCongested, tryStart: () => mayStart });
    return effects.splice(0);
  };
  const endRun = (nowMs: number): void => core.end([...core.running][0]!, nowMs);
  return { core, settings, advance, endRun, phases: () => jobs.map(({ lock }) => lock.phase) };
}

const confirm = ({ lock }: HeldJob): unknown => Object.assign(lock, { isReserved: false, renewal: 'none' });

test('jobs start by priority, up to the concurrency', () => {
  const { core, advance, endRun, phases } = coreWith([heldJob(0), heldJob(1), heldJob(2)], { concurrency: 2 });
  expect(advance()).toEqual(['start 0', 'start 1']);
  expect(phases()).toEqual(['running', 'running', 'waiting']);

  core.take([heldJob(3, { priority: 'urgent' })]);
  endRun(1);

  expect(advance(1)).toEqual(['credit', 'start 3']);
  expect(core.jobs.map(({ offset }) => offset)).toEqual([1, 3, 2]);
});

test.each([{ isCongested: true }, { mayStart: false }])('no job starts while the gate has %j', (gate) => {
  const { advance } = coreWith([heldJob(0)]);

  expect(advance(0, gate)).toEqual([]);
  expect(advance()).toEqual(['start 0']);
});

test('a reserved job takes up its slot, and starts only after its confirmation', () => {
  const job = heldJob(0, { isReserved: true });
  const { core, advance, phases } = coreWith([job, heldJob(1)]);
  expect([advance(), advance()]).toEqual([['announce 0'], []]);
  expect(phases()).toEqual(['starting', 'waiting']);

  confirm(job);

  expect([advance(0, { mayStart: false }), core.heldCount, advance()]).toEqual([[], 2, ['start 0']]);
});

test.each([
  ['less than half of its lock is left', 4_001, false],
  ['the worker has stopped', 0, true],
])('a confirmed job goes back if %s', (_, nowMs, isStopped) => {
  const job = heldJob(0, { isReserved: true });
  const { core, settings, advance, phases } = coreWith([job]);
  advance();

  confirm(job);
  settings.isStopped = isStopped;

  expect(advance(nowMs, { mayStart: !isStopped })).toEqual(['put back 0', 'credit']);
  expect([phases(), core.heldCount]).toEqual([['returned'], 0]);
});

test('a batch waits for all its confirmations, and starts without a job that has lost its lock', () => {
  const jobs = [heldJob(0), heldJob(1, { isReserved: true }), heldJob(2, { isReserved: true })];
  const { advance } = coreWith(jobs, { size: 3 });
  expect(advance()).toEqual(['announce 1', 'announce 2']);
  confirm(jobs[1]!);
  expect(advance()).toEqual([]);

  endLock(jobs[2]!);

  expect(advance()).toEqual(['start 0,1']);
});

test.each([
  [3_000, 'start 0'],
  [5_000, 'put back 0'],
])('a late delivery is renewed first, and a confirmation at %i ms leads to "%s"', (nowMs, effect) => {
  const job = heldJob(0, { receivedMs: 600 });
  const { core, advance, phases } = coreWith([job]);
  expect([advance(600), phases(), core.credit]).toEqual([['renew 0'], ['renewing'], 0]);

  confirm(job);

  expect(advance(nowMs)).toEqual([effect]);
});

test('after a change of leader, its running jobs are renewed, and its waiting jobs let others pass', () => {
  const jobs = [heldJob(0), heldJob(1), heldJob(2, { partition: 1 }), heldJob(3)];
  const { core, advance, endRun, phases } = coreWith(jobs);
  advance();
  endLock(jobs[3]!);

  core.renewLocks(({ partition }) => partition === 0);
  endRun(1);

  expect(advance(1)).toEqual(['renew 0', 'renew 1', 'credit', 'start 2']);
  expect(phases().slice(1)).toEqual(['renewing', 'running', 'returned']);
  endLock(jobs[1]!);
  confirm(jobs[1]!);
  advance(1);
  expect(core.heldCount).toBe(1);
});

test('a job does not wait long behind a slow one', () => {
  const jobs = [heldJob(0), heldJob(1), heldJob(2, { readyMs: 200 })];
  const { core, advance, phases } = coreWith(jobs);
  advance();

  expect(core.review(300)).toEqual([jobs[0]]);

  expect(phases()).toEqual(['running', 'returned', 'waiting']);
});

test.each([
  ['has waited through a blocked event loop', { readyMs: 8_000 }, 8_500],
  ['has no lock left', { readyMs: 9_000 }, 9_000],
])('a job that %s does not start', (_, lock, nowMs) => {
  expect(coreWith([heldJob(0, lock)]).advance(nowMs)).toEqual(['put back 0']);
});

test('a stopped worker returns its waiting jobs, and asks for none', () => {
  const { core, advance } = coreWith([heldJob(0)], { isStopped: true });

  expect([advance(), core.credit]).toEqual([['put back 0'], 0]);
});

test('a batch waits from its first job on, keeps its locks meanwhile, and then counts as full', () => {
  const jobs = [heldJob(0), heldJob(1, { receivedMs: 400 })];
  const { core, advance } = coreWith(jobs, { size: 5, batchWaitMs: 1_000 });

  expect([advance(400), core.review(900), core.credit]).toEqual([['wait 600'], jobs, 3]);
  expect([advance(1_000), core.credit]).toEqual([['start 0,1'], 0]);
});

test.each([
  [[heldJob(0, { holdsUpOthers: true })], 'wait 2'],
  [[heldJob(0), heldJob(1), heldJob(2)], 'start 0,1'],
])('a batch that holds up other jobs hardly waits, and a full one not at all (%#)', (jobs, effect) => {
  expect(coreWith(jobs, { size: 2, batchWaitMs: 1_000 }).advance()).toEqual([effect]);
});

test.each([
  ['a fast handler', 1, group, 3],
  ['a slow handler', 1_000, group, 1],
  ['a limit of the node', 1, { ...group, prefetchMax: 1 }, 2],
  ['single attempts that the node reserves', 1, { ...group, attemptsMax: 1 }, 3],
  ['single attempts that a crash would end', 1, { ...group, attemptsMax: 1, knowsWorkers: false }, 1],
])('the worker prefetches according to %s, until it has to return a job', (_, tookMs, rules, credit) => {
  const { core, advance, endRun } = coreWith([heldJob(0, { group: rules })]);
  advance(300);

  endRun(300 + tookMs);
  core.review(300 + tookMs);
  expect(core.credit).toBe(credit);

  core.take([heldJob(1)]);
  core.review(2_000);
  expect(core.credit).toBe(1);
});

test.each([
  ['waiting', 'returned'],
  ['renewing', 'returned'],
  ['starting', 'returned'],
  ['returned', 'returned'],
  ['running', 'ended'],
  ['overdue', 'ended'],
  ['ended', 'ended'],
] as const)('a lock that ends in the phase %s leaves the job %s for good', (phase, last) => {
  const job = heldJob(0, { phase });

  endLock(job);

  expect([job.lock.phase, isLocked(job)]).toEqual([last, false]);
  expect(() => enter(job, 'running')).toThrow('assertion failed');
});

test('a batch starts without a job that was cancelled while it waited, and the next batch has its own wait', () => {
  const jobs = [heldJob(0), heldJob(1), heldJob(2, { receivedMs: 400 })];
  const { advance } = coreWith(jobs, { size: 2, concurrency: 2, batchWaitMs: 1_000 });

  endLock(jobs[0]!);

  expect(advance(400)).toEqual(['start 1', 'wait 1000']);
});
