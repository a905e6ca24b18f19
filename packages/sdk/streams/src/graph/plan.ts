/** Cuts a graph into stages. A stage has the operators that are connected without a topic, and runs as one task for each partition. */
import { invalidTopology, StreamsError } from '../errors.ts';
import type { Graph, Node, Source, StoreSpec, TopicRef } from './graph.ts';

export interface Stage {
  readonly index: number;
  readonly nodes: readonly Node[];
  readonly sources: readonly Source[];
  readonly stores: readonly StoreSpec[];
}

/** A graph with the topics of one application. */
export class Plan {
  readonly graph: Graph;
  readonly applicationId: string;
  readonly stages: readonly Stage[];
  readonly globals: readonly StoreSpec[];

  constructor(graph: Graph, applicationId: string) {
    this.graph = graph;
    this.applicationId = applicationId;
    this.stages = stagesOf(graph);
    this.globals = [...graph.stores.values()].filter(({ global }) => global !== undefined);
    if (this.stages.length + this.globals.length === 0)
      throw invalidTopology('the topology reads no topic; call stream, table or globalTable first');
  }

  topicOf({ name, isInternal }: TopicRef): string {
    return isInternal ? `${this.applicationId}-${name}-repartition` : name;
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

  /** The internal topics to which records of these topics lead directly. */
  topicsAfter(topics: readonly string[]): string[] {
    const sources = this.graph.sources.filter(({ topic }) => topics.includes(this.topicOf(topic)));
    const reached = new Set(sources.map(({ node }) => node));
    for (const { children, sides } of reached) for (const next of [...children, ...sides]) reached.add(next);
    return [...new Set([...reached].flatMap(({ sink }) => (sink?.isInternal === true ? [this.topicOf(sink)] : [])))];
  }

  /** The number of tasks of each stage. Throws if topics that share state have different numbers of partitions. */
  taskCounts(partitionsOf: (topic: string) => number): number[] {
    const counts = this.stages.map((stage) => {
      const fixed = stage.sources.flatMap(({ topic }) => {
        const count = topic.isInternal ? topic.partitions : partitionsOf(topic.name);
        return count === undefined ? [] : [{ topic: this.topicOf(topic), count }];
      });
      if (stage.stores.length > 0 && new Set(fixed.map(({ count }) => count)).size > 1)
        throw new StreamsError(
          'incompatibleTopology',
          `topics that are joined or aggregated together need equally many partitions, but ${fixed.map(({ topic, count }) => `${topic} has ${count}`).join(' and ')}; call repartition on one of the streams`,
        );
      return Math.max(0, ...fixed.map(({ count }) => count));
    });
    // Stages are in the order of their first nodes, and a stage without a fixed number has a writer before it.
    for (const { index, sources } of this.stages) {
      const writes = ({ nodes }: Stage): boolean =>
        nodes.some(({ sink }) => sources.some(({ topic }) => topic === sink));
      counts[index] ||= Math.max(1, ...this.stages.filter(writes).map((writer) => counts[writer.index] ?? 0));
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

function stagesOf({ nodes, sources }: Graph): Stage[] {
  const neighbours = new Map<Node | StoreSpec, (Node | StoreSpec)[]>();
  const connect = (one: Node | StoreSpec, other: Node | StoreSpec): void => {
    neighbours.set(one, [...(neighbours.get(one) ?? []), other]);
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
    stages.push({
      index: stages.length,
      nodes: own,
      sources: sources.filter(({ node }) => reached.has(node)),
      stores: [...new Set(own.flatMap(({ stores }) => stores))],
    });
  }
  return stages;
}
