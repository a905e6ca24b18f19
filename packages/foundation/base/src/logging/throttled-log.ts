/**
 * Logs repeated problems without flooding the log: one event at the first occurrence, reminders with the number of
 * occurrences at growing intervals, and one event when the problem is solved. If a problem does not occur for a long
 * time, it counts as solved, without an event.
 */
import { faultExpiryMs, faultsTrackedMax } from '../limits.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogFields, Logger } from '../ports/logger.ts';
import { ThrottledRepeater } from './throttled-repeater.ts';

const allOthers = 'others';

interface Fault {
  readonly repeater: ThrottledRepeater;
  lastMs: number;
  /** The end of the grace period. Undefined once the problem has been logged as a warning. */
  warnsAtMs: number | undefined;
}

export class ThrottledLog {
  readonly #logger: Logger;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #faults = new Map<string, Fault>();

  constructor(logger: Logger, clock: Pick<Clock, 'monotonicMs'>) {
    this.#logger = logger;
    this.#clock = clock;
  }

  /**
   * Reports an occurrence of the problem with this key, and logs it if that is due. Pass `graceMs` if healthy operation has the same
   * effect: the level is then `info` until the problem has lasted that long. Only the value of the first occurrence counts, because the
   * failed retries after a planned stop resemble those after a crash.
   */
  warn(key: string, event: string, fields: LogFields, graceMs = 0): void {
    const nowMs = this.#clock.monotonicMs();
    const fault = this.#faultOf(key, nowMs, graceMs);
    fault.lastMs = nowMs;
    if (fault.warnsAtMs !== undefined && nowMs >= fault.warnsAtMs) {
      fault.warnsAtMs = undefined;
      fault.repeater.reportNext();
    }
    const reported = fault.repeater.happened(nowMs);
    if (reported === undefined) return;
    this.#logger[fault.warnsAtMs === undefined ? 'warn' : 'info'](
      event,
      reported.count === 1 ? fields : { ...fields, count: reported.count, forMs: Math.round(reported.forMs) },
    );
  }

  /** The problem is solved. This is logged if its beginning was logged. */
  over(key: string, event: string, fields: LogFields = {}): void {
    const was = this.#faults.get(key)?.repeater.over(this.#clock.monotonicMs());
    this.#faults.delete(key);
    if (was !== undefined) this.#logger.info(event, { ...fields, count: was.count, forMs: Math.round(was.forMs) });
  }

  /** Stops tracking the problem, without an event. */
  forget(key: string): void {
    this.#faults.delete(key);
  }

  #faultOf(key: string, nowMs: number, graceMs: number): Fault {
    for (const [other, { lastMs }] of this.#faults) if (nowMs - lastMs > faultExpiryMs) this.#faults.delete(other);
    const name = this.#faults.has(key) || this.#faults.size < faultsTrackedMax ? key : allOthers;
    return this.#faults.getOrInsertComputed(name, () => ({
      repeater: new ThrottledRepeater(),
      lastMs: nowMs,
      warnsAtMs: nowMs + graceMs,
    }));
  }
}
