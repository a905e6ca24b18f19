import { isError, messageOf, randomUuid, type Timer } from '@ottla/base';
import {
  type ClientOptions,
  type ClientPlatform,
  ClosedError,
  Connection,
  type Deserializer,
  InvalidStateError,
  platformOf,
  resolveClientOptions,
  timeoutArgument,
} from '@ottla/client-core';
import { WorkVerdict } from '@ottla/rpc';
import type { HeldJob } from './held-job.ts';
import { type JobHandler, RejectJobError } from './job.ts';
import {
  closeMs,
  leaderCheckMs,
  lockCheckMs,
  prefetchedJobsMax,
  prefetchMs,
  reasonCharsMax,
  renewalShare,
  unbegunMsMax,
} from './limits.ts';
import { Links } from './links.ts';
import type { WorkOptions } from './options.ts';
import { tracedHandler } from './traced-handler.ts';

interface WorkerParts {
  readonly client: ClientOptions;
  readonly topic: { readonly name: string; readonly key: Deserializer<unknown>; readonly value: Deserializer<unknown> };
  readonly group: string;
  readonly concurrency: number;
  readonly handler: JobHandler<unknown, unknown>;
  readonly onError: WorkOptions<unknown, unknown>['onError'];
  /** Resolves with the configs that a node must know. */
  readonly setUp: () => Promise<string[]>;
  readonly closed: () => void;
}

/**
 * Runs a handler for jobs, and renews their locks meanwhile. With quick handlers it holds some jobs in advance. It
 * returns those that it does not begin soon, so no job waits behind a slow one.
 */
export class Worker {
  readonly #parts: WorkerParts;
  readonly #handler: (job: HeldJob) => unknown;
  readonly #platform: ClientPlatform;
  readonly #connection: Connection;
  readonly #running = new Set<HeldJob>();
  /** Jobs that no handler has begun; those from `#next` on. */
  #waiting: HeldJob[] = [];
  #next = 0;
  /** Such jobs whose lock must be renewed first. */
  #doubtful: HeldJob[] = [];
  #links: Links | undefined;
  /** The average time of a handler, and the number of jobs that may be held in advance. */
  #handlerMs = 0;
  #prefetch = 0;
  #timer: Timer | undefined;
  #progressed: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  /** Use `work` of a queue. */
  constructor(parts: WorkerParts) {
    this.#parts = parts;
    this.#handler = tracedHandler(parts);
    this.#platform = platformOf(parts.client);
    this.#connection = new Connection(resolveClientOptions(parts.client), this.#platform);
    this.#start();
  }

  /**
   * Takes no further jobs, and waits up to `timeoutMs` for running handlers. Default: 30 000. Then it aborts their
   * signals and releases their jobs, which uses an attempt.
   */
  async close(timeoutMs: number = closeMs.handlers): Promise<void> {
    const ms = timeoutArgument('timeoutMs', timeoutMs);
    // The first step of `#close` must see that the worker is closing.
    this.#closing ??= Promise.resolve().then(() => this.#close(ms));
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(timeoutMs: number): Promise<void> {
    const links = this.#links;
    links?.stop();
    this.#putBack(Infinity);
    await this.#until(() => this.#running.size === 0, timeoutMs);
    for (const job of this.#running) {
      this.#finish(job, WorkVerdict.release, 'the worker was closed during the attempt');
      job.abort(new ClosedError('the worker was closed, and the job goes to another one'));
    }
    await this.#until(() => links?.isQuiet !== false, closeMs.confirmations);
    links?.end();
    await this.#until(() => links?.isQuiet !== false, leaderCheckMs.usual);
    this.#timer?.cancel();
    links?.close();
    this.#connection.close();
    this.#parts.closed();
  }

  #until(isDone: () => boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = Number.isFinite(timeoutMs) ? this.#platform.timers.after(timeoutMs, resolve) : undefined;
      this.#progressed = () => {
        if (!isDone()) return;
        timer?.cancel();
        resolve();
      };
      this.#progressed();
    });
  }

  #start(): void {
    const { setUp, group: groupId, topic } = this.#parts;
    const connect = (requiredConfigs: string[]): void => {
      if (this.#closing !== undefined) return;
      const start = { groupId, topic: topic.name, memberId: randomUuid(this.#platform.randomness), requiredConfigs };
      this.#timer = undefined;
      this.#links = new Links(this.#connection, start, {
        room: () => Math.max(0, this.#parts.concurrency + this.#prefetch - this.#heldCount),
        delivered: (jobs) => this.#take(jobs),
        doubted: (isAffected) => this.#doubt(isAffected),
        lost: (job, verdict) => this.#lose(job, verdict),
        progressed: () => this.#proceed(),
        problem: (error) => this.#report(error, undefined),
      });
    };
    setUp().then(connect, (error: unknown) => {
      if (this.#closing !== undefined) return;
      this.#report(error, undefined);
      this.#timer = this.#platform.timers.after(leaderCheckMs.usual, () => this.#start());
    });
  }

  get #heldCount(): number {
    return this.#running.size + this.#waiting.length - this.#next + this.#doubtful.length;
  }

  #take(jobs: readonly HeldJob[]): void {
    this.#waiting = this.#waiting.slice(this.#next);
    this.#next = 0;
    for (const job of jobs) {
      const { record, fault, untilMs, receivedMs, lockMs } = job.lock;
      if (record === undefined) this.#finish(job, fault === undefined ? WorkVerdict.gap : WorkVerdict.retry, fault);
      else if (untilMs - receivedMs >= renewalShare * lockMs) this.#waiting.push(job);
      else {
        // The delivery was long on its way, so another worker may have the job by now.
        this.#doubtful.push(job);
        this.#renew(job);
      }
      if (fault !== undefined) this.#report(new InvalidStateError(fault), job);
    }
    this.#timer ??= this.#platform.timers.after(lockCheckMs, () => this.#checkLocks());
    this.#proceed();
  }

  #proceed(): void {
    if (this.#doubtful.length > 0) {
      this.#waiting.push(...this.#doubtful.filter(({ lock }) => lock.renewal === 'none'));
      this.#doubtful = this.#doubtful.filter(({ lock }) => lock.renewal !== 'none' && !lock.isOver);
    }
    if (this.#closing !== undefined) this.#putBack(Infinity);
    while (this.#running.size < this.#parts.concurrency && this.#next < this.#waiting.length) {
      const job = this.#waiting[this.#next++] as HeldJob;
      const nowMs = this.#platform.clock.monotonicMs();
      // A handler that blocks the event loop also stops the checks of the locks.
      if (nowMs - job.lock.receivedMs > unbegunMsMax + 2 * lockCheckMs) this.#finish(job, WorkVerdict.putBack);
      else if (!job.lock.isOver) void this.#run(job, nowMs);
    }
    this.#progressed?.();
  }

  async #run(job: HeldJob, beganMs: number): Promise<void> {
    this.#running.add(job);
    try {
      // A handler that throws at once must not deepen the stack.
      await this.#load(job);
      this.#decode(job);
      await this.#handler(job);
      this.#finish(job, WorkVerdict.accept);
    } catch (error) {
      if (!job.lock.isOver) this.#report(error, job);
      const isFinal = isError(error) && error.name === 'RejectJobError';
      this.#finish(job, isFinal ? WorkVerdict.reject : WorkVerdict.retry, messageOf(error).slice(0, reasonCharsMax));
    }
    this.#running.delete(job);
    this.#handlerMs += (this.#platform.clock.monotonicMs() - beganMs - this.#handlerMs) / 4;
    const soonBegun = (this.#parts.concurrency * prefetchMs) / this.#handlerMs;
    // A crash uses an attempt of each held job, also of those that have not begun.
    const jobsMax = job.attempt === 1 && job.isLastAttempt ? 0 : prefetchedJobsMax;
    this.#prefetch = Math.floor(Math.min(this.#prefetch + 2, jobsMax, soonBegun));
    this.#links?.flushSoon();
    this.#proceed();
  }

  #load({ lock: { record } }: HeldJob): Promise<unknown> | undefined {
    const { name, key, value } = this.#parts.topic;
    if (record === undefined || (key.loadToDeserialize ?? value.loadToDeserialize) === undefined) return undefined;
    const { headers } = record;
    return Promise.all([
      key.loadToDeserialize?.(record.key, name, { part: 'key', headers }),
      value.loadToDeserialize?.(record.value, name, { part: 'value', headers }),
    ]);
  }

  /** Bytes that cannot be read now cannot be read in the next attempt either. */
  #decode(job: HeldJob): void {
    const { topic } = this.#parts;
    const { key = null, value = null, headers = [] } = job.lock.record ?? {};
    const read = (reader: Deserializer<unknown>, bytes: Uint8Array | null, part: 'key' | 'value'): unknown =>
      reader.deserializeWith === undefined
        ? reader.deserialize(bytes, topic.name)
        : reader.deserializeWith(bytes, topic.name, { part, headers });
    try {
      job.key = read(topic.key, key, 'key');
      job.data = read(topic.value, value, 'value');
    } catch (cause) {
      throw new RejectJobError(`the job cannot be deserialized: ${messageOf(cause)}`, { cause });
    }
  }

  #finish(job: HeldJob, verdict: WorkVerdict, reason?: string): void {
    if (job.lock.isOver) return;
    job.lock.isOver = true;
    this.#links?.say(job, verdict, reason);
  }

  /** Returns the jobs that no handler has begun, and that were received before this time. */
  #putBack(beforeMs: number): void {
    while ((this.#waiting[this.#next]?.lock.receivedMs ?? Infinity) < beforeMs) {
      this.#finish(this.#waiting[this.#next++] as HeldJob, WorkVerdict.putBack);
      this.#prefetch = 0;
    }
  }

  #checkLocks(): void {
    const nowMs = this.#platform.clock.monotonicMs();
    this.#putBack(nowMs - unbegunMsMax);
    for (const job of [...this.#running, ...this.#doubtful]) {
      const { untilMs, lockMs, renewal, isOver } = job.lock;
      if (isOver) continue;
      if (nowMs >= untilMs) this.#lose(job, WorkVerdict.renew);
      else if (renewal === 'none' && untilMs - nowMs < renewalShare * lockMs) this.#renew(job);
    }
    this.#proceed();
    this.#timer =
      this.#heldCount === 0 ? undefined : this.#platform.timers.after(lockCheckMs, () => this.#checkLocks());
  }

  #renew(job: HeldJob): void {
    job.lock.renewal = 'sent';
    this.#links?.say(job, WorkVerdict.renew);
  }

  #doubt(isAffected: (partition: number) => boolean): void {
    const waiting = this.#waiting.slice(this.#next);
    const doubtful = waiting.filter(({ partition }) => isAffected(partition));
    this.#waiting = waiting.filter(({ partition }) => !isAffected(partition));
    this.#next = 0;
    this.#doubtful.push(...doubtful);
    for (const job of [...this.#running, ...doubtful])
      if (isAffected(job.partition) && !job.lock.isOver && job.lock.renewal === 'none') this.#renew(job);
  }

  #lose(job: HeldJob, verdict: WorkVerdict): void {
    const isRenewal = verdict === WorkVerdict.renew;
    if (verdict === WorkVerdict.putBack || verdict === WorkVerdict.gap || (isRenewal && job.lock.isOver)) return;
    job.lock.isOver = true;
    if (isRenewal && !this.#running.has(job)) return;
    const what = isRenewal ? 'its lock is lost' : 'its outcome was not confirmed while it was locked';
    const error = new InvalidStateError(`job ${job.id} of ${this.#parts.topic.name} may run again: ${what}`);
    job.abort(error);
    this.#report(error, job);
  }

  #report(error: unknown, job: HeldJob | undefined): void {
    const { onError, topic } = this.#parts;
    const log = (event: string, logged: unknown): void =>
      this.#platform.logger.warn(event, {
        queue: topic.name,
        ...(job && { job: job.id, attempt: job.attempt }),
        reason: messageOf(logged),
      });
    try {
      if (onError === undefined) log(job === undefined ? 'queue.worker.failed' : 'queue.job.failed', error);
      else onError(error, job);
    } catch (thrown) {
      log('queue.on_error.failed', thrown);
    }
  }
}
