/** Joins of two tables: by their keys, and by a foreign key. */
import { anyValue, partitionsAlike } from '../encoding/codec.ts';
import { entryId, sizedId } from '../encoding/ids.ts';
import { invalidTopology } from '../errors.ts';
import type { Flow, Node, TopicRef } from '../graph/graph.ts';
import { internalSource, resultOf, through } from './flows.ts';
import type { Joiner, JoinKind } from './stream-joins.ts';
import { type Changes, resultTime, type Storing, storedTable } from './tables.ts';

/** Has no store: each change meets the current row of the other table. */
export function joinTables(left: Changes, right: Changes, kind: JoinKind, join: Joiner): Changes {
  if (!partitionsAlike(left.key, right.key))
    throw invalidTopology(
      `the tables ${namesOf(left)} and ${namesOf(right)} encode their keys differently, so equal keys are in different partitions; give both the same key serde`,
    );
  const isRow = (one: unknown, other: unknown): boolean =>
    kind === 'outer' ? one !== null || other !== null : one !== null && (other !== null || kind === 'left');
  const rowOf: Joiner = (one, other, key) => (isRow(one, other) ? resultOf(join(one, other, key)) : null);
  let sendsOld = false;
  const nodes = [left, right].map((own, index) => {
    const partner = index === 0 ? right : left;
    const pair: Joiner = index === 0 ? rowOf : (value, other, key) => rowOf(other, value, key);
    const standsAlone = kind === 'outer' || (kind === 'left' && index === 0);
    if (standsAlone) own.needOld();
    const { node } = through(own, `${kind} join of tables`, (task, forward) => {
      const read = partner.readerIn(task);
      return (key, value, timestamp, old = null) => {
        const row = read(key);
        if (row === undefined && (!standsAlone || (value === null && old === null))) return;
        const other = row?.value ?? null;
        const time = resultTime(task, row, timestamp);
        forward(key, pair(value, other, key), time, sendsOld ? pair(old, other, key) : null);
      };
    });
    return node;
  });
  return {
    ...{ graph: left.graph, key: left.key, value: undefined, isPartitioned: true },
    node: left.graph.add('joined', nodes),
    origins: [...left.origins, ...right.origins],
    needOld: () => {
      // One change of the store would arrive twice, each time with a previous value that never existed.
      if (left.origins.some((origin) => right.origins.includes(origin)))
        throw invalidTopology(
          `both sides of a join come from ${namesOf(left)}; store its result with toStream and toTable before you filter, group or join it`,
        );
      sendsOld = true;
      left.needOld();
      right.needOld();
    },
    readerIn: (task) => {
      const [readLeft, readRight] = [left.readerIn(task), right.readerIn(task)];
      return (key) => {
        const [one, other] = [readLeft(key), readRight(key)];
        const value = rowOf(one?.value ?? null, other?.value ?? null, key);
        return value === null
          ? undefined
          : { value, timestamp: Math.max(one?.timestamp ?? -1, other?.timestamp ?? -1) };
      };
    },
  };
}

export interface ForeignJoining {
  readonly kind: 'inner' | 'left';
  readonly join: Joiner;
  readonly foreignKey: (value: unknown, key: unknown) => unknown;
  readonly storing: Storing;
}

/** The packed key of a left row, and its partition. Without a partition, the subscription ends. */
type Subscription = readonly [packedKey: string, partition?: number];

/** The packed foreign key and its row. */
type Response = readonly [packedForeignKey: string | null, row: unknown];

/**
 * A left row subscribes to its foreign key, in the partition of that key. That partition responds with the right row, now and after each
 * change. A response counts only if the left row still has this foreign key. The responses for one foreign key keep their order, so the
 * last one is current.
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
  const foreignKeyOf = (key: unknown, value: unknown): unknown =>
    value === null || value === undefined ? null : resultOf(joining.foreignKey(value, key));
  const packed = (foreignKey: unknown): string | null => (foreignKey === null ? null : right.key.pack(foreignKey));
  left.needOld();
  const subscribing = through(left, `${storing.name}: subscribe`, (task, forward) => {
    const write = task.writerTo(requests, right.key, anyValue);
    return (key, value, timestamp, old) => {
      const [next, previous] = [foreignKeyOf(key, value), foreignKeyOf(key, old)];
      const packedKey = left.key.pack(key);
      if (previous !== null && packed(previous) !== packed(next)) write(previous, [packedKey], timestamp);
      if (next === null) forward(key, [null, null] satisfies Response, timestamp);
      else write(next, [packedKey, task.partition] satisfies Subscription, timestamp);
    };
  });
  subscribing.node.sink = requests;
  respond(left, right, { requests, responses });
  const arriving = graph.add('merge', [subscribing.node, internalSource(graph, responses, left.key)]);
  const flow: Flow = { ...subscribing, node: arriving };
  return storedTable(flow, `${kind} join by a foreign key`, storing, ({ task, rows, forward }) => {
    const read = left.readerIn(task);
    return (key, response, timestamp) => {
      const [foreignKey, row] = response as Response;
      const value = read(key)?.value ?? null;
      if (packed(foreignKeyOf(key, value)) !== foreignKey) return;
      const result = value === null || (row === null && kind === 'inner') ? null : resultOf(join(value, row, key));
      const id = rows.idOf(key);
      const old = rows.store.get(id)?.value ?? null;
      if (result === null && old === null) return;
      rows.set(id, result, timestamp, false);
      forward(key, result, timestamp, old);
    };
  });
}

/** The side of the right table. */
function respond(
  left: Changes,
  right: Changes,
  { requests, responses }: Record<'requests' | 'responses', TopicRef>,
): void {
  const { graph } = right;
  const spec = graph.addStore({ name: requests.name, shape: 'subscriptions', key: right.key, value: anyValue });
  const prefixOf = (packedForeignKey: string): string => entryId(sizedId(packedForeignKey));
  const subscribed: Node['create'] = (task) => {
    const [store, read] = [task.store(spec), right.readerIn(task)];
    const write = task.writerTo(responses, left.key, anyValue);
    return (foreignKey, subscription, timestamp) => {
      const [packedKey, partition] = subscription as Subscription;
      const packedForeignKey = right.key.pack(foreignKey);
      const id = `${prefixOf(packedForeignKey)}\0${packedKey}`;
      if (partition === undefined) {
        store.delete(id);
        return;
      }
      store.put(id, partition, timestamp);
      const row = read(foreignKey);
      const response: Response = [packedForeignKey, row?.value ?? null];
      write(left.key.unpack(packedKey), response, resultTime(task, row, timestamp), partition);
    };
  };
  const changed: Node['create'] = (task) => {
    const store = task.store(spec);
    const write = task.writerTo(responses, left.key, anyValue);
    return (foreignKey, row, timestamp) => {
      const response: Response = [right.key.pack(foreignKey), row];
      const prefix = prefixOf(response[0] ?? '');
      for (const { id, value } of store.scan(`${prefix}\0`, `${prefix}\x01`))
        write(left.key.unpack(id.slice(prefix.length + 1)), response, timestamp, value as number);
    };
  };
  for (const node of [
    graph.add('respond to a subscription', [internalSource(graph, requests, right.key)], subscribed),
    graph.add('respond to a change', [right.node], changed),
  ]) {
    node.stores.push(spec);
    node.sink = responses;
  }
}

function namesOf({ origins }: Changes): string {
  return origins.map(({ name }) => name).join(' and ');
}
