/**
 * Computes the time of each input partition from the committed offsets of the application, without I/O.
 *
 * A task commits its times together with its results (`marks.ts`). The ends of the topics are read after the offsets, so all those
 * results are below these ends. A task that has processed a repartition topic up to its end may therefore adopt the time of its writers.
 * Nothing here is stored, and an aborted transaction changes nothing.
 */
import type { Node, Source } from '../graph/graph.ts';
import { repartitionLagMax } from '../limits.ts';
import { type Clock, slowestOf, type Verdict } from './clocks.ts';
import { type Marks, noResult, unpackMarks } from './marks.ts';
import type { TimePlan } from './time-plan.ts';

/** A partition as the cluster has it. */
export interface PartitionProgress {
  /** The committed offset; 0 or less without one. */
  readonly offset: number;
  readonly metadata: string;
  readonly endOffset: number;
}

/** For each tracked source, by partition. */
export type Snapshot = ReadonlyMap<Source, readonly PartitionProgress[]>;

interface Row extends Marks, Clock {
  readonly lag: number;
  readonly endOffset: number;
}

/** A source. A row is idle if its task has nothing left to do. */
interface Column {
  readonly rows: readonly Row[];
  readonly upstream?: Clock & { readonly reachedMs: number };
}

/** Since when a partition of an input topic has had this end. */
interface Quiet {
  readonly endOffset: number;
  readonly sinceMs: number;
  /** Whether the end of a pause has moved `sinceMs`. */
  readonly isExtended: boolean;
}

export class TimeBoard {
  readonly #times: TimePlan;
  readonly #idleMs: number;
  #quiet = new Map<Source, readonly Quiet[]>();
  /** For repartition topics: earlier ends of their partitions. They are renewed when all readers have passed them. */
  readonly #goals = new Map<Source, readonly number[]>();
  readonly #lagMax: number;

  constructor(times: TimePlan, partitionIdleMs: number, lagMax: number = repartitionLagMax) {
    this.#lagMax = lagMax;
    this.#times = times;
    this.#idleMs = partitionIdleMs;
  }

  /** Returns a function for the verdicts. `nowMs` is on a monotonic clock. */
  judge(snapshot: Snapshot, nowMs: number): (source: Source, partition: number) => Verdict {
    const columns = this.#columnsOf(snapshot, nowMs);
    const columnOf = (source: Source): Column => columns.get(source) as Column;
    const times = this.#times;
    const awaited = new Map<Source, readonly boolean[]>();
    const congested = new Map<Source, string>();
    for (const [source, { rows }] of columns) {
      if (source.topic.isInternal) awaited.set(source, this.#awaited(source, rows));
      if (awaited.get(source)?.includes(true) !== true) continue;
      for (const writer of times.sourcesOf(times.writersOf(source.topic)))
        congested.set(writer, times.plan.topicOf(source.topic));
    }
    return (source, partition) => {
      const { rows, upstream } = columnOf(source);
      let slowestMs = Infinity;
      for (const peer of times.peersOf(source))
        for (const [index, { timeMs, isIdle }] of columnOf(peer.source).rows.entries())
          if (!isIdle && (index === partition || !peer.isLocal)) slowestMs = Math.min(slowestMs, timeMs);
      const row = rows[partition] as Row;
      return {
        ...{ endOffset: row.endOffset, isIdle: (upstream ?? row).isIdle },
        ...{ congestedTopic: congested.get(source), isAwaited: awaited.get(source)?.[partition] === true },
        // An idle partition that wakes up is compared with itself until the next verdict.
        slowestMs: slowestMs === Infinity ? row.timeMs : slowestMs,
        ...(upstream && { upstream }),
      };
    };
  }

  /** Whether event time has gone as far as it can without further records, and all tasks have committed that. */
  isSettled(snapshot: Snapshot, nowMs: number): boolean {
    const columns = this.#columnsOf(snapshot, nowMs);
    return [...columns].every(([source, { rows, upstream }]) => {
      if (upstream !== undefined)
        return rows.every(
          ({ lag, timeMs, reachedMs, wasIdle }) =>
            lag <= 0 && timeMs === upstream.timeMs && reachedMs === upstream.reachedMs && wasIdle === upstream.isIdle,
        );
      const peers = this.#times.peersOf(source).flatMap((peer) => columns.get(peer.source)?.rows ?? []);
      const latestMs = Math.max(...peers.map(({ timeMs }) => timeMs));
      return rows.every(({ isIdle, wasIdle, timeMs }) => (isIdle && wasIdle) || timeMs >= latestMs);
    });
  }

  #columnsOf(snapshot: Snapshot, nowMs: number): Map<Source, Column> {
    const columns = new Map<Source, Column>();
    const inputs = [...snapshot.keys()].filter(({ topic }) => !topic.isInternal);
    this.#quiet = new Map(inputs.map((source) => [source, this.#quietOf(source, snapshot, nowMs)]));
    // The operators have no cycle, even if stages have one, as in a join by a foreign key.
    const columnOf = (source: Source): Column => {
      const all = snapshot.get(source) ?? [];
      const column =
        columns.get(source) ??
        (source.topic.isInternal ? this.#internal(source, all, columnOf) : this.#external(source, all, nowMs));
      columns.set(source, column);
      return column;
    };
    for (const source of snapshot.keys()) columnOf(source);
    return columns;
  }

  /**
   * When a quiet topic gets records, its other partitions probably get some too, so each has the full time again. The same holds for
   * the inputs of a join after an outage of them all.
   */
  #quietOf(source: Source, snapshot: Snapshot, nowMs: number): Quiet[] {
    const knownOf = (input: Source): readonly Quiet[] => this.#quiet.get(input) ?? [];
    const hasMoved = (input: Source): boolean =>
      (snapshot.get(input) ?? []).some(
        ({ endOffset }, partition) => knownOf(input)[partition]?.endOffset !== endOffset,
      );
    const pauseOf = (inputs: readonly Source[]): number =>
      inputs.flatMap(knownOf).reduce((leastMs, { sinceMs }) => Math.min(leastMs, nowMs - sinceMs), Infinity);
    const peers = this.#times.peersOf(source).map((peer) => peer.source);
    const outageMs = peers.some((peer) => peer !== source && hasMoved(peer)) ? pauseOf(peers) : 0;
    const hasWoken = Math.max(outageMs, hasMoved(source) ? pauseOf([source]) : 0) >= this.#idleMs;
    return (snapshot.get(source) ?? []).map(({ endOffset }, partition) => {
      const known = knownOf(source)[partition];
      if (known?.endOffset !== endOffset) return { endOffset, sinceMs: nowMs, isExtended: false };
      // After an outage of 4 s, a partition would have only 1 s of its 5 s left. It gets more only once, or an input with a record
      // every 4 s would wait for a silent one for ever.
      const needsMore = outageMs >= this.#idleMs / 2 && !known.isExtended && nowMs - known.sinceMs < this.#idleMs;
      return hasWoken || needsMore ? { endOffset, sinceMs: nowMs, isExtended: true } : known;
    });
  }

  /** A partition is idle if it is processed to its end, and has had no record for a while. A backlog is never idleness. */
  #external(source: Source, all: readonly PartitionProgress[], nowMs: number): Column {
    const quiet = this.#quiet.get(source) ?? [];
    const isQuiet = (partition: number): boolean => nowMs - (quiet[partition]?.sinceMs ?? nowMs) >= this.#idleMs;
    return { rows: all.map((one, partition) => rowOf(one, () => isQuiet(partition))) };
  }

  #internal(source: Source, all: readonly PartitionProgress[], columnOf: (source: Source) => Column): Column {
    const times = this.#times;
    const stages = new Map<number, Node[]>();
    for (const node of times.writersOf(source.topic)) {
      const { index } = times.stageOf(node);
      stages.set(index, [...(stages.get(index) ?? []), node]);
    }
    const writers = [...stages].flatMap(([index, nodes]) => {
      const inputs = times.sourcesOf(nodes).map(columnOf);
      return Array.from({ length: times.taskCounts[index] ?? 0 }, (_, partition) => {
        const own = inputs.flatMap(({ rows }) => rows[partition] ?? []);
        const mark = own[0]?.results.get(source.topic.name) ?? noResult;
        // The task may have stopped while it was idle, and have a backlog by now.
        return own.length === 0 ? [] : [{ ...mark, isIdle: mark.isIdle && own.every(({ isIdle }) => isIdle) }];
      }).flat();
    });
    const { timeMs, isIdle } = slowestOf(writers);
    const reachedMs = Math.min(timeMs, Math.max(-1, ...writers.map(({ writtenMs }) => writtenMs)));
    const isCurrent = (marks: Marks): boolean => isIdle && marks.timeMs === timeMs && marks.reachedMs === reachedMs;
    return { rows: all.map((one) => rowOf(one, isCurrent)), upstream: { timeMs, isIdle, reachedMs } };
  }

  /**
   * The partitions of a repartition topic for which its writers must wait. A reader that restarts learns the time only at the end of its
   * backlog, so the backlog must be bounded. A reader that stands still holds the time back, also with few records, so the records that
   * the other readers get meanwhile must be bounded too.
   */
  #awaited(source: Source, rows: readonly Row[]): boolean[] {
    const isBefore = (ends: readonly number[], partition: number): boolean => {
      const { endOffset, lag } = rows[partition] as Row;
      return endOffset - lag < (ends[partition] ?? 0);
    };
    const known = this.#goals.get(source) ?? [];
    const goals = rows.some((_, partition) => isBefore(known, partition))
      ? known
      : rows.map(({ endOffset }) => endOffset);
    this.#goals.set(source, goals);
    const hasGrown = rows.some(({ endOffset }, partition) => endOffset - (goals[partition] ?? 0) > this.#lagMax);
    return rows.map(({ lag }, partition) => lag > this.#lagMax || (hasGrown && isBefore(goals, partition)));
  }
}

function rowOf({ offset, metadata, endOffset }: PartitionProgress, isQuiet: (marks: Marks) => boolean): Row {
  const marks = unpackMarks(metadata);
  const lag = endOffset - Math.max(0, offset);
  return { ...marks, lag, endOffset, isIdle: lag <= 0 && isQuiet(marks) };
}
