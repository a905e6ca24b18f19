import type { ClientPlatform } from '@ottla/client-core';
import { blockingMsMax } from '../limits.ts';

/**
 * Limits the handlers that begin in one turn of the event loop. Ten handlers that block for 4 s each would otherwise run
 * without any I/O between them, and all their locks of 30 s would expire. The limit begins at 1, doubles after each short
 * turn that has reached it, and is 1 again after a long turn.
 */
export class StartPacer {
  readonly #platform: Pick<ClientPlatform, 'clock' | 'timers'>;
  readonly #resume: (hasBlocked: boolean) => void;
  #startsMax = 1;
  /** In this turn. While it is above 0, the end of the turn is scheduled. */
  #starts = 0;
  #turnBeganMs = 0;

  /** `resume` is called when handlers may begin again, and after a long turn also before the pause for I/O. */
  constructor(platform: Pick<ClientPlatform, 'clock' | 'timers'>, resume: (hasBlocked: boolean) => void) {
    this.#platform = platform;
    this.#resume = resume;
  }

  /** Whether a handler may begin now. If so, it is counted. */
  tryStart(nowMs: number): boolean {
    if (this.#starts === 0) {
      this.#turnBeganMs = nowMs;
      this.#platform.timers.soon(() => this.#endTurn());
    } else if (this.#starts >= this.#startsMax || nowMs - this.#turnBeganMs > blockingMsMax) return false;
    this.#starts += 1;
    return true;
  }

  #endTurn(): void {
    const { clock, timers } = this.#platform;
    const beginTurn = (): void => {
      this.#starts = 0;
      this.#resume(false);
    };
    if (clock.monotonicMs() - this.#turnBeganMs <= blockingMsMax) {
      if (this.#starts >= this.#startsMax) this.#startsMax *= 2;
      beginTurn();
      return;
    }
    this.#startsMax = 1;
    this.#resume(true);
    // A message needs several turns from the gRPC library to the socket.
    timers.soon(() => timers.after(2, beginTurn));
  }
}
