/**
 * The handler's side of a delivery. It checks each call, and gives the handler the outcomes in their stored order.
 *
 * A handler that must stop gets no error, because its `catch` would take that for a failed step. Its promises stay pending instead.
 */
import {
  type ClientPlatform,
  InvalidOptionError,
  InvalidStateError,
  RejectJobError,
  warnOnce,
} from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import { longStringsOf, readLongStrings } from '../journal/long-strings.ts';
import { longStringsCharsMax } from '../limits.ts';
import type { Duration } from '../options/duration.ts';
import type { StepOptions, StepSettings } from '../options/step-settings.ts';
import { nameArgument } from '../records/step-values.ts';
import type { CleanUpOptions, StepJob, WaitForOptions } from '../step-job.ts';
import {
  type Call,
  childrenCall,
  closeSignalsCall,
  type StepCall,
  sleepCall,
  startCall,
  stepCall,
  waitForCall,
} from './calls.ts';
import { CleanUp } from './clean-up.ts';
import { Failures } from './failures.ts';
import { OpenCalls } from './open-calls.ts';
import { lostPartsOf, resultOf } from './results.ts';
import type { RunLog } from './run-log.ts';
import type { Outcome } from './run-state.ts';

export interface HandlerParts {
  readonly platform: ClientPlatform;
  readonly queue: string;
  readonly job: HeldJob;
  readonly log: RunLog;
  readonly stepDefaults: StepSettings;
  /** Reports something that is no failed attempt. */
  readonly reportProblem: (error: unknown) => void;
}

/** The delivery, as the handler's calls see it. */
interface CallHost {
  /** The name of the step from whose function the caller descends. */
  enclosingStep(): string | undefined;
  hasRunningSteps(): boolean;
  /** Takes a call without an outcome. */
  begin(call: Call): void;
  refuse(name: unknown, cause: unknown): void;
  /** An outcome is ready. */
  changed(): void;
}

interface Settlers {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export type JobMethods = Pick<
  StepJob,
  'step' | 'sleep' | 'waitFor' | 'children' | 'start' | 'closeSignals' | 'progress'
>;

export class HandlerCalls {
  readonly failures: Failures = new Failures();
  readonly cleanUp: CleanUp = new CleanUp();
  readonly open: OpenCalls = new OpenCalls();
  /** 'parked': the job was postponed because all calls were waiting. 'stopped': the delivery has ended for another reason. */
  state: 'running' | 'parked' | 'stopped' = 'running';
  /** What the handler reacts to in this turn of the event loop. A call at any other time comes after a foreign `await`. */
  reactsTo: 'stored' | 'new' | undefined;
  readonly #parts: HandlerParts;
  readonly #host: CallHost;
  /** The length of the journal at the start of the delivery. */
  readonly #storedEntries: number;
  readonly #settlers = new Map<string, Settlers | undefined>();
  /** The calls with an outcome, the next one last. */
  readonly #ready: (Outcome & { readonly call: Call })[] = [];
  /** The characters of the long strings that the handler has got. Each replay gets them all, and may keep them in memory. */
  #longStringChars = 0;

  constructor(parts: HandlerParts, host: CallHost) {
    this.#parts = parts;
    this.#host = host;
    this.#storedEntries = parts.log.state.size.entries;
    this.reactsTo = this.#storedEntries > 0 ? 'stored' : 'new';
  }

  get count(): number {
    return this.#settlers.size;
  }

  get hasOutcome(): boolean {
    return this.#ready.length > 0;
  }

  methods(): JobMethods {
    const { platform, job, stepDefaults } = this.#parts;
    const { progress } = job;
    const method =
      <Rest extends unknown[]>(callOf: (name: string, ...rest: Rest) => Call) =>
      (name: string, ...rest: Rest) =>
        this.#call(name, () => callOf(name, ...rest)) as Promise<never>;
    return {
      step: method((name, run: StepCall['run'], options?: StepOptions) => stepCall(name, run, options, stepDefaults)),
      sleep: method((name, duration: Duration | Date, options?: CleanUpOptions) =>
        sleepCall(name, duration, options, platform.clock.wallMs()),
      ),
      waitFor: method((name, options?: WaitForOptions) => waitForCall(name, options, platform.clock.wallMs())),
      children: method(childrenCall) as StepJob['children'],
      start: method(startCall) as StepJob['start'],
      closeSignals: (options) => method(closeSignalsCall)('closeSignals', options),
      // A replay would report 10% again for a job that has reached 80%.
      progress: (value) =>
        this.reactsTo === 'stored' && this.#host.enclosingStep() === undefined ? undefined : progress(value),
    };
  }

  /** Queues the outcome that the state has for this call. */
  offer(call: Call): void {
    const outcome = this.#parts.log.state.outcome(call.name) as Outcome;
    const at = this.#ready.findLastIndex(({ order }) => order > outcome.order) + 1;
    this.#ready.splice(at, 0, { ...outcome, call });
    this.#host.changed();
  }

  /** Gives the handler the next outcome, which must be stored. */
  async handOver(): Promise<void> {
    const { log } = this.#parts;
    const next = this.#ready.pop();
    if (next === undefined) return;
    const { call, entry, order } = next;
    const longStrings = longStringsOf(lostPartsOf(log.state, entry));
    for (const { chars } of longStrings) this.#longStringChars += chars;
    if (this.#longStringChars > longStringsCharsMax) {
      const message = `the long strings that the job's steps and children have returned exceed ${longStringsCharsMax} characters together; store large values elsewhere, and return their addresses from a call with a new name`;
      this.#host.refuse(call.name, new InvalidOptionError(message));
      return;
    }
    const strings = await readLongStrings(log.journal, log.runId, longStrings);
    if (this.state !== 'running') return;
    const { resolve, reject } = this.#settlers.get(call.name) as Settlers;
    this.#settlers.set(call.name, undefined);
    this.open.end(call);
    this.cleanUp.handedOver(call, entry);
    this.reactsTo = order > this.#storedEntries ? 'new' : 'stored';
    try {
      resolve(resultOf(log.state, call, entry, strings));
    } catch (error) {
      if (entry.cancelled !== true) this.failures.failed(call.name);
      reject(error);
    }
  }

  /** A forgotten `await` would otherwise complete the job without its retries, waits and further steps, and without a word. */
  returned(): void {
    const name = this.open.first;
    if (this.state === 'parked') this.#reportLate('has returned');
    else if (name !== undefined && this.state === 'running')
      this.#warn(
        'queue.step.not_awaited',
        `returned before its call ${name} had ended, so nothing after that call runs; await each call, unless it has lost a Promise.race`,
      );
  }

  #call(name: string, callOf: () => Call): Promise<unknown> {
    const promise = new Promise((resolve, reject) => {
      const outer = this.#host.enclosingStep();
      if (outer !== undefined) throw this.#refuseNested(name, outer);
      if (this.state === 'parked') this.#reportLate(`has called ${name}`);
      if (this.state !== 'running') return;
      try {
        nameArgument('its name', name);
        if (this.#settlers.has(name))
          throw new InvalidOptionError('the name is used twice in one job; in a loop, add an index or an id to it');
        this.#settlers.set(name, { resolve, reject });
        this.#begin(this.cleanUp.called(callOf()));
      } catch (cause) {
        this.#host.refuse(name, cause);
      }
    });
    // A handler may await a call only after a later one. Its failure must not end the process meanwhile.
    promise.catch(() => undefined);
    return promise;
  }

  /**
   * A replay skips the outer step, and so would skip this call. The job dies, because the step may catch the returned error or ignore it.
   * The step still needs that error: with a pending promise, it would never end.
   */
  #refuseNested(name: string, outer: string): Error {
    const { job, queue, reportProblem } = this.#parts;
    const cause = new InvalidStateError(
      `it is called inside step ${outer}, and a step cannot call step, sleep, waitFor or children; make these calls in the handler, one after another`,
    );
    const message = `job ${job.id} of ${queue} cannot make its call ${name}: ${cause.message}`;
    if (this.state === 'running') this.#host.refuse(name, cause);
    else reportProblem(new InvalidStateError(message));
    return new RejectJobError(message);
  }

  #begin(call: Call): void {
    const { state } = this.#parts.log;
    const { name, kind } = call;
    const outcome = state.outcome(name);
    const storedKind = (outcome?.entry ?? state.unordered(name) ?? state.begun(name))?.kind ?? kind;
    if (storedKind !== kind)
      throw new InvalidOptionError(
        `it calls ${kind}, but the job has stored it as ${storedKind}; give it another name`,
      );
    if (this.reactsTo === undefined && this.#host.hasRunningSteps())
      this.#warn(
        'queue.step.misplaced',
        `called ${name} after an await of something else, so a replay may take another course; make each call in the handler, and do all I/O inside steps`,
      );
    this.open.begin(call);
    this.failures.called(name);
    if (outcome === undefined) this.#host.begin(call);
    else this.offer(call);
  }

  /** Each replay would be postponed at the same point, so the job gets no further until its wait ends, which may be never. */
  #reportLate(action: string): void {
    const { job, queue, reportProblem } = this.#parts;
    this.state = 'stopped';
    reportProblem(
      new InvalidStateError(
        `the handler of job ${job.id} of ${queue} ${action} after an await of something else, but the job was already postponed until its call ${this.open.first} ends, so that has no effect; move what it awaits into a step`,
      ),
    );
  }

  #warn(event: string, words: string): void {
    const { platform, queue, job } = this.#parts;
    warnOnce(platform.logger, event, queue, () => ({ queue, advice: `the handler of job ${job.id} ${words}` }));
  }
}
