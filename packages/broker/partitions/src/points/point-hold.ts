/** The part of one broker in a consistent point: it stops acknowledging, and continues when the point is chosen or given up. */
import type { Offset, Timer, Timers } from '@ottla/base';
import type { Partition } from '../partition/partition.ts';

interface Hold {
  readonly attempt: string;
  /** With the id of each partition's hold. A later hold for another point replaces it, and releases the partition itself. */
  readonly ids: ReadonlyMap<Partition, object | undefined>;
  readonly timer: Timer;
}

export class PointHold {
  readonly #timers: Pick<Timers, 'after'>;
  readonly #holdMsMax: number;
  #hold: Hold | undefined;

  /** After `holdMsMax`, the partitions continue and the attempt fails. */
  constructor(timers: Pick<Timers, 'after'>, holdMsMax: number) {
    this.#timers = timers;
    this.#holdMsMax = holdMsMax;
  }

  /** Holds these leaders at these ends. Any earlier attempt that holds one of them then fails. */
  begin(attempt: string, ends: readonly (readonly [Partition, number])[]): void {
    const ids = new Map<Partition, object | undefined>();
    for (const [partition, endOffset] of ends) {
      partition.hold(endOffset as Offset);
      ids.set(partition, partition.currentHold?.id);
    }
    this.close();
    this.#hold = { attempt, ids, timer: this.#timers.after(this.#holdMsMax, () => this.close()) };
  }

  /** Returns whether the hold of this attempt has lasted until now, so that nothing beyond its ends was acknowledged. */
  release(attempt: string): boolean {
    if (this.#hold?.attempt !== attempt) return false;
    const hasLasted = [...this.#hold.ids].every(
      ([{ currentHold, isClosed }, id]) => isClosed || (currentHold?.isAtCut === true && currentHold.id === id),
    );
    this.close();
    return hasLasted;
  }

  /** Ends the hold of any attempt. */
  close(): void {
    const hold = this.#hold;
    this.#hold = undefined;
    hold?.timer.cancel();
    for (const [partition, id] of hold?.ids ?? []) if (partition.currentHold?.id === id) partition.release();
  }
}

/**
 * The end of a leader's log in a point: its durable records. With too few replicas these are the committed ones, because the others could not
 * be copied, and nobody has read them.
 */
export function pointEndOf({ knowsCommitted, hasEnoughReplicas, highWatermark, log }: Partition): Offset {
  return knowsCommitted && !hasEnoughReplicas ? highWatermark : log.durableEndOffset;
}
