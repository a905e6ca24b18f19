/** Keeps one task running: after a failure it shows the cause, waits, and starts the task again. */
import { createPluginContext, isRetriable, type RawConfig } from '@ottla/connect';
import { type Pipeline, pipelineOf } from '../config/pipeline.ts';
import { backoffMsMin, healthyAfterMs, statusWarningsMax, traceCharsMax } from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import { runSink } from './sink-run.ts';
import { runSource } from './source-run.ts';
import { failedTopicOf, retryPauseMs, type TaskEvents, TaskRun, traceOf, unlessAborted } from './task-run.ts';

export interface TaskStatus {
  readonly state: 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'FAILED';
  readonly trace?: string | undefined;
  /** With `trace`: the topic whose records have caused the failure, if that is known. */
  readonly failedTopic?: string | undefined;
  /** The topics whose records wait, each with its warning. */
  readonly waiting?: readonly { readonly topic: string; readonly message: string }[] | undefined;
  /** The task's current warnings, for example about data that it cannot transfer. */
  readonly warnings?: readonly string[] | undefined;
}

export interface SupervisorOptions {
  readonly config: RawConfig;
  readonly task: number;
  /** Precedes each start. */
  prepare?(signal: AbortSignal): Promise<void>;
  /** The values that replace the masks of `config`. */
  secrets?(): Promise<RawConfig>;
  changed?(): void;
  moved?(records: number, bytes: number, skipped: number): void;
  usesTopic?(topic: string): void;
  /** Whether this failure ends the supervision. */
  isFatal?(error: unknown): boolean;
}

export class Supervisor {
  readonly connector: string;
  readonly task: number;
  status: TaskStatus = { state: 'UNASSIGNED' };
  /** The largest share of `topicOriginsMax` that a topic of the current run uses. */
  originsRatio: number | undefined;
  /** Resolves when the task is done, has been stopped or has failed for good. In the last case, with the cause. */
  readonly ended: Promise<string | undefined>;
  readonly #runtime: Runtime;
  readonly #options: SupervisorOptions;
  readonly #stopping = new AbortController();

  constructor(runtime: Runtime, options: SupervisorOptions) {
    this.connector = options.config['name'] ?? '';
    this.task = options.task;
    this.#runtime = runtime;
    this.#options = options;
    runtime.metrics.tasks.add(this);
    this.ended = runtime.memory.during(() => this.#supervise());
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.ended;
    this.#runtime.metrics.tasks.delete(this);
  }

  /** Runs the task until it is done or stopped, with a growing pause after each failure. Returns the trace of a fatal failure, if any. */
  async #supervise(): Promise<string | undefined> {
    const { connector } = this;
    const { config, task } = this.#options;
    const stopping = this.#stopping.signal;
    const context = createPluginContext({ signal: stopping });
    const isStopping = (): boolean => stopping.aborted;
    for (let failures = 0; !isStopping(); failures += 1) {
      const startMs = context.clock.monotonicMs();
      let pipeline: Pipeline | undefined;
      try {
        await unlessAborted(this.#options.prepare?.(stopping) ?? Promise.resolve(), stopping);
        const secrets = await unlessAborted(this.#options.secrets?.() ?? Promise.resolve({}), stopping);
        if (isStopping()) break;
        pipeline = pipelineOf({ ...config, ...secrets }, this.#runtime);
        const { plugin } = pipeline;
        this.status = { ...this.status, warnings: undefined, waiting: undefined };
        this.originsRatio = undefined;
        const run = new TaskRun({ runtime: this.#runtime, pipeline, task, stopping, events: this.#events() });
        await run.perform(() => (plugin.kind === 'source' ? runSource(run, plugin) : runSink(run, plugin)));
        if (run.restartReason === undefined) break;
        this.#runtime.logger.info('connect.task.restarted', {
          connector,
          task,
          reason: pipeline.scrubber.text(run.restartReason),
        });
        await context.sleep(backoffMsMin);
      } catch (error) {
        const trace = traceOf(error, pipeline);
        if (this.#options.isFatal?.(error) === true) return trace;
        if (context.clock.monotonicMs() - startMs > healthyAfterMs) failures = 0;
        const restartMs = retryPauseMs(
          failures + 1,
          pipeline?.common['errors.retry.delay.max.ms'] ?? 30_000,
          isRetriable(error) ? error.retryAfterMs : undefined,
        );
        this.#runtime.logger.warn('connect.task.failed', {
          connector,
          task,
          reason: trace,
          ...(isStopping() ? {} : { restartMs }),
        });
        this.#runtime.metrics.failures.add(1, { connector });
        this.#set({ state: 'FAILED', trace, failedTopic: failedTopicOf(error) });
        await context.sleep(restartMs);
      }
    }
    return undefined;
  }

  #events(): TaskEvents {
    const { metrics } = this.#runtime;
    const labels = { connector: this.connector };
    const counts = { records: metrics.records.with(labels), bytes: metrics.bytes.with(labels) };
    return {
      running: (trace) => this.#set({ state: 'RUNNING', trace }),
      moved: (records, bytes) => {
        counts.records.add(records);
        counts.bytes.add(bytes);
        this.#options.moved?.(records, bytes, 0);
      },
      skipped: () => {
        metrics.skipped.add(1, labels);
        this.#options.moved?.(0, 0, 1);
      },
      usesTopic: (topic) => this.#options.usesTopic?.(topic),
      usesOrigins: (ratio) => {
        this.originsRatio = Math.max(this.originsRatio ?? 0, ratio);
      },
      warned: (all, byTopic) => {
        const shown = all.slice(0, statusWarningsMax).map((one) => one.slice(0, traceCharsMax));
        if (all.length > shown.length) shown.push(`The log has ${all.length - shown.length} more warnings.`);
        const waiting = [...byTopic]
          .slice(0, statusWarningsMax)
          .map(([topic, message]) => ({ topic, message: message.slice(0, traceCharsMax) }));
        this.#set({
          ...this.status,
          warnings: shown.length === 0 ? undefined : shown,
          waiting: waiting.length === 0 ? undefined : waiting,
        });
      },
    };
  }

  #set(status: TaskStatus): void {
    if (status.state === 'RUNNING' && this.status.state !== 'RUNNING')
      this.#runtime.logger.info('connect.task.started', { connector: this.connector, task: this.#options.task });
    this.status = { warnings: this.status.warnings, waiting: this.status.waiting, ...status };
    this.#options.changed?.();
  }
}
