/**
 * Checks with a quorum that this node is still the leader. A deposed leader may not know of the new one, so its own state is no
 * proof. After each check there is a pause. All callers during the pause share the next check.
 *
 * INV-SCLK-3: only the node that was the leader when a keep-alive arrived confirms it.
 */
import { type Timers, wait } from '@ottla/base';
import { leadershipCheckPauseMs } from '../limits.ts';
import type { ReplicatedLog, Term } from '../log/replicated-log.ts';

export class LeadershipCheck {
  readonly #log: Pick<ReplicatedLog, 'leadership' | 'caughtUp'>;
  readonly #timers: Timers;
  /** The last check and the pause after it. */
  #lastCheckAndPause: Promise<unknown> = Promise.resolve();
  /** Aborted from `end` until `begin`. */
  #ended = new AbortController();
  #nextCheck: Promise<Term | undefined> | undefined;

  constructor(log: Pick<ReplicatedLog, 'leadership' | 'caughtUp'>, timers: Timers) {
    this.#log = log;
    this.#timers = timers;
  }

  /** The term of this node as leader, without a check. Undefined if it is no leader. */
  get leadingTerm(): Term | undefined {
    const leadership = this.#log.leadership();
    return leadership.kind === 'leader' ? leadership.term : undefined;
  }

  begin(): void {
    if (this.#ended.signal.aborted) this.#ended = new AbortController();
  }

  /** Ends the pause, so that waiting callers get their result. Called when the term ends or the node stops. */
  end(): void {
    this.#ended.abort();
  }

  /** Whether this node was the leader in this term at the time of the call and still is. */
  async confirm(term: Term): Promise<boolean> {
    this.#nextCheck ??= this.#lastCheckAndPause.then(() => {
      const requested = this.#checkWithQuorum();
      this.#lastCheckAndPause = Promise.all([
        requested,
        wait(this.#timers, leadershipCheckPauseMs, this.#ended.signal),
      ]);
      this.#nextCheck = undefined;
      return requested;
    });
    return (await this.#nextCheck) === term;
  }

  /** The term that a quorum has confirmed. Undefined if the leadership changed during the check. */
  async #checkWithQuorum(): Promise<Term | undefined> {
    const term = this.leadingTerm;
    if (term === undefined || !(await this.#log.caughtUp())) return undefined;
    return this.leadingTerm === term ? term : undefined;
  }
}
