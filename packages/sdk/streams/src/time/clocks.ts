/**
 * A clock holds the watermark at one point of a task: the event time that its records have reached. A record with an earlier time comes
 * only if the input itself is out of order.
 *
 * The clock of an input topic follows the timestamps of its records. The clock of a repartition topic follows updates, which are computed
 * from the commits of all tasks. "At offset 500, the slowest writer had reached 10:01" takes effect when the task has taken offset 499.
 */
import { shown } from '@ottla/client-core';
import { eventTimeMsMax, leadRecordsMax, leadStepRecords, waitingTimesMax } from '../limits.ts';

export interface Clock {
  /** -1 or less while it is unknown. */
  readonly timeMs: number;
  /** An idle clock holds no other one back. */
  readonly isIdle: boolean;
}

/** What the commits of all tasks report about one input partition. */
export interface TimeUpdate {
  /** `isIdle` and `upstream` take effect when the task has taken all records below this offset. */
  readonly endOffset: number;
  readonly isIdle: boolean;
  /** For a repartition topic: the watermark of its slowest writer, and the latest time of a record up to that. */
  readonly upstream?: { readonly timeMs: number; readonly reachedMs: number };
  /** The time of the slowest partition whose records meet those of this one. */
  readonly slowestMs: number;
  /** A repartition topic downstream whose readers are too far behind, so that this input must wait. */
  readonly congestedTopic: string | undefined;
  /** Whether the writers of this repartition topic wait for this partition. */
  readonly isAwaited: boolean;
}

/** The earliest of the clocks that are not idle. If all are idle, the latest. */
export function slowestOf(clocks: readonly Clock[]): Clock {
  const [only] = clocks;
  if (only !== undefined && clocks.length === 1) return only;
  return {
    get timeMs() {
      let [active, latest] = [Infinity, -1];
      for (const { timeMs, isIdle } of clocks) {
        if (!isIdle && timeMs < active) active = timeMs;
        if (timeMs > latest) latest = timeMs;
      }
      return Math.min(active, latest);
    },
    get isIdle() {
      return clocks.every(({ isIdle }) => isIdle);
    },
  };
}

/** The watermark of an input partition: the time of its latest record, or for a repartition topic the watermark of its slowest writer. */
export class InputClock implements Clock {
  timeMs = -1;
  isIdle = false;
  /** Operators that read a repartition topic advance to this time without a record of their own. */
  reachedMs = -1;
  /** Whether there is anything to commit, even without a processed record. */
  hasChanged = false;
  congestedTopic: string | undefined;
  isAwaited = false;
  slowestMs = -1;
  /** The end of the partition in the last update, if that found it idle. */
  idleEndOffset: number = Infinity;
  /** Updates whose records are not all taken, oldest first. */
  readonly #waiting: TimeUpdate[] = [];
  /** The time after each `leadStepRecords` records, as far as it is beyond `slowestMs`. */
  #lead: number[] = [];
  #taken = 0;
  /** The times of the last update that has taken effect, and the limits of `hold`. */
  #upstream: TimeUpdate['upstream'];
  #heldMs = Infinity;
  #besideMs = Infinity;

  /** Whether so many records are ahead of the slowest partition that their open windows must not grow further. */
  get isFarAhead(): boolean {
    return this.#lead.length * leadStepRecords >= leadRecordsMax;
  }

  observe(timestamp: number): void {
    if (timestamp <= this.timeMs) return;
    this.timeMs = timestamp;
    this.hasChanged = true;
  }

  /** Call it for each record that the task takes. */
  countRecord(): void {
    this.#taken += 1;
    if (this.#taken % leadStepRecords === 0 && this.timeMs > this.slowestMs && !this.isFarAhead)
      this.#lead.push(this.timeMs);
  }

  receive(update: TimeUpdate): void {
    this.slowestMs = update.slowestMs;
    this.idleEndOffset = update.isIdle ? update.endOffset : Infinity;
    this.congestedTopic = update.congestedTopic;
    this.isAwaited = update.isAwaited;
    // The time of a repartition topic goes back when an idle writer wakes up with old records. No reader is behind then.
    const isAnyBehind = (update.upstream?.timeMs ?? Infinity) > update.slowestMs;
    this.#lead = this.#lead.filter((timeMs) => isAnyBehind && timeMs > update.slowestMs);
    if (!update.isIdle) this.wake();
    const last = this.#waiting.at(-1);
    if (last?.endOffset === update.endOffset || this.#waiting.length >= waitingTimesMax) this.#waiting.pop();
    this.#waiting.push(update);
  }

  wake(): void {
    this.hasChanged ||= this.isIdle;
    this.isIdle = false;
  }

  /** For a sorted topic: the earliest time of its waiting records, and of those of the inputs beside it. Call `reach` next. */
  hold(heldMs: number, besideMs: number): void {
    this.#heldMs = heldMs;
    this.#besideMs = besideMs;
  }

  /** The task has taken or holds all records below `nextOffset`, and has received all below `position`. */
  reach(nextOffset: number, position: number): void {
    while ((this.#waiting[0]?.endOffset ?? Infinity) <= nextOffset) {
      const { upstream, endOffset, ...update } = this.#waiting.shift() as TimeUpdate;
      const isIdle = update.isIdle && position <= endOffset && this.#waiting.length === 0 && this.#heldMs === Infinity;
      this.hasChanged ||= isIdle !== this.isIdle;
      this.isIdle = isIdle;
      this.#upstream = upstream;
    }
    if (this.#upstream === undefined) return;
    const timeMs = Math.min(this.#upstream.timeMs, this.#heldMs);
    const reachedMs = Math.min(this.#upstream.reachedMs, timeMs, this.#besideMs);
    this.hasChanged ||= timeMs !== this.timeMs || reachedMs !== this.reachedMs;
    this.timeMs = timeMs;
    this.reachedMs = reachedMs;
  }
}

/** Returns a valid event time, or throws. */
export function eventTime(time: unknown): number {
  const timeMs = time instanceof Date ? time.getTime() : time;
  if (typeof timeMs === 'number' && timeMs >= 0 && timeMs <= eventTimeMsMax) return Math.floor(timeMs);
  if (typeof timeMs === 'number' && timeMs > eventTimeMsMax)
    throw new RangeError(
      `the event time ${timeMs} is too large; it must be in milliseconds since 1970, not in microseconds`,
    );
  const given = typeof timeMs === 'number' ? timeMs : shown(timeMs);
  throw new RangeError(`the event time is ${given}; it must be a Date or a number of milliseconds since 1970`);
}
