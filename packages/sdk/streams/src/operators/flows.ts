/** Operators without state, and the topics between stages. */
import { anyValue, anyValueOfTopic, type Codec } from '../encoding/codec.ts';
import {
  checkedName,
  type Flow,
  type Graph,
  type Node,
  type Receiver,
  type StoreSpec,
  type TaskContext,
  type TopicRef,
} from '../graph/graph.ts';
import { graceMsDefault } from '../limits.ts';
import { copyOf } from '../state/store.ts';

/** The flow behind one more operator. */
export function through(flow: Flow, label: string, create: Node['create'], changes: Partial<Flow> = {}): Flow {
  const { graph, key, value, isPartitioned } = flow;
  return { graph, key, value, isPartitioned, ...changes, node: graph.add(label, [flow.node], create) };
}

/** A flow of the records that the operator at `node` hands to `task.receiverOf(side.node)`. */
export function sideOf(flow: Flow, node: Node, label: string): Flow {
  const side = flow.graph.add(label, []);
  node.sides.push(side);
  return { ...flow, node: side };
}

export function sink(flow: Flow, topic: TopicRef, key: Codec, value: Codec): void {
  const { node } = through(flow, 'sink', (task) => {
    // If a function behind the count throws, its dead-letter record is a copy of the record in this topic.
    const omitsValues = topic.isOnlyCounted === true && !task.writesDeadLetters;
    const write = task.writerTo(topic, key, omitsValues ? placeholders : value);
    const dropsNullKeys = topic.dropsNullKeys === true;
    return (recordKey, recordValue, timestamp) => {
      if (recordKey === null && dropsNullKeys) task.drop(topic.name, 'key');
      else write(recordKey, recordValue, timestamp);
    };
  });
  node.sink = topic;
  node.handling = 'keeps';
  flow.graph.encoders.add(key).add(value);
}

/** The source of an internal topic. */
export function internalSource(graph: Graph, topic: TopicRef, key: Codec, value: Codec = anyValueOfTopic()): Node {
  checkedName('a repartition topic', topic.name);
  graph.encoders.add(key).add(value);
  return graph.addSource({ topic, key, value, timestamp: undefined });
}

/** Sends the records through an internal topic to the partitions of their keys. */
export function repartition(flow: Flow, wanted: Omit<TopicRef, 'isInternal'>, key: Codec = flow.key): Flow {
  const topic = { isInternal: true, ...wanted };
  sink(flow, topic, key, anyValue);
  return { ...flow, node: internalSource(flow.graph, topic, key), key, isPartitioned: true };
}

/** For operators that need all records of a key, and have no use for those without one. */
export function byKey(flow: Flow, name: string, needsValues = true): Flow {
  if (flow.isPartitioned) return flow;
  return repartition(flow, { name, dropsNullKeys: true, isOnlyCounted: !needsValues });
}

const placeholder = anyValue.encode(1);

/** A count only needs to know whether a record has a value. The placeholder is an ordinary value, which every version can read. */
const placeholders: Codec = { ...anyValue, encode: () => placeholder };

/** For an operator whose store keeps its results: functions of the user get copies, because they may change them. */
export function lending(node: Node, codec: Codec, forward: Receiver): Receiver {
  if (node.children.every(isHarmless)) return forward;
  return (key, value, timestamp, old) => forward(key, copyOf(codec, value), timestamp, old);
}

function isHarmless({ handling, children }: Node): boolean {
  return handling === 'keeps' || (handling === 'passes' && children.every(isHarmless));
}

/** The `LatenessOptions`, checked. */
export interface Lateness {
  readonly graceMs: number | undefined;
  readonly idleTimeoutMs: number | undefined;
  readonly late: ((late: Flow) => void) | undefined;
}

/** The fields of a store whose shape depends on its grace. */
export function withGrace(
  given: number | undefined,
  shapeOf: (graceMs: number) => string,
): Pick<StoreSpec, 'shape' | 'graceMs' | 'shapeWithoutGrace'> {
  const graceMs = given ?? graceMsDefault;
  return { graceMs, shape: shapeOf(graceMs), shapeWithoutGrace: given === undefined ? shapeOf(0) : undefined };
}

/** Offers late records to a side flow. Call it before `create` runs. */
export class LateRecords {
  #side: Node | undefined;

  connect(flow: Flow, node: Node, listener: ((late: Flow) => void) | undefined): void {
    if (listener === undefined) return;
    const side = sideOf(flow, node, 'late');
    this.#side = side.node;
    listener(side);
  }

  receiverIn(task: Parameters<Node['create']>[0], spec: StoreSpec): Receiver {
    const side = this.#side && task.receiverOf(this.#side);
    return (key, value, timestamp) => {
      task.late(spec, timestamp);
      side?.(key, value, timestamp);
    };
  }
}

/** For a result that a postponed step passes on: it keeps its headers, and fails alone if time has made it due. */
export function resumable(task: TaskContext, receiver: Receiver): Receiver {
  const { headers, record } = task;
  const receive: Receiver = (key, value, timestamp) => task.withHeaders(headers, () => receiver(key, value, timestamp));
  return record === undefined ? (key, value, timestamp) => task.emitDue(receive, key, value, timestamp) : receive;
}

/** Users' functions may return undefined. A promise would be stored or sent as an empty object. */
export function resultOf(result: unknown): unknown {
  if (result instanceof Promise) {
    result.catch(() => undefined);
    throw new TypeError('a function has returned a promise; only that of mapAsync may be asynchronous');
  }
  return result ?? null;
}
