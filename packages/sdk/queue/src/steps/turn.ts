/**
 * One delivery of a job with steps. It starts the handler from the top, and continues until that ends or can only wait.
 *
 * A handler that must stop gets no error, because its `catch` would take that for a failed step. Its promises stay pending instead.
 */
import { isError, nextTurn } from '@ottla/base';
import {
  type ClientPlatform,
  detach,
  InvalidOptionError,
  isRejection,
  postponementMsOf,
  RejectJobError,
  reasonOf,
  SerializationError,
  StepFailedError,
  type Tracing,
  warnOnce,
} from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import { isLocked } from '../delivery/job-phase.ts';
import type { Begun, Done } from '../journal/entries.ts';
import type { Journals } from '../journal/journals.ts';
import { keepResult } from '../journal/kept-results.ts';
import { delayMsMax, inboxCheckMs, journalMax } from '../limits.ts';
import { nameArgument } from '../records/step-values.ts';
import type { StepContext, StepJob } from '../step-job.ts';
import {
  type Call,
  childrenCall,
  entryOfFailure,
  nextMove,
  resultOf,
  type StepCall,
  sleepCall,
  stepCall,
  type Wait,
  waitForCall,
} from './calls.ts';
import { addChildren, findSilentChildren } from './children.ts';
import { OpenCalls } from './open-calls.ts';
import type { RunLog } from './run-log.ts';
import type { Outcome } from './run-state.ts';

export interface TurnParts {
  readonly platform: ClientPlatform;
  readonly journals: Journals;
  readonly tracing: Tracing | undefined;
  readonly queue: string;
  readonly job: HeldJob;
  /** Its journal has been read, and its inbox too if the journal refers to that. */
  readonly log: RunLog;
  /** Saves the length of the journal beside the job. */
  readonly saveLength: () => Promise<void>;
  readonly reportAttempt: (error: unknown) => void;
}

/** `thrown` is from the handler or about it, and `fault` from the storage. */
export type Ending =
  | { readonly result: unknown }
  | { readonly waitMs: number }
  | { readonly thrown: unknown }
  | { readonly fault: unknown };

/** A call whose outcome the handler has not got yet. */
interface Pending {
  readonly call: Call;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

const nestedCallMessage =
  'a step cannot call step, sleep, waitFor or children; make these calls in the handler, one after another';

export class Turn {
  readonly #parts: TurnParts;
  readonly #names = new Set<string>();
  /** The calls with an outcome, the next one last. The handler gets an outcome only when it is stored. */
  readonly #ready: (Pending & Outcome & { readonly stored: Promise<void> | undefined })[] = [];
  readonly #waiting = new Map<Pending, Wait>();
  readonly #openCalls = new OpenCalls();
  /** Whether the synchronous start of a step's function is running. */
  #isInStep = false;
  /** The number of calls that run, read or write. */
  #busy = 0;
  /** The failures that the handler has got since its last call. */
  readonly #unhandledFailures = new Set<string>();
  /** When the last read of the inbox began. */
  #inboxMs: number;
  #ending: Ending | undefined;
  #changed: () => void = () => undefined;

  constructor(parts: TurnParts, inboxMs: number) {
    this.#parts = parts;
    this.#inboxMs = inboxMs;
  }

  /** The methods for the job. */
  get calls(): Pick<StepJob, 'step' | 'sleep' | 'waitFor' | 'children'> {
    const { clock } = this.#parts.platform;
    const method =
      <Rest extends unknown[]>(callOf: (name: string, ...rest: Rest) => Call) =>
      (name: string, ...rest: Rest) =>
        this.#call(name, () => callOf(name, ...rest)) as Promise<never>;
    return {
      step: method(stepCall),
      sleep: method((name, duration) => sleepCall(name, duration, clock.wallMs())),
      waitFor: method((name, options?: Parameters<typeof waitForCall>[1]) =>
        waitForCall(name, options, clock.wallMs()),
      ),
      children: method(childrenCall) as StepJob['children'],
    };
  }

  /** Resolves when no step runs, and all entries are stored. Never rejects. */
  async run(handler: () => unknown): Promise<Ending> {
    const { platform, log } = this.#parts;
    const handling = new Promise((resolve) => resolve(handler())).then(
      (result) => {
        this.#warnOfOpenCalls();
        this.#end({ result });
      },
      (thrown: unknown) => this.#end({ thrown }),
    );
    detach(platform.timers, handling);
    try {
      while (this.#ending === undefined || this.#busy > 0) {
        // The handler reacts to one outcome before it gets the next. So parallel branches take the same course in each replay.
        await nextTurn(platform.timers);
        await this.#proceed();
      }
      const ending = this.#ending;
      if ('fault' in ending) return ending;
      const final = 'thrown' in ending ? { thrown: this.#prepareRedrive(ending.thrown) } : ending;
      await log.stored;
      return final;
    } catch (fault) {
      this.#ending = { fault };
      while (this.#busy > 0) await this.#nextChange(Infinity);
      return { fault };
    }
  }

  async #proceed(): Promise<void> {
    if (this.#ending !== undefined) return this.#busy > 0 ? this.#nextChange(Infinity) : undefined;
    if (this.#ready.length === 0) {
      if (this.#busy === 0 && this.#waiting.size > 0) return this.#park();
      await this.#watchWaits();
    }
    const next = this.#ready.pop();
    await next?.stored;
    if (next === undefined || (this.#ending as Ending | undefined) !== undefined) return;
    this.#openCalls.end(next.call);
    try {
      next.resolve(resultOf(this.#parts.log.state, next.call, next.entry));
    } catch (error) {
      this.#unhandledFailures.add(next.call.name);
      next.reject(error);
    }
  }

  /** A forgotten `await` would otherwise complete the job without its retries, waits and further steps, and without a word. */
  #warnOfOpenCalls(): void {
    const { platform, queue, job } = this.#parts;
    const name = this.#openCalls.first;
    if (name === undefined || this.#ending !== undefined) return;
    warnOnce(platform.logger, 'queue.step.not_awaited', queue, () => ({
      queue,
      advice: `the handler of job ${job.id} returned before its call ${name} had ended, so nothing after that call runs; await each call, unless it has lost a Promise.race`,
    }));
  }

  #end(ending: Ending): void {
    this.#ending ??= ending;
    this.#changed();
  }

  #call(name: string, callOf: () => Call): Promise<unknown> {
    const promise = new Promise((resolve, reject) => {
      // A refusal would leave this promise pending, and with it the outer step, for which the turn waits.
      if (this.#isInStep) throw new RejectJobError(nestedCallMessage);
      if (this.#ending !== undefined) return;
      try {
        nameArgument('its name', name);
        if (this.#names.has(name))
          throw new InvalidOptionError('the name is used twice in one job; in a loop, add an index or an id to it');
        this.#names.add(name);
        this.#unhandledFailures.clear();
        this.#begin({ call: callOf(), resolve, reject });
      } catch (cause) {
        this.#refuse(name, cause);
      }
    });
    // A handler may await a call only after a later one. Its failure must not end the process meanwhile.
    promise.catch(() => undefined);
    return promise;
  }

  /** Another attempt would make the same mistake. The journal stays, so a redrive continues once the handler is corrected. */
  #refuse(name: unknown, cause: unknown): void {
    const step = typeof name === 'string' ? `step ${name.slice(0, 100)}` : 'a step';
    this.#end({ thrown: new RejectJobError(`${step} is refused: ${reasonOf(cause)}`, { cause }) });
  }

  #begin(pending: Pending): void {
    const { state } = this.#parts.log;
    const { name, kind } = pending.call;
    const outcome = state.outcome(name);
    const storedKind = (outcome?.entry ?? state.begun(name))?.kind ?? kind;
    if (storedKind !== kind)
      throw new InvalidOptionError(
        `it calls ${kind}, but the job has stored it as ${storedKind}; give it another name`,
      );
    this.#openCalls.begin(pending.call);
    if (outcome === undefined) this.#advance(pending);
    else this.#offer(pending, outcome);
  }

  #offer(pending: Pending, outcome: Outcome, stored?: Promise<void>): void {
    const at = this.#ready.findLastIndex(({ order }) => order > outcome.order) + 1;
    this.#ready.splice(at, 0, { ...pending, ...outcome, stored });
    this.#changed();
  }

  #advance(pending: Pending): void {
    this.#waiting.delete(pending);
    this.#busy += 1;
    const moving = this.#move(pending).catch((error: unknown) => {
      if (error instanceof InvalidOptionError || error instanceof SerializationError)
        this.#refuse(pending.call.name, error);
      else this.#end({ fault: error });
    });
    const idle = (): void => {
      this.#busy -= 1;
      this.#changed();
    };
    detach(this.#parts.platform.timers, moving.finally(idle));
  }

  /** Continues until the call has an outcome, or must wait. */
  async #move(pending: Pending): Promise<void> {
    const { call } = pending;
    const { log, platform } = this.#parts;
    // Children that this turn adds have had no time to end without a report.
    const checksChildren = call.kind === 'children' && log.state.begun(call.name) !== undefined;
    while (this.#ending === undefined && log.state.outcome(call.name) === undefined) {
      const nowMs = platform.clock.wallMs();
      const move = nextMove(log.state, call, nowMs);
      if (move.type === 'wait') {
        const { child } = move;
        if (child === undefined || !checksChildren || !(await findSilentChildren(this.#parts, call.name, child)))
          return void this.#waiting.set(pending, move);
        await this.#readInbox();
      } else if (move.type === 'done' && this.#mayMissSignal(move)) await this.#readInbox();
      else if (move.type === 'done') this.#write(pending, move);
      else if (!this.#mayContinue()) return;
      else if (move.type === 'begun') {
        this.#write(pending, move);
        if (call.kind === 'waitFor') await this.#readInbox();
      } else if (call.kind === 'step') await this.#runStep(pending, call, nowMs);
      else if (call.kind === 'children') await addChildren(this.#parts, call, nowMs);
    }
  }

  /** An outcome is queued at once, so the order is that of the journal. */
  #write(pending: Pending, entry: Begun | Done, json?: string): void {
    const { log } = this.#parts;
    log.write(entry, json);
    if (entry.type === 'done') this.#offer(pending, log.state.outcome(entry.name) as Outcome, log.stored);
  }

  /** A wait times out only if the inbox was read after its deadline. */
  #mayMissSignal({ name, kind, used }: Done): boolean {
    return (
      kind === 'waitFor' && used === undefined && this.#inboxMs < (this.#parts.log.state.begun(name)?.untilMs ?? 0)
    );
  }

  async #readInbox(): Promise<void> {
    const startMs = this.#parts.platform.clock.wallMs();
    await this.#parts.log.readInbox();
    this.#inboxMs = Math.max(this.#inboxMs, startMs);
  }

  /** Whether this worker may begin something new. Otherwise it ends the turn. Throws if the journal is full. */
  #mayContinue(): boolean {
    const { job, log, platform } = this.#parts;
    const { entries, chars } = log.state.size;
    if (entries >= journalMax.entries || chars >= journalMax.chars)
      throw new InvalidOptionError(
        `the journal of the job has reached its limit of ${journalMax.entries} entries or ${journalMax.chars} characters; give parts of the work to children, or continue in a new job`,
      );
    // After a blocked event loop, another worker may have the job, and have stored the next step.
    const isHeld = isLocked(job) && platform.clock.monotonicMs() < job.lock.untilMs;
    if (job.signal.aborted) this.#end({ thrown: job.signal.reason });
    else if (!isHeld || job.isWorkerClosing) this.#end({ waitMs: 0 });
    return this.#ending === undefined;
  }

  async #runStep(pending: Pending, call: StepCall, nowMs: number): Promise<void> {
    const { job, log, platform, queue } = this.#parts;
    const { name, kind } = call;
    const { attempts = 0, startedMs = nowMs } = log.state.begun(name) ?? {};
    const number = attempts + 1;
    // Otherwise a sender would try to wake the job until this step has ended.
    if (log.state.parkedOn.length > 0) log.write({ type: 'parked', subjects: [] });
    try {
      const result = await this.#traced(call, { idempotencyKey: `${queue}/${log.runId}/${name}`, attempt: number });
      job.lock.hasAdvanced = true;
      const { json, lost } = keepResult(result);
      const done = {
        type: 'done',
        name,
        kind,
        startedMs,
        finishedMs: platform.clock.wallMs(),
        attempts: number,
        lost,
      } as const;
      this.#write(pending, done, json);
    } catch (thrown) {
      // The step has followed the signal, and that is no failure of its own.
      if (job.signal.aborted) {
        this.#end({ thrown: job.signal.reason });
        return;
      }
      const time = { nowMs: platform.clock.wallMs(), chance: platform.randomness.uint32() / 2 ** 32 };
      const entry = entryOfFailure(call, { number, startedMs, thrown }, time);
      if (entry.type === 'begun' && entry.error !== undefined)
        this.#parts.reportAttempt(new StepFailedError(name, isError(thrown) ? thrown : new Error(reasonOf(thrown))));
      this.#write(pending, entry);
    }
  }

  #traced({ name, run }: StepCall, context: StepContext): unknown {
    const { tracing } = this.#parts;
    const start = (): unknown => {
      this.#isInStep = true;
      try {
        return run(context);
      } finally {
        this.#isInStep = false;
      }
    };
    if (tracing === undefined) return start();
    const span = tracing.startInternal(`step ${name}`, tracing.active);
    span.set({ 'ottla.step.name': name, 'ottla.step.attempt': context.attempt });
    return span.run(start);
  }

  /** While a step runs, the job cannot be postponed. So this worker ends its sleeps, and checks for its messages. */
  async #watchWaits(): Promise<void> {
    const { clock } = this.#parts.platform;
    const dueMsOf = ({ untilMs, subjects }: Wait): number =>
      Math.min(untilMs, subjects.length > 0 ? this.#inboxMs + inboxCheckMs.whileRunning : Infinity);
    let dueMs = Infinity;
    for (const wait of this.#waiting.values()) dueMs = Math.min(dueMs, dueMsOf(wait));
    await this.#nextChange(dueMs - clock.wallMs());
    if (dueMs > clock.wallMs() || this.#ending !== undefined) return;
    if ([...this.#waiting.values()].some(({ subjects }) => subjects.length > 0)) await this.#readInbox();
    this.#resumeWaits();
  }

  #nextChange(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const { timers } = this.#parts.platform;
      const timer =
        timeoutMs === Infinity ? undefined : timers.after(Math.min(Math.max(0, timeoutMs), inboxCheckMs.max), resolve);
      this.#changed = () => {
        timer?.cancel();
        resolve();
      };
    });
  }

  /** Advances the calls whose waits have ended or changed, and returns whether there were any. */
  #resumeWaits(): boolean {
    const { log, platform } = this.#parts;
    const nowMs = platform.clock.wallMs();
    const resumed = [...this.#waiting].filter(([{ call }, wait]) => {
      const move = nextMove(log.state, call, nowMs);
      return move.type !== 'wait' || move.child !== wait.child || nowMs >= wait.untilMs;
    });
    for (const [pending] of resumed) this.#advance(pending);
    return resumed.length > 0;
  }

  /** Ends the turn with a postponement, unless a wait ends meanwhile. `Journal.post` explains the order of the write and the read. */
  async #park(): Promise<void> {
    const { log, platform, saveLength } = this.#parts;
    if (this.#resumeWaits()) return;
    const waits = [...this.#waiting.values()];
    const subjects = [...new Set(waits.flatMap((wait) => wait.subjects))];
    const callCount = this.#names.size;
    if (subjects.join('\n') !== log.state.parkedOn.join('\n')) log.write({ type: 'parked', subjects });
    await log.stored;
    await Promise.all([saveLength(), subjects.length > 0 && this.#readInbox()]);
    // A handler that awaits other things than steps may have made a further call.
    if (this.#names.size > callCount || this.#resumeWaits()) return;
    const untilMs = waits.reduce((first, wait) => Math.min(first, wait.untilMs), Infinity);
    this.#end({ waitMs: Math.ceil(Math.min(Math.max(0, untilMs - platform.clock.wallMs()), delayMsMax)) });
  }

  /**
   * Returns the error that ends the attempt. If the job dies of a failed step, a redrive should try that step again. That is wrong once the
   * handler has reacted with a further call: an order must not be shipped after its refund.
   */
  #prepareRedrive(thrown: unknown): unknown {
    const { job, log } = this.#parts;
    const failure = stepFailureIn(thrown);
    if (failure === undefined || postponementMsOf(thrown) !== undefined) return thrown;
    const error = failure === thrown ? new RejectJobError(failure.message, { cause: failure.cause }) : thrown;
    if ((isRejection(error) || job.isLastAttempt) && this.#unhandledFailures.has(failure.step) && !job.signal.aborted)
      log.write({ type: 'reset', names: log.state.failedFrom(failure.step) });
    return error;
  }
}

/** The error itself, or one of its first causes. */
function stepFailureIn(thrown: unknown, depth = 5): StepFailedError | undefined {
  if (thrown instanceof StepFailedError) return thrown;
  return depth > 0 && isError(thrown) ? stepFailureIn(thrown.cause, depth - 1) : undefined;
}
