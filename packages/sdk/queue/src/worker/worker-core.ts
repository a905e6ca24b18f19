/**
 * Decides which of a worker's jobs start, wait or go back, and how many more it asks for. It has no clock, timer or connection, and
 * calls no handler. The state of a job is its phase (job-phase.ts); the lists here only give the order within a phase. A job whose
 * lock has ended stays in its list until its turn.
 */
import { assert } from '@ottla/base';
import { type HeldJob, hasOneAttempt } from '../delivery/held-job.ts';
import { enter, isLocked } from '../delivery/job-phase.ts';
import { blockingBatchWaitMs, lockCheckMs, prefetchedJobsMax, prefetchMs, unbegunMsMax } from '../limits.ts';

/** The core reads these at each decision, so its worker may change them. */
export interface CoreSettings {
  /** The jobs of one handler. */
  readonly size: number;
  concurrency: number;
  batchWaitMs: number;
  /** Paused or closing. */
  isStopped: boolean;
}

/** What the core asks of its worker. Only `start` may call the core again. */
export interface CoreEffects {
  /** Ends the lock of a job that has not started, unless it has ended already. */
  putBack(job: HeldJob): void;
  renew(job: HeldJob): void;
  /** Tells the node that a reserved job is about to start. */
  announce(job: HeldJob): void;
  /** Calls the handler, and `end` afterwards. */
  start(run: Run): void;
  /** A batch is not full yet, so `advance` is due again after this time. It replaces an earlier wait. */
  advanceAfter(ms: number): void;
  creditRose(): void;
}

/** A handler may block the event loop, so the core asks again before each start. */
export interface StartGate {
  nowMs(): number;
  isCongested(): boolean;
  tryStart(nowMs: number): boolean;
}

/** One call of the handler. It takes up concurrency from `sinceMs` on. */
export interface Run {
  /** At least one. */
  readonly jobs: readonly HeldJob[];
  readonly sinceMs: number;
}

const isReserved = ({ lock }: HeldJob): boolean => lock.isReserved;
const hasHalfItsLock = ({ lock }: HeldJob, nowMs: number): boolean => lock.untilMs - nowMs >= lock.lockMs / 2;

export class WorkerCore {
  readonly #settings: Readonly<CoreSettings>;
  readonly #effects: CoreEffects;
  /** By priority. The jobs before `#next` have left, because shifting a long array is slow. */
  #waiting: HeldJob[] = [];
  #next = 0;
  #renewing: HeldJob[] = [];
  /** A run is in one set. Without a reserved job, it skips the first two. */
  readonly #runs = { announced: new Set<Run>(), confirmed: new Set<Run>(), running: new Set<Run>() };
  /** The moving average of the time of a run. */
  #handlerMs = 0;
  /** The jobs that may be held beyond the concurrency; 0 <= prefetch <= prefetchedJobsMax. */
  #prefetch = 0;

  constructor(settings: Readonly<CoreSettings>, effects: CoreEffects) {
    this.#settings = settings;
    this.#effects = effects;
  }

  /**
   * How many more jobs the worker can take. It prefetches only whole batches. A part of one would use up its `batchWaitMs` behind a slow
   * handler, and then start alone, although the node has a backlog.
   */
  get credit(): number {
    const { isStopped, concurrency, size } = this.#settings;
    const batchCount = concurrency + Math.floor(this.#prefetch / size);
    return isStopped ? 0 : Math.max(0, batchCount * size - this.heldCount);
  }

  /** A batch that is not full counts like a full one, because no job can join it. */
  get heldCount(): number {
    return this.#runCount * this.#settings.size + this.#waiting.length - this.#next + this.#renewing.length;
  }

  get running(): ReadonlySet<Run> {
    return this.#runs.running;
  }

  get jobs(): HeldJob[] {
    return [...this.#jobsInRuns, ...this.#renewing, ...this.#waiting.slice(this.#next)];
  }

  /** Takes the readable jobs of a delivery. */
  take(jobs: readonly HeldJob[]): void {
    const waiting = this.#takeAllWaiting();
    for (const job of jobs) {
      // After a delivery that was long on its way, the handler would not have the whole lock.
      if (job.lock.receivedMs < job.lock.renewAtMs) waiting.push(job);
      else this.#renewFirst(job);
    }
    this.#waiting = waiting.sort((one, other) => one.rank - other.rank);
  }

  /** Confirmations have arrived, or locks were lost. */
  noteConfirmations(): void {
    const { announced, confirmed } = this.#runs;
    for (const run of announced) {
      if (run.jobs.some((job) => isLocked(job) && isReserved(job))) continue;
      announced.delete(run);
      confirmed.add(run);
    }
  }

  /** Starts as many runs as the settings and the gate allow. */
  advance(gate: StartGate): void {
    if (this.#renewing.length > 0) this.#takeRenewed(gate.nowMs());
    if (this.#settings.isStopped) this.putBackWaiting();
    if (this.#runs.confirmed.size > 0) this.#startConfirmed(gate);
    while (this.#runCount < this.#settings.concurrency && this.#next < this.#waiting.length) {
      const nowMs = gate.nowMs();
      if (gate.isCongested() || this.#waitsForBatch(nowMs) || !gate.tryStart(nowMs)) return;
      const run = { jobs: this.#takeBatch(nowMs), sinceMs: nowMs };
      for (const job of run.jobs) enter(job, 'starting');
      if (run.jobs.some(isReserved)) this.#announce(run);
      else if (run.jobs.length > 0) this.#start(run);
    }
  }

  /** The handler has ended or timed out. A worker prefetches about the jobs that it starts in `prefetchMs`. */
  end(run: Run, nowMs: number): void {
    assert(this.#runs.running.delete(run), 'only a running handler ends');
    const first = run.jobs[0] as HeldJob;
    this.#handlerMs += (nowMs - run.sinceMs - this.#handlerMs) / 4;
    const soonBegun = (this.#settings.concurrency * this.#settings.size * prefetchMs) / this.#handlerMs;
    const { knowsWorkers, prefetchMax = prefetchedJobsMax } = first.lock.group;
    // Unless the node reserves last attempts, a crash would end the jobs that have not begun.
    const jobsMax = knowsWorkers !== true && hasOneAttempt(first) ? 0 : Math.min(prefetchMax, prefetchedJobsMax);
    this.#prefetch = Math.floor(Math.min(this.#prefetch + 2 * run.jobs.length, jobsMax, soonBegun));
    this.#effects.creditRose();
  }

  putBackWaiting(isChosen: (job: HeldJob) => boolean = () => true): void {
    const waiting = this.#takeAllWaiting();
    this.#waiting = waiting.filter((job) => !isChosen(job));
    for (const job of waiting) if (isChosen(job)) this.#effects.putBack(job);
    if (this.#waiting.length < waiting.length) this.#prefetch = 0;
  }

  /** Puts back the jobs that wait behind slow ones, and returns the jobs whose locks the worker must keep. */
  review(nowMs: number): HeldJob[] {
    const { batchWaitMs } = this.#settings;
    this.putBackWaiting(({ lock }) => nowMs - lock.readyMs > unbegunMsMax + batchWaitMs);
    return batchWaitMs > 0 ? this.jobs : [...this.#jobsInRuns, ...this.#renewing];
  }

  /** A stream or a leader has changed. */
  renewLocks(isAffected: (job: HeldJob) => boolean): void {
    const waiting = this.#takeAllWaiting();
    this.#waiting = waiting.filter((job) => !isAffected(job));
    for (const job of this.#jobsInRuns.filter(isAffected)) this.#effects.renew(job);
    for (const job of waiting.filter(isAffected)) this.#renewFirst(job);
  }

  get #runCount(): number {
    const { announced, confirmed, running } = this.#runs;
    return announced.size + confirmed.size + running.size;
  }

  get #jobsInRuns(): HeldJob[] {
    const { announced, confirmed, running } = this.#runs;
    return [...running, ...announced, ...confirmed].flatMap(({ jobs }) => jobs);
  }

  #takeAllWaiting(): HeldJob[] {
    const waiting = this.#waiting.slice(this.#next);
    this.#waiting = [];
    this.#next = 0;
    return waiting;
  }

  #renewFirst(job: HeldJob): void {
    if (!isLocked(job)) return;
    enter(job, 'renewing');
    this.#renewing.push(job);
    this.#effects.renew(job);
  }

  /** On a slow link, each renewal takes longer than a job may wait. If that time counted, the worker would put every job back. */
  #takeRenewed(nowMs: number): void {
    for (const job of this.#renewing) {
      if (!isLocked(job) || job.lock.renewal === 'sent') continue;
      if (hasHalfItsLock(job, nowMs)) job.lock.readyMs = nowMs;
      enter(job, 'waiting');
      this.#waiting.push(job);
    }
    this.#renewing = this.#renewing.filter(({ lock }) => lock.phase === 'renewing');
  }

  /**
   * A batch that holds up other jobs hardly waits: with five ordered keys, it could never have more than five jobs, and each key
   * would run once in `maxWait`.
   */
  #waitsForBatch(nowMs: number): boolean {
    const { size, batchWaitMs } = this.#settings;
    if (this.#waiting.length - this.#next >= size) return false;
    const dueMsOf = ({ lock }: HeldJob): number =>
      lock.receivedMs + (lock.holdsUpOthers ? Math.min(batchWaitMs, blockingBatchWaitMs) : batchWaitMs);
    const leftMs = this.#waiting.slice(this.#next).reduce((ms, job) => Math.min(ms, dueMsOf(job)), Infinity) - nowMs;
    if (leftMs > 0) this.#effects.advanceAfter(Math.ceil(leftMs));
    return leftMs > 0;
  }

  #takeBatch(nowMs: number): HeldJob[] {
    const { size, batchWaitMs } = this.#settings;
    const jobs =
      size === 1 ? [this.#waiting[this.#next] as HeldJob] : this.#waiting.slice(this.#next, this.#next + size);
    this.#next += jobs.length;
    // A handler that blocks the event loop also stops the calls of `review`.
    for (const job of jobs)
      if (nowMs - job.lock.readyMs > batchWaitMs + unbegunMsMax + 2 * lockCheckMs || nowMs >= job.lock.untilMs)
        this.#effects.putBack(job);
    return jobs.every(isLocked) ? jobs : jobs.filter(isLocked);
  }

  #announce(run: Run): void {
    this.#runs.announced.add(run);
    for (const job of run.jobs.filter(isReserved)) {
      job.lock.renewal = 'sent';
      this.#effects.announce(job);
    }
  }

  #startConfirmed(gate: StartGate): void {
    for (const run of this.#runs.confirmed) {
      const nowMs = gate.nowMs();
      const { isStopped } = this.#settings;
      if (!isStopped && !gate.tryStart(nowMs)) return;
      this.#runs.confirmed.delete(run);
      // After a slow confirmation or a blocking handler, too little of the lock may be left.
      for (const job of run.jobs) if (isStopped || !hasHalfItsLock(job, nowMs)) this.#effects.putBack(job);
      const jobs = run.jobs.filter(isLocked);
      if (jobs.length > 0) this.#start({ jobs, sinceMs: run.sinceMs });
      else this.#effects.creditRose();
    }
  }

  #start(run: Run): void {
    for (const job of run.jobs) {
      assert(!isReserved(job), 'a reserved job starts only after the node has confirmed that');
      enter(job, 'running');
    }
    this.#runs.running.add(run);
    this.#effects.start(run);
  }
}
