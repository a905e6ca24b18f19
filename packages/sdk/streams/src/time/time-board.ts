/**
 * Computes the watermark of each input partition (the event time that it has reached) from the application's committed offsets, without I/O.
 *
 * A task commits its watermarks in the same transaction as its results. Suppose two tasks write a repartition topic, and have committed 10:05
 * and 10:01. The end of a partition of that topic is read after the commits, and is 500. So every result of those commits is below
 * offset 500, and the partition's reader may adopt 10:01 when it gets there.
 *
 * Each instance computes this for its own tasks. The update for a partition also settles three other questions:
 *
 * - Idleness: has the partition been without records for `partitionIdleMs`? An idle partition holds no watermark back.
 * - Alignment: how far has its slowest *peer* come? Peers are the partitions whose records meet in one operator, such as the inputs of a
 *   join. A partition that is far ahead of them waits, so that its open windows do not grow without a bound.
 * - Back pressure: must it wait, because the readers of a repartition topic downstream are too far behind?
 *
 * Nothing here is stored, and an aborted transaction changes nothing.
 */
import type { Source } from '../graph/graph.ts';
import { repartitionLagMax } from '../limits.ts';
import { OrderBoard, type OrderUpdates, type PartitionProgress, type Snapshot } from '../order/order-board.ts';
import { type Clock, slowestOf, type TimeUpdate } from './clocks.ts';
import type { TimePlan } from './time-plan.ts';
import { decodeWatermarks, noOutput, type Watermarks } from './watermarks.ts';

/** What a snapshot means for the tasks. */
export interface Updates {
  /** Undefined for a source that is not tracked. */
  timeOf(source: Source, partition: number): TimeUpdate | undefined;
  readonly order: OrderUpdates;
}

/** A partition with its committed watermarks. `isIdle` is the present state, and `wasIdle` the state at the commit. */
interface PartitionTime extends Watermarks, Clock {
  readonly lag: number;
  readonly endOffset: number;
}

/** A topic that the application reads. Only a repartition topic has `upstream`, the watermark of its slowest writer. */
interface SourceTime {
  readonly partitions: readonly PartitionTime[];
  readonly upstream?: Clock & { readonly reachedMs: number };
}

/** The idle timer of a partition of an input topic. It runs from `sinceMs`, and restarts when the end offset changes. */
interface IdleTimer {
  readonly endOffset: number;
  readonly sinceMs: number;
  /** Whether records in other partitions have restarted the timer since this partition's last record. */
  readonly isExtended: boolean;
}

export class TimeBoard {
  readonly #times: TimePlan;
  readonly #idleMs: number;
  #idleTimers = new Map<Source, readonly IdleTimer[]>();
  /** For repartition topics: earlier end offsets, which the readers must reach. They are renewed when all readers have reached them. */
  readonly #targetOffsets = new Map<Source, readonly number[]>();
  readonly #lagMax: number;
  readonly #order: OrderBoard;

  constructor(times: TimePlan, partitionIdleMs: number, lagMax: number = repartitionLagMax) {
    this.#lagMax = lagMax;
    this.#times = times;
    this.#order = new OrderBoard(times.order, lagMax);
    this.#idleMs = partitionIdleMs;
  }

  /** The snapshot has the sources of `TimePlan.observed`. `nowMs` is on a monotonic clock. */
  computeUpdates(snapshot: Snapshot, nowMs: number): Updates {
    const tracked = new Map([...snapshot].filter(([source]) => this.#times.tracked.has(source)));
    return { timeOf: this.#timeUpdates(tracked, nowMs), order: this.#order.computeUpdates(snapshot) };
  }

  #timeUpdates(snapshot: Snapshot, nowMs: number): Updates['timeOf'] {
    const sources = this.#sourceTimes(snapshot, nowMs);
    const timeOf = (source: Source): SourceTime => sources.get(source) as SourceTime;
    const times = this.#times;
    const awaited = new Map<Source, readonly boolean[]>();
    const congested = new Map<Source, string>();
    for (const [source, { partitions }] of sources) {
      // A sorted topic limits its writers itself.
      if (source.topic.isInternal && !times.order.isSorted(source))
        awaited.set(source, this.#awaited(source, partitions));
      if (awaited.get(source)?.includes(true) !== true) continue;
      for (const writer of times.sourcesOf(times.writersOf(source.topic)))
        congested.set(writer, times.plan.topicOf(source.topic));
    }
    return (source, partition) => {
      if (!sources.has(source)) return undefined;
      const { partitions, upstream } = timeOf(source);
      let slowestMs = Infinity;
      for (const peer of times.peersOf(source))
        for (const [index, { timeMs, isIdle }] of timeOf(peer.source).partitions.entries())
          if (!isIdle && (index === partition || !peer.isLocal)) slowestMs = Math.min(slowestMs, timeMs);
      const own = partitions[partition] as PartitionTime;
      return {
        endOffset: own.endOffset,
        isIdle: (upstream ?? own).isIdle,
        congestedTopic: congested.get(source),
        isAwaited: awaited.get(source)?.[partition] === true,
        // An idle partition that wakes up is compared with itself until the next update.
        slowestMs: slowestMs === Infinity ? own.timeMs : slowestMs,
        ...(upstream && { upstream }),
      };
    };
  }

  /** Whether event time has gone as far as it can without further records, and all tasks have committed that. See `Progress.settled`. */
  isSettled(snapshot: Snapshot, nowMs: number): boolean {
    const sources = this.#sourceTimes(snapshot, nowMs);
    return [...sources].every(([source, { partitions, upstream }]) => {
      if (upstream !== undefined)
        return partitions.every(
          ({ lag, timeMs, reachedMs, wasIdle }) =>
            lag <= 0 && timeMs === upstream.timeMs && reachedMs === upstream.reachedMs && wasIdle === upstream.isIdle,
        );
      const peers = this.#times.peersOf(source).flatMap((peer) => sources.get(peer.source)?.partitions ?? []);
      const latestMs = Math.max(...peers.map(({ timeMs }) => timeMs));
      return partitions.every(({ isIdle, wasIdle, timeMs }) => (isIdle && wasIdle) || timeMs >= latestMs);
    });
  }

  #sourceTimes(snapshot: Snapshot, nowMs: number): Map<Source, SourceTime> {
    const sources = new Map<Source, SourceTime>();
    const inputs = [...snapshot.keys()].filter(({ topic }) => !topic.isInternal);
    this.#idleTimers = new Map(inputs.map((source) => [source, this.#idleTimersOf(source, snapshot, nowMs)]));
    // This recursion follows the operators upstream. It ends because they have no cycle, even if the stages have one (a foreign-key join).
    const timeOf = (source: Source): SourceTime => {
      const all = snapshot.get(source) ?? [];
      return sources.getOrInsertComputed(source, () =>
        source.topic.isInternal ? this.#repartitionTime(source, all, timeOf) : this.#inputTime(source, all, nowMs),
      );
    };
    for (const source of snapshot.keys()) timeOf(source);
    return sources;
  }

  /**
   * Returns the idle timers of an input's partitions. Suppose a topic has been silent for a minute, and partition 0 gets a record. Partition 1
   * probably gets one soon, which would be late if partition 1 still counted as idle. So the timers of all partitions restart. The same
   * holds for the inputs of a join after all of them were silent.
   */
  #idleTimersOf(source: Source, snapshot: Snapshot, nowMs: number): IdleTimer[] {
    const knownOf = (input: Source): readonly IdleTimer[] => this.#idleTimers.get(input) ?? [];
    const hasMoved = (input: Source): boolean =>
      (snapshot.get(input) ?? []).some(
        ({ endOffset }, partition) => knownOf(input)[partition]?.endOffset !== endOffset,
      );
    const silenceMsOf = (inputs: readonly Source[]): number =>
      inputs.flatMap(knownOf).reduce((leastMs, { sinceMs }) => Math.min(leastMs, nowMs - sinceMs), Infinity);
    const peers = this.#times.peersOf(source).map((peer) => peer.source);
    const outageMs = peers.some((peer) => peer !== source && hasMoved(peer)) ? silenceMsOf(peers) : 0;
    const hasWoken = Math.max(outageMs, hasMoved(source) ? silenceMsOf([source]) : 0) >= this.#idleMs;
    return (snapshot.get(source) ?? []).map(({ endOffset }, partition) => {
      const known = knownOf(source)[partition];
      if (known?.endOffset !== endOffset) return { endOffset, sinceMs: nowMs, isExtended: false };
      // With an idle time of 5 s, a partition has only 1 s left after an outage of 4 s, so its timer restarts. That happens only once.
      // Otherwise, an input with a record every 4 s would wait for a silent input for ever.
      const needsExtension = outageMs >= this.#idleMs / 2 && !known.isExtended && nowMs - known.sinceMs < this.#idleMs;
      return hasWoken || needsExtension ? { endOffset, sinceMs: nowMs, isExtended: true } : known;
    });
  }

  /** A partition is idle if it is processed to its end, and has had no record for a while. A backlog is never idleness. */
  #inputTime(source: Source, all: readonly PartitionProgress[], nowMs: number): SourceTime {
    const timers = this.#idleTimers.get(source) ?? [];
    const isQuiet = (partition: number): boolean => nowMs - (timers[partition]?.sinceMs ?? nowMs) >= this.#idleMs;
    return { partitions: all.map((one, partition) => decodePartition(one, () => isQuiet(partition))) };
  }

  #repartitionTime(
    source: Source,
    all: readonly PartitionProgress[],
    timeOf: (source: Source) => SourceTime,
  ): SourceTime {
    const times = this.#times;
    const stages = Map.groupBy(times.writersOf(source.topic), (node) => times.stageOf(node).index);
    const writers = [...stages].flatMap(([index, nodes]) => {
      const inputs = times.sourcesOf(nodes).map(timeOf);
      return Array.from({ length: times.taskCounts[index] ?? 0 }, (_, partition) => {
        const own = inputs.flatMap(({ partitions }) => partitions[partition] ?? []);
        const output = own[0]?.outputs.get(source.topic.name) ?? noOutput;
        // The task may have stopped while it was idle, and have a backlog by now.
        return own.length === 0 ? [] : [{ ...output, isIdle: output.isIdle && own.every(({ isIdle }) => isIdle) }];
      }).flat();
    });
    const { timeMs, isIdle } = slowestOf(writers);
    // Suppose the writers' watermark is 10:05, but a filter has dropped all records after 10:02. Operators that follow the times of records
    // then advance only to 10:02.
    const reachedMs = Math.min(timeMs, Math.max(-1, ...writers.map(({ writtenMs }) => writtenMs)));
    const isCurrent = (watermarks: Watermarks): boolean =>
      isIdle && watermarks.timeMs === timeMs && watermarks.reachedMs === reachedMs;
    return { partitions: all.map((one) => decodePartition(one, isCurrent)), upstream: { timeMs, isIdle, reachedMs } };
  }

  /**
   * Returns, for each partition of a repartition topic, whether the topic's writers must wait for its reader. There are two cases:
   *
   * - The reader's lag is above `lagMax`. A watermark takes effect only at the end offset that was read with it. So a restarted reader
   *   gets none until it has processed its whole backlog.
   * - The reader has not reached its offset in `#targetOffsets`, while some partition has grown by more than `lagMax`. A stuck reader
   *   holds the watermark back even if its own lag is small, and the other readers keep getting records meanwhile.
   */
  #awaited(source: Source, partitions: readonly PartitionTime[]): boolean[] {
    const isBefore = (ends: readonly number[], partition: number): boolean => {
      const { endOffset, lag } = partitions[partition] as PartitionTime;
      return endOffset - lag < (ends[partition] ?? 0);
    };
    const known = this.#targetOffsets.get(source) ?? [];
    const targets = partitions.some((_, partition) => isBefore(known, partition))
      ? known
      : partitions.map(({ endOffset }) => endOffset);
    this.#targetOffsets.set(source, targets);
    const hasGrown = partitions.some(
      ({ endOffset }, partition) => endOffset - (targets[partition] ?? 0) > this.#lagMax,
    );
    return partitions.map(({ lag }, partition) => lag > this.#lagMax || (hasGrown && isBefore(targets, partition)));
  }
}

function decodePartition(
  { offset, metadata, endOffset }: PartitionProgress,
  isQuiet: (watermarks: Watermarks) => boolean,
): PartitionTime {
  const watermarks = decodeWatermarks(metadata);
  const lag = endOffset - Math.max(0, offset);
  return { ...watermarks, lag, endOffset, isIdle: lag <= 0 && isQuiet(watermarks) };
}
