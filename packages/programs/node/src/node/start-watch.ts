/** The reason for which a start waits, for operators, and whether the start was cancelled. */
import { doubledMs, type Logger, restartGraceMs, type Timer, type Timers } from '@ottla/base';
import { waitingLogMsFirst, waitingLogMsMax } from '../limits.ts';
import { NodeError } from '../node-error.ts';

export interface StartWatchOptions {
  readonly timers: Timers;
  readonly logger: Logger;
}

export class StartWatch {
  readonly #options: StartWatchOptions;
  #reason: () => string = () => 'the node is starting';
  #cancellation: Error | undefined;
  #rejectCurrentWait: (error: Error) => void = () => undefined;

  constructor(options: StartWatchOptions) {
    this.#options = options;
  }

  /** The reason, as part of a sentence. */
  get waitingFor(): string {
    return this.#reason();
  }

  get isGivenUp(): boolean {
    return this.#cancellation !== undefined;
  }

  /** Cancels the start, because the node must stop. */
  stop(): void {
    this.giveUp(new NodeError('stopped', `the node was stopped while it waited: ${this.waitingFor}`));
  }

  /** Cancels the start: its current or next wait fails with this error. */
  giveUp(error: Error): void {
    this.#cancellation ??= error;
    this.#rejectCurrentWait(this.#cancellation);
  }

  /** Waits for this work and reports the reason. Rejects immediately if the start is cancelled. */
  async waitFor<Result>(reason: () => string, work: Promise<Result>): Promise<Result> {
    this.#reason = reason;
    const reminder = this.#reportLater();
    const cancelled = new Promise<never>((_, reject) => {
      this.#rejectCurrentWait = reject;
    });
    if (this.#cancellation !== undefined) this.#rejectCurrentWait(this.#cancellation);
    try {
      return await Promise.race([work, cancelled]);
    } finally {
      this.#rejectCurrentWait = () => undefined;
      reminder.cancel();
    }
  }

  /** Logs the reason, with an interval that doubles. */
  #reportLater(): { cancel(): void } {
    const { timers, logger } = this.#options;
    let timer: Timer;
    let forMs = 0;
    const next = (delayMs: number): void => {
      timer = timers.after(delayMs, () => {
        forMs += delayMs;
        logger[forMs < restartGraceMs ? 'info' : 'warn']('node.waiting', { reason: this.#reason(), forMs });
        next(doubledMs(delayMs, waitingLogMsMax, 2));
      });
    };
    next(waitingLogMsFirst);
    return { cancel: () => timer.cancel() };
  }
}
