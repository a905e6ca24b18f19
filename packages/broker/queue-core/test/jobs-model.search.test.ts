/** Priorities, ids, limits and results beside a model that searches all its jobs for each decision. */
import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { it } from 'vitest';
import { type JobOutcome, listedStates, type QueueRules, type RecordOptions, type Verdict } from '../src/index.ts';
import { offsetsOf, Rig, randomOf } from './rig.ts';

interface Window {
  count: number;
  endMs: number;
  readonly beganWallMs: number;
}

interface Job extends RecordOptions {
  readonly offset: number;
  readonly key: number | undefined;
  state: 'open' | 'delayed' | 'active' | 'dying' | 'dead' | 'finished' | JobOutcome;
  attempts: number;
  dueMs: number;
  lockEndMs: number;
  holder: number;
  windows: Window[];
  result?: string;
  error?: string | undefined;
  /** The worker of its lock; empty after a failover. */
  worker?: string;
  isCancelled?: boolean;
  hasRun?: boolean;
  failures: { attempt: number; atMs: number; worker: string }[];
  stack?: string;
}

class Model {
  /** In the order in which those with one key or id take their turns. */
  jobs: Job[] = [];
  /** By key; -1 for the queue. */
  readonly windows = new Map<number, Window>();
  readonly rig: Rig;
  readonly rules: QueueRules;

  constructor(rig: Rig) {
    this.rig = rig;
    this.rules = rig.queue.rules;
  }

  in(...states: readonly Job['state'][]): Job[] {
    return this.jobs.filter(({ state }) => states.includes(state));
  }

  withId({ customId }: Job): Job[] {
    return customId === undefined
      ? []
      : this.in('open', 'delayed', 'active').filter((job) => job.customId === customId);
  }

  add(job: Job): void {
    const unfinished = this.withId(job).filter(({ isCancelled }) => isCancelled !== true);
    const unbegun = unfinished.filter(({ state, hasRun }) => state !== 'active' && hasRun !== true);
    if (unbegun.length < unfinished.length && job.keepsOneMore === true) {
      for (const other of unbegun) if (other.keepsOneMore === true) other.state = 'duplicate';
    } else if (unfinished.length > 0) job.state = 'duplicate';
    this.jobs.push(job);
  }

  advance(): void {
    const { monotonicMs, wallMs } = this.rig.now;
    for (const job of this.in('active')) if (job.lockEndMs <= monotonicMs) this.fail(job, undefined, 20);
    for (const job of this.in('delayed')) if (job.dueMs <= wallMs) job.state = 'open';
    for (const [key, { endMs }] of this.windows) if (endMs <= monotonicMs) this.windows.delete(key);
  }

  delay(job: Job, ms: number): void {
    job.state = ms > 0 ? 'delayed' : 'open';
    if (ms > 0) job.dueMs = this.rig.now.wallMs + ms;
  }

  /** Without a delay the job is rejected. */
  fail(job: Job, error: string | undefined, delayMs?: number): void {
    if (job.isCancelled === true) {
      job.state = 'cancelled';
      return;
    }
    job.hasRun = true;
    job.error = error;
    job.stack = error === undefined ? '' : `stack of ${error}`;
    job.failures = [
      ...job.failures,
      { attempt: job.attempts, atMs: this.rig.now.wallMs, worker: job.worker ?? '' },
    ].slice(-10);
    if (delayMs !== undefined && job.attempts < (job.deliveriesMax ?? this.rules.deliveriesMax))
      this.delay(job, delayMs);
    else job.state = this.rules.hasDeadLetters ? 'dying' : 'failed';
  }

  limitsOf({ key }: Job): (readonly [number, number])[] {
    const all = [
      [-1, this.rules.rate.max] as const,
      ...(key === undefined ? [] : [[key, this.rules.keyRate.max] as const]),
    ];
    return all.filter(([, max]) => max > 0);
  }

  may(job: Job): boolean {
    const { ordersByKey, keyConcurrency } = this.rules;
    if (job.state !== 'open' || (this.withId(job)[0] ?? job) !== job) return false;
    if (this.limitsOf(job).some(([key, max]) => (this.windows.get(key)?.count ?? 0) >= max)) return false;
    if (job.key === undefined) return true;
    const ofKey = this.in('open', 'delayed', 'active', 'dying').filter(({ key }) => key === job.key);
    if (ordersByKey && ofKey[0] !== job) return false;
    return keyConcurrency === 0 || ofKey.filter(({ state }) => state === 'active').length < keyConcurrency;
  }

  begin(job: Job, holder: number): void {
    const { monotonicMs, wallMs } = this.rig.now;
    const windows = this.limitsOf(job).map(([key]) => {
      const window = this.windows.get(key) ?? { count: 0, endMs: monotonicMs + windowMs, beganWallMs: wallMs };
      window.count += 1;
      this.windows.set(key, window);
      return window;
    });
    Object.assign(job, {
      state: 'active',
      holder,
      worker: `worker ${holder}`,
      windows,
      attempts: job.attempts + 1,
      lockEndMs: monotonicMs + lockMs,
    });
  }

  failOver(): void {
    const { monotonicMs, expiryMs = 0 } = this.rig.now;
    this.jobs.sort((one, other) => Number(other.attempts > 0) - Number(one.attempts > 0) || one.offset - other.offset);
    for (const job of this.in('active'))
      Object.assign(job, { holder: -1, worker: '', windows: [], lockEndMs: monotonicMs + lockMs });
    let keysEndMs = 0;
    for (const [key, window] of this.windows) {
      const endMs = monotonicMs + windowMs - Math.max(0, expiryMs - window.beganWallMs);
      if (key >= 0) keysEndMs = Math.max(keysEndMs, endMs);
      window.endMs = key >= 0 ? keysEndMs : endMs;
    }
  }
}

const lockMs = 150;
const windowMs = 80;
const verdicts: readonly Verdict[] = ['accept', 'accept', 'retry', 'retry', 'reject', 'putBack', 'postpone'];

function play(seed: number): void {
  const draw = randomOf(seed);
  const sometimes = <Value>(value: Value): Value | undefined => (draw(2) === 0 ? value : undefined);
  const rig = new Rig({
    lockMs,
    deliveriesMax: 1 + draw(4),
    backoff: { type: 'fixed', firstMs: 20, maxMs: 0, jitter: 0 },
    ordersByKey: draw(2) === 0,
    keepsLocks: true,
    hasDeadLetters: draw(3) > 0,
    readsOptions: true,
    keepsFailures: true,
    storesTimes: seed % 2 === 0,
    resultsMs: 1e9,
    rate: { max: 3 * draw(3), windowMs },
    keyRate: { max: draw(3), windowMs },
    keyConcurrency: draw(3),
  });
  rig.readOffsets = 1 + draw(300);
  rig.skewMs = 100_000;
  const model = new Model(rig);
  const pick = (jobs: readonly Job[]): Job | undefined => jobs[draw(jobs.length + 1)];
  const redriven: Job[] = [];
  let holders = 0;

  const append = (): void => {
    // Aborted transactions and their markers leave gaps.
    for (let gap = draw(5) === 0 ? draw(300) : 0; gap > 0; gap -= 1) rig.log.push(undefined);
    for (let count = 1 + draw(4); count > 0; count -= 1) {
      const options = {
        priority: sometimes(draw(5) - 2),
        deliveriesMax: sometimes(1 + draw(4)),
        customId: sometimes(`id ${draw(3)}`),
        keepsOneMore: draw(2) === 0,
      };
      const record = { key: sometimes(draw(3)), dueMs: draw(4) === 0 ? rig.now.wallMs + 1 + draw(200) : 0 };
      model.add({
        ...options,
        ...record,
        offset: rig.log.length,
        state: 'delayed',
        attempts: 0,
        lockEndMs: 0,
        holder: -1,
        windows: [],
        failures: [],
      });
      rig.log.push({ ...record, options });
    }
  };
  const take = (): void => {
    holders += 1;
    const eligible = model.jobs.filter((job) => model.may(job));
    const highest = Math.max(...eligible.map(({ priority = 0 }) => priority));
    const best = eligible.filter(({ priority = 0 }) => priority === highest);
    const taken = offsetsOf(
      rig.queue.acquire(holders, 1 + draw(3), rig.now, { name: `worker ${holders}`, hasGrace: false }),
    );
    strictEqual(taken.length > 0, best.length > 0);
    // Suspects come apart from the others.
    if (best.length > 0 && best.every(({ attempts }) => attempts === 0))
      strictEqual(taken[0], Math.min(...best.map(({ offset }) => offset)));
    for (const offset of taken) {
      const job = best.find((one) => one.offset === offset);
      ok(job !== undefined && model.may(job), `offset ${offset} was delivered`);
      model.begin(job, holders);
    }
  };
  const acknowledge = (): void => {
    const job = pick(model.in('active'));
    const verdict = verdicts[draw(verdicts.length)]!;
    if (job === undefined || (verdict === 'putBack' && job.holder < 0)) return;
    const text = `text ${draw(1_000)}`;
    const delayMs = 40 * draw(3);
    const details =
      verdict === 'accept' ? { value: text } : { reason: Buffer.from(text), stack: `stack of ${text}`, delayMs };
    const one = { startOffset: job.offset, endOffset: job.offset + 1, deliveries: job.attempts, verdict, ...details };
    job.worker = `worker of ${job.holder}`;
    ok(rig.queue.acknowledge(job.holder, [one], rig.now, { name: job.worker, hasGrace: false }));
    if (job.isCancelled === true && verdict !== 'putBack') job.state = 'cancelled';
    else if (verdict === 'accept') Object.assign(job, { state: 'completed', result: text });
    else if (verdict === 'retry' || verdict === 'reject')
      model.fail(job, text, verdict === 'retry' ? delayMs : undefined);
    else {
      job.attempts -= 1;
      job.hasRun ||= verdict === 'postpone';
      model.delay(job, verdict === 'postpone' ? delayMs : 0);
      if (verdict === 'putBack') for (const window of job.windows) window.count -= 1;
      if (job.isCancelled === true) job.state = 'cancelled';
    }
  };
  const dropConnection = (): void => {
    const holder = pick(model.in('active'))?.holder ?? -1;
    rig.queue.abandon(holder, 'lost', rig.now);
    for (const job of model.jobs) if (job.holder === holder) job.holder = -1;
  };
  /** After the clock has gone back, a job whose time had come may wait for it again once it is read again. */
  const readAgain = (): void => {
    rig.read();
    rig.queue.advance(rig.now);
    for (const job of model.in('open')) {
      const { state, untilMs = rig.log[job.offset]!.dueMs! } = rig.queue.jobs.status(job.offset);
      if (state === 'delayed' && untilMs <= highestWallMs) Object.assign(job, { state, dueMs: untilMs });
    }
  };
  /** The second leader dies while it reads, and before it has decided about new duplicates. */
  const failOver = (): void => {
    rig.store();
    rig.failOver();
    model.failOver();
    append();
    rig.read(draw(4));
    rig.store();
    rig.failOver();
    readAgain();
  };
  const cancel = (): void => {
    const job = pick(model.jobs.slice(-15));
    if (job === undefined) return;
    const isAllowed = model.in('open', 'delayed', 'dead').includes(job);
    strictEqual(rig.queue.jobs.cancel(job.offset), isAllowed);
    if (isAllowed) job.state = 'cancelled';
  };
  const cancelActive = (): void => {
    const job = pick(model.in('active', 'delayed'));
    if (job === undefined) return;
    strictEqual(rig.queue.jobs.cancelHeld(job.offset), job.state === 'active');
    if (job.state !== 'active') return;
    job.isCancelled = true;
    deepStrictEqual(rig.queue.jobs.takeCancelled(holders + 1), []);
    ok(rig.queue.jobs.takeCancelled(job.holder).includes(job.offset));
    deepStrictEqual(rig.queue.jobs.takeCancelled(job.holder), []);
  };
  const promote = (): void => {
    const job = pick(model.in('delayed', 'active'));
    if (job !== undefined) strictEqual(rig.queue.jobs.promote(job.offset), job.state === 'delayed');
    if (job?.state === 'delayed') job.state = 'open';
  };
  const drain = (): void => {
    const withDelayed = draw(2) === 0;
    const drained = withDelayed ? model.in('open', 'delayed') : model.in('open');
    deepStrictEqual(rig.queue.jobs.drain(0, Infinity, withDelayed), {
      count: drained.length,
      nextOffset: rig.log.length,
    });
    const ended = [...model.in('completed', 'failed', 'cancelled', 'dying', 'dead'), ...redriven];
    const endedIds = new Set(ended.map(({ customId }) => customId));
    for (const job of drained)
      job.state = job.customId !== undefined && endedIds.has(job.customId) ? 'cancelled' : 'finished';
  };
  const retain = (): void => {
    const startOffset = Math.min(draw(rig.log.length + 1), ...model.in('active', 'dying').map(({ offset }) => offset));
    ok(rig.queue.dropBelow(startOffset));
    for (const job of model.in('open', 'delayed', 'dead'))
      if (job.offset < startOffset) job.state = job.state === 'dead' ? 'failed' : 'finished';
  };
  const bury = (): void => {
    rig.queue.deadLettersWritten(
      model.in('dying').map(({ offset }) => offset),
      rig.now,
    );
    for (const job of model.in('dying')) job.state = 'dead';
  };
  const redrive = (): void => {
    const job = pick(model.in('dead'));
    if (job === undefined) return;
    strictEqual(rig.queue.redrive(job.offset, job.offset + 1).count, 1);
    redriven.push(job);
    model.jobs = [...model.jobs.filter((other) => other !== job), Object.assign(job, { state: 'open', attempts: 0 })];
    readAgain();
  };
  const wait = (): void => {
    rig.nowMs += draw(50);
  };
  const jump = (): void => {
    rig.skewMs += draw(400) - 200;
    rig.isClockInDoubt = draw(2) === 0;
  };
  const loseWrite = (): void => rig.queue.writeFailed(rig.queue.takeWrite());
  const compare = (): void => {
    for (const job of model.jobs) {
      const { state, attempts, result, error, failures, waitsFor } = rig.queue.jobs.status(job.offset);
      strictEqual(
        state === 'ready' || state === 'blocked' ? 'open' : state,
        job.state,
        `${state}: ${JSON.stringify(job)}`,
      );
      strictEqual(result, job.result);
      strictEqual(waitsFor === 'cancellation', state === 'active' && job.isCancelled === true);
      const failed = failures?.attempts.map(({ attempt, atMs, worker }) => ({ attempt, atMs, worker })) ?? [];
      deepStrictEqual([failures?.stack, failed], state === 'finished' ? [undefined, []] : [job.stack, job.failures]);
      if (state !== 'finished') strictEqual(attempts, job.attempts);
      if (job.error !== undefined && ['ready', 'delayed', 'dead', 'failed'].includes(state))
        strictEqual(error, job.error);
    }
    const counts = { ...rig.queue.counts, active: rig.queue.counts.held };
    for (const state of listedStates) strictEqual(rig.list(state).length, counts[state]);
    const ended = rig.queue.jobs.listFinished(['dead', 'completed'], { finishedMs: Infinity, offset: 0 }, Infinity);
    deepStrictEqual(
      ended.map(({ offset }) => offset).sort((one, other) => one - other),
      rig.list('dead', 'completed'),
    );
    deepStrictEqual(
      rig.list('completed'),
      model
        .in('completed')
        .map(({ offset }) => offset)
        .sort((one, other) => one - other),
    );
  };
  const often = [append, take, take, take, acknowledge, acknowledge, acknowledge, wait];
  const seldom = [dropConnection, failOver, cancel, cancelActive, promote, bury, redrive, jump, loseWrite, compare];
  const steps = [...often, ...often, ...often, ...often, ...seldom, ...seldom, drain, retain];
  let highestWallMs = 0;

  for (let step = 0; step < 250; step += 1) {
    steps[draw(steps.length)]?.();
    highestWallMs = Math.max(highestWallMs, rig.now.wallMs);
    rig.read();
    rig.queue.advance(rig.now);
    model.advance();
  }
  compare();
}

it('jobs with options do what the model does, for 150 seeds', () => {
  for (let seed = 1; seed <= 150; seed += 1) {
    try {
      play(seed);
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause });
    }
  }
});
