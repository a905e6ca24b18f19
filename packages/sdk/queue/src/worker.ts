import { jobIdOf, randomUuid, type Timer } from '@ottla/base';
import {
  type AbortOptions,
  awaitUnlessAborted,
  blockedLoopAdvice,
  type ClientOptions,
  type ClientPlatform,
  ClosedError,
  Connection,
  detach,
  InvalidStateError,
  integerOption,
  JobFailedError,
  onFault,
  platformOf,
  resolveClientOptions,
  timeoutArgument,
} from '@ottla/client-core';
import { type WorkCancellation, WorkVerdict } from '@ottla/rpc';
import { type AttemptHost, runAttempt } from './attempt.ts';
import type { Duration } from './duration.ts';
import type { HeldJob } from './held-job.ts';
import type { JobHandler } from './job.ts';
import type { AnyTopic } from './job-codec.ts';
import { LeaderStreams } from './leader-streams.ts';
import {
  closeMs,
  leaderCheckMs,
  lockCheckMs,
  missingCodecDelayMs,
  prefetchedJobsMax,
  prefetchMs,
  unbegunMsMax,
} from './limits.ts';
import type { WorkOptions } from './options.ts';
import { StartPacer } from './start-pacer.ts';
import { tracedHandler } from './traced-handler.ts';
import type { OutcomeDetails } from './work-stream.ts';
import { report } from './worker-report.ts';

interface WorkerParts {
  readonly client: ClientOptions<Duration>;
  readonly topic: AnyTopic;
  readonly group: string;
  readonly hasUniqueIds: boolean;
  readonly concurrency: number;
  /** Of an attempt. Infinity: none. */
  readonly timeoutMs: number;
  readonly handler: JobHandler<unknown, unknown>;
  readonly onError: WorkOptions<unknown, unknown>['onError'];
  /** Resolves with the configs that a node must know. */
  readonly setUp: () => Promise<string[]>;
  /** Warns if the group cannot have so many active jobs. */
  readonly checkConcurrency: (concurrency: number) => void;
  readonly closed: () => void;
}

/**
 * Runs a handler for each job, and renews the job's lock while it runs. If the handler is fast, the worker prefetches
 * some jobs. It releases any that it cannot start soon, so no job waits behind a slow one.
 */
export class Worker {
  readonly #parts: WorkerParts;
  readonly #attempts: AttemptHost;
  readonly #platform: ClientPlatform;
  readonly #connection: Connection;
  readonly #pacer: StartPacer;
  readonly #name: string;
  readonly #running = new Set<HeldJob>();
  /** Jobs that no handler has begun; those from `#next` on, by priority. */
  #waiting: HeldJob[] = [];
  #next = 0;
  /** Jobs that no handler may begin until their lock is renewed. */
  #awaitingRenewal: HeldJob[] = [];
  #streams: LeaderStreams | undefined;
  /** The average time of a handler, and the number of jobs that may be held in advance. */
  #handlerMs = 0;
  #prefetch = 0;
  #timer: Timer | undefined;
  /** When the next check of the locks is due; Infinity if the worker holds no job. */
  #checkDueMs = Infinity;
  /** The longest delay of a recent check, and when that check has run. */
  #block = { lateMs: 0, endMs: -Infinity };
  /** The checks of `pause` and `close`, which run after each change. */
  readonly #checks = new Set<() => void>();
  #concurrency: number;
  #isPaused = false;
  #closing: Promise<void> | undefined;

  /** To create a worker, call `queue.work`. */
  constructor(parts: WorkerParts) {
    this.#parts = parts;
    this.#concurrency = parts.concurrency;
    this.#platform = platformOf(parts.client);
    this.#connection = new Connection(resolveClientOptions(parts.client), this.#platform);
    this.#connection.closeWithClient('reader', this);
    onFault(this.#platform.timers, (error) => this.#report(error, undefined));
    this.#name = [this.#connection.settings.clientId, this.#platform.processName?.()].filter(Boolean).join('@');
    this.#pacer = new StartPacer(this.#platform, (hasBlocked) =>
      hasBlocked ? this.#checkLocks() : this.#startHandlers(),
    );
    this.#attempts = {
      platform: this.#platform,
      topic: parts.topic,
      timeoutMs: parts.timeoutMs,
      handler: tracedHandler(parts),
      finish: (job, verdict, details) => this.#finish(job, verdict, details),
      keepsResults: () => this.#streams?.keepsResults === true,
      sendProgress: (job, value) => this.#streams?.send(job, WorkVerdict.renew, { value }),
      report: (error, job) => this.#report(error, job),
    };
    this.#start();
  }

  /** How many handlers run at once. You can change it. If you lower it, running handlers still finish. */
  get concurrency(): number {
    return this.#concurrency;
  }

  set concurrency(concurrency: number) {
    this.#concurrency = integerOption('concurrency', concurrency, 1);
    this.#parts.checkConcurrency(concurrency);
    this.#streams?.flushSoon();
  }

  /** True from `pause` until `resume`. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /**
   * Stops this worker from starting jobs until `resume`; other workers continue. Resolves when its running handlers
   * have finished.
   */
  pause(options?: AbortOptions): Promise<void> {
    this.#isPaused = true;
    this.#putBack(Infinity);
    this.#streams?.flushSoon();
    return awaitUnlessAborted(
      this.#until(() => this.#running.size === 0 || !this.#isPaused || this.#connection.isClosed, Infinity),
      options,
    );
  }

  /** Resumes this worker after a pause. */
  resume(): void {
    this.#isPaused = false;
    this.#streams?.flushSoon();
  }

  /**
   * Stops taking jobs, and waits up to `timeoutMs` (default: 30 000) for running handlers. It then aborts their signals
   * and releases their jobs, without using up an attempt. It resolves at most 500 ms later, even if no node responds.
   */
  async close(timeoutMs: Duration = closeMs.handlers): Promise<void> {
    const ms = timeoutArgument('timeoutMs', timeoutMs);
    // The first step of `#close` must see that the worker is closing.
    this.#closing ??= Promise.resolve().then(() => this.#close(ms));
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(timeoutMs: number): Promise<void> {
    const streams = this.#streams;
    const { clock } = this.#platform;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    streams?.stop();
    this.#putBack(Infinity);
    await this.#until(() => this.#running.size === 0, timeoutMs);
    for (const job of this.#running) {
      this.#finish(job, job.lock.group.readsOptions ? WorkVerdict.postpone : WorkVerdict.putBack);
      job.abort(new ClosedError('the worker was closed, and the job goes to another one'));
    }
    const nowMs = clock.monotonicMs();
    const endMs = nowMs + Math.min(closeMs.confirmations, Math.max(closeMs.grace, deadlineMs - nowMs));
    await this.#until(() => streams?.isIdle !== false, endMs - nowMs);
    streams?.end();
    await this.#until(() => streams?.isIdle !== false, endMs - clock.monotonicMs());
    this.#timer?.cancel();
    streams?.close();
    this.#connection.close();
    for (const check of this.#checks) check();
    this.#parts.closed();
  }

  #until(isDone: () => boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer?.cancel();
        this.#checks.delete(check);
        resolve();
      };
      const check = (): void => (isDone() ? end() : undefined);
      const timer = Number.isFinite(timeoutMs) ? this.#platform.timers.after(timeoutMs, end) : undefined;
      this.#checks.add(check);
      check();
    });
  }

  #start(): void {
    const { setUp, group: groupId, topic } = this.#parts;
    const connect = (requiredConfigs: string[]): void => {
      if (this.#closing !== undefined) return;
      const start = {
        groupId,
        topic: topic.name,
        memberId: randomUuid(this.#platform.randomness),
        requiredConfigs,
        keepsLocks: true,
        wantsGrace: true,
        workerName: this.#name,
      };
      this.#timer = undefined;
      this.#streams = new LeaderStreams(this.#connection, start, {
        idOf: (life, partition, offset) => jobIdOf(life, partition, offset, this.#parts.hasUniqueIds),
        credit: () => (this.#isPaused ? 0 : Math.max(0, this.#concurrency + this.#prefetch - this.#heldCount)),
        delivered: (jobs) => this.#take(jobs),
        cancelled: (records) => this.#cancel(records),
        locksMayBeLost: (isAffected) => this.#renewLocksOf(isAffected),
        lost: (job, verdict) => this.#reportLost(job, verdict),
        progressed: () => this.#startHandlers(),
        problem: (error) => this.#report(error, undefined),
      });
    };
    detach(
      this.#platform.timers,
      setUp().then(connect, (error: unknown) => {
        if (this.#closing !== undefined) return;
        this.#report(error, undefined);
        this.#timer = this.#platform.timers.after(leaderCheckMs.usual, () => this.#start());
      }),
    );
  }

  get #heldCount(): number {
    return this.#running.size + this.#waiting.length - this.#next + this.#awaitingRenewal.length;
  }

  #take(jobs: readonly HeldJob[]): void {
    this.#waiting = this.#waiting.slice(this.#next);
    this.#next = 0;
    for (const job of jobs) {
      const { record, fault, receivedMs, renewAtMs } = job.lock;
      if (job.lock.isCodecMissing === true && job.lock.group.readsOptions)
        this.#finish(job, WorkVerdict.postpone, { delayMs: missingCodecDelayMs });
      else if (record === undefined)
        this.#finish(job, fault === undefined ? WorkVerdict.gap : WorkVerdict.retry, { reason: fault ?? '' });
      else if (receivedMs < renewAtMs) this.#waiting.push(job);
      else {
        // The delivery was long on its way, so the handler would not have the whole lock.
        this.#awaitingRenewal.push(job);
        this.#renew(job);
      }
      if (fault !== undefined) this.#report(new InvalidStateError(fault), job);
    }
    this.#waiting.sort((one, other) => one.rank - other.rank);
    if (this.#timer === undefined) this.#checkLocksLater();
    this.#startHandlers();
  }

  /** A running job keeps its lock until its handler has stopped, so the next job of its key does not run beside it. */
  #cancel(records: readonly WorkCancellation[]): void {
    const positions = new Set(records.map(({ partition, offset }) => `${partition}-${offset}`));
    for (const job of [...this.#running, ...this.#waiting.slice(this.#next), ...this.#awaitingRenewal]) {
      if (job.lock.isOver || !positions.has(`${job.partition}-${job.offset}`)) continue;
      job.lock.isCancelled = true;
      if (this.#running.has(job)) job.abort(new JobFailedError('cancelled', `job ${job.id} was cancelled`));
      else this.#finish(job, WorkVerdict.putBack);
    }
  }

  #startHandlers(): void {
    if (this.#awaitingRenewal.length > 0) this.#takeRenewed();
    if (this.#closing !== undefined || this.#isPaused) this.#putBack(Infinity);
    while (this.#running.size < this.#concurrency && this.#next < this.#waiting.length) {
      const nowMs = this.#platform.clock.monotonicMs();
      if (!this.#pacer.tryStart(nowMs)) break;
      const job = this.#waiting[this.#next++] as HeldJob;
      // A handler that blocks the event loop also stops the checks of the locks.
      if (nowMs - job.lock.readyMs > unbegunMsMax + 2 * lockCheckMs) this.#finish(job, WorkVerdict.putBack);
      else if (!job.lock.isOver) detach(this.#platform.timers, this.#run(job, nowMs));
    }
    for (const check of this.#checks) check();
  }

  /** On a slow link, each renewal takes longer than a job may wait. If that time counted, the worker would put every job back. */
  #takeRenewed(): void {
    const nowMs = this.#platform.clock.monotonicMs();
    for (const job of this.#awaitingRenewal) {
      const { lock } = job;
      if (lock.renewal === 'sent') continue;
      if (lock.untilMs - nowMs >= lock.lockMs / 2) lock.readyMs = nowMs;
      this.#waiting.push(job);
    }
    this.#awaitingRenewal = this.#awaitingRenewal.filter(({ lock }) => lock.renewal === 'sent' && !lock.isOver);
  }

  async #run(job: HeldJob, beganMs: number): Promise<void> {
    this.#running.add(job);
    await runAttempt(this.#attempts, job);
    this.#running.delete(job);
    this.#handlerMs += (this.#platform.clock.monotonicMs() - beganMs - this.#handlerMs) / 4;
    const soonBegun = (this.#concurrency * prefetchMs) / this.#handlerMs;
    // A crash uses an attempt of each held job, also of those that have not begun.
    const jobsMax = job.attempt === 1 && job.isLastAttempt ? 0 : prefetchedJobsMax;
    this.#prefetch = Math.floor(Math.min(this.#prefetch + 2, jobsMax, soonBegun));
    this.#streams?.flushSoon();
    this.#startHandlers();
  }

  #finish(job: HeldJob, verdict: WorkVerdict, details?: OutcomeDetails): void {
    const { lock } = job;
    if (lock.isOver) return;
    lock.isOver = true;
    // A `putBack` that fails is neither repeated nor reported, so its span would never end.
    if (lock.startOutcomeSpan !== undefined && verdict !== WorkVerdict.putBack)
      lock.outcomeSpan = lock.startOutcomeSpan(verdict);
    this.#streams?.send(job, verdict, details);
  }

  /** Returns the jobs that no handler has begun, and that have waited since before this time. */
  #putBack(beforeMs: number): void {
    const waiting = this.#waiting.slice(this.#next);
    this.#waiting = waiting.filter(({ lock }) => lock.readyMs >= beforeMs);
    this.#next = 0;
    for (const job of waiting) if (job.lock.readyMs < beforeMs) this.#finish(job, WorkVerdict.putBack);
    if (this.#waiting.length < waiting.length) this.#prefetch = 0;
  }

  #checkLocks(): void {
    const nowMs = this.#platform.clock.monotonicMs();
    this.#noteBlock(nowMs);
    this.#putBack(nowMs - unbegunMsMax);
    for (const job of [...this.#running, ...this.#awaitingRenewal]) {
      const { untilMs, renewAtMs, renewal, isOver } = job.lock;
      if (isOver) continue;
      if (nowMs >= untilMs) this.#reportLost(job, WorkVerdict.renew);
      else if (renewal === 'none' && nowMs >= renewAtMs) this.#renew(job);
    }
    this.#startHandlers();
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#checkDueMs = Infinity;
    if (this.#heldCount > 0 && !this.#connection.isClosed) this.#checkLocksLater();
  }

  #checkLocksLater(): void {
    this.#checkDueMs = this.#platform.clock.monotonicMs() + lockCheckMs;
    this.#timer = this.#platform.timers.after(lockCheckMs, () => this.#checkLocks());
  }

  /** A block is replaced by a longer one, or by any other once as much time has passed as it took. */
  #noteBlock(nowMs: number): void {
    const lateMs = nowMs - this.#checkDueMs;
    if (lateMs > lockCheckMs && lateMs >= this.#block.lateMs - (nowMs - this.#block.endMs))
      this.#block = { lateMs, endMs: nowMs };
  }

  #renew(job: HeldJob): void {
    job.lock.renewal = 'sent';
    this.#streams?.send(job, WorkVerdict.renew);
  }

  #renewLocksOf(isAffected: (partition: number) => boolean): void {
    const waiting = this.#waiting.slice(this.#next);
    const awaitingRenewal = waiting.filter(({ partition }) => isAffected(partition));
    this.#waiting = waiting.filter(({ partition }) => !isAffected(partition));
    this.#next = 0;
    this.#awaitingRenewal.push(...awaitingRenewal);
    for (const job of [...this.#running, ...awaitingRenewal])
      if (isAffected(job.partition) && !job.lock.isOver && job.lock.renewal === 'none') this.#renew(job);
  }

  #reportLost(job: HeldJob, verdict: WorkVerdict): void {
    const isRenewal = verdict === WorkVerdict.renew;
    if (verdict === WorkVerdict.putBack || verdict === WorkVerdict.gap || (isRenewal && job.lock.isOver)) return;
    job.lock.isOver = true;
    if (isRenewal && !this.#running.has(job)) return;
    const what = isRenewal ? 'its lock is lost' : 'its outcome was not confirmed while it was locked';
    this.#noteBlock(this.#platform.clock.monotonicMs());
    const { lateMs, endMs } = this.#block;
    const advice = endMs >= job.lock.renewAtMs ? blockedLoopAdvice(lateMs, job.lock.lockMs, 'lockDuration') : '';
    const error = new InvalidStateError(`job ${job.id} of ${this.#parts.topic.name} may run again: ${what}${advice}`);
    job.lock.outcomeSpan?.fail(error);
    job.abort(error);
    if (job.lock.isCancelled !== true) this.#report(error, job);
  }

  #report(error: unknown, job: HeldJob | undefined): void {
    const { onError, topic } = this.#parts;
    const { logger, timers } = this.#platform;
    report({ logger, timers, queue: topic.name, workerName: this.#name, onError }, error, job);
  }
}
