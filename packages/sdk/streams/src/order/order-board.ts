/**
 * Computes from the application's committed offsets which records are still on their way to each sorted topic, without I/O. Unlike a
 * watermark, this ignores a partition as soon as its stored records are processed, so no join waits for a quiet topic.
 *
 * A waiting record is released in two ways:
 *
 * - By time. The writers that have a backlog are at 10:05 and 10:01, so everything before 10:01 has been written.
 * - By a barrier. The board notes the ends of all topics. Once the tasks before a join have processed everything below those ends,
 *   the records that were stored at that moment wait for nothing, even if a busy topic has older timestamps.
 */
import type { Source } from '../graph/graph.ts';
import { reachedFrom } from '../graph/plan.ts';
import { sortedLeadRecordsMax, sortedLeadRecordsMin } from '../limits.ts';
import { decodeMarks, type OrderMarks } from './marks.ts';
import type { OrderPlan } from './order-plan.ts';

/** The committed offset and the end offset of a partition. */
export interface PartitionProgress {
  /** The committed offset; 0 or less without one. */
  readonly offset: number;
  /** The metadata of the committed offset, which holds the encoded `Watermarks` and `OrderMarks`. */
  readonly metadata: string;
  readonly endOffset: number;
}

/** The progress of some sources, by partition. The ends were read after the commits. */
export type Snapshot = ReadonlyMap<Source, readonly PartitionProgress[]>;

/** What one snapshot means for one input partition. `overdueOffset <= readyOffset <= storedOffset <= endOffset` */
export interface OrderUpdate {
  /** The update takes effect for this input when the task has received all records below this offset. */
  readonly endOffset: number;
  /** A record from `endOffset` on has at least this time, or comes from input that was stored after the snapshot. */
  readonly boundMs: number;
  /** The exception from that bound: the earliest event time of a result that was held back, and is not below `endOffset`. */
  readonly heldMs: number;
  /** The records below this offset were stored before the snapshot began, so only they may rely on its bounds. */
  readonly storedOffset: number;
  /** The records below this offset have passed a barrier. */
  readonly readyOffset: number;
  /** The latest time that an input had reached when that barrier began. The results of all earlier input are below `endOffset`. */
  readonly readyMs: number;
  /** The records below this offset have passed two barriers. Whatever still holds them back was stored after them. */
  readonly overdueOffset: number;
}

/** How far the writers of a sorted topic may get ahead. */
export interface Lead {
  /** The time of its slowest writer or reader. */
  readonly slowestMs: number;
  /** The records beyond that time that each writer may have written. */
  readonly recordsMax: number;
}

export interface OrderUpdates {
  of(source: Source, partition: number): OrderUpdate;
  leadOf(source: Source): Lead;
}

/** The barrier of the sources that wait for the same sources. */
interface Barrier {
  /** The ends when it began. */
  start: Snapshot | undefined;
  /** The ends that the tasks of each earlier source must commit. Those of a repartition topic are noted when its writers have done so. */
  readonly targets: Map<Source, readonly PartitionProgress[]>;
  startMs: number;
  ready: Snapshot | undefined;
  readyMs: number;
  overdue: Snapshot | undefined;
}

export class OrderBoard {
  readonly #order: OrderPlan;
  readonly #leadMax: number;
  readonly #barriers = new Map<Source, Barrier>();
  #previous: Snapshot | undefined;

  /** `leadMax` lowers the lead of each writer. */
  constructor(order: OrderPlan, leadMax: number) {
    this.#order = order;
    this.#leadMax = leadMax;
  }

  /** Each snapshot must begin after the previous one has ended. */
  computeUpdates(snapshot: Snapshot): OrderUpdates {
    const previous = this.#previous;
    this.#previous = snapshot;
    const times = new SnapshotTimes(this.#order, snapshot);
    const barriers = new Map(
      [...this.#order.sources].map((source) => [source, this.#advance(source, snapshot, times.latestMs)]),
    );
    return {
      of: (source, partition) => {
        const endIn = (some: Snapshot | undefined): number => some?.get(source)?.[partition]?.endOffset ?? 0;
        return {
          endOffset: endIn(snapshot),
          boundMs: times.boundOf(source),
          heldMs: times.heldOf(source),
          storedOffset: endIn(previous),
          readyOffset: endIn(barriers.get(source)?.ready),
          readyMs: barriers.get(source)?.readyMs ?? -1,
          overdueOffset: endIn(barriers.get(source)?.overdue),
        };
      },
      leadOf: (source) => {
        const writers = Math.max(1, ...this.#order.writersOf(source).map((one) => snapshot.get(one)?.length ?? 0));
        const recordsMax = Math.max(sortedLeadRecordsMin, sortedLeadRecordsMax / writers);
        return { slowestMs: times.slowestOf(source), recordsMax: Math.min(recordsMax, this.#leadMax) };
      },
    };
  }

  /** Returns the barrier of a source after this snapshot. */
  #advance(source: Source, snapshot: Snapshot, latestMs: number): Barrier {
    const order = this.#order;
    const barrier = this.#barriers.getOrInsertComputed(source, () => ({
      start: undefined,
      startMs: -1,
      targets: new Map(),
      ready: undefined,
      readyMs: -1,
      overdue: undefined,
    }));
    const { start, targets } = barrier;
    if (start !== undefined) {
      const writersOf = (one: Source): readonly Source[] => order.writersOf(one);
      const isPassed = (one: Source): boolean => {
        const all = snapshot.get(one) ?? [];
        if (!targets.has(one) && writersOf(one).every(isPassed)) targets.set(one, all);
        return targets.get(one)?.every(({ endOffset }, partition) => committedOf(all[partition]) >= endOffset) === true;
      };
      // Each is checked, so that all input topics get their targets from the same snapshot.
      const earlier = reachedFrom(order.awaitedBy(source).flatMap(writersOf), writersOf);
      if (earlier.map(isPassed).includes(false)) return { ...barrier };
      barrier.overdue = barrier.ready;
      barrier.ready = start;
      barrier.readyMs = barrier.startMs;
    }
    barrier.start = snapshot;
    barrier.startMs = latestMs;
    targets.clear();
    return { ...barrier };
  }
}

/** The times of the sorted topics in one snapshot. */
class SnapshotTimes {
  /** The latest time that a partition has reached. */
  readonly latestMs: number;
  readonly #order: OrderPlan;
  readonly #partitions = new Map<Source, readonly (OrderMarks & { readonly hasBacklog: boolean })[]>();
  readonly #bounds = new Map<Source, number>();
  readonly #held = new Map<Source, number>();

  constructor(order: OrderPlan, snapshot: Snapshot) {
    this.#order = order;
    for (const source of order.sources) {
      const all = snapshot.get(source) ?? [];
      this.#partitions.set(
        source,
        all.map((one) => ({ ...decodeMarks(one.metadata), hasBacklog: committedOf(one) < one.endOffset })),
      );
    }
    this.latestMs = [...this.#partitions.values()].flat().reduce((most, { nextMs }) => Math.max(most, nextMs), -1);
  }

  /** `Infinity` if nothing is on its way. The recursion ends, because the operators have no cycle. */
  boundOf(source: Source): number {
    let boundMs = this.#bounds.get(source);
    if (boundMs !== undefined) return boundMs;
    boundMs = Infinity;
    for (const writer of this.#order.writersOf(source))
      for (const { hasBacklog, nextMs, writtenMs } of this.#partitions.get(writer) ?? []) {
        const inputMs = hasBacklog ? nextMs : this.boundOf(writer);
        boundMs = Math.min(boundMs, Math.max(inputMs, writtenMs[source.topic.name] ?? -1));
      }
    this.#bounds.set(source, boundMs);
    return boundMs;
  }

  /** `Infinity` if no result is held back before the topic, or on its way from there. */
  heldOf(source: Source): number {
    let timeMs = this.#order.holding.size === 0 ? Infinity : this.#held.get(source);
    if (timeMs !== undefined) return timeMs;
    timeMs = Infinity;
    for (const writer of this.#order.writersOf(source))
      for (const { hasBacklog, heldMs = Infinity, earliestMs = -1 } of this.#partitions.get(writer) ?? [])
        timeMs = Math.min(timeMs, heldMs, hasBacklog && writer.topic.isInternal ? earliestMs : this.heldOf(writer));
    this.#held.set(source, timeMs);
    return timeMs;
  }

  slowestOf(source: Source): number {
    return (this.#partitions.get(source) ?? []).reduce(
      (slowestMs, { hasBacklog, nextMs }) => (hasBacklog ? Math.min(slowestMs, nextMs) : slowestMs),
      this.boundOf(source),
    );
  }
}

function committedOf(progress: PartitionProgress | undefined): number {
  return Math.max(0, progress?.offset ?? 0);
}
