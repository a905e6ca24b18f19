/**
 * Compacts the logs of a node, one at a time, beginning with the one that has the largest share of uncompacted bytes. A
 * log that fails waits for its next attempt and stops no other one.
 */
import { type Clock, expiryMs } from '@ottla/base';
import type { LogCompaction } from './log-compaction.ts';

export class Compactor {
  readonly #clock: Clock;
  readonly #logs: () => Iterable<{ readonly compaction: LogCompaction }>;
  readonly #keysMax: number;
  #running: Promise<void> | undefined;
  #isStopped = false;

  constructor(clock: Clock, logs: () => Iterable<{ readonly compaction: LogCompaction }>, keysMax: number) {
    this.#clock = clock;
    this.#logs = logs;
    this.#keysMax = keysMax;
  }

  /** Compacts until no log needs it. A second call waits for the first one. */
  run(): Promise<void> {
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    const options = { isStopped: () => this.#isStopped, keysMax: this.#keysMax };
    for (let next = this.#dirtiest(); next !== undefined; next = this.#dirtiest()) await next.run(options);
  }

  #dirtiest(): LogCompaction | undefined {
    const nowMs = expiryMs(this.#clock);
    // A run removes tombstones by their age, and stores the time at which the others may go. Both need the right time.
    if (this.#isStopped || !Number.isFinite(nowMs)) return undefined;
    let most = -1;
    let dirtiest: LogCompaction | undefined;
    for (const { compaction } of this.#logs()) {
      const ratio = compaction.dirtyRatio(nowMs) ?? -1;
      if (ratio <= most) continue;
      most = ratio;
      dirtiest = compaction;
    }
    return dirtiest;
  }
}
