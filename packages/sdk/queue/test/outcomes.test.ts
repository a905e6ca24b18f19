/** What a worker sends about its jobs, and what it concludes from the responses. */
import { ErrorCode } from '@ottla/base';
import { WorkVerdict } from '@ottla/rpc';
import { describe, expect, test } from 'vitest';
import { CheckpointSaves } from '../src/delivery/checkpoint-saves.ts';
import { JobLedger } from '../src/delivery/job-ledger.ts';
import { LeaderRefresh } from '../src/delivery/leader-refresh.ts';
import { isNeeded, type Outcome, settlementOf } from '../src/delivery/outcome.ts';
import { OutcomeQueue } from '../src/delivery/outcome-queue.ts';
import { group, heldJob } from './held-jobs.ts';

const { accept, retry, renew, begin, checkpoint, postpone, putBack } = WorkVerdict;
const rangesOf = (outcomes: readonly Outcome[]): string[] =>
  outcomes.map(({ jobs }) => jobs.map(({ id }) => id).join());

describe('a message', () => {
  test('joins the equal outcomes of successive jobs', () => {
    const queue = new OutcomeQueue();

    for (const offset of [7, 8, 9]) queue.add(heldJob(offset), retry, { reason: 'no' });

    expect([rangesOf(queue.takeMessage()), queue.isEmpty]).toEqual([['0-7,0-8,0-9'], true]);
  });

  test.each([
    ['partition', heldJob(8, { partition: 1 }), retry, {}],
    ['offset', heldJob(9), retry, {}],
    ['attempt', heldJob(8, { attempt: 2 }), retry, {}],
    ['verdict', heldJob(8), accept, {}],
    ['reason', heldJob(8), retry, { reason: 'no' }],
    ['stack', heldJob(8), retry, { stack: 'at x' }],
    ['delay', heldJob(8), retry, { delayMs: 5 }],
    ['value', heldJob(8), retry, { value: '1' }],
  ])('does not join an outcome with another %s', (_, job, verdict, details) => {
    const queue = new OutcomeQueue();

    queue.add(heldJob(7), retry);
    queue.add(job, verdict, details);
    queue.add(heldJob(9), retry);

    expect(rangesOf(queue.takeMessage())).toEqual(['0-7', job.id, '0-9']);
  });

  test('has repeated outcomes first, and joins nothing to them or to split ones', () => {
    const queue = new OutcomeQueue();
    queue.retryLater({ jobs: [heldJob(1)], verdict: accept, isRepeated: true });
    expect([queue.takeMessage(), queue.isEmpty, queue.hasUnsent]).toEqual([[], false, false]);

    queue.releaseRetries();
    queue.add(heldJob(2), accept);
    queue.split({ jobs: [heldJob(3), heldJob(4)], verdict: accept });
    queue.add(heldJob(5), accept);
    queue.retryLater({ jobs: [heldJob(0)], verdict: accept });

    expect([queue.releaseRetries(), queue.releaseRetries()]).toEqual([true, false]);
    expect(rangesOf(queue.takeMessage())).toEqual(['0-0', '0-1', '0-2', '0-3', '0-4', '0-5']);
  });

  test('is bounded, and large results stop the worker until nearly all are confirmed', () => {
    const queue = new OutcomeQueue();
    for (let offset = 0; offset <= 80; offset += 1) {
      expect(queue.isCongested).toBe(false);
      queue.add(heldJob(offset), accept, { [['value', 'reason', 'stack'][offset % 3]!]: 'x'.repeat(50_000) });
    }
    expect([queue.takeMessage().length, queue.hasUnsent]).toEqual([4, true]);
    const inFlight = queue.takeAll();

    queue.measure(() => inFlight.slice(0, 5));
    expect(queue.isCongested).toBe(true);
    queue.measure(() => inFlight.slice(0, 4));
    expect(queue.isCongested).toBe(false);
  });

  test('has only the latest checkpoint, so that a repeated one cannot overwrite it', () => {
    const saves = new CheckpointSaves('0-0');
    const calls = [1, 2].map(() => ({ resolve: () => undefined, reject: () => undefined }));

    for (const save of calls) saves.add(save);

    expect(
      calls.map((save) => isNeeded({ jobs: [heldJob(0, { saves })], verdict: checkpoint, value: '1', save })),
    ).toEqual([false, true]);
  });

  test('leaves out the renewal of an ended job, but not its last progress', () => {
    const jobs = [heldJob(0, { phase: 'ended', progress: '100' })];

    expect([undefined, '50', '100'].map((value) => isNeeded({ jobs, verdict: renew, value }))).toEqual([
      false,
      false,
      true,
    ]);
    expect(isNeeded({ jobs: [...jobs, heldJob(1, { progress: '50' })], verdict: renew })).toBe(true);
    expect(isNeeded({ jobs, verdict: accept })).toBe(true);
  });
});

describe('a response', () => {
  const { NONE, INVALID_RECORD_STATE: notLocked, INVALID_REQUEST, COORDINATOR_LOAD_IN_PROGRESS } = ErrorCode;
  const save = { resolve: () => undefined, reject: () => undefined };

  test.each<[string, Partial<Outcome>, number | undefined, string]>([
    ['a stored completion', {}, NONE, 'confirmed'],
    ['a refused completion', {}, notLocked, 'lost'],
    ['an invalid completion', {}, INVALID_REQUEST, 'lost'],
    ['a completion on a broken stream', {}, undefined, 'repeat'],
    ['a refused range', { jobs: [heldJob(0), heldJob(1)] }, notLocked, 'split'],
    ['the refused repeat of a completion', { isRepeated: true }, notLocked, 'confirmed'],
    ['the refused repeat of a renewal', { verdict: renew, isRepeated: true }, notLocked, 'lost'],
    ['the refused repeat of a start', { verdict: begin, isRepeated: true }, notLocked, 'lost'],
    ['the refused repeat of a checkpoint', { verdict: checkpoint, save, isRepeated: true }, notLocked, 'lost'],
    ['a stored checkpoint', { verdict: checkpoint, save }, NONE, 'saveEnded'],
    ['a checkpoint on a broken stream', { verdict: checkpoint, save }, undefined, 'repeat'],
    ['a refused postponement', { verdict: postpone }, notLocked, 'notPostponed'],
    ['a postponement on a broken stream', { verdict: postpone }, undefined, 'notPostponed'],
    ['a postponement at a loading leader', { verdict: postpone }, COORDINATOR_LOAD_IN_PROGRESS, 'repeat'],
    ['a forbidden renewal', { verdict: renew }, INVALID_REQUEST, 'renewalDisabled'],
    ['a forbidden progress', { verdict: renew, value: '1' }, INVALID_REQUEST, 'progressDropped'],
  ])('settles %s', (_, outcome, code, settlement) => {
    expect(settlementOf({ jobs: [heldJob(0)], verdict: accept, ...outcome }, code, 0, 10_000)).toBe(settlement);
  });

  test.each([
    ['the lock may have expired', group, 9_000, 10_000],
    ['the new leader has a shorter lock', group, 0, 1_000],
    ['the cluster does not store who holds a lock', { ...group, knowsWorkers: false }, 0, 10_000],
  ])('that refuses a repeat does not confirm it if %s', (_, rules, nowMs, lockMs) => {
    const outcome = { jobs: [heldJob(0, { group: rules })], verdict: accept, isRepeated: true };

    expect(settlementOf(outcome, notLocked, nowMs, lockMs)).toBe('lost');
  });
});

describe('the ledger', () => {
  const outcomesOf = (ledger: JobLedger, endOffset: number, attempt = 1): unknown[] =>
    ledger
      .outcomesFor({
        partition: 0,
        leaderEpoch: 0,
        lockedBeforeMs: 0,
        ranges: [{ startOffset: 0, endOffset, attempt }],
      })
      .map((one) => [one.startOffset, one.endOffset, one.verdict, one.delayMs]);

  test('denies only the attempts that the worker neither holds nor has started', () => {
    const ledger = new JobLedger();
    const jobs = [
      heldJob(0),
      heldJob(1, { phase: 'ended' }),
      heldJob(2, { phase: 'ended', postponedMs: 7 }),
      heldJob(3),
    ];
    for (const job of jobs) ledger.admit(job);

    for (const job of jobs.slice(1)) ledger.giveUp(job);

    expect(outcomesOf(ledger, 5)).toEqual([
      [2, 3, postpone, 7],
      [3, 4, putBack, undefined],
      [4, 5, putBack, undefined],
    ]);
    expect(outcomesOf(ledger, 2, 2)).toEqual([[1, 2, putBack, undefined]]);
    // A redriven job has its first attempt again.
    const redriven = heldJob(1);
    ledger.admit(redriven);
    ledger.giveUp(redriven);
    expect(outcomesOf(ledger, 2)).toEqual([[1, 2, putBack, undefined]]);
  });

  test('does not deny a started job that it had to forget', () => {
    const ledger = new JobLedger();

    for (let offset = 0; offset <= 10_000; offset += 1) {
      const job = heldJob(offset, { phase: 'ended' });
      ledger.admit(job);
      ledger.giveUp(job);
    }

    expect(outcomesOf(ledger, 10_002)).toEqual([[10_001, 10_002, putBack, undefined]]);
  });

  test.each([
    [{ phase: 'running' }, 1, false],
    [{ phase: 'running' }, 2, true],
    [{ phase: 'ended', postponedMs: 0 }, 1, true],
  ] as const)('with a job in %j, it admits a reservation of attempt %i: %s', (lock, attempt, isAdmitted) => {
    const ledger = new JobLedger();
    ledger.admit(heldJob(0, lock));

    expect(ledger.admit(heldJob(0, { attempt, isReserved: true }))).toBe(isAdmitted);
  });

  test('replaces a copy that has not started, whose end then leaves the new copy alone', () => {
    const ledger = new JobLedger();
    const first = heldJob(0);
    const second = heldJob(0);
    ledger.admit(first);

    ledger.admit(second);
    ledger.giveUp(first);
    ledger.settle(first);

    expect([first.lock.phase, ledger.has(second)]).toEqual(['returned', true]);
    ledger.settle(second);
    expect(ledger.has(second)).toBe(false);
  });
});

describe('the leaders', () => {
  test('are requested every five seconds, and sooner after a doubt, but one request at a time', () => {
    const refresh = new LeaderRefresh();
    expect(refresh.isDue(0, false)).toBe(true);
    refresh.begin();
    expect(refresh.isDue(0, true)).toBe(false);
    refresh.end(10);

    expect([refresh.isDue(4_999, false), refresh.isDue(5_000, false), refresh.isDue(260, true)]).toEqual([
      false,
      true,
      true,
    ]);
    refresh.request();
    expect([refresh.isDue(259, false), refresh.isDue(260, false)]).toEqual([false, true]);
  });

  test('may be away for five seconds without a report, whereas a refusal is reported and not repeated at once', () => {
    const refresh = new LeaderRefresh();

    expect([0, 4_999, 5_000, 5_001].map((nowMs) => refresh.noteFailure(nowMs, true))).toEqual([
      false,
      false,
      true,
      false,
    ]);
    refresh.noteResponse();
    expect([refresh.noteFailure(20_000, true), refresh.noteFailure(20_000, false)]).toEqual([false, true]);
    expect([refresh.isDue(25_000, false), refresh.isDue(25_250, false)]).toEqual([false, true]);
  });
});
