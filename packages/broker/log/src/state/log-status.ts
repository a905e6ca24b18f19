/**
 * Whether a log accepts appends: its state, and the truncations of its end that are running.
 *
 * ```
 *          noSpace on write              space again
 *   open ------------------> noSpace ------------------> open
 *     |  failed write or sync   |
 *     +-----------------------> failed        any --- close ---> closed
 * ```
 */
import { assert } from '@ottla/base';
import type { LogState } from '../partition-log.ts';

export class LogStatus {
  #state: LogState = 'open';
  #fault: Error | undefined;
  #hasFailed = false;
  #rewindsBegun = 0;
  #rewindsEnded = 0;
  #truncations = 0;
  #reportedEndMax = Number.POSITIVE_INFINITY;

  get state(): LogState {
    return this.#state;
  }

  /** Why the log does not accept appends. */
  get fault(): Error | undefined {
    return this.#fault;
  }

  /** Whether the log has stopped after a failed write or sync. It stays true when the log is closed. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** How many "rewinds" have begun: truncations of the log's end, after a full volume or a divergence from the leader. */
  get rewindsBegun(): number {
    return this.#rewindsBegun;
  }

  get rewindsEnded(): number {
    return this.#rewindsEnded;
  }

  /** How often the log was truncated because it had diverged from its leader. */
  get truncations(): number {
    return this.#truncations;
  }

  /** While the log is being truncated, its listener learns of no offset above this one. */
  get reportedEndMax(): number {
    return this.#reportedEndMax;
  }

  /** Appends are refused while the log is being truncated. */
  get rewinding(): boolean {
    return this.#rewindsBegun > this.#rewindsEnded;
  }

  /** Stops the log. This is allowed in any state, because a write can also fail while the log is being closed. */
  fail(fault: Error): void {
    this.#state = 'failed';
    this.#hasFailed = true;
    this.#fault = fault;
  }

  waitForSpace(fault: Error): void {
    assert(this.#state === 'open', 'only an open log begins to wait for space');
    this.#state = 'noSpace';
    this.#fault = fault;
  }

  resume(): void {
    assert(this.#state === 'noSpace', 'only a log that waits for space opens again');
    this.#state = 'open';
    this.#fault = undefined;
  }

  close(): void {
    this.#state = 'closed';
  }

  beginRewind(reportedEndMax: number = Number.POSITIVE_INFINITY): void {
    this.#rewindsBegun += 1;
    this.#reportedEndMax = Math.min(this.#reportedEndMax, reportedEndMax);
  }

  noteTruncation(): void {
    assert(this.rewinding, 'appends are refused during a truncation');
    this.#truncations += 1;
  }

  endRewind(): void {
    assert(this.rewinding, 'a truncation ends after it has begun');
    this.#rewindsEnded += 1;
    if (this.#rewindsEnded === this.#rewindsBegun) this.#reportedEndMax = Number.POSITIVE_INFINITY;
  }
}
