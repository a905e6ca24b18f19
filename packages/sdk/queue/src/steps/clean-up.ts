/**
 * Reports a cancellation with `cleanUp` that may have skipped the clean-up. A worker cannot tell a refund in `catch` or `finally` from any
 * other step, so the cancellation may stop the refund itself.
 */
import { InvalidStateError } from '@ottla/client-core';
import type { Call } from './calls.ts';
import type { HandlerCalls, HandlerParts } from './handler-calls.ts';

export class CleanUpCheck {
  readonly #parts: HandlerParts;
  readonly #handler: HandlerCalls;
  /** A stopped step that is not reported yet, and the number of the handler's calls at that time. */
  #stopped: { readonly name: string; readonly calls: number } | undefined;

  constructor(parts: HandlerParts, handler: HandlerCalls) {
    this.#parts = parts;
    this.#handler = handler;
  }

  /** The handler is about to get the cancellation from this call. */
  cancelled({ name, kind }: Call): void {
    const { count, open, failures } = this.#handler;
    // Before the first outcome, there is nothing to undo.
    if (kind !== 'step' || count === open.size) return;
    const { running, attempts = 0 } = this.#parts.log.state.begun(name) ?? {};
    if ((running ?? attempts) === 0 || failures.isReaction(name)) this.#reportStopped(name);
    else this.#stopped = { name, calls: count };
  }

  /** The handler has ended, and the job ends as cancelled. */
  ended(): void {
    if (!this.#parts.log.state.isCleaningUp)
      this.#report('its handler has ended before the cancellation reached it; undo its steps by hand');
    else if (this.#stopped?.calls === this.#handler.count) this.#reportStopped(this.#stopped.name);
  }

  #reportStopped(name: string): void {
    this.#report(`that has stopped its step ${name}; if this step undoes other work, do that by hand`);
  }

  #report(words: string): void {
    const { job, queue, reportProblem } = this.#parts;
    reportProblem(new InvalidStateError(`job ${job.id} of ${queue} was cancelled with cleanUp, and ${words}`));
  }
}
