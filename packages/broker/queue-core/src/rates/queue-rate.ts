import { assert } from '@ottla/base';
import { permitBatchShare, permitRetryMs, permitTurnMs } from '../limits.ts';
import { ListKind } from '../lists/stored-list.ts';
import type { Moment, PermitGrant, QueueRules } from '../types.ts';
import { RateWindows } from './rate-windows.ts';

/** A partition that has asked for permits and has got none. */
interface Applicant {
  readonly wanted: number;
  /** Set once permits are kept for it. It loses its turn at this time, because its leader may be dead or its jobs cancelled. */
  turnEndMs?: number;
}

/** The permits that a partition has got. */
interface HeldPermits {
  /** Those that no delivery has used. */
  count: number;
  /** On the monotonic clock. */
  readonly endMs: number;
}

/** The list has one window at a time. */
const windowKey = 0;

/**
 * The rate limit of a whole queue. Partition 0 counts and stores the window. If it is the only partition, a delivery counts
 * there directly. Otherwise each delivery needs a permit, which partition 0 grants to all partitions, itself included.
 * A fixed part for each partition would not do: 100 jobs in one of ten partitions would get a tenth of the rate.
 *
 * The shell stores a grant before it sends it. A permit that gets lost is not replaced, so faults only lower the rate.
 */
export class QueueRate {
  readonly windows: RateWindows;
  readonly #records: { readonly rules: QueueRules; readonly now: Moment };
  readonly #partitionCount: () => number;
  /** By partition, in the order of their turns. Only partition 0 has some. */
  readonly #applicants = new Map<number, Applicant>();
  #permits: HeldPermits = { count: 0, endMs: 0 };
  /** Above 0 from an acquisition that has found no permit until the next response. */
  #wanted = 0;
  /** After a refusal, this partition does not ask before this time. It is at most `#permits.endMs`. */
  #retryAtMs = -Infinity;

  constructor(records: { readonly rules: QueueRules; readonly now: Moment }, partitionCount: () => number) {
    this.#records = records;
    this.#partitionCount = partitionCount;
    this.windows = new RateWindows(ListKind.queueWindows, records.rules.rate.windowMs);
  }

  /** The number of deliveries that may begin now. */
  get room(): number {
    if (this.#max === 0) return Infinity;
    return this.#needsPermits ? this.#unusedPermits : this.#leftInWindow;
  }

  /** Whether the rate is known to be used up. */
  get isReached(): boolean {
    return this.room <= 0 && (!this.#needsPermits || this.#nowMs < this.#retryAtMs);
  }

  /** The end of the window on the monotonic clock; Infinity unless the rate is reached. */
  get reachedUntilMs(): number {
    if (!this.isReached) return Infinity;
    return this.#needsPermits ? this.#permits.endMs : this.windows.firstEndMs;
  }

  /** When workers should try again. */
  get wakeAtMs(): number {
    return this.isReached && this.#needsPermits ? this.#retryAtMs : this.reachedUntilMs;
  }

  /** The number of permits that the shell must request from partition 0. */
  get wanted(): number {
    return this.#wanted;
  }

  /** A worker has asked for `recordsMax` records, and there was no permit. A high rate is requested in batches. */
  want(recordsMax: number, readyCount: number): void {
    const batch = Math.floor((permitBatchShare * this.#max) / this.#partitionCount());
    this.#wanted = Math.max(1, Math.min(readyCount, Math.max(recordsMax, batch)));
  }

  /** The response of partition 0. */
  receive({ permits, endsInMs }: PermitGrant): void {
    // Workers may have put records back since the request.
    const returned = this.#unusedPermits;
    this.#wanted = 0;
    // A refusal does not tell when the permits at hand expire.
    if (permits === 0 && returned > 0) return;
    this.#permits = { count: permits + returned, endMs: this.#nowMs + endsInMs };
    this.#retryAtMs = permits > 0 ? -Infinity : this.#nowMs + Math.min(endsInMs, permitRetryMs.usedUp);
  }

  /** Takes the unused permits of another partition on this node, if it has none itself. */
  takeFrom(other: QueueRate): void {
    if (this.room > 0 || other.#permits.count === 0 || other.#permits.endMs <= this.#nowMs) return;
    this.#permits = { ...other.#permits };
    this.#retryAtMs = -Infinity;
    other.#permits.count = 0;
  }

  /** Counts a delivery. Returns the function that undoes that, if the delivery does not begin after all. */
  take(): () => void {
    assert(this.room > 0, 'a delivery is within the rate of the queue');
    if (!this.#needsPermits) {
      const window = this.windows.take(windowKey, this.#records.now);
      return () => this.windows.giveBack(window);
    }
    const { endMs } = this.#permits;
    this.#permits.count -= 1;
    return () => {
      if (this.#nowMs < endMs) this.#permits.count += 1;
    };
  }

  /**
   * For partition 0. Refused partitions take turns, and each gets at most an equal part of the rate at once. Otherwise the
   * partition with the lowest latency would get every window while it has a backlog.
   */
  grant(partition: number, wanted: number): PermitGrant {
    // The asking node may have applied a new limit before this one.
    if (this.#max === 0) return { permits: 0, endsInMs: permitRetryMs.othersFirst };
    this.#applicants.set(partition, { wanted });
    if (this.#leftInWindow <= 0) return { permits: 0, endsInMs: this.#endsInMs };
    const share = Math.ceil(this.#max / this.#applicants.size);
    const permits = Math.min(wanted, share, this.#leftInWindow - this.#keepForEarlier(partition, share));
    if (permits <= 0) return { permits: 0, endsInMs: permitRetryMs.othersFirst };
    this.#applicants.delete(partition);
    this.windows.take(windowKey, this.#records.now, permits);
    assert(this.#leftInWindow >= 0, 'the permits of a window are within the rate of the queue');
    return { permits, endsInMs: this.#endsInMs };
  }

  /** Returns the number of permits for the applicants before this one. */
  #keepForEarlier(partition: number, share: number): number {
    let kept = 0;
    for (const [other, applicant] of this.#applicants) {
      if (other === partition) break;
      applicant.turnEndMs ??= this.#nowMs + permitTurnMs;
      if (applicant.turnEndMs <= this.#nowMs) this.#applicants.delete(other);
      else kept += Math.min(applicant.wanted, share);
    }
    return kept;
  }

  get #max(): number {
    return this.#records.rules.rate.max;
  }

  get #nowMs(): number {
    return this.#records.now.monotonicMs;
  }

  get #needsPermits(): boolean {
    return this.#partitionCount() > 1;
  }

  get #unusedPermits(): number {
    return this.#nowMs < this.#permits.endMs ? this.#permits.count : 0;
  }

  get #leftInWindow(): number {
    return this.#max - (this.windows.of(windowKey)?.count ?? 0);
  }

  /** A window must be open. */
  get #endsInMs(): number {
    return Math.ceil(this.windows.firstEndMs - this.#nowMs);
  }
}
