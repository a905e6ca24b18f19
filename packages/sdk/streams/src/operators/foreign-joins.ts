/** The join of two tables by a foreign key. */
import { anyValue, type Codec } from '../encoding/codec.ts';
import { inOrderOf } from '../encoding/field-order.ts';
import { entriesEnd, entryId, packedKeyOf, sizedId, sizedKeyAt } from '../encoding/ids.ts';
import { shownKey } from '../encoding/shown-key.ts';
import { invalidTopology } from '../errors.ts';
import type { Flow, Receiver, Source, TaskContext, TopicRef } from '../graph/graph.ts';
import type { Store, Timed } from '../state/store.ts';
import { internalSource, resultOf, through } from './flows.ts';
import { hasRows, rowMissCheck, sampledSourceOf } from './key-checks.ts';
import type { Joiner } from './stream-joins.ts';
import { type Changes, orderRowsOf, resultTime, type Storing, storedTable } from './tables.ts';

export interface ForeignJoining {
  readonly kind: 'inner' | 'left';
  readonly join: Joiner;
  readonly foreignKey: (value: unknown, key: unknown) => unknown;
  readonly storing: Storing;
}

/**
 * The packed key of a left row, and its partition. Without a partition, the subscription ends. With `isLast`, it ends too, and the left
 * row gets a response without a foreign key.
 */
type Subscription = readonly [packedKey: string, partition?: number, isLast?: true];

/** Instead of a subscription: the right row has changed. */
const rowChanged = true;

interface Exchange {
  readonly name: string;
  readonly requests: TopicRef;
  readonly responses: TopicRef;
  readonly sampled: Source | undefined;
  /** See `Graph.orderResponses`. */
  isOrdered: boolean;
  /** See `Graph.delayResponses`. */
  isDelayed: boolean;
}

/** The packed foreign key and its row. */
type Response = readonly [packedForeignKey: string | null, row: unknown];

/**
 * A left row subscribes to its foreign key, in the partition of that key. That partition responds with the right row, now and after each
 * change. A response counts only if the left row still has this foreign key. The responses for one foreign key keep their order, so the
 * last one is current.
 *
 * That is enough for the final rows, but a backlog skips the results in between. A stream that joins the result needs those too. The join
 * is then *ordered*: every change of a left row comes back as a response, and each response meets the left row of its own time.
 */
export function joinByForeignKey(left: Changes, right: Changes, joining: ForeignJoining): Changes {
  if ([...left.origins, ...right.origins].some(({ windows }) => windows !== undefined))
    throw invalidTopology(
      'a join by a foreign key cannot use a table of windows; call toStream and toTable on it first',
    );
  const { kind, join, storing } = joining;
  const { graph } = left;
  const requests: TopicRef = { name: `${storing.name}-subscriptions`, isInternal: true };
  const responses: TopicRef = { name: `${storing.name}-responses`, isInternal: true, isAddressed: true };
  const sampled = sampledSourceOf(right);
  const exchange: Exchange = { name: storing.name, requests, responses, sampled, isOrdered: false, isDelayed: false };
  const foreignKeyOf = (task: TaskContext, key: unknown, value: unknown): unknown => {
    const given = value === null || value === undefined ? null : resultOf(joining.foreignKey(value, key));
    return sampled === undefined ? given : inOrderOf(task.sampleOf(sampled), given);
  };
  const packed = (foreignKey: unknown): string | null => (foreignKey === null ? null : right.key.pack(foreignKey));
  left.needOld();
  for (const side of [left, right]) orderRowsOf(side);
  const subscribing = through(left, `${storing.name}: subscribe`, (task, forward) => {
    const write = task.writerTo(requests, right.key, anyValue);
    return (key, value, timestamp, old) => {
      const [next, previous] = [foreignKeyOf(task, key, value), foreignKeyOf(task, key, old)];
      const packedKey = left.key.pack(key);
      if (next === null && exchange.isOrdered) {
        // Without any foreign key, no partition is responsible for the row, and an inner join has no result to remove.
        const last: Subscription = [packedKey, task.partition, true];
        if (previous !== null || kind === 'left') write(previous, last, timestamp, previous === null ? 0 : undefined);
        return;
      }
      if (previous !== null && packed(previous) !== packed(next)) write(previous, [packedKey], timestamp);
      if (next === null) forward(key, [null, null] satisfies Response, timestamp);
      else write(next, [packedKey, task.partition] satisfies Subscription, timestamp);
    };
  });
  subscribing.node.sink = requests;
  respond(left, right, exchange);
  const responded = internalSource(graph, responses, left.key);
  const arriving = graph.add('merge', [subscribing.node, responded]);
  const flow: Flow = { ...subscribing, node: arriving };
  const result = storedTable(flow, `${kind} join by a foreign key`, storing, ({ task, rows, forward }) => {
    const read = readerOf(task, left, exchange.isOrdered ? rows.store : undefined);
    return (key, response, timestamp) => {
      const [foreignKey, row] = response as Response;
      const value = read(key, timestamp)?.value ?? null;
      if (packed(foreignKeyOf(task, key, value)) !== foreignKey) return;
      const joined = value === null || (row === null && kind === 'inner') ? null : resultOf(join(value, row, key));
      const id = rows.idOf(key);
      const old = rows.store.get(id)?.value ?? null;
      if (joined === null && old === null) return;
      rows.set(id, joined, timestamp, false);
      forward(key, joined, timestamp, old);
    };
  });
  graph.orderResponses.set(responses, () => {
    if (exchange.isOrdered) return;
    exchange.isOrdered = true;
    subscribing.node.children.length = 0;
    result.node.reads.push(left.node);
    const { name } = storing;
    graph.joins.push({
      kind: 'lookup',
      name,
      left: responded,
      right: left.node,
      origins: left.origins,
      isForeign: true,
    });
  });
  return result;
}

/** The side of the right table. */
function respond(left: Changes, right: Changes, exchange: Exchange): void {
  const { requests, responses, name, sampled } = exchange;
  const { graph } = right;
  const spec = graph.addStore({ name: requests.name, shape: 'subscriptions', key: right.key, value: anyValue });
  const prefixOf = (packedForeignKey: string): string => entryId(sizedId(packedForeignKey));
  const notifierIn = (task: TaskContext): Receiver => {
    const store = task.store(spec);
    const write = task.writerTo(responses, left.key, anyValue);
    return (foreignKey, row, timestamp) => {
      const response: Response = [right.key.pack(foreignKey), row];
      const prefix = prefixOf(response[0] ?? '');
      for (const entry of store.scan(`${prefix}\0`, `${prefix}\x01`)) {
        // A change that is out of order must not meet a left row from before the subscription.
        const time = exchange.isOrdered ? resultTime(task, entry, timestamp) : timestamp;
        write(left.key.unpack(entry.id.slice(prefix.length + 1)), response, time, entry.value as number);
      }
    };
  };
  const subscriptions = internalSource(graph, requests, right.key);
  const subscribed = graph.add('respond to a subscription', [subscriptions], (task) => {
    const checkMiss = rowMissCheck(task, right, name);
    const expire = right.expirerIn?.(task, subscriptions);
    const [store, notify] = [task.store(spec), notifierIn(task)];
    const read = readerOf(task, right, exchange.isDelayed ? store : undefined);
    const write = task.writerTo(responses, left.key, anyValue);
    const checkOrder = sampled && fieldOrderCheck(task, sampled, name);
    const early: EarlyCheck[] = [];
    if (sampled && checkOrder) early.push({ isDue: () => task.sampleOf(sampled) !== undefined, check: checkOrder });
    if (!hasRows(task, right)) early.push({ isDue: () => hasRows(task, right), check: checkMiss });
    checkEarlySubscriptions(task, store, right.key, early);
    return (foreignKey, request, timestamp) => {
      if (request === rowChanged) {
        notify(foreignKey, read(foreignKey, timestamp)?.value ?? null, timestamp);
        return;
      }
      const [packedKey, partition, isLast] = request as Subscription;
      if (isLast) write(left.key.unpack(packedKey), [null, null] satisfies Response, timestamp, partition);
      if (foreignKey === null) return;
      const packedForeignKey = right.key.pack(foreignKey);
      const id = `${prefixOf(packedForeignKey)}\0${packedKey}`;
      if (partition === undefined || isLast) {
        store.delete(id);
        return;
      }
      checkOrder?.(foreignKey);
      expire?.(foreignKey, timestamp);
      store.put(id, partition, timestamp);
      const row = read(foreignKey, timestamp);
      if (row === undefined) checkMiss(foreignKey);
      const response: Response = [packedForeignKey, row?.value ?? null];
      write(left.key.unpack(packedKey), response, resultTime(task, row, timestamp), partition);
    };
  });
  const changed = graph.add('respond to a change', [right.node], (task) => {
    if (!exchange.isDelayed) return notifierIn(task);
    const write = task.writerTo(requests, right.key, anyValue);
    return (foreignKey, _row, timestamp) => write(foreignKey, rowChanged, timestamp);
  });
  subscribed.expiresRows = right.expirerIn !== undefined;
  const sides = { name, left: subscriptions, right: right.node };
  graph.joins.push({ kind: 'other', ...sides });
  for (const node of [subscribed, changed]) {
    node.stores.push(spec);
    node.sink = responses;
  }
  graph.delayResponses.set(responses, () => {
    if (!exchange.isOrdered || exchange.isDelayed) return false;
    exchange.isDelayed = true;
    changed.sink = requests;
    subscribed.reads.push(right.node);
    graph.joins.push({ kind: 'lookup', ...sides, origins: right.origins, isForeign: true });
    return true;
  });
}

/**
 * Without `clock`, it reads the current row, and otherwise that of the latest time that this store has seen. With its own time, a record
 * that is out of order could bring back an old row for good.
 */
function readerOf(
  task: TaskContext,
  table: Changes,
  clock: Store | undefined,
): (key: unknown, timestamp: number) => Timed | undefined {
  const read = table.readerIn(task);
  return (key, timestamp) => {
    const current = read(key);
    if (clock?.observe(timestamp) !== true || (current?.timestamp ?? -1) > task.horizonMs) return current;
    return read(key, clock.recordTimeMs);
  };
}

/** A left row that has subscribed before the right table had a row may have another order of fields, and so wait in the wrong partition. */
function fieldOrderCheck(task: TaskContext, source: Source, name: string): (key: unknown) => void {
  return (key) => {
    const sample = task.sampleOf(source);
    if (inOrderOf(sample, key) === key) return;
    throw new TypeError(
      `${name} has used the foreign key ${shownKey(key)} before it knew that the keys of topic ${source.topic.name} have another order of fields, as in ${shownKey(sample)}. Reset the application; it then takes the order from that topic`,
    );
  };
}

interface EarlyCheck {
  /** Whether there is a key of the right table to compare with. */
  readonly isDue: () => boolean;
  readonly check: (foreignKey: unknown) => void;
}

/**
 * All left rows may subscribe while the right table is empty, so that no check of a subscription has a key to compare with. Each check
 * therefore runs once on the first stored subscription, as soon as it is due.
 */
function checkEarlySubscriptions(task: TaskContext, store: Store, key: Codec, checks: readonly EarlyCheck[]): void {
  if (checks.length === 0) return;
  const open = new Set(checks);
  task.onTime({
    catchUp: () => {
      for (const one of open) {
        if (!one.isDue()) continue;
        open.delete(one);
        const [first] = store.scan('', entriesEnd);
        if (first !== undefined) one.check(key.unpack(sizedKeyAt(packedKeyOf(first.id), 0)));
      }
    },
  });
}
