/** The graph of operators that the DSL builds, and what an operator can ask of its task. */
import { millisecondsOf, shown } from '@ottla/client-core';
import type { Codec, Header } from '../encoding/codec.ts';
import { InternalKeys } from '../encoding/keys.ts';
import { invalidTopology } from '../errors.ts';
import type { StorePartition } from '../state/storage.ts';
import type { Store } from '../state/store.ts';

/** Takes a record. For a change of a table, `old` is the previous value, if an operator has asked for it. */
export type Receiver = (key: unknown, value: unknown, timestamp: number, old?: unknown) => void;

export interface Node {
  readonly label: string;
  /** Makes the operator for one task. `forward` reaches all children. */
  readonly create: (task: TaskContext, forward: Receiver) => Receiver;
  readonly children: Node[];
  /** Nodes that get only some records, through `receiverOf`. */
  readonly sides: Node[];
  /** Nodes whose state it reads, so that they must run in the same task. */
  readonly reads: Node[];
  readonly stores: StoreSpec[];
  /** The topic to which it writes. */
  sink?: TopicRef;
  /** `passes`: only its children see a value. `keeps`: no function of the user sees the object that it gets. */
  handling?: 'passes' | 'keeps';
  /** Whether its results come after later records. */
  isAsync?: boolean;
  /** Whether it holds changes back until the commit, to pass on only the last one of each key. */
  isCoalescing?: boolean;
  /** Whether its records make rows of another table expire. */
  expiresRows?: boolean;
}

/** The name of an internal topic depends on the application. */
export interface TopicRef {
  readonly name: string;
  readonly isInternal: boolean;
  /** The wanted number, for an internal topic. */
  readonly partitions?: number | undefined;
  readonly dropsNullKeys?: boolean;
  /** Whether it only delays records for a join. The stages that write and read it get their number of tasks as if they were one. */
  readonly isDetour?: boolean;
  /** Whether its reader only needs to know if a record has a value, as a count does. */
  readonly isOnlyCounted?: boolean;
  /** Whether its writers choose the partition, regardless of the key. */
  readonly isAddressed?: boolean;
  /** Whether it stands for the output topics that a function chooses. */
  readonly isComputed?: boolean;
  /** Set if a pattern has chosen this input topic, or if it stands for the topics that will match. */
  readonly pattern?: RegExp;
}

export interface Source {
  readonly topic: TopicRef;
  readonly node: Node;
  readonly key: Codec;
  readonly value: Codec;
  /** Set for a pattern. A serde gets the name of its topic. */
  readonly codecsOf?: (topic: string) => { readonly key: Codec; readonly value: Codec };
  readonly timestamp: ((value: unknown, record: { key: unknown; timestamp: number }) => unknown) | undefined;
}

export interface StoreSpec {
  readonly name: string;
  /** Everything that gives the entries their meaning. State with another shape cannot be used. */
  readonly shape: string;
  readonly key: Codec;
  readonly value: Codec;
  /** How queries find windows: by their fixed size, or in a timeline. */
  readonly windows?: {
    readonly kind: 'fixed' | 'sliding' | 'session';
    readonly sizeMs: number;
    readonly timeZone?: string;
    readonly endOf?: (start: number) => number;
  };
  /** Set if its operator acts on event time. `delays`: it emits results that are older than its time. */
  readonly time?: 'follows' | 'delays' | undefined;
  /** With `delays`: the event time for which its operator holds a result back, apart from the default grace. */
  readonly holdMs?: number;
  /** Set if its operator has the default `graceMs`: its shape with a grace of 0. See `Plan.withoutGrace`. */
  readonly shapeWithoutGrace?: string | undefined;
  /** The options of its operator. A task gets the effective grace from `graceOf`. */
  readonly graceMs?: number;
  readonly idleTimeoutMs?: number | undefined;
  /** Of a store for processors. */
  readonly ttlMs?: number | undefined;
  /** The topic of a global table, and the codec of its values there. Such a store has no changelog. */
  readonly global?: { readonly topic: string; readonly value: Codec };
}

/** A call of `mapAsync`. */
export interface AsyncCall {
  readonly node: Node;
  readonly concurrency: number;
  /** Calls with the same ordering key run one after another. */
  readonly orderingKey: string | undefined;
  readonly start: () => unknown;
  readonly finish: (result: unknown) => void;
}

/** How an operator takes part in event time. */
export interface Timing {
  /** The time of its stores may have advanced without a record. */
  readonly catchUp?: () => void;
  /** Passes on what it has held back for the commit. */
  readonly flush?: () => void;
  /** The earliest time of its further results, if its input has reached this time. */
  readonly resultsFrom?: (timeMs: number, isIdle: boolean) => number;
  /** Whether it will emit results even if no record comes. */
  readonly isBusy?: () => boolean;
  /** Whether records are on their way through it. */
  readonly hasCalls?: () => boolean;
}

export interface TaskContext {
  readonly partition: number;
  /** The tasks of its stage. */
  readonly partitionCount: number;
  /** The current input record. Undefined if time has caused the current result. */
  readonly record: { readonly topic: string; readonly offset: number } | undefined;
  /** Those of that record, unless `withHeaders` has replaced them. */
  readonly headers: readonly Header[];
  readonly wallMs: number;
  /** A later time is too far ahead of the clock to advance event time. */
  readonly horizonMs: number;
  /** The steps that take back the current record, if failed records are skipped. */
  readonly undo: (() => void)[] | undefined;
  readonly writesDeadLetters: boolean;
  /** The earliest time of a stored record that has yet to reach an ordered input of the task. */
  readonly pendingMs: number;
  /** The earliest time of a result that an operator holds back, such as a final window, and that will then join a table. */
  readonly heldMs: number;
  /** Counts and logs a record that lacks the key or value that an operator needs. */
  drop(operator: string, part: 'key' | 'value'): void;
  /** Counts a record for which a join with a table has no row. */
  unmatched(join: string, isDropped: boolean): void;
  /** Counts and logs a record whose windows have closed. */
  late(spec: StoreSpec, timestamp: number): void;
  /** Logs an event once for each `in`. */
  warnOnce(event: string, fields: Readonly<Record<'in' | 'reason' | 'remedy', string>>): void;
  graceOf(spec: StoreSpec): number;
  /** As in `OrderPlan`. */
  runsAhead(node: Node, other: Node): boolean;
  /** A key of a topic in `Graph.sampled`. Undefined while that topic is empty. */
  sampleOf(source: Source): unknown;
  store(spec: StoreSpec): Store;
  globalStorePartition(spec: StoreSpec): StorePartition;
  receiverOf(node: Node): Receiver;
  /** A function that writes records to the topic. */
  writerTo(
    topic: TopicRef,
    key: Codec,
    value: Codec,
  ): (key: unknown, value: unknown, timestamp: number, partition?: number) => void;
  /**
   * Passes on a result that time has made due. If it fails, it is the failed record. Otherwise each record that advances the time would
   * fail instead.
   */
  emitDue(receiver: Receiver, key: unknown, value: unknown, timestamp: number, old?: unknown): void;
  /** Has no effect if the store has no idle timeout. `close` must not advance the store beyond `limitMs`. */
  onIdle(spec: StoreSpec, close: (limitMs: number) => void): void;
  onTick(intervalMs: number, tick: (wallMs: number) => void): void;
  /** `fire` is called often, and runs the timers of this store that are due by a time of day. */
  onWallTime(timers: StoreSpec, fire: (wallMs: number) => void): void;
  /** Only while the operator is created. */
  onTime(timing: Timing): void;
  defer(call: AsyncCall): void;
  /** The results of `work` get these headers, also behind `mapAsync`. */
  withHeaders(headers: readonly Header[], work: () => void): void;
  /**
   * Only while the operator is created. The returned function makes `step` run once, when the current record has passed all other
   * branches. Steps run in the order of their operators, and those with `isLast` after them.
   */
  postponed(step: () => void, isLast?: boolean): () => void;
}

/** Records at a node. */
export interface Flow {
  readonly graph: Graph;
  readonly node: Node;
  readonly key: Codec;
  /** Undefined after the values were mapped. */
  readonly value: Codec | undefined;
  /** Whether each record is in the partition of its key. */
  readonly isPartitioned: boolean;
}

/** Two flows whose records meet by key. In a `lookup`, the left one is a stream that reads the current rows of the right one. */
export interface Join {
  readonly kind: 'lookup' | 'tables' | 'other';
  readonly name: string;
  readonly left: Node;
  readonly right: Node;
  /** The stores that a lookup reads. Undefined if it does not wait for its rows, because it sets a `graceMs` of 0. */
  readonly origins?: readonly StoreSpec[];
  /** Set for the lookups within a join by a foreign key. */
  readonly isForeign?: boolean;
}

/**
 * `records`: the nodes of the same stage whose records come here. `stage`: also the tables that they read. `topics`: the nodes whose
 * records come here, also through repartition topics. `all`: both.
 */
type Reach = 'records' | 'stage' | 'topics' | 'all';

export class Graph {
  /** Parents come before their children. */
  readonly nodes: Node[] = [];
  readonly sources: Source[] = [];
  /** The topics of `table()`, except those whose rows expire anyway. */
  readonly tableTopics: Set<string> = new Set();
  readonly stores: Map<string, StoreSpec> = new Map();
  /** Options that have nothing to act on. A topology has no logger, so the application that runs it logs them. */
  readonly ignoredOptions: { readonly option: string; readonly advice: string }[] = [];
  readonly joins: Join[] = [];
  /** For the store of each table: makes it keep the versions that the records on their way still need. See `OrderPlan.tablesAhead`. */
  readonly runAhead: Map<StoreSpec, (holdMs: number | undefined) => void> = new Map();
  /** For the response topic of each join by a foreign key: makes that join emit every change of its result, in the order of time. */
  readonly orderResponses: Map<TopicRef, () => void> = new Map();
  /**
   * For the same topics: sends the changes of the right table through the topic of the subscriptions, so that they do not overtake those.
   * That is needed if the right table runs ahead, as in a join of a table with itself. Returns whether anything has changed.
   */
  readonly delayResponses: Map<TopicRef, () => boolean> = new Map();
  /** For each store of windows that is joined: all stores of that join, including itself. They share their event time. */
  readonly joinedWindows: Map<StoreSpec, readonly StoreSpec[]> = new Map();
  /** The nodes whose results depend on the order in which the records of different partitions come. See `OrderPlan`. */
  readonly needsOrder: Set<Node> = new Set();
  /** The nodes that turn the changes of an aggregation into a stream. Its values and times depend on the order of the aggregated records. */
  readonly runningTotals: Set<Node> = new Set();
  /** The sides of the joins of two tables, by key or by a foreign key. */
  readonly joinedTables: Set<Node> = new Set();
  /** The codecs that write. */
  readonly encoders: Set<Codec> = new Set();
  /** The key codecs that a join compares with those of its other side. An instance removes one whose schema it cannot find. */
  readonly comparedKeys: Set<Codec> = new Set();
  /** The input topics with JSON keys that are joined with other keys. All those keys need the order of fields of a sample. */
  readonly sampled: Set<Source> = new Set();
  /** The codec of keys without a serde. */
  readonly keys: InternalKeys = new InternalKeys();
  hasAsyncCalls = false;

  add(label: string, parents: readonly Node[], create: Node['create'] = (_task, forward) => forward): Node {
    const node: Node = { label, create, children: [], sides: [], reads: [], stores: [] };
    for (const parent of parents) parent.children.push(node);
    this.nodes.push(node);
    return node;
  }

  addSource(source: Omit<Source, 'node'>): Node {
    const { name, isInternal } = source.topic;
    if (isInternal && this.sources.some(({ topic }) => topic.isInternal && topic.name === name))
      throw invalidTopology(`two operators need the internal topic ${name}; give one of them another name`);
    const node = this.add('source', []);
    this.sources.push({ node, ...source });
    return node;
  }

  addStore(spec: StoreSpec): StoreSpec {
    if (this.stores.has(spec.name))
      throw invalidTopology(`two stores have the name ${spec.name}; give one of them another name`);
    this.stores.set(spec.name, spec);
    this.encoders.add(spec.key);
    this.encoders.add(spec.value);
    return spec;
  }

  nodesOf(spec: StoreSpec): Node[] {
    return this.nodes.filter(({ stores }) => stores.includes(spec));
  }

  /** The nodes that write a repartition topic. Empty for an input topic. */
  writersOf({ topic }: Source): Node[] {
    return this.nodes.filter(({ sink }) => sink === topic);
  }

  /** The sources that lead to these nodes. */
  sourcesOf(nodes: readonly Node[], reach: Reach = 'records'): Source[] {
    const reached = this.nodesBefore(nodes, reach);
    return this.sources.filter(({ node }) => reached.has(node));
  }

  /** These nodes, and those that lead to them. */
  nodesBefore(nodes: readonly Node[], reach: Reach): Set<Node> {
    const reached = new Set(nodes);
    const sources = new Map(this.sources.map((source) => [source.node, source]));
    for (const node of reached) {
      const source = sources.get(node);
      const earlier = [
        ...this.nodes.filter(({ children, sides }) => children.includes(node) || sides.includes(node)),
        ...(reach === 'stage' || reach === 'all' ? node.reads : []),
        ...((reach === 'topics' || reach === 'all') && source !== undefined ? this.writersOf(source) : []),
      ];
      for (const one of earlier) reached.add(one);
    }
    return reached;
  }

  /** For each join, the topics that must have equal keys in equal partitions. */
  joinedSources(): Source[][] {
    const sourcesOf = (node: Node): Source[] =>
      this.sourcesOf([node], 'stage').filter(({ topic }) => topic.isAddressed !== true);
    return this.joins.flatMap(({ kind, left, right }) => {
      const sides = [sourcesOf(left), sourcesOf(right)];
      const sources = [...new Set(sides.flat())];
      // Two tables of one topic get each record in the same task, wherever it is.
      return sides.some(({ length }) => length === 0) || (kind === 'tables' && sources.length === 1) ? [] : [sources];
    });
  }

  /** Whether one input record can reach both nodes, directly or through a repartition topic for each. */
  haveOneCause(one: Node, other: Node): boolean {
    const causesOf = (node: Node): Source[] =>
      this.sourcesOf([node]).flatMap((source) => [source, ...this.sourcesOf(this.writersOf(source))]);
    const causes = causesOf(one);
    return causesOf(other).some((source) => causes.includes(source));
  }
}

/** Returns a name that can be part of the name of a topic. */
export function checkedName(what: string, name: unknown): string {
  if (typeof name === 'string' && /^[\w.-]{1,200}$/.test(name)) return name;
  throw invalidTopology(
    `the name of ${what} is ${shown(name)}; it must have 1 to 200 letters, digits, dots, hyphens or underscores`,
  );
}

/** Returns a duration or count, or throws. */
export function checkedNumber(name: string, value: unknown, least: number): number {
  const isDuration = name.endsWith('Ms');
  const amount = isDuration ? millisecondsOf(value) : value;
  if (typeof amount === 'number' && Number.isSafeInteger(amount) && amount >= least) return amount;
  const given = typeof value === 'number' ? value : shown(value);
  throw invalidTopology(
    `${name} is ${given}; it must be an integer from ${least} on${isDuration ? ", or text such as '30s'" : ''}`,
  );
}
