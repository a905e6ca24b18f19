/** Advances the virtual time of a run phase by phase, and collects its violations. */

import { messageOf, wait } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import type { Report, Violation } from './checkers/violation.ts';
import { clusterRecoverWithinMs, recoveryCheckMs, violationsMax } from './limits.ts';
import { Timeline } from './trace/timeline.ts';

export interface RunOptions {
  readonly seed: number;
  /** End the run at the first violation, which is enough to find a planted bug. */
  readonly stopAtFirst?: boolean;
  /** Keep the whole timeline, for `--trace`. */
  readonly keepAll?: boolean;
}

/** What each kind of run returns, beside its own figures. */
export interface RunOutcome {
  readonly hash: string;
  readonly violations: readonly Violation[];
  readonly timeline: Timeline;
}

export class RunControl {
  readonly time: VirtualTime = new VirtualTime();
  readonly timeline: Timeline;
  readonly violations: Violation[] = [];
  /** Called after each event. */
  onStep: (() => void) | undefined;
  readonly #stopAtFirst: boolean;

  constructor({ stopAtFirst = false, keepAll = false }: RunOptions) {
    this.#stopAtFirst = stopAtFirst;
    this.timeline = new Timeline(() => this.time.elapsedMs, { keepAll });
  }

  get outcome(): RunOutcome {
    return { hash: this.timeline.hash, violations: this.violations, timeline: this.timeline };
  }

  /** Reports the result of a check, if that is a violation. */
  report(violation: Violation | undefined): void {
    if (violation === undefined) return;
    this.timeline.note('CHECK', `${violation.invariant}: ${violation.message}`);
    if (this.violations.length < violationsMax) this.violations.push(violation);
  }

  readonly violate: Report = (invariant, message) => this.report({ invariant, message });

  /** Waits for all phases of a run. An error ends them, and is a violation. */
  async play(phases: Promise<unknown>): Promise<void> {
    try {
      await phases;
    } catch (error) {
      this.violate('run', `the run broke off: ${messageOf(error)}`);
    }
  }

  /** Lets virtual time pass. With `stopAtFirst`, it throws as soon as there is a violation. */
  async pass(durationMs: number): Promise<void> {
    if (await this.time.runUntil(() => this.#isDecidedAfterStep(), durationMs))
      throw new Error('a violation was found');
  }

  /** Waits for work with a time limit. */
  async within<Result>(limitMs: number, what: string, work: Promise<Result>): Promise<Result> {
    const progress = { isDone: false };
    const mark = (): void => {
      progress.isDone = true;
    };
    work.then(mark, mark);
    if (!(await this.time.runUntil(() => this.#isDecidedAfterStep() || progress.isDone, limitMs)))
      throw new Error(`${what} took longer than ${limitMs} ms`);
    if (!progress.isDone) throw new Error('a violation was found');
    return await work;
  }

  /** Repeats a check until it is true or the time is over. Returns its last result. */
  async until(limitMs: number, everyMs: number, check: () => boolean): Promise<boolean> {
    const untilMs = this.time.elapsedMs + limitMs;
    while (!check()) {
      if (this.time.elapsedMs >= untilMs) return false;
      await this.pass(everyMs);
    }
    return true;
  }

  /** Lets time pass until `findProblem` finds none. Throws the last problem if the cluster does not recover in time. */
  async untilSolved(findProblem: () => string | undefined): Promise<void> {
    if (!(await this.until(clusterRecoverWithinMs, recoveryCheckMs, () => findProblem() === undefined)))
      throw new Error(findProblem());
  }

  readonly pause = (delayMs: number): Promise<void> => wait(this.time.timers, delayMs);

  #isDecidedAfterStep(): boolean {
    this.onStep?.();
    return this.#stopAtFirst && this.violations.length > 0;
  }
}
