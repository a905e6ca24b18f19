/** One attempt of a task, from its start to its stop or failure: what sources and sinks have in common. */

import { setMaxListeners } from 'node:events';
import { backoffMs, chanceOf, isError, messageOf, ThrottledLog } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { createPluginContext, isRetriable, type TaskContext } from '@ottla/connect';
import type { Pipeline } from '../config/pipeline.ts';
import { backoffMsMin, taskStopMsMax, topicCheckMs, traceCharsMax } from '../limits.ts';
import type { Runtime } from '../runtime.ts';

export interface TaskEvents {
  /** The task works. With a `trace`, it repeats a call that has failed. */
  running(trace?: string): void;
  moved(records: number, bytes: number): void;
  skipped(): void;
  usesTopic(topic: string): void;
  /** A topic of the source uses this share of `topicOriginsMax`. */
  usesOrigins?(ratio: number): void;
  /** All current warnings, and by topic those that make its records wait. */
  warned(warnings: readonly string[], waiting: ReadonlyMap<string, string>): void;
}

export interface TaskSpec {
  readonly runtime: Runtime;
  readonly pipeline: Pipeline;
  readonly task: number;
  /** Asks the task to finish its work and end. */
  readonly stopping: AbortSignal;
  readonly events: TaskEvents;
}

export class TaskRun {
  readonly spec: TaskSpec;
  /** Its signal aborts when the run ends, or if it does not end in time. */
  readonly context: TaskContext;
  /** Set if the run has ended so that the task starts again. */
  restartReason: string | undefined;
  readonly #abort = new AbortController();
  readonly #cleanUps: (() => unknown)[] = [];
  #isStarted = false;

  constructor(spec: TaskSpec) {
    const { runtime, pipeline, task, stopping } = spec;
    const { name: connector, taskCount } = pipeline;
    const logger = pipeline.scrubber.logger(runtime.logger.child({ connector, task }));
    const { signal } = this.#abort;
    // Each repeated check and each lasting warning sleeps on this signal, so a source with a few tables passes Node's limit of 10.
    setMaxListeners(0, signal);
    const warned: TaskEvents['warned'] = (warnings, waiting) =>
      spec.events.warned(
        warnings.map((one) => pipeline.scrubber.text(one)),
        new Map([...waiting].map(([topic, one]) => [topic, pipeline.scrubber.text(one)])),
      );
    this.spec = spec;
    this.context = {
      ...createPluginContext({ connector, signal, logger, directories: runtime.directories, warned }),
      task,
      taskCount,
    };
    const stop = (): void => {
      const timer = this.context.timers.after(this.#isStarted ? taskStopMsMax : 0, () => this.#abort.abort());
      signal.addEventListener('abort', () => timer.cancel());
    };
    if (stopping.aborted) this.#abort.abort();
    else stopping.addEventListener('abort', stop, { signal });
  }

  /** Runs `work` until it ends or is abandoned, and then releases everything, the newest first. */
  async perform<Result>(work: (run: TaskRun) => Promise<Result>): Promise<Result | undefined> {
    try {
      return await unlessAborted(work(this), this.context.signal);
    } finally {
      this.#abort.abort();
      for (const cleanUp of this.#cleanUps.splice(0).reverse()) await this.#release(cleanUp);
    }
  }

  /** Registers a clean-up. If the run has been abandoned meanwhile, it cleans up at once and throws. */
  defer(cleanUp: () => unknown): void {
    if (this.context.signal.aborted) void this.#release(cleanUp);
    else this.#cleanUps.push(cleanUp);
    this.context.signal.throwIfAborted();
  }

  /** Ends the run at once, also while it waits for a topic that is gone. The next one continues at the committed positions. */
  restart(reason: string): void {
    if (!this.context.signal.aborted) this.restartReason = reason;
    this.#abort.abort();
  }

  /** Repeats a check beside the work, until the run ends. A failure is only logged. */
  repeat(check: () => Promise<void>): void {
    const { context } = this;
    const log = new ThrottledLog(context.logger, context.clock);
    const failed = (error: unknown): void => {
      if (!context.signal.aborted) log.warn('check', 'connect.topics.check.failed', { reason: messageOf(error) });
    };
    const loop = async (): Promise<void> => {
      while (!context.signal.aborted) {
        await check().catch(failed);
        await context.sleep(topicCheckMs);
      }
    };
    void loop();
  }

  started(): void {
    this.#isStarted = true;
    this.spec.events.running();
  }

  /** Repeats a call while it throws a `RetriableError`, up to `errors.retry.timeout`. */
  async retrying<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    const { pipeline, stopping, events } = this.spec;
    const { clock, logger, signal } = this.context;
    const timeoutMs = pipeline.common['errors.retry.timeout'];
    let firstMs: number | undefined;
    for (let failures = 0; ; failures += 1) {
      try {
        const result = await call();
        if (failures > 0) events.running();
        return result;
      } catch (error) {
        firstMs ??= clock.monotonicMs();
        const isOver = timeoutMs >= 0 && clock.monotonicMs() - firstMs >= timeoutMs;
        if (!isRetriable(error) || isOver || signal.aborted) throw error;
        const delayMs = retryPauseMs(failures, pipeline.common['errors.retry.delay.max.ms'], error.retryAfterMs);
        logger.warn('connect.call.retried', { reason: error.message, delayMs });
        events.running(traceOf(error, pipeline));
        await unlessAborted(this.context.sleep(delayMs), stopping);
        if (stopping.aborted) throw error;
        signal.throwIfAborted();
      }
    }
  }

  async #release(cleanUp: () => unknown): Promise<void> {
    try {
      await unlessAborted(Promise.resolve(cleanUp()), AbortSignal.timeout(taskStopMsMax));
    } catch (error) {
      this.context.logger.warn('connect.task.cleanup.failed', { reason: messageOf(error) });
    }
  }
}

/** The longer of the backoff and the server's `retryAfterMs`. Jitter only lengthens the latter, since an earlier call would be refused. */
export function retryPauseMs(failures: number, delayMsMax: number, retryAfterMs = 0): number {
  const chance = chanceOf(defaultClientPlatform().randomness);
  const ownMs = backoffMs({ firstMs: backoffMsMin, maxMs: delayMsMax }, failures + 1, chance);
  const requestedMs = backoffMs({ firstMs: retryAfterMs, maxMs: retryAfterMs, jitter: [1, 1.2] }, 1, chance);
  return Math.ceil(Math.max(ownMs, requestedMs));
}

/** Resolves with undefined when the signal aborts. A later rejection of `work` is ignored. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    const abandon = (): void => resolve(undefined);
    if (signal.aborted) abandon();
    signal.addEventListener('abort', abandon, { once: true });
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abandon));
  });
}

/** Marks a failure that the records of this topic have caused, so that a rebuild of its table may end it. */
export function causedByTopic<Failure extends Error>(failedTopic: string, error: Failure): Failure {
  return Object.assign(error, { failedTopic });
}

/** The topic that `causedByTopic` has given the error or one of its causes. */
export function failedTopicOf(error: unknown): string | undefined {
  if (!isError(error)) return undefined;
  return 'failedTopic' in error ? String(error.failedTopic) : failedTopicOf(error.cause);
}

/** The message of an error and of its causes, without secrets. */
export function traceOf(thrown: unknown, pipeline: Pick<Pipeline, 'scrubber'> | undefined): string {
  let trace = '';
  let error = thrown;
  for (let depth = 0; depth < 5 && error !== undefined; depth += 1) {
    // A connection to a host with several addresses fails with an error without a message.
    const message =
      isError(error) && 'errors' in error && error.message === '' ? String(error.errors) : messageOf(error);
    if (!trace.includes(message)) trace += trace === '' ? message : ` Cause: ${message}`;
    error = isError(error) ? error.cause : undefined;
  }
  return (pipeline?.scrubber.text(trace) ?? trace).slice(0, traceCharsMax);
}

/** The literal code of an error, such as `CONNECT_DATA` or `producerFenced`. */
export function codeOf(thrown: unknown): string {
  return isError(thrown) && 'code' in thrown ? String(thrown.code) : '';
}
