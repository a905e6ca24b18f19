/** Cuts a graph into stages. A stage has the operators that are connected without a topic, and runs as one task for each partition. */
import { invalidTopology, StreamsError } from '../errors.ts';
import type { Graph, Node, Source, StoreSpec, TopicRef } from './graph.ts';

export interface Stage {
  readonly index: number;
  readonly nodes: readonly Node[];
  readonly sources: readonly Source[];
  readonly stores: readonly StoreSpec[];
  /** The sources whose records could overtake a call of `mapAsync` on the way to some state. They wait while there are calls. */
  readonly overtaking: readonly Source[];
  /** The last operators `mapAsync`, if a record has no effect until it has passed one of them. Otherwise empty. See `CallQueue`. */
  readonly finalCalls: readonly Node[];
}

/** A graph with the topics of one application. */
export class Plan {
  readonly graph: Graph;
  readonly applicationId: string;
  stages: readonly Stage[];
  readonly globals: readonly StoreSpec[];
  /**
   * The stores that set no `graceMs`, and have run with a grace of 0. They keep it, because the default would open their closed windows
   * again, which have lost their contents. An instance fills it from the manifest.
   */
  readonly withoutGrace: Set<StoreSpec> = new Set();
  /** The keys for `TaskContext.sampleOf`. The driver of the tasks finds one before it gives them a record that was written after it. */
  readonly samples: Map<Source, unknown> = new Map();

  constructor(graph: Graph, applicationId: string) {
    this.graph = graph;
    this.applicationId = applicationId;
    this.stages = stagesOf(graph);
    this.globals = [...graph.stores.values()].filter(({ global }) => global !== undefined);
    if (this.stages.length + this.globals.length === 0)
      throw invalidTopology('the topology reads no topic; call stream, table or globalTable first');
  }

  get hasPattern(): boolean {
    return this.graph.sources.some(({ topic }) => topic.pattern !== undefined);
  }

  /** Call it when the sources of the graph have changed. */
  cutStages(): void {
    this.stages = stagesOf(this.graph);
  }

  topicOf({ name, isInternal }: TopicRef): string {
    return isInternal ? `${this.applicationId}-${name}-repartition` : name;
  }

  /** Keeps the first key of a sampled topic that is valid JSON. */
  sample(topic: string, key: Uint8Array | null): void {
    const source = [...this.graph.sampled].find((one) => one.topic.name === topic);
    if (source === undefined || key === null || this.samples.has(source)) return;
    try {
      this.samples.set(source, source.key.decode(key));
    } catch {
      // The task of that record reports it.
    }
  }

  graceOf(spec: StoreSpec): number {
    return this.withoutGrace.has(spec) ? 0 : (spec.graceMs ?? 0);
  }

  changelogOf({ name }: StoreSpec): string {
    return `${this.applicationId}-${name}-changelog`;
  }

  /** The topics that the stages read. */
  inputs(kind: 'all' | 'internal' | 'external'): string[] {
    return this.graph.sources
      .filter(({ topic }) => kind === 'all' || topic.isInternal === (kind === 'internal'))
      .map(({ topic }) => this.topicOf(topic));
  }

  /** The topics of the user that the stages write, except those that a function chooses. */
  outputs(): string[] {
    return [
      ...new Set(
        this.graph.nodes.flatMap(({ sink }) =>
          sink?.isInternal === false && sink.isComputed !== true ? [sink.name] : [],
        ),
      ),
    ];
  }

  changelogs(): string[] {
    return this.stages.flatMap(({ stores }) => stores.map((spec) => this.changelogOf(spec)));
  }

  /** The internal topics to which records of these topics lead directly. */
  topicsAfter(topics: readonly string[]): string[] {
    const sources = this.graph.sources.filter(({ topic }) => topics.includes(this.topicOf(topic)));
    const reached = reachedFrom(
      sources.map(({ node }) => node),
      childrenOf,
    );
    return [...new Set(reached.flatMap(({ sink }) => (sink?.isInternal === true ? [this.topicOf(sink)] : [])))];
  }

  /** The idle timeout of a store begins after those before it, whose last results it must still get. */
  idleTimeoutOf(spec: StoreSpec): number | undefined {
    if (spec.idleTimeoutMs === undefined) return undefined;
    const { nodes, sources } = this.graph;
    const nextOf = (node: Node): Node[] => [
      ...childrenOf(node),
      ...sources.filter(({ topic }) => topic === node.sink).map((source) => source.node),
    ];
    const earlier = nodes
      .filter((node) => !node.stores.includes(spec) && node.stores.length > 0)
      .filter((node) => reachedFrom([node], nextOf).some(({ stores }) => stores.includes(spec)))
      .flatMap(({ stores }) => stores);
    return [...new Set(earlier)].reduce((sum, { idleTimeoutMs = 0 }) => sum + idleTimeoutMs, spec.idleTimeoutMs);
  }

  /** The number of tasks of each stage. Throws if topics that share state have different numbers of partitions. */
  taskCounts(partitionsOf: (topic: string) => number): number[] {
    // The topics of a pattern come and go, so repartition topics keep the number with which they were created.
    const keptOf = (topic: TopicRef): number | undefined =>
      (this.hasPattern && partitionsOf(this.topicOf(topic))) || undefined;
    const counts = this.stages.map((stage) => {
      const fixed = stage.sources.flatMap(({ topic }) => {
        const count = topic.isInternal ? (topic.partitions ?? keptOf(topic)) : partitionsOf(topic.name);
        return count === undefined ? [] : [{ topic: this.topicOf(topic), count }];
      });
      if (stage.stores.length > 0 && new Set(fixed.map(({ count }) => count)).size > 1)
        throw new StreamsError(
          'incompatibleTopology',
          `topics that are joined or aggregated together need equally many partitions, but ${fixed.map(({ topic, count }) => `${topic} has ${count}`).join(' and ')}; call repartition on one of the streams`,
        );
      return Math.max(0, ...fixed.map(({ count }) => count));
    });
    const groups = this.stages.map((stage) =>
      reachedFrom([stage], (one) => this.stages.filter((other) => hasDetour(one, other) || hasDetour(other, one))),
    );
    const highest = (stages: readonly Stage[]): number => Math.max(0, ...stages.map(({ index }) => counts[index] ?? 0));
    for (const [index, group] of groups.entries()) counts[index] ||= highest(group);
    // Stages are in the order of their first nodes, and a stage without a fixed number has a writer before it.
    for (const group of groups) {
      const writers = this.stages.filter((writer) => group.some((reader) => topicsBetween(writer, reader).length > 0));
      const count = Math.max(1, highest(writers));
      for (const { index } of group) counts[index] ||= count;
    }
    return counts;
  }

  /** The partitions of a repartition topic; undefined for another topic. */
  internalPartitions(name: string, taskCounts: readonly number[]): number | undefined {
    for (const { index, sources } of this.stages)
      for (const { topic } of sources)
        if (topic.isInternal && this.topicOf(topic) === name) return topic.partitions ?? taskCounts[index];
    return undefined;
  }
}

function topicsBetween(writer: Stage, reader: Stage): TopicRef[] {
  return reader.sources.map(({ topic }) => topic).filter((topic) => writer.nodes.some(({ sink }) => sink === topic));
}

function hasDetour(writer: Stage, reader: Stage): boolean {
  return topicsBetween(writer, reader).some(({ isDetour }) => isDetour === true);
}

function stagesOf({ nodes, sources }: Graph): Stage[] {
  const neighbours = new Map<Node | StoreSpec, (Node | StoreSpec)[]>();
  const connect = (one: Node | StoreSpec, other: Node | StoreSpec): void => {
    neighbours.getOrInsert(one, []).push(other);
  };
  for (const node of nodes)
    for (const other of [...node.children, ...node.sides, ...node.reads, ...node.stores]) {
      connect(node, other);
      connect(other, node);
    }
  const stages: Stage[] = [];
  for (const first of nodes) {
    if (stages.some((stage) => stage.nodes.includes(first))) continue;
    const reached = new Set<Node | StoreSpec>([first]);
    for (const one of reached) for (const other of neighbours.get(one) ?? []) reached.add(other);
    const own = nodes.filter((node) => reached.has(node));
    const ownSources = sources.filter(({ node }) => reached.has(node));
    stages.push({
      index: stages.length,
      nodes: own,
      sources: ownSources,
      overtaking: overtakingOf(own, ownSources),
      finalCalls: finalCallsOf(own, ownSources),
      stores: [...new Set(own.flatMap(({ stores }) => stores))],
    });
  }
  return stages;
}

function overtakingOf(nodes: readonly Node[], sources: readonly Source[]): Source[] {
  const delayed = reachedFrom(
    nodes.filter(({ isAsync }) => isAsync === true),
    childrenOf,
  );
  const isAffected = (node: Node): boolean =>
    delayed.some(
      (one) =>
        one.reads.includes(node) ||
        node.reads.includes(one) ||
        (node.expiresRows === true && one.reads.length > 0) ||
        one.stores.some((spec) => node.stores.includes(spec)) ||
        (one.sink === node.sink && one.sink?.isInternal === true),
    );
  const meetings = nodes.map((node) => [
    node,
    ...node.reads,
    ...nodes.filter((other) => other !== node && other.sink === node.sink && node.sink?.isInternal === true),
  ]);
  const hasFewerCalls = meetings.filter(({ length }) => length > 1).flatMap((all) => withFewerCalls(all, sources));
  return sources.filter(
    (source) => hasFewerCalls.includes(source) || reachedFrom([source.node], atOnce).some(isAffected),
  );
}

/** A second call of a record joins the end of the queue. A later row that needs only one call would reach the join before it. */
function withFewerCalls(meeting: readonly Node[], sources: readonly Source[]): Source[] {
  const countsOf = ({ node }: Source): number[] => {
    const counts: number[] = [];
    for (let first = [node], count = 0; first.length > 0; count += 1) {
      const level = reachedFrom(first, atOnce);
      if (level.some((one) => meeting.includes(one))) counts.push(count);
      first = level.filter(({ isAsync }) => isAsync === true).flatMap(childrenOf);
    }
    return counts;
  };
  const most = Math.max(...sources.flatMap(countsOf));
  return sources.filter((source) => countsOf(source).some((count) => count < most));
}

/**
 * Follows the records from one level of calls to the next. With an effect before the last level, such as a second branch that writes at
 * once, a later record would have effects before an earlier one. Event time passes a `mapAsync` only while it has no calls, so a stage
 * with windows or timers must finish its calls too.
 */
function finalCallsOf(nodes: readonly Node[], sources: readonly Source[]): Node[] {
  if (nodes.some(({ stores }) => stores.some(({ time }) => time !== undefined))) return [];
  const hasEffect = ({ stores, reads, sink }: Node): boolean => stores.length + reads.length > 0 || sink !== undefined;
  let calls: Node[] = [];
  for (let first = sources.map(({ node }) => node); ; first = calls.flatMap(childrenOf)) {
    const level = reachedFrom(first, atOnce);
    if (!level.some(({ isAsync }) => isAsync === true)) return calls;
    if (level.some(hasEffect)) return [];
    calls = level.filter(({ isAsync }) => isAsync === true);
  }
}

/** The nodes that get a record from this one without a call in between. */
function atOnce(node: Node): Node[] {
  return node.isAsync === true ? [] : childrenOf(node);
}

/** These nodes, and all behind them. */
export function reachedFrom<Item>(nodes: readonly Item[], nextOf: (node: Item) => readonly Item[]): Item[] {
  const reached = new Set(nodes);
  for (const node of reached) for (const next of nextOf(node)) reached.add(next);
  return [...reached];
}

function childrenOf({ children, sides }: Node): Node[] {
  return [...children, ...sides];
}
