import type { ClientPlatform } from '@ottla/client-core';
import { timeSliceMs, untimedRecordsMax } from '../limits.ts';

/**
 * Limits the time for which a consumer hands out records in one turn of the event loop. An `await` of a buffered record does not end the
 * turn. So a backlog of 60,000 records would keep the application's timers and sockets waiting until it has handled all of them.
 */
export class TimeSlice {
  readonly #platform: Pick<ClientPlatform, 'clock' | 'timers'>;
  readonly #renewed: () => void;
  /** Undefined until a slice has begun in this turn. */
  #endsAtMs: number | undefined;
  #isUsedUp = false;
  #untimedRecords = 0;

  /** `renewed` is called after each turn in which `isUsedUp` has returned true. */
  constructor(platform: Pick<ClientPlatform, 'clock' | 'timers'>, renewed: () => void) {
    this.#platform = platform;
    this.#renewed = renewed;
  }

  taken(records: number): void {
    if (this.#endsAtMs !== undefined) return;
    this.#untimedRecords += records;
    if (this.#untimedRecords <= untimedRecordsMax) return;
    this.#untimedRecords = 0;
    this.#endsAtMs = this.#platform.clock.monotonicMs() + timeSliceMs;
    this.#platform.timers.soon(() => {
      const wasUsedUp = this.#isUsedUp;
      this.#endsAtMs = undefined;
      this.#isUsedUp = false;
      if (wasUsedUp) this.#renewed();
    });
  }

  isUsedUp(): boolean {
    this.#isUsedUp ||= this.#endsAtMs !== undefined && this.#platform.clock.monotonicMs() >= this.#endsAtMs;
    return this.#isUsedUp;
  }
}
