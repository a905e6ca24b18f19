/**
 * Runs a connector while this process holds its lock. Without the lock, each instance of an application would fence the tasks of the others.
 *
 *   standby ──gets the lock──▶ running ──▶ done, failed or closed
 *      ▲──────loses the lock──────┘
 *
 * The lock only chooses the process. As with the command, transactions and the consumer group keep a former holder from committing.
 */
import { messageOf } from '@ottla/base';
import {
  ClosedError,
  closeWithClient,
  isUnauthorized,
  OttlaClientError,
  platformOf,
  TimedOutError,
  within,
} from '@ottla/client-core';
import { ConnectConfigError, createPluginContext, type RawConfig } from '@ottla/connect';
import type { Lock, Session } from '@ottla/coordination';
import { type Pipeline, pipelineOf } from '../config/pipeline.ts';
import { type ConnectOptions, createRuntime, type Runtime } from '../runtime.ts';
import { isFatal, prepare, runToEnd } from '../standalone.ts';
import { checkConverters } from '../tasks/operations.ts';
import { Supervisor } from '../tasks/supervisor.ts';
import { retryPauseMs, unlessAborted } from '../tasks/task-run.ts';
import type { Connector, ConnectorState, ConnectorTask } from './types.ts';

export class ElectedConnector implements Connector {
  readonly name: string;
  readonly failed: Promise<Error>;
  readonly #config: RawConfig;
  readonly #options: ConnectOptions;
  /** For the checks and the lock. The tasks of each term have their own runtime, whose keys end with that term. */
  readonly #runtime: Runtime;
  readonly #closing = new AbortController();
  readonly #leaveClient: () => void;
  readonly #failure = Promise.withResolvers<Error>();
  #state: ConnectorState = 'standby';
  /** Undefined unless the state is `failed`. */
  #error: string | undefined;
  /** Empty unless the state is `running`. */
  #supervisors: readonly Supervisor[] = [];
  #session: Session | undefined;
  /** Resolves when everything is released. It never rejects. */
  #ended: Promise<void> = Promise.resolve();

  constructor(config: RawConfig, options: ConnectOptions) {
    this.name = config['name'] ?? '';
    this.failed = this.#failure.promise;
    this.#config = config;
    this.#options = options;
    this.#runtime = createRuntime(options);
    const { client } = this.#runtime;
    this.#leaveClient = closeWithClient(client, 'streams', {
      close: (timeoutMs) => within(platformOf(client).timers, timeoutMs, this.close(), () => undefined),
    });
  }

  /** Checks the connector, and then runs it in the background. If it rejects, everything is released. */
  async open(resetOffsets: boolean): Promise<void> {
    const opening = this.#check(resetOffsets);
    this.#ended = opening
      .then(
        ({ pipeline, lock }) => this.#serve(pipeline, lock),
        () => 'the caller gets the error',
      )
      .then(() => this.#release());
    await opening.catch(async (error: unknown) => {
      await this.#ended;
      throw error;
    });
  }

  status(): ReturnType<Connector['status']> {
    return { state: this.#state, error: this.#error, tasks: this.#supervisors.map(taskOf) };
  }

  async close(): Promise<void> {
    this.#closing.abort(new ClosedError(`the connector ${this.name} was closed`));
    await this.#ended;
    if (this.#state !== 'failed' && this.#state !== 'done') this.#state = 'closed';
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** It asks for the lock once, so that a missing permission rejects the call. */
  async #check(resetOffsets: boolean): Promise<{ pipeline: Pipeline; lock: Lock | undefined }> {
    const { signal } = this.#closing;
    const pipeline = pipelineOf(this.#config, this.#runtime);
    const problem = (await checkConverters(this.#runtime, pipeline)).find(({ level }) => level === 'error');
    if (problem !== undefined) throw new ConnectConfigError(`${this.name} cannot start: ${problem.message}`);
    // A reset needs the lock. Otherwise the checks come first, so that a process with a wrong config keeps no other one waiting.
    let lock = resetOffsets ? await this.#lock(0) : undefined;
    if (resetOffsets && lock === undefined)
      throw new ConnectConfigError(
        `Another process runs ${this.name}, so its offsets cannot be reset. Stop all others, and wait for lockDuration if one was killed.`,
      );
    await unlessAborted(prepare(this.#runtime, [pipeline], { signal, resetOffsets }), signal);
    signal.throwIfAborted();
    lock ??= await this.#lock(0);
    return { pipeline, lock };
  }

  /** Resolves with undefined if the lock is not free within `waitMs`. */
  async #lock(waitMs?: number): Promise<Lock | undefined> {
    const { coordination, group, sessionTimeoutMs: timeoutMs } = this.#runtime;
    const { signal } = this.#closing;
    const name = `${group}-${this.name}`;
    if (this.#session?.isAlive !== true) {
      void this.#session?.close().catch(() => 'without a response, the session ends at its timeout');
      this.#session = await coordination.openSession({ timeoutMs, signal });
    }
    try {
      return await this.#session.lock(name, { signal, ...(waitMs === undefined ? {} : { waitMs }) });
    } catch (cause) {
      if (cause instanceof TimedOutError) return undefined;
      if (!isUnauthorized(cause)) throw cause;
      const message = `${this.name} needs the write permission on the lock ${name}, which chooses the process that runs it.`;
      throw new ConnectConfigError(message, { cause });
    }
  }

  /** Runs one term after another, until the connector is closed, is done or fails. */
  async #serve(pipeline: Pipeline, first: Lock | undefined): Promise<void> {
    const { signal } = this.#closing;
    try {
      for (let lock = first ?? (await this.#awaitLock()); lock !== undefined; lock = await this.#awaitLock()) {
        await this.#runTerm(pipeline, lock);
        if (signal.aborted) return;
        if (lock.isHeld) {
          this.#state = 'done';
          return;
        }
        this.#runtime.logger.warn('connect.lock.lost', { connector: this.name });
      }
    } catch (error) {
      this.#state = 'failed';
      this.#error = messageOf(error);
      this.#runtime.logger.error('connect.connector.failed', { connector: this.name, reason: this.#error });
      this.#failure.resolve(error as Error);
    }
  }

  /** Waits through outages of the cluster. Resolves with undefined after `close`. */
  async #awaitLock(): Promise<Lock | undefined> {
    const { signal } = this.#closing;
    const context = createPluginContext({ signal });
    for (let failures = 0; !signal.aborted; failures += 1) {
      try {
        const lock = await this.#lock();
        if (lock !== undefined) return lock;
      } catch (error) {
        if (error === signal.reason) break;
        if (isFatal(error) || !(error instanceof OttlaClientError)) throw error;
        this.#runtime.logger.warn('connect.lock.failed', { connector: this.name, reason: messageOf(error) });
      }
      await context.sleep(retryPauseMs(failures, this.#runtime.sessionTimeoutMs));
    }
    return undefined;
  }

  async #runTerm({ taskCount }: Pipeline, lock: Lock): Promise<void> {
    const runtime = createRuntime(this.#options);
    const over = new AbortController();
    for (const signal of [this.#closing.signal, lock.signal]) {
      if (signal.aborted) over.abort();
      signal.addEventListener('abort', () => over.abort(), { signal: over.signal });
    }
    // After a pause of the process, the clock shows that the lock is lost before its signal does. A start would fence the successor.
    const holdsLock = async (): Promise<void> => {
      if (!lock.isHeld) throw new ClosedError(`this process has lost the lock ${lock.name}`);
    };
    const options = { config: this.#config, isFatal, prepare: holdsLock };
    this.#supervisors = Array.from({ length: taskCount }, (_, task) => new Supervisor(runtime, { ...options, task }));
    this.#state = 'running';
    try {
      await runToEnd(runtime, this.#supervisors, over.signal);
    } catch (error) {
      // The successor fences the tasks of a process that has lost the lock. That is no failure of the connector.
      if (lock.isHeld) throw error;
    } finally {
      over.abort();
      this.#supervisors = [];
      await runtime.close();
      this.#state = 'standby';
    }
  }

  async #release(): Promise<void> {
    await this.#runtime.close().catch(() => 'without a response, the lock ends with its session');
    this.#leaveClient();
  }
}

function taskOf({ status: { state, trace, warnings = [] } }: Supervisor): ConnectorTask {
  if (trace !== undefined) return { state: 'retrying', error: trace, warnings };
  return { state: state === 'RUNNING' ? 'running' : 'starting', error: undefined, warnings };
}
