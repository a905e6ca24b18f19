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
  #givenUp: Error | undefined;
  #reportGivenUp: (error: Error) => void = () => undefined;

  constructor(options: StartWatchOptions) {
    this.#options = options;
  }

  /** The reason, as part of a sentence. */
  get waitingFor(): string {
    return this.#reason();
  }

  get isGivenUp(): boolean {
    return this.#givenUp !== undefined;
  }

  /** Cancels the start, because the node must stop. */
  stop(): void {
    this.giveUp(new NodeError('stopped', `the node was stopped while it waited: ${this.waitingFor}`));
  }

  /** Cancels the start: its current or next wait fails with this error. */
  giveUp(error: Error): void {
    this.#givenUp ??= error;
    this.#reportGivenUp(this.#givenUp);
  }

  /** Waits for this work and reports the reason. Rejects immediately if the start is cancelled. */
  async waitFor<Result>(reason: () => string, work: Promise<Result>): Promise<Result> {
    this.#reason = reason;
    const reminder = this.#reportLater();
    const givenUp = new Promise<never>((_, reject) => {
      this.#reportGivenUp = reject;
    });
    if (this.#givenUp !== undefined) this.#reportGivenUp(this.#givenUp);
    try {
      return await Promise.race([work, givenUp]);
    } finally {
      this.#reportGivenUp = () => undefined;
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
