import type { QueueDescription } from '@ottla/admin';
import { jobIdOf, randomUuid, type Timer } from '@ottla/base';
import {
  type AbortOptions,
  awaitUnlessAborted,
  type ClientOptions,
  type ClientPlatform,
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
import type { HeldJob } from '../delivery/held-job.ts';
import { endLock, hasStarted, isLocked } from '../delivery/job-phase.ts';
import { LeaderStreams } from '../delivery/leader-streams.ts';
import { LockWatch } from '../delivery/lock-watch.ts';
import type { OutcomeDetails } from '../delivery/outcome.ts';
import { batchWaitMs, closeMs, completionCallsMax, leaderCheckMs, missingCodecDelayMs } from '../limits.ts';
import type { Duration } from '../options/duration.ts';
import type { AnyTopic } from '../records/job-codec.ts';
import { type AttemptHost, interrupt, runAttempt } from './attempt.ts';
import { OverdueHandlers } from './overdue-handlers.ts';
import { StartPacer } from './start-pacer.ts';
import { tracedHandler } from './traced-handler.ts';
import { overrunOf, type StopReason, type UntilEmptyOptions, whenToStop, workingMsOf } from './until-empty.ts';
import type { WorkSettings } from './work-settings.ts';
import { type CoreSettings, type Run, type StartGate, WorkerCore } from './worker-core.ts';
import { checkStallsAreCounted, type ReportParts, report, reportCompletion, reportStall } from './worker-report.ts';

interface WorkerParts extends WorkSettings {
  readonly client: ClientOptions<Duration>;
  readonly topic: AnyTopic;
  readonly group: string;
  readonly hasUniqueIds: boolean;
  readonly describe: () => Promise<QueueDescription>;
  /** Resolves with the configs that a node must know. */
  readonly setUp: () => Promise<string[]>;
  /** Warns if the group cannot have so many active jobs. */
  readonly checkConcurrency: (concurrency: number) => void;
  readonly tellParent: AttemptHost['tellParent'];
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
  readonly #settings: CoreSettings;
  readonly #core: WorkerCore;
  readonly #gate: StartGate;
  readonly #locks: LockWatch;
  readonly #name: string;
  readonly #overdue: OverdueHandlers;
  readonly #ended = { runs: 0, longestMs: 0 };
  /** The end of the setup, or the call of `untilEmpty` if that is later. A slow start must not excuse a job that is too long. */
  #workingSinceMs = 0;
  /** Whether the worker closes because of the `timeLimit` of `untilEmpty`. */
  #isOutOfTime = false;
  #batchTimer: Timer | undefined;
  #streams: LeaderStreams | undefined;
  #setUpTimer: Timer | undefined;
  /** The checks of `pause` and `close`, which run after each change. */
  readonly #checks = new Set<() => void>();
  /** The calls of `onCompleted` that have not ended. */
  #completionCount = 0;
  #isPaused = false;
  #closing: Promise<void> | undefined;

  /** To create a worker, call `queue.work`. */
  constructor(parts: WorkerParts) {
    this.#parts = parts;
    this.#platform = platformOf(parts.client);
    this.#settings = { size: parts.size, concurrency: parts.concurrency, batchWaitMs: parts.waitMs, isStopped: false };
    this.#core = this.#createCore();
    this.#overdue = new OverdueHandlers(this.#platform.timers);
    this.#connection = new Connection(resolveClientOptions(parts.client), this.#platform);
    this.#connection.closeWithClient('reader', this);
    onFault(this.#platform.timers, (error) => this.#report(error, undefined));
    this.#name = [this.#connection.settings.clientId, this.#platform.processName?.()].filter(Boolean).join('@');
    const pacer = new StartPacer(this.#platform, (hasBlocked) =>
      hasBlocked ? this.#checkLocks() : this.#startHandlers(),
    );
    this.#gate = {
      nowMs: () => this.#platform.clock.monotonicMs(),
      isCongested: () => this.#streams?.isCongested === true || this.#waitsForCompletions,
      tryStart: (nowMs) => pacer.tryStart(nowMs),
    };
    this.#locks = new LockWatch({
      platform: this.#platform,
      queue: parts.topic.name,
      streams: () => this.#streams,
      checkIsDue: () => this.#checkLocks(),
      report: (error, job) => this.#report(error, job),
    });
    this.#attempts = {
      platform: this.#platform,
      topic: parts.topic,
      timeoutMs: parts.timeoutMs,
      handler: tracedHandler(parts),
      backoffStrategy: parts.backoffStrategy,
      finish: (job, verdict, details) => this.#finish(job, verdict, details),
      timedOut: (job, handling) => this.#overdue.add(job, handling),
      keepsResults: () => this.#streams?.keepsResults === true,
      send: (job, verdict, details) => this.#streams?.send(job, verdict, details),
      tellParent: parts.tellParent,
      reportStall: (job) => reportStall(this.#reportParts, job),
      report: (error, job) => this.#report(error, job),
    };
    this.#start();
  }

  #createCore(): WorkerCore {
    const { timers } = this.#platform;
    return new WorkerCore(this.#settings, {
      putBack: (job) => this.#finish(job, WorkVerdict.putBack),
      renew: (job) => this.#locks.renew(job),
      announce: (job) => this.#streams?.send(job, WorkVerdict.begin),
      start: (run) => detach(timers, this.#run(run)),
      advanceAfter: (ms) => {
        this.#batchTimer?.cancel();
        this.#batchTimer = timers.after(ms, () => this.#startHandlers());
      },
      creditRose: () => this.#streams?.flushSoon(),
    });
  }

  /** How many handlers run at once. You can change it. If you lower it, running handlers still finish. */
  get concurrency(): number {
    return this.#settings.concurrency;
  }

  set concurrency(concurrency: number) {
    this.#settings.concurrency = integerOption('concurrency', concurrency, 1);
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
    this.#settings.isStopped = true;
    this.#core.putBackWaiting();
    this.#streams?.flushSoon();
    return awaitUnlessAborted(
      this.#until(() => this.#core.running.size === 0 || !this.#isPaused || this.#connection.isClosed, Infinity),
      options,
    );
  }

  /** Resumes this worker after a pause. */
  resume(): void {
    this.#isPaused = false;
    this.#settings.isStopped = this.#closing !== undefined;
    this.#streams?.flushSoon();
  }

  /**
   * Works until no job is ready or active, or until the time limit is near. Then it closes this worker, and resolves with the
   * reason. Delayed jobs stay in the queue. A handler that the limit interrupts fails its attempt if it has had at least half of the time,
   * and has saved no new checkpoint.
   *
   * @example
   * await queue.work((job) => console.log(job.data)).untilEmpty({ timeLimit: '50s' });
   */
  async untilEmpty(options: UntilEmptyOptions = {}): Promise<StopReason> {
    const platform = this.#platform;
    let endMs = Infinity;
    try {
      this.#workingSinceMs = platform.clock.monotonicMs();
      endMs = this.#workingSinceMs + workingMsOf(options);
      // The last batch would otherwise wait for jobs that do not come.
      this.#settings.batchWaitMs = Math.min(this.#settings.batchWaitMs, batchWaitMs);
      const status = () => ({
        ...this.#ended,
        isIdle: this.#core.heldCount === 0,
        isClosing: this.#closing !== undefined,
      });
      const reason = await whenToStop({ platform, describe: this.#parts.describe, status }, endMs);
      this.#isOutOfTime = reason === 'timeLimit';
      return reason;
    } finally {
      await this.close(endMs === Infinity ? undefined : Math.max(0, Math.floor(endMs - platform.clock.monotonicMs())));
    }
  }

  /**
   * Stops taking jobs, and waits up to `timeoutMs` (default: 30 000) for running handlers. It then aborts their signals
   * and releases their jobs, without using up an attempt; a job with `attempts: 1` fails instead, so that it does not run twice.
   * It resolves at most 500 ms later, even if no node responds.
   */
  async close(timeoutMs: Duration = closeMs.handlers): Promise<void> {
    const ms = timeoutArgument('timeoutMs', timeoutMs);
    this.#settings.isStopped = true;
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
    for (const { jobs } of this.#core.running) for (const job of jobs) job.isWorkerClosing = true;
    streams?.stop();
    this.#core.putBackWaiting();
    await this.#until(() => this.#core.running.size === 0 && !this.#overdue.jobs.some(isLocked), timeoutMs);
    for (const job of this.#overdue.jobs) this.#overdue.release(job);
    const nowMs = clock.monotonicMs();
    for (const { jobs, sinceMs: startMs } of this.#core.running) {
      const overrun = this.#isOutOfTime
        ? overrunOf({ workingSinceMs: this.#workingSinceMs, startMs, nowMs })
        : undefined;
      for (const job of jobs) interrupt(this.#attempts, job, overrun);
    }
    const endMs = nowMs + Math.min(closeMs.confirmations, Math.max(closeMs.grace, deadlineMs - nowMs));
    await this.#until(() => streams?.isIdle !== false, endMs - nowMs);
    streams?.end();
    await this.#until(() => streams?.isIdle !== false, endMs - clock.monotonicMs());
    await this.#until(() => this.#completionCount === 0, Math.max(0, deadlineMs - clock.monotonicMs()));
    this.#setUpTimer?.cancel();
    this.#locks.cancel();
    this.#batchTimer?.cancel();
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
      this.#workingSinceMs = this.#platform.clock.monotonicMs();
      const memberId = randomUuid(this.#platform.randomness);
      const start = {
        groupId,
        topic: topic.name,
        memberId,
        workerId: 1 + Number.parseInt(memberId.slice(-12), 16),
        requiredConfigs,
        keepsLocks: true,
        wantsGrace: true,
        knowsStalls: true,
        workerName: this.#name,
      };
      this.#streams = new LeaderStreams(this.#connection, start, {
        idOf: (life, partition, offset) => jobIdOf(life, partition, offset, this.#parts.hasUniqueIds),
        credit: () => (this.#waitsForCompletions ? 0 : this.#core.credit),
        delivered: (jobs) => this.#take(jobs),
        cancelled: (records) => this.#cancel(records),
        locksMayBeLost: (isAffected) => this.#renewLocksOf(isAffected),
        lost: (job, verdict) => this.#locks.reportLost(job, verdict),
        completed: (job) => this.#completed(job),
        progressed: () => this.#progressed(),
        problem: (error) => this.#report(error, undefined),
      });
    };
    detach(
      this.#platform.timers,
      setUp().then(connect, (error: unknown) => {
        if (this.#closing !== undefined) return;
        this.#report(error, undefined);
        this.#setUpTimer = this.#platform.timers.after(leaderCheckMs.usual, () => this.#start());
      }),
    );
  }

  #take(jobs: readonly HeldJob[]): void {
    if (this.#parts.onStalled !== undefined) checkStallsAreCounted(this.#reportParts, jobs);
    for (const job of jobs) {
      const { record, fault } = job.lock;
      if (job.lock.isCodecMissing === true && job.lock.group.readsOptions)
        this.#finish(job, WorkVerdict.postpone, { delayMs: missingCodecDelayMs });
      else if (record === undefined) {
        job.isDead = job.isLastAttempt;
        this.#finish(job, fault === undefined ? WorkVerdict.gap : WorkVerdict.retry, { reason: fault ?? '' });
      }
      if (fault !== undefined) this.#report(new InvalidStateError(fault), job);
    }
    this.#core.take(jobs.filter(isLocked));
    this.#locks.schedule();
    this.#startHandlers();
  }

  /** A running job keeps its lock until its handler has stopped, so the next job of its key does not run beside it. */
  #cancel(records: readonly WorkCancellation[]): void {
    const positions = new Set(records.map(({ partition, offset }) => `${partition}-${offset}`));
    for (const job of [...this.#core.jobs, ...this.#overdue.jobs]) {
      if (!isLocked(job) || !positions.has(`${job.partition}-${job.offset}`)) continue;
      job.lock.isCancelled = true;
      if (hasStarted(job)) job.abort(new JobFailedError('cancelled', `job ${job.id} was cancelled`));
      else this.#finish(job, WorkVerdict.putBack);
    }
  }

  #completed(job: HeldJob): void {
    if (this.#parts.onCompleted === undefined || job.lock.isCancelled === true) return;
    this.#completionCount += 1;
    const reporting = reportCompletion(this.#reportParts, job).then(() => {
      if (this.#waitsForCompletions) this.#streams?.flushSoon();
      this.#completionCount -= 1;
      for (const check of this.#checks) check();
    });
    detach(this.#platform.timers, reporting);
  }

  get #waitsForCompletions(): boolean {
    return this.#completionCount > this.#settings.concurrency * this.#settings.size + completionCallsMax;
  }

  #progressed(): void {
    this.#core.noteConfirmations();
    this.#startHandlers();
  }

  #startHandlers(): void {
    this.#core.advance(this.#gate);
    if (this.#checks.size > 0) for (const check of this.#checks) check();
  }

  async #run(run: Run): Promise<void> {
    const { batches } = this.#parts;
    await (batches === undefined
      ? runAttempt(this.#attempts, run.jobs[0] as HeldJob)
      : batches.run(this.#attempts, run.jobs));
    const nowMs = this.#platform.clock.monotonicMs();
    this.#ended.runs += 1;
    this.#ended.longestMs = Math.max(this.#ended.longestMs, nowMs - run.sinceMs);
    this.#core.end(run, nowMs);
    this.#startHandlers();
  }

  #finish(job: HeldJob, verdict: WorkVerdict, details?: OutcomeDetails): void {
    const { lock } = job;
    if (!isLocked(job)) return;
    if (lock.phase === 'overdue') {
      this.#overdue.defer(job, () => this.#finish(job, verdict, details));
      return;
    }
    endLock(job);
    if (verdict === WorkVerdict.postpone) lock.postponedMs = details?.delayMs ?? 0;
    // A `putBack` that fails is neither repeated nor reported, so its span would never end.
    if (lock.startOutcomeSpan !== undefined && verdict !== WorkVerdict.putBack)
      lock.outcomeSpan = lock.startOutcomeSpan(verdict);
    this.#streams?.send(job, verdict, details);
  }

  #checkLocks(): void {
    const nowMs = this.#platform.clock.monotonicMs();
    this.#locks.check([...this.#core.review(nowMs), ...this.#overdue.jobs], nowMs);
    this.#progressed();
    this.#locks.cancel();
    if ((this.#core.heldCount > 0 || this.#overdue.jobs.some(isLocked)) && !this.#connection.isClosed)
      this.#locks.schedule();
  }

  #renewLocksOf(isAffected: (partition: number) => boolean): void {
    this.#core.renewLocks(({ partition }) => isAffected(partition));
    for (const job of this.#overdue.jobs) if (isAffected(job.partition)) this.#locks.renew(job);
  }

  #report(error: unknown, job: HeldJob | undefined): void {
    report(this.#reportParts, error, job);
  }

  get #reportParts(): ReportParts {
    const { onError, onCompleted, onStalled, topic } = this.#parts;
    const { logger, timers } = this.#platform;
    return { logger, timers, queue: topic.name, workerName: this.#name, onError, onCompleted, onStalled };
  }
}
