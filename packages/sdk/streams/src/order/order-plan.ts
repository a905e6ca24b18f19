/**
 * Which inputs a task must read in the order of time, and which of them wait for which.
 *
 * A join with a table must get its records as one process would read them: by time, and rows first at a tie. For input topics, the task
 * merges its partitions. A repartition topic mixes the records of several writers, and more may be on their way. So its reader sorts
 * them, and waits until all writers have passed them. Only the repartition topics before such a join are sorted, and those of
 * an aggregation whose running totals go into a join or a window.
 */
import type { Graph, Join, Node, Source, StoreSpec } from '../graph/graph.ts';
import { type Plan, reachedFrom, type Stage } from '../graph/plan.ts';

/**
 * What becomes as deep as a stream, so that the stream can wait for its rows. The first choice that orders all joins is taken.
 *
 * - `both`: the input topics of its tables, and the stream as deep as those, so that they need no versions.
 * - `inputs`: only those topics. The stream can then also wait for rows that come through a loop.
 * - `loops`: also the topics of those loops.
 */
const deepenings = ['both', 'inputs', 'loops'] as const;

type Deepening = (typeof deepenings)[number];

export class OrderPlan {
  /** The sorted repartition topics, and the input topics of the stages that read or write them. Their tasks commit `OrderMarks`. */
  readonly sources: ReadonlySet<Source>;
  /** Sorted topics that get the two halves of one update, such as those of a count and a sum that are joined. */
  readonly paired: ReadonlySet<Source>;
  /**
   * The stores of tables that cannot wait for a stream that joins them, so that they need versions. Either that stream comes through a
   * loop, or an operator holds its records back. The value is the sum of those `holdMs`.
   */
  readonly tablesAhead: ReadonlyMap<StoreSpec, number | undefined>;
  /** The operators that hold back records which then join a table. */
  readonly holding: ReadonlySet<Node>;
  /** The joins for which versions do not suffice, because records from inside and outside a loop are mixed before them. */
  readonly racing: readonly Join[];
  /** The tables of last values that have the same problem, before any join. */
  readonly racingTables: readonly StoreSpec[];
  /** The sorted topics that get records from inside and outside a loop. */
  readonly mixed: readonly Source[];
  readonly #graph: Graph;
  /** The operators with stores before the joins. */
  readonly #stateful: readonly Node[];
  readonly #stages = new Map<Source, Stage>();
  readonly #writers = new Map<Source, readonly Source[]>();
  readonly #tieRanks = new Map<Source, number>();
  readonly #depths = new Map<Source, number>();

  constructor({ graph, stages }: Plan) {
    this.#graph = graph;
    for (const stage of stages) for (const source of stage.sources) this.#stages.set(source, stage);
    for (const source of graph.sources) this.#writers.set(source, graph.sourcesOf(graph.writersOf(source)));
    const lookups = graph.joins.filter(({ kind }) => kind === 'lookup');
    const halves = graph.joins.map((join) => (join.kind === 'tables' ? this.#pairedOf(join) : []));
    this.paired = new Set(halves.flat());
    const needing = [...graph.needsOrder, ...usedTotalsOf(graph), ...[...this.paired].map(({ node }) => node)];
    const sorted = graph.sourcesOf(needing, 'all').filter(({ topic }) => topic.isInternal);
    const involved = sorted.flatMap((source) => [source, ...this.writersOf(source)]);
    const beside = involved.flatMap((source) => this.#stageOf(source).sources.filter(({ topic }) => !topic.isInternal));
    this.sources = new Set([...sorted, ...beside]);
    this.#stateful = [...graph.nodesBefore(needing, 'all')].filter(({ stores }) => stores.length > 0);
    this.#rankTies(lookups, halves);
    const waiting = lookups.filter(({ origins }) => origins !== undefined);
    const isOrdered = (deepening: Deepening): boolean =>
      this.#measureDepths(sorted, lookups, deepening) && !waiting.some((join) => this.#isRacing(join));
    if (!deepenings.some(isOrdered)) this.#measureDepths(sorted, lookups, 'inputs');
    this.mixed = sorted.filter((source) => this.#hasMixedWriters(source));
    this.racingTables = this.#stateful.flatMap((node) =>
      node.stores.filter(({ shape }) => shape.startsWith('table') && this.#hasMixedInput(node)),
    );
    const holding = new Map(waiting.map((join) => [join, this.#holdingBefore(join)]));
    this.holding = new Set([...holding.values()].flat());
    this.tablesAhead = this.#tablesAheadOf(holding);
    const racing = waiting.filter((join) => this.#isRacing(join));
    this.racing = waiting.filter((join) => {
      const before = graph.nodesBefore([join.left, join.right], 'all');
      return !join.isForeign && racing.some((one) => one === join || (one.isForeign && before.has(one.left)));
    });
  }

  isSorted(source: Source): boolean {
    return source.topic.isInternal && this.sources.has(source);
  }

  /** The sources whose records are written to a repartition topic. Empty for an input topic. */
  writersOf(source: Source): readonly Source[] {
    return this.#writers.get(source) ?? [];
  }

  /** Of two records with the same time, the one with the lower rank is processed first. */
  tieRankOf(source: Source): number {
    return this.#tieRanks.get(source) ?? 0;
  }

  /** Tables come before the streams that join them. The names decide the rest, so that the order of a program's lines does not. */
  inTieOrder(sources: readonly Source[]): Source[] {
    return sources.toSorted(
      (one, other) => this.tieRankOf(one) - this.tieRankOf(other) || (one.topic.name < other.topic.name ? -1 : 1),
    );
  }

  /** The sources of the same stage whose earlier records a record of this source waits for, including itself. */
  awaitedBy(source: Source): Source[] {
    const depth = this.#depthOf(source);
    return this.#stageOf(source).sources.filter((other) => this.sources.has(other) && this.#depthOf(other) >= depth);
  }

  /** Whether the records of a node need not wait for all earlier records of another node, because those come through a loop. */
  runsAhead(node: Node, other: Node): boolean {
    return Math.max(...this.#depthsAt([node])) > Math.min(...this.#depthsAt([other]));
  }

  #holdingBefore({ left }: Join): Node[] {
    return [...this.#graph.nodesBefore([left], 'topics')].filter(
      ({ stores, isCoalescing }) =>
        isCoalescing === true || stores.some(({ time, shape }) => time === 'delays' || shape === 'timers'),
    );
  }

  #tablesAheadOf(holding: ReadonlyMap<Join, readonly Node[]>): Map<StoreSpec, number | undefined> {
    const tables = new Map<StoreSpec, number | undefined>();
    for (const [{ left, origins = [] }, nodes] of holding) {
      const holdMs = [...new Set(nodes.flatMap(({ stores }) => stores))].reduce(
        (sum, one) => sum + (one.holdMs ?? 0),
        0,
      );
      for (const spec of origins) {
        const isDeeper = this.#graph.nodesOf(spec).some((node) => this.runsAhead(node, left));
        if (nodes.length > 0) tables.set(spec, Math.max(holdMs, tables.get(spec) ?? 0));
        else if (isDeeper) tables.set(spec, tables.get(spec));
      }
    }
    return tables;
  }

  #isRacing({ left, right, origins = [] }: Join): boolean {
    const graph = this.#graph;
    return (
      Math.min(...this.#depthsAt([right])) < Math.max(...this.#depthsAt([left])) ||
      origins.some((spec) => this.#isMixed(graph.nodesOf(spec))) ||
      graph.sourcesOf([left, right], 'all').some((source) => this.#hasMixedWriters(source))
    );
  }

  /** The last value of a key depends on the order of all records before it. The responses of a join by a foreign key may have any order. */
  #hasMixedInput(node: Node): boolean {
    const before = this.#graph.nodesBefore([node], 'topics');
    const sources = this.#graph.sources.filter((source) => before.has(source.node));
    if (sources.some(({ topic }) => topic.isAddressed === true)) return false;
    return this.#isMixed([node]) || sources.some((source) => this.#hasMixedWriters(source));
  }

  /** Each task stamps its own records, so writers in different stages do not disturb each other. */
  #hasMixedWriters(source: Source): boolean {
    const writers = this.writersOf(source);
    return writers.some((one) =>
      writers.some(
        (other) => this.#stageOf(one) === this.#stageOf(other) && this.#depthOf(one) !== this.#depthOf(other),
      ),
    );
  }

  #isMixed(nodes: readonly Node[]): boolean {
    return new Set(this.#depthsAt(nodes)).size > 1;
  }

  #depthsAt(nodes: readonly Node[]): number[] {
    return this.#graph.sourcesOf(nodes).map((source) => this.#depthOf(source));
  }

  #stageOf(source: Source): Stage {
    return this.#stages.get(source) as Stage;
  }

  #depthOf(source: Source): number {
    return this.#depths.get(source) ?? 0;
  }

  #pairedOf({ left, right }: Join): Source[] {
    const [lefts, rights] = [this.#graph.sourcesOf([left]), this.#graph.sourcesOf([right])];
    const haveOneWriter = (one: Source, other: Source): boolean =>
      one !== other && this.writersOf(one).some((writer) => this.writersOf(other).includes(writer));
    return lefts.flatMap((one) => rights.flatMap((other) => (haveOneWriter(one, other) ? [one, other] : [])));
  }

  /** A chain of joins needs one pass for each. If two topics are each other's table, no order is right for both joins. */
  #rankTies(lookups: readonly Join[], halves: readonly Source[][]): void {
    const pairs = lookups.flatMap(({ left, right }) => {
      const [records, rows] = [this.#graph.sourcesOf([left]), this.#graph.sourcesOf([right], 'stage')];
      const isBoth = (source: Source): boolean => records.includes(source) && rows.includes(source);
      return rows.flatMap((row) => records.flatMap((record) => (isBoth(row) && isBoth(record) ? [] : { row, record })));
    });
    for (let passes = this.#graph.joins.length; passes > 0; passes -= 1) {
      // The halves of an update run together, so neither may come before the rows that the other one needs.
      for (const sources of halves) {
        const rank = Math.max(...sources.map((source) => this.tieRankOf(source)));
        for (const source of sources) this.#tieRanks.set(source, rank);
      }
      for (const { row, record } of pairs)
        this.#tieRanks.set(record, Math.max(this.tieRankOf(record), this.tieRankOf(row) + 1));
    }
  }

  /**
   * A stage may read a topic that it writes itself, also through other stages. If its other inputs waited for that topic, each record
   * would need a commit before the next one could run. So the sources that lead to such a topic are deeper than it, and a source waits
   * only for those that are at least as deep. Without a loop, all depths are 0.
   * Returns false if the depths contradict each other.
   */
  #measureDepths(sorted: readonly Source[], lookups: readonly Join[], deepening: Deepening): boolean {
    const graph = this.#graph;
    this.#depths.clear();
    const readersOf = (stage: Stage): Stage[] =>
      sorted
        .filter((one) => this.writersOf(one).some((writer) => this.#stageOf(writer) === stage))
        .map((one) => this.#stageOf(one));
    const looped = sorted.filter((source) => {
      const later = reachedFrom([this.#stageOf(source)], readersOf);
      return this.writersOf(source).some((writer) => later.includes(this.#stageOf(writer)));
    });
    if (looped.length === 0) return true;
    const sourcesOf = (...nodes: Node[]): Source[] => graph.sourcesOf(nodes, 'stage');
    const isDirect = (source: Source): boolean => !looped.includes(source);
    const deepen = (sources: readonly Source[], depth: number): void => {
      for (const source of sources) this.#depths.set(source, Math.max(this.#depthOf(source), depth));
    };
    const deepestOf = (sources: readonly Source[]): number => Math.max(0, ...sources.map((one) => this.#depthOf(one)));
    // Inputs that change one store must wait for each other, even if only one of them feeds a loop.
    const merged = this.#stateful.map((node) => graph.sourcesOf([node]).filter(isDirect));
    const sumOf = (): number => [...this.#depths.values()].reduce((sum, depth) => sum + depth, 0);
    for (let passes = looped.length + lookups.length + merged.length; passes >= 0; passes -= 1) {
      const before = sumOf();
      for (const source of looped) deepen(sourcesOf(...graph.writersOf(source)), this.#depthOf(source) + 1);
      for (const sources of merged) deepen(sources, deepestOf(sources));
      for (const { left, right } of lookups) {
        const [records, rows] = [deepening === 'both' ? sourcesOf(left) : graph.sourcesOf([left]), sourcesOf(right)];
        deepen(deepening === 'loops' ? rows : rows.filter(isDirect), deepestOf(records));
        if (deepening === 'both' && rows.every(isDirect))
          deepen([...records, ...rows].filter(isDirect), deepestOf(rows));
      }
      if (sumOf() === before) return true;
    }
    return false;
  }
}

/** The running totals that go into windows, or into a join that does not turn the waiting off with a `graceMs` of 0. */
function usedTotalsOf(graph: Graph): Node[] {
  const joins = graph.joins.filter(({ kind, origins }) => kind !== 'lookup' || origins !== undefined);
  const windowed = graph.nodes.filter(({ stores }) => stores.some(({ windows }) => windows !== undefined));
  const before = graph.nodesBefore([...joins.flatMap(({ left, right }) => [left, right]), ...windowed], 'topics');
  return [...graph.runningTotals].filter((node) => before.has(node));
}
