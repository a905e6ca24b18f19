/**
 * One delivery of a job with steps. It starts the handler from the top, and continues until that ends or can only wait.
 *
 * One loop does all but run the steps. It gives the handler one outcome, lets it react, and only then chooses the next. So parallel branches
 * take the same course in each replay. Stored outcomes come first, and then the events of the open calls, the earliest first.
 */
import type { RunWait } from '@ottla/admin';
import { counted, nextTurn } from '@ottla/base';
import {
  detach,
  InvalidOptionError,
  InvalidStateError,
  JobFailedError,
  RejectJobError,
  reasonOf,
  SerializationError,
  whenAborted,
} from '@ottla/client-core';
import { isLocked } from '../delivery/job-phase.ts';
import { cancelledError, type Done } from '../journal/entries.ts';
import type { Journals } from '../journal/journals.ts';
import { abortedStepMsMax, delayMsMax, inboxCheckMs, journalMax, runningStepCheckMs } from '../limits.ts';
import { type Call, type ChildrenCall, type StepCall, undoesWork } from './calls.ts';
import { cancelChildren } from './cancel.ts';
import { addChildren } from './children.ts';
import type { CallEvent } from './events.ts';
import { HandlerCalls, type HandlerParts, type JobMethods } from './handler-calls.ts';
import { causeOfClass, needsFence } from './results.ts';
import { type AttemptEnd, RunningSteps, type StepParts } from './running-steps.ts';
import { Waits } from './waits.ts';

/** The journal of `log` has been read, and its inbox too if the journal refers to that. */
export interface TurnParts extends StepParts, HandlerParts {
  readonly journals: Journals;
  /** Saves the length of the journal beside the job, and its wait for the lists of jobs. */
  readonly saveSummary: (...wait: RunWait) => Promise<void>;
}

/** `thrown` is from the handler or about it, and `fault` from the storage. */
export type Ending =
  | { readonly result: unknown }
  | { readonly waitMs: number }
  | { readonly thrown: unknown; readonly isFromHandler?: true }
  | { readonly fault: unknown };

export class Turn {
  readonly #parts: TurnParts;
  readonly #handler: HandlerCalls;
  readonly #steps: RunningSteps;
  /** An open call without an outcome is in one of `#steps`, `#waits`, `#unprepared` and `#interrupted`. */
  readonly #waits: Waits;
  /** The calls that must add jobs or close the inbox before they can wait. */
  readonly #unprepared: Call[] = [];
  /** The calls that a cancellation has aborted, or has kept from starting. */
  readonly #interrupted: Call[] = [];
  /** Whether this delivery has passed a cancellation on to its steps and children. */
  #hasAborted = false;
  /** Whether a step has failed for good since the last check for a cancellation. */
  #hasNewFailure = false;
  /** Monotonic times for `#watchSteps`. */
  readonly #checkedMs: { listing: number; cancellation: number };
  #ending: Ending | undefined;
  #changed: () => void = () => undefined;

  /** `inboxMs` is when the last read of the inbox began. */
  constructor(parts: TurnParts, inboxMs: number) {
    const nowMs = parts.platform.clock.monotonicMs();
    this.#parts = parts;
    this.#checkedMs = { listing: nowMs, cancellation: nowMs };
    this.#waits = new Waits(parts, inboxMs);
    this.#steps = new RunningSteps(parts, (call, end) => this.#attemptEnded(call, end));
    this.#handler = new HandlerCalls(parts, {
      enclosingStep: () => this.#steps.enclosing,
      hasRunningSteps: () => this.#steps.size > 0,
      begin: (call) => this.#begin(call),
      refuse: (name, cause) => this.#refuse(name, cause),
      changed: () => this.#changed(),
    });
  }

  /** The methods for the job. */
  get calls(): JobMethods {
    return this.#handler.methods();
  }

  /** Resolves when no step runs, and all entries are stored. `cancelled`: the handler has cleaned up. Never rejects. */
  async run(handler: () => unknown): Promise<Ending | { readonly cancelled: true }> {
    const { platform, job } = this.#parts;
    const stopListening = whenAborted(platform.timers, job.signal, () => {
      this.#steps.abort(job.signal.reason, Infinity);
      this.#changed();
    });
    const handling = Promise.try(handler).then(
      (result) => {
        this.#handler.returned();
        this.#endHandler({ result });
      },
      (thrown: unknown) => this.#endHandler({ thrown, isFromHandler: true }),
    );
    detach(platform.timers, handling);
    while (this.#ending === undefined) {
      await nextTurn(platform.timers);
      this.#handler.reactsTo = undefined;
      await this.#proceed().catch((fault: unknown) => this.#end({ fault }));
    }
    for (const event of this.#waits.takeEndedSteps()) this.#storeUnordered(event);
    while (this.#steps.size > 0) await this.#nextChange(Infinity);
    stopListening();
    return this.#conclude(this.#ending).catch((fault: unknown) => ({ fault }));
  }

  /** Whether a cancellation with `cleanUp` has not reached the handler yet. Until then, only calls that undo work start. */
  get #isCancelling(): boolean {
    const { state } = this.#parts.log;
    return state.cancelledMs !== undefined && !state.isCleaningUp;
  }

  get #isAbortDue(): boolean {
    return this.#isCancelling && !this.#hasAborted;
  }

  async #proceed(): Promise<void> {
    const { job, log } = this.#parts;
    if (this.#ending !== undefined) return;
    if (job.signal.aborted && this.#handler.open.size > 0) this.#end({ thrown: job.signal.reason });
    else if (this.#handler.hasOutcome) await this.#handOver();
    else if (this.#unprepared.length > 0) await this.#prepare(this.#unprepared.shift() as Call);
    else if (this.#isAbortDue) await this.#abortRun();
    else if (this.#hasNewFailure) {
      this.#hasNewFailure = false;
      await log.checkForCancellation();
    } else {
      const events = this.#waits.next(this.#isCancelling ? log.state.cancelledMs : undefined);
      if (events === 'outdated') await this.#waits.refresh();
      else if (events.length > 0) await this.#continueWith(events);
      else await this.#wait();
    }
  }

  /** Nothing has happened to the open calls. */
  async #wait(): Promise<void> {
    if (this.#steps.size > 0) await this.#watchSteps();
    else if (this.#isCancelling && this.#waits.hasCleanUp) await this.#parkOrRefuse();
    else if (this.#isCancelling && this.#handler.open.size > 0 && !this.#interrupted.some(undoesWork))
      this.#cancelOpenCalls();
    // A step could not start, because the job is cancelled or its journal is out of reach. `#conclude` finds that fault.
    else if (this.#interrupted.length > 0) this.#end({ waitMs: 0 });
    else if (this.#waits.size === 0) await this.#nextChange(Infinity);
    else await this.#parkOrRefuse();
  }

  async #parkOrRefuse(): Promise<void> {
    const endless = this.#waits.endless(this.#isCancelling);
    if (endless === undefined) return this.#park();
    const cause = new InvalidOptionError('it waits without a timeout for a signal, and the job accepts no more');
    this.#refuse(endless.name, cause);
  }

  async #handOver(): Promise<void> {
    await this.#parts.log.stored;
    await this.#handler.handOver();
  }

  #end(ending: Ending): void {
    if (this.#ending !== undefined) return;
    this.#ending = ending;
    this.#handler.state = 'stopped';
    this.#changed();
  }

  /** Nobody awaits the steps that still run, so they must not keep the job and its slot. */
  #endHandler(ending: Ending): void {
    if (this.#ending !== undefined) return;
    this.#end(ending);
    if (this.#steps.size > 0 && !this.#parts.job.signal.aborted)
      this.#steps.abort(new InvalidStateError('the handler has ended before this step'), abortedStepMsMax.ended);
  }

  /** Another attempt would make the same mistake. The journal stays, so a redrive continues once the handler is corrected. */
  #refuse(name: unknown, cause: unknown): void {
    const step = typeof name === 'string' ? `step ${name.slice(0, 100)}` : 'a step';
    this.#endHandler({ thrown: new RejectJobError(`${step} is refused: ${reasonOf(cause)}`, { cause }) });
  }

  #begin(call: Call): void {
    const { log, platform } = this.#parts;
    const { name, kind } = call;
    const begun = log.state.begun(name);
    const unordered = log.state.unordered(name);
    const isWaiting = begun !== undefined && (kind === 'step' ? begun.untilMs !== undefined : kind !== 'closeSignals');
    if (unordered !== undefined) this.#waits.addEndedStep(call, unordered);
    else if (isWaiting) this.#waits.add(call, 'stored');
    else if (this.#isCancelling && !undoesWork(call)) this.#interrupted.push(call);
    else if (!this.#mayContinue(name)) return;
    else if (call.kind === 'step') this.#steps.start(call);
    else if (call.kind === 'children' || call.kind === 'start') this.#unprepared.push(call);
    else {
      const { untilMs, signals } = call as Call & { readonly untilMs?: number; readonly signals?: string[] };
      if (begun === undefined)
        log.write({ type: 'begun', name, kind, startedMs: platform.clock.wallMs(), untilMs, signals });
      if (kind === 'closeSignals') this.#unprepared.push(call);
      else this.#waits.add(call, 'new');
    }
    this.#changed();
  }

  async #prepare(call: Call): Promise<void> {
    const { log, platform } = this.#parts;
    if ((this.#isCancelling && !undoesWork(call)) || log.isStopped) {
      this.#interrupted.push(call);
      return;
    }
    try {
      if (call.kind === 'closeSignals') await log.closeInbox();
      else await addChildren(this.#parts, call as ChildrenCall, platform.clock.wallMs());
      this.#waits.add(call, 'new');
    } catch (error) {
      const isMistake = error instanceof InvalidOptionError || error instanceof SerializationError;
      if (!isMistake || this.#ending !== undefined) throw error;
      this.#refuse(call.name, error);
    }
  }

  /** Whether this worker may begin something new. Otherwise it ends the turn. */
  #mayContinue(name: string): boolean {
    const { job, log } = this.#parts;
    const { entries, listings, chars } = log.state.size;
    if (entries - listings >= journalMax.entries || chars >= journalMax.chars) {
      const message = `the journal of the job has reached its limit of ${journalMax.entries} entries or ${journalMax.chars} characters; give parts of the work to children, or continue in a new job`;
      this.#refuse(name, new InvalidOptionError(message));
    } else if (job.signal.aborted) this.#end({ thrown: job.signal.reason });
    else if (!this.#isHeld || job.isWorkerClosing || log.isStopped) this.#end({ waitMs: 0 });
    return this.#ending === undefined;
  }

  /** After a blocked event loop, another worker may have the job, and have stored the next step. */
  get #isHeld(): boolean {
    const { job, platform } = this.#parts;
    return isLocked(job) && platform.clock.monotonicMs() < job.lock.untilMs;
  }

  #attemptEnded(call: StepCall, { entry, json }: AttemptEnd): void {
    this.#hasNewFailure ||= entry?.type === 'done' && entry.error !== undefined;
    if (entry === undefined) this.#interrupted.push(call);
    else if (entry.type === 'begun') {
      this.#parts.log.write(entry);
      this.#waits.add(call, 'new');
    } else if (this.#ending === undefined) this.#waits.addEndedStep(call, entry, json);
    else this.#storeUnordered({ entry, json });
    this.#changed();
  }

  #storeUnordered({ entry, json }: Pick<CallEvent, 'entry' | 'json'>): void {
    if (entry !== undefined && entry.unordered !== true) this.#store({ ...entry, unordered: true }, json);
  }

  #store(entry: Done, json?: string): void {
    const { log } = this.#parts;
    if (needsFence(log.state, entry)) log.fence();
    log.write(entry, json);
  }

  async #continueWith(events: readonly CallEvent[]): Promise<void> {
    for (const { call, entry, json } of events) {
      this.#waits.delete(call);
      if (this.#hasFailedAfterCancellation(entry) && !undoesWork(call)) this.#interrupted.push(call);
      else if (entry !== undefined) {
        this.#store({ ...entry, unordered: undefined }, json);
        this.#handler.offer(call);
      } else if (this.#mayContinue(call.name)) this.#steps.start(call as StepCall);
    }
    if (this.#handler.hasOutcome) await this.#handOver();
  }

  /** Such a step throws the cancellation instead of its own error, because the cancellation was the earlier event. */
  #hasFailedAfterCancellation(entry: Done | undefined): boolean {
    const { cancelledMs = Infinity } = this.#parts.log.state;
    return this.#isCancelling && entry?.kind === 'step' && entry.error !== undefined && entry.finishedMs >= cancelledMs;
  }

  /** While a step runs, the job cannot be postponed or woken. So this worker ends its sleeps, and checks for messages. */
  async #watchSteps(): Promise<void> {
    const { log, platform } = this.#parts;
    const checked = this.#checkedMs;
    const untilListingMs = (): number => checked.listing + runningStepCheckMs.listing - platform.clock.monotonicMs();
    const untilInboxMs = this.#waits.msUntilInboxCheck();
    if (untilInboxMs <= 0) return this.#waits.refresh();
    if (untilListingMs() > 0)
      return this.#nextChange(Math.min(untilListingMs(), untilInboxMs, this.#waits.msUntilNext(this.#isCancelling)));
    checked.listing = platform.clock.monotonicMs();
    if (!this.#isHeld) return;
    this.#steps.list();
    if (checked.listing - checked.cancellation < runningStepCheckMs.cancellation) return;
    checked.cancellation = checked.listing;
    await log.checkForCancellation();
  }

  #nextChange(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const { timers } = this.#parts.platform;
      const timer = timeoutMs === Infinity ? undefined : timers.after(Math.max(0, timeoutMs), resolve);
      this.#changed = () => {
        timer?.cancel();
        resolve();
      };
    });
  }

  /** A step that succeeds although it was aborted still gives the handler its result, so that the handler can undo it. */
  async #abortRun(): Promise<void> {
    const { job, log, journals, queue, reportProblem } = this.#parts;
    this.#hasAborted = true;
    // Any entry tells the caller of `cancel` that the job will not complete.
    log.write({ type: 'parked', subjects: [] });
    const reason = new JobFailedError('cancelled', `job ${job.id} was cancelled`);
    this.#steps.abort(reason, abortedStepMsMax.cancelled, undoesWork);
    // The handler must first get the signals and the results of children that came before the cancellation.
    if (log.state.usesInbox) await this.#waits.readInbox();
    await cancelChildren(journals, log.state, { cleanUp: true }, (childQueue, cause) => {
      const message = `job ${job.id} of ${queue} cleans up, but its children in ${childQueue} continue; cancel them by hand, and give this worker the worker role for that queue: ${reasonOf(cause)}`;
      reportProblem(new InvalidStateError(message, { cause }));
    });
  }

  #cancelOpenCalls(): void {
    const { log, platform } = this.#parts;
    const finishedMs = platform.clock.wallMs();
    const calls = new Map([...this.#interrupted.splice(0), ...this.#waits.takeAll()].map((call) => [call.name, call]));
    for (const name of this.#handler.open.names) {
      const call = calls.get(name) as Call;
      const { startedMs = finishedMs, attempts } = log.state.begun(name) ?? {};
      log.write({
        type: 'done',
        name,
        kind: call.kind,
        startedMs,
        finishedMs,
        attempts,
        error: cancelledError,
        cancelled: true,
      });
      this.#handler.offer(call);
    }
  }

  /** Ends the turn with a postponement, unless a wait ends meanwhile. `Journal.post` explains the order of the write and the read. */
  async #park(): Promise<void> {
    const { log, saveSummary } = this.#parts;
    const subjects = this.#waits.subjects();
    const callCount = this.#handler.count;
    await log.park(subjects);
    await Promise.all([saveSummary(...this.#waits.summary()), subjects.length > 0 && this.#waits.readInbox()]);
    const waitMs = Math.min(
      this.#waits.msUntilNext(this.#isCancelling),
      subjects.length > 0 ? inboxCheckMs.max : delayMsMax,
    );
    // A handler that awaits other things than steps may have made another call.
    if (this.#handler.count > callCount || this.#ending !== undefined || this.#isAbortDue) return;
    if (waitMs <= 0 || subjects.join('\n') !== this.#waits.subjects().join('\n')) return;
    this.#end({ waitMs: Math.ceil(waitMs) });
    this.#handler.state = 'parked';
  }

  async #conclude(ending: Ending): Promise<Ending | { readonly cancelled: true }> {
    const { job, log } = this.#parts;
    if ('result' in ending) await this.#complete();
    await log.stored;
    const isThrown = 'thrown' in ending && ending.isFromHandler === true;
    if (!isThrown && !('result' in ending)) return ending;
    if (this.#isAbortDue) await this.#abortRun();
    await log.stored;
    if (log.state.cancelledMs === undefined && !isThrown) return ending;
    // Any other error, such as that of a failed refund, must not vanish with the job.
    if (!isThrown || (log.state.isCleaningUp && causeOfClass(ending.thrown, JobFailedError)?.state === 'cancelled'))
      return this.#concludeCancellation();
    const thrown = this.#handler.failures.endAttempt(job, log, ending.thrown);
    await log.stored;
    // That write may have found a cancellation, which the children must get too.
    if (this.#isAbortDue) await this.#abortRun();
    return { thrown };
  }

  /** Reports what the cancellation may have left to undo. */
  #concludeCancellation(): Ending | { readonly cancelled: true } {
    const { job, queue, reportProblem } = this.#parts;
    const problem = this.#handler.cleanUp.problem();
    if (problem === undefined) return { cancelled: true };
    const message = `job ${job.id} of ${queue} was cancelled with cleanUp, and ${problem.words}`;
    if (problem.isFatal) return { thrown: new RejectJobError(message) };
    reportProblem(new InvalidStateError(message));
    return { cancelled: true };
  }

  /** Adds the jobs of the calls that were not awaited, and reports the signals that came too late for the handler. */
  async #complete(): Promise<void> {
    const { job, log, queue, reportProblem } = this.#parts;
    for (const call of this.#unprepared.splice(0)) await this.#prepare(call);
    if (!log.state.awaitsSignals || log.state.cancelledMs !== undefined) return;
    if (!log.state.isClosing) log.write({ type: 'returned' });
    await log.closeInbox();
    const unused = log.state.unusedSignals();
    if (unused.length === 0) return;
    const names = [...new Set(unused.map(({ name }) => name))].slice(0, 10).join(', ');
    const message = `job ${job.id} of ${queue} has ended without using ${counted(unused.length, 'signal')} (${names}), which getJob lists in unusedSignals; to get them in the handler, call job.closeSignals()`;
    reportProblem(new InvalidStateError(message));
  }
}
