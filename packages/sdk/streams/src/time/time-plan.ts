/** Which inputs decide the event time of which operators. */
import type { Graph, Node, Source, StoreSpec, TopicRef } from '../graph/graph.ts';
import type { Plan, Stage } from '../graph/plan.ts';
import { OrderPlan } from '../order/order-plan.ts';

/** An input whose time must not be left far behind. `isLocal`: only its partition in the same task. */
interface Peer {
  readonly source: Source;
  readonly isLocal: boolean;
}

export class TimePlan {
  readonly plan: Plan;
  readonly taskCounts: readonly number[];
  /** The sources before an operator that gets the records of several partitions. Their tasks commit their times. */
  readonly tracked: ReadonlySet<Source>;
  /** The input topics before an operator with an idle timeout. Their tasks commit their times too. */
  readonly watched: ReadonlySet<Source>;
  readonly order: OrderPlan;
  /** The sources whose commits the tasks need: those that are tracked or ordered. */
  readonly observed: ReadonlySet<Source>;
  readonly #graph: Graph;
  readonly #parents = new Map<Node, Node[]>();
  readonly #peers = new Map<Source, Peer[]>();

  constructor(plan: Plan, taskCounts: readonly number[]) {
    const { graph } = plan;
    this.plan = plan;
    this.taskCounts = taskCounts;
    this.#graph = graph;
    for (const node of graph.nodes)
      for (const child of [...node.children, ...node.sides]) this.#parents.set(child, [...this.parentsOf(child), node]);
    const tracked = new Set<Source>();
    for (const spec of graph.stores.values()) {
      const sources = spec.time === undefined ? [] : this.#sourcesIn(this.#before(this.timeNodesOf(spec), true));
      if (sources.length < 2) continue;
      const external = sources.filter(({ topic }) => !topic.isInternal);
      const peers = external.map((source) => ({ source, isLocal: external.length === sources.length }));
      for (const source of sources) tracked.add(source);
      for (const source of external) this.#peers.set(source, [...this.peersOf(source), ...peers]);
    }
    for (const source of tracked) if (source.topic.isInternal) this.#peers.set(source, [{ source, isLocal: false }]);
    this.tracked = tracked;
    this.order = new OrderPlan(plan);
    this.observed = new Set([...tracked, ...this.order.sources]);
    const withTimeouts = [...graph.stores.values()].filter(({ idleTimeoutMs }) => idleTimeoutMs !== undefined);
    this.watched = new Set(withTimeouts.flatMap((spec) => this.inputsOf(spec)));
  }

  /** Whether the passing of event time alone can emit results or remove rows. */
  get hasDueResults(): boolean {
    const isDue = ({ time, shape }: StoreSpec): boolean =>
      time === 'delays' || (time === 'follows' && /expiry|timers/.test(shape));
    return this.tracked.size > 0 && [...this.#graph.stores.values()].some(isDue);
  }

  /** The input topics whose records reach a store, also through repartition topics. */
  inputsOf(spec: StoreSpec): Source[] {
    return this.#sourcesIn(this.#before(this.timeNodesOf(spec), true)).filter(({ topic }) => !topic.isInternal);
  }

  commitsTimeOf(source: Source): boolean {
    return this.tracked.has(source) || this.watched.has(source);
  }

  /** Undefined if the store has none. Results of an earlier operator may be waiting for a partition to become idle. */
  idleTimeoutOf(spec: StoreSpec, partitionIdleMs: number): number | undefined {
    const timeoutMs = this.plan.idleTimeoutOf(spec);
    if (timeoutMs === undefined) return undefined;
    return timeoutMs + (this.isBehindDelay(spec) && Math.max(...this.taskCounts) > 1 ? partitionIdleMs : 0);
  }

  parentsOf(node: Node): readonly Node[] {
    return this.#parents.get(node) ?? [];
  }

  peersOf(source: Source): readonly Peer[] {
    return this.#peers.get(source) ?? [];
  }

  nodesOf(spec: StoreSpec): Node[] {
    return this.#graph.nodesOf(spec);
  }

  /** The nodes whose records decide the time of a store. */
  timeNodesOf(spec: StoreSpec): Node[] {
    return this.#sharingTimeWith(spec).flatMap((one) => this.nodesOf(one));
  }

  writersOf(topic: TopicRef): Node[] {
    return this.#graph.nodes.filter(({ sink }) => sink === topic);
  }

  stageOf(node: Node): Stage {
    return this.plan.stages.find(({ nodes }) => nodes.includes(node)) as Stage;
  }

  /** The sources of the same stages whose records reach these nodes. */
  sourcesOf(nodes: readonly Node[]): Source[] {
    return this.#sourcesIn(this.#before(nodes, false));
  }

  /** Whether a store gets the records of one input partition, in their order. Its own records then tell the time. */
  isInOrder(spec: StoreSpec): boolean {
    const before = this.#before(this.timeNodesOf(spec), true);
    const sources = this.#sourcesIn(before);
    const writers = sources.flatMap(({ topic }) => (topic.isInternal ? this.writersOf(topic) : []));
    const isChain =
      new Set(sources.map(({ node }) => this.stageOf(node))).size === sources.length &&
      writers.length === sources.length - 1;
    // Of two branches that meet again, one may wait for a call or for the commit.
    const hasFork = this.timeNodesOf(spec).length > 1 || before.some((node) => this.parentsOf(node).length > 1);
    const isUneven =
      hasFork &&
      before.some(({ isAsync, handling, sink }) => isAsync === true || (handling === 'keeps' && sink === undefined));
    return (
      isChain &&
      !isUneven &&
      !this.isBehindDelay(spec) &&
      writers.every((node) => this.taskCounts[this.stageOf(node).index] === 1)
    );
  }

  /** Whether another operator may hold back records for this store until its own time advances. */
  isBehindDelay(spec: StoreSpec): boolean {
    const before = this.#before(this.timeNodesOf(spec), true);
    return before.some(({ stores }) =>
      stores.some((other) => !this.#sharingTimeWith(spec).includes(other) && other.time === 'delays'),
    );
  }

  #sharingTimeWith(spec: StoreSpec): readonly StoreSpec[] {
    return this.#graph.joinedWindows.get(spec) ?? [spec];
  }

  #sourcesIn(nodes: readonly Node[]): Source[] {
    return this.#graph.sources.filter(({ node }) => nodes.includes(node));
  }

  /** These nodes, and all whose records reach them. */
  #before(nodes: readonly Node[], crossesTopics: boolean): Node[] {
    const reached = new Set(nodes);
    for (const node of reached) {
      const topic = crossesTopics ? this.#graph.sources.find((source) => source.node === node)?.topic : undefined;
      for (const parent of topic?.isInternal === true ? this.writersOf(topic) : this.parentsOf(node))
        reached.add(parent);
    }
    return [...reached];
  }
}
