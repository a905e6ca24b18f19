/** Tables: flows of changes whose current rows can be read. Here are those with a store, and their views without one. */
import { anyValue, type Codec } from '../encoding/codec.ts';
import { entryId, packedKeyOf } from '../encoding/ids.ts';
import type { Flow, Node, Receiver, StoreSpec, TaskContext } from '../graph/graph.ts';
import type { Store, Timed } from '../state/store.ts';
import { byKey, lending, repartition, resultOf, through } from './flows.ts';
import { History, type HistorySettings, historyShape } from './history.ts';

/** With `atMs`, it returns the version of that time if the table keeps versions, and no row that has expired by then. */
export type RowReader = (key: unknown, atMs?: number) => Timed | undefined;

export interface Changes extends Flow {
  /** The stores from which the rows are computed. */
  readonly origins: readonly StoreSpec[];
  readonly readerIn: (task: TaskContext) => RowReader;
  /** Set if rows expire. The function removes the row of a key if it has expired by the time of a record of `cause`, and passes that change on. */
  readonly expirerIn?: ((task: TaskContext, cause: Node) => (key: unknown, atMs: number) => void) | undefined;
  /** Set if each row expires this long after its time. */
  readonly ttlMs?: number | undefined;
  /** Asks for the previous value with each change. */
  readonly needOld: () => void;
  /** Set if the store may keep the objects of the changes: the codec that copies them. */
  readonly lends?: Codec;
}

/** The options of a store, checked. */
export interface Storing {
  readonly name: string;
  readonly value: Codec | undefined;
  readonly ttlMs: number | undefined;
  readonly historyMs?: number | undefined;
}

/** `current` is undefined for the first record. */
export type Adder = (key: unknown, value: unknown, current: unknown) => unknown;

/** The rows of a table in one task. */
export class Rows {
  readonly store: Store;
  readonly #key: Codec;
  readonly #ttlMs: number | undefined;
  readonly #task: TaskContext;
  readonly #expire: (id: string, timeMs: number) => void;

  constructor(task: TaskContext, spec: StoreSpec, ttlMs: number | undefined, expired?: Receiver) {
    const store = task.store(spec);
    this.store = store;
    this.#key = spec.key;
    this.#ttlMs = ttlMs;
    this.#task = task;
    this.#expire = (id, timeMs) => {
      const row = store.get(id);
      if (row === undefined) return;
      const dueMs = row.timestamp + (ttlMs ?? 0);
      if (dueMs > timeMs) {
        store.schedule(dueMs, id);
        return;
      }
      const old = row.value;
      store.delete(id);
      if (expired !== undefined) task.emitDue(expired, spec.key.unpack(packedKeyOf(id)), null, dueMs, old);
    };
  }

  idOf(key: unknown): string {
    return entryId(this.#key.pack(key));
  }

  /** Removes the rows that have expired at the time of a record. */
  observe(timestamp: number): void {
    if (this.#ttlMs === undefined) return;
    this.store.observe(timestamp);
    this.expire();
  }

  expire(): void {
    if (this.#ttlMs !== undefined) this.store.takeDue((id) => this.#expire(id, this.store.timeMs));
  }

  /** The id of a key for a record. Its row has expired by the time of that record, even if the store waits for a slower input. */
  idAt(key: unknown, timestamp: number): string {
    const id = this.idOf(key);
    if (this.#ttlMs === undefined || timestamp <= this.store.timeMs || timestamp > this.#task.horizonMs) return id;
    if ((this.store.get(id)?.timestamp ?? Infinity) + this.#ttlMs <= timestamp) this.#expire(id, timestamp);
    return id;
  }

  /** Null deletes the row. `isOwn`: nobody else has the object. */
  set(id: string, value: unknown, timestamp: number, isOwn: boolean): void {
    // A row has an item in the queue, which is moved when it is due. That of a row far ahead of the clock would be due too late.
    if (this.#ttlMs !== undefined && value !== null && this.#needsItem(id))
      this.store.schedule(timestamp + this.#ttlMs, id);
    if (value === null) this.store.delete(id);
    else if (isOwn) this.store.keep(id, value, timestamp);
    else this.store.put(id, value, timestamp);
  }

  #needsItem(id: string): boolean {
    const row = this.store.get(id);
    return row === undefined || row.timestamp > this.#task.horizonMs;
  }
}

/** The time of a result: the later one of row and record. One record far ahead must not move all further results there. */
export function resultTime({ horizonMs }: TaskContext, row: Timed | undefined, timestamp: number): number {
  return row === undefined || row.timestamp < timestamp || row.timestamp > horizonMs ? timestamp : row.timestamp;
}

/** What the operator of a stored table gets. */
interface Writing {
  readonly task: TaskContext;
  readonly rows: Rows;
  readonly forward: Receiver;
  /** Like `forward`, for an object that the store keeps. */
  readonly lend: Receiver;
  readonly sendsOld: boolean;
}

/** A table whose operator writes its rows to a store. */
export function storedTable(
  flow: Flow,
  kind: string,
  storing: Storing,
  create: (writing: Writing) => Receiver,
): Changes {
  const { name, ttlMs, historyMs, value = anyValue } = storing;
  const shape = `${kind}${ttlMs === undefined ? '' : ' with expiry'}`;
  const spec = flow.graph.addStore({
    name,
    shape,
    key: flow.key,
    value,
    time: ttlMs === undefined ? undefined : 'follows',
  });
  let sendsOld = false;
  let settings: HistorySettings | undefined;
  const rowsIn = new WeakMap<TaskContext, Rows>();
  const histories = new WeakMap<TaskContext, History>();
  const historyIn = (task: TaskContext): History | undefined => {
    if (settings !== undefined && !histories.has(task)) histories.set(task, new History(task, settings));
    return histories.get(task);
  };
  const result: Flow = through(flow, `${kind} ${name}`, (task, forward) => {
    const lend = lending(result.node, value, forward);
    const history = historyIn(task);
    const rows = new Rows(task, spec, ttlMs, (key, absent, dueMs, old) => {
      history?.add(key, { value: old, timestamp: dueMs - (ttlMs ?? 0) }, dueMs);
      forward(key, absent, dueMs, old);
    });
    rowsIn.set(task, rows);
    if (ttlMs !== undefined || history !== undefined)
      task.onTime({
        catchUp: () => {
          rows.expire();
          history?.expire();
        },
        ...(ttlMs !== undefined && { resultsFrom: (timeMs) => Math.min(timeMs, rows.store.dueMs) }),
      });
    const write = create({ task, forward, lend, sendsOld, rows });
    return history?.before(write) ?? write;
  });
  result.node.stores.push(spec);
  const keepVersions = (isAhead: boolean, holdMs?: number): void => {
    const time = historyMs === undefined ? undefined : 'follows';
    const versions =
      settings?.versions ??
      flow.graph.addStore({ name: `${name}-versions`, shape: historyShape, key: flow.key, value: anyValue, time });
    if (settings === undefined) result.node.stores.push(versions);
    settings = { table: spec, versions, historyMs, isAhead, holdMs };
  };
  if (historyMs !== undefined) keepVersions(false);
  flow.graph.runAhead.set(spec, (holdMs) => keepVersions(true, holdMs));
  // A record of 10:05 that runs ahead must not remove a row which this table's record of 10:01, or a join at that time, still needs.
  const expirerIn: Changes['expirerIn'] = (task, cause) =>
    task.runsAhead(cause, result.node) ? () => undefined : (key, atMs) => void rowsIn.get(task)?.idAt(key, atMs);
  return {
    ...result,
    value: storing.value,
    origins: [spec],
    lends: value,
    needOld: () => {
      sendsOld = true;
    },
    readerIn: (task) => {
      const store = task.store(spec);
      const history = historyIn(task);
      const current: RowReader = (key) => store.get(entryId(spec.key.pack(key)));
      if (ttlMs === undefined && history === undefined) return current;
      return (key, atMs) => {
        if (atMs === undefined || atMs > task.horizonMs) return current(key);
        const row = history === undefined ? current(key) : history.rowAt(key, atMs);
        return row !== undefined && row.timestamp + (ttlMs ?? Infinity) <= atMs ? undefined : row;
      };
    },
    ttlMs,
    expirerIn: ttlMs === undefined ? undefined : expirerIn,
  };
}

/** The last value of each key. */
export function latest(flow: Flow, storing: Storing): Changes {
  const table = storedTable(byKey(flow, storing.name), 'table', storing, ({ task, rows, forward, sendsOld }) => {
    return (key, value, timestamp) => {
      if (key === null) {
        task.drop(storing.name, 'key');
        return;
      }
      rows.observe(timestamp);
      const id = rows.idAt(key, timestamp);
      const old = sendsOld ? (rows.store.get(id)?.value ?? null) : null;
      rows.set(id, value, timestamp, false);
      forward(key, value, timestamp, old);
    };
  });
  return { ...table, value: storing.value ?? flow.value };
}

export function aggregated(flow: Flow, kind: string, storing: Storing, add: Adder): Changes {
  return storedTable(byKey(flow, storing.name, kind !== 'count'), kind, storing, ({ task, rows, lend, sendsOld }) => {
    const { store } = rows;
    return (key, value, timestamp) => {
      if (key === null || value === null) {
        task.drop(storing.name, key === null ? 'key' : 'value');
        return;
      }
      rows.observe(timestamp);
      const id = rows.idAt(key, timestamp);
      const row = store.get(id);
      const time = resultTime(task, row, timestamp);
      const old = sendsOld && row !== undefined ? row.value : null;
      const result = resultOf(add(key, value, row?.own));
      rows.set(id, result, time, result !== value);
      lend(key, result, time, old);
    };
  });
}

/** A flow of `[new value, old value]` by group. A row that stays in its group is one record, so no total lacks it (S8). */
export function regrouped(table: Changes, select: (key: unknown, value: unknown) => unknown, key: Codec): Flow {
  table.needOld();
  const pairOf = (rowKey: unknown, value: unknown): readonly [unknown, unknown] | undefined => {
    if (value === null || value === undefined) return undefined;
    const [group = null, member = null] = resultOf(select(rowKey, value)) as readonly unknown[];
    return group === null || member === null ? undefined : [group, member];
  };
  const create: Node['create'] = (_task, forward) => (rowKey, value, timestamp, old) => {
    const [next, previous] = [pairOf(rowKey, value), pairOf(rowKey, old)];
    if (next !== undefined && previous !== undefined && key.pack(next[0]) === key.pack(previous[0])) {
      forward(next[0], [next[1], previous[1]], timestamp);
      return;
    }
    if (previous !== undefined) forward(previous[0], [null, previous[1]], timestamp);
    if (next !== undefined) forward(next[0], [next[1], null], timestamp);
  };
  return through(table, 'groupBy', create, { key, value: undefined, isPartitioned: false });
}

/** Aggregates the records of `regrouped`. */
export function reaggregated(
  flow: Flow,
  kind: string,
  storing: Storing,
  steps: { add: Adder; subtract: Adder },
): Changes {
  const input = repartition(flow, { name: storing.name });
  return storedTable(
    input,
    `${kind} of a table`,
    storing,
    ({ task, rows, lend, sendsOld }) =>
      (key, pair, timestamp) => {
        const [added, removed] = pair as readonly [unknown, unknown];
        const id = rows.idOf(key);
        const row = rows.store.get(id);
        const time = resultTime(task, row, timestamp);
        let result: unknown = row?.own ?? null;
        const old = sendsOld ? rows.store.copy(result) : null;
        if (removed !== null && result !== null) result = resultOf(steps.subtract(key, removed, result));
        if (added !== null) result = resultOf(steps.add(key, added, result ?? undefined));
        rows.set(id, result, time, true);
        lend(key, result, time, old);
      },
  );
}

/** Maps each row, where null removes it. With `isFilter`, a row that was absent and stays so causes no change. */
export function mappedRows(table: Changes, map: (key: unknown, value: unknown) => unknown, isFilter: boolean): Changes {
  let sendsOld = isFilter;
  if (isFilter) table.needOld();
  const apply = (key: unknown, value: unknown): unknown =>
    value === null || value === undefined ? null : resultOf(map(key, value));
  const create: Node['create'] = (_task, forward) => (key, value, timestamp, old) => {
    const [next, previous] = [apply(key, value), sendsOld ? apply(key, old) : null];
    if (!isFilter || next !== null || previous !== null) forward(key, next, timestamp, previous);
  };
  return {
    ...through(table, isFilter ? 'filter' : 'mapValues', create, isFilter ? {} : { value: undefined }),
    origins: table.origins,
    ttlMs: table.ttlMs,
    expirerIn: table.expirerIn,
    needOld: () => {
      sendsOld = true;
      table.needOld();
    },
    readerIn: (task) => {
      const read = table.readerIn(task);
      return (key, atMs) => {
        const row = read(key, atMs);
        const value = apply(key, row?.value);
        return row === undefined || value === null ? undefined : { value, timestamp: row.timestamp };
      };
    },
  };
}

/**
 * The rows of a joined table may depend on the order of records from several partitions, as after `selectKey` and `toTable`. The result of
 * a join by a foreign key does not, and sorting its responses would only delay a chain of such joins. But a table that
 * is built from a stream may lie between the two, as with `toTable` before `groupBy`.
 */
export function orderRowsOf({ graph, node, origins }: Changes): void {
  graph.joinedTables.add(node);
  const isForeign = graph.sourcesOf([node], 'all').some(({ topic }) => topic.isAddressed === true);
  if (!isForeign || origins.some(({ shape }) => shape.startsWith('table'))) graph.needsOrder.add(node);
  for (const earlier of graph.nodesBefore([node], 'topics'))
    if (earlier.stores.some(({ shape }) => shapesFromStreams.test(shape))) graph.needsOrder.add(earlier);
}

/** The shapes of the tables whose rows depend on the order of a stream's records. */
const shapesFromStreams = /^(table|reduce|aggregate)( with expiry)?$/;
