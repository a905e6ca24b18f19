/** Joins of a stream with another stream, with a table, and with a global table. */
import { anyValue, type Codec, partitionsAlike } from '../encoding/codec.ts';
import { entryId, sizedId, sizedKeyAt, timeChars, timeId } from '../encoding/ids.ts';
import { invalidTopology } from '../errors.ts';
import type { Flow, Node, Receiver, Source, StoreSpec, TaskContext, Timing } from '../graph/graph.ts';
import { reachedFrom } from '../graph/plan.ts';
import { segmentMsMin } from '../limits.ts';
import type { Entry, Store } from '../state/store.ts';
import { Timeline } from '../state/timeline.ts';
import { LateRecords, repartition, resultOf, through } from './flows.ts';
import type { Changes } from './tables.ts';

export type JoinKind = 'inner' | 'left' | 'outer';
export type Joiner = (left: unknown, right: unknown, key: unknown) => unknown;

export interface Joining {
  readonly kind: JoinKind;
  readonly name: string;
  readonly join: Joiner;
  readonly graceMs: number;
  readonly idleTimeoutMs: number | undefined;
  readonly late: ((late: Flow) => void) | undefined;
}

/** A right record joins if its time is from `beforeMs` before to `afterMs` after that of the left record. */
export interface JoinWindow {
  readonly beforeMs: number;
  readonly afterMs: number;
}

/**
 * One store has the records of both sides, each in its own timeline. A side expires by its own time, so a side that lags still finds its
 * partners. A record of an outer side without a partner is also in the queue of the store, until a partner comes or its window closes.
 */
export function joinStreams(left: Flow, right: Flow, joining: Joining, window: JoinWindow): Flow {
  const { kind, name, join, graceMs, idleTimeoutMs } = joining;
  const { graph } = left;
  const key = left.isPartitioned || !right.isPartitioned ? left.key : right.key;
  const shape = `${kind} join of streams, ${window.beforeMs} ms before to ${window.afterMs} ms after`;
  const time = kind === 'inner' ? 'follows' : 'delays';
  const spec = graph.addStore({
    name,
    shape: `${shape}, ${graceMs} ms grace`,
    key,
    value: anyValue,
    time,
    idleTimeoutMs,
  });
  const sides = [
    { tag: 'l', other: 'r', backMs: window.beforeMs, aheadMs: window.afterMs, isOuter: kind !== 'inner' },
    { tag: 'r', other: 'l', backMs: window.afterMs, aheadMs: window.beforeMs, isOuter: kind === 'outer' },
  ] as const;
  const spanMs = window.beforeMs + window.afterMs;
  // The two operators of a task share these objects.
  const sidesIn = new WeakMap<Store, Record<'l' | 'r', JoinSide>>();
  const nodes = sides.map(({ tag, other, backMs, aheadMs, isOuter }, index) => {
    const input = keyedBy(index === 0 ? left : right, key, `${name}-${index === 0 ? 'left' : 'right'}`);
    const lateRecords = new LateRecords();
    const pair: Joiner = index === 0 ? join : (own, partner, recordKey) => join(partner, own, recordKey);
    const partnerIsOuter = sides[1 - index]?.isOuter === true;
    const { node } = through(input, `${name}: ${shape}`, (task, forward) => {
      const store = task.store(spec);
      const both = sidesIn.get(store) ?? {
        l: new JoinSide(store, 'l', spanMs, graceMs),
        r: new JoinSide(store, 'r', spanMs, graceMs),
      };
      sidesIn.set(store, both);
      const [own, others] = [both[tag], both[other]];
      const late = lateRecords.receiverIn(task, spec);
      const emitMiss = missEmitter({ task, store, forward }, key, join);
      const catchUp = (): void => {
        store.takeDue(emitMiss);
        own.expire();
      };
      const waitMs = Math.max(backMs, aheadMs) + graceMs;
      task.onTime({ catchUp, ...(time === 'delays' && queueTiming(store, waitMs, idleTimeoutMs)) });
      if (index === 0)
        task.onIdle(spec, (limitMs) => {
          store.advance(Math.min(limitMs, store.recordTimeMs + waitMs + 1));
          store.takeDue(emitMiss);
        });
      return (recordKey, value, timestamp) => {
        const isTimely = store.observe(timestamp);
        store.takeDue(emitMiss);
        if (recordKey !== null && isTimely) own.observe(timestamp);
        if (recordKey === null || value === null) {
          if (isOuter && value !== null) forward(null, resultOf(pair(value, null, null)), timestamp);
          else task.drop(name, value === null ? 'value' : 'key');
          return;
        }
        const packedKey = key.pack(recordKey);
        // A late record still meets the partners that are stored, so the stream of late records gets a copy.
        if (timestamp + aheadMs + graceMs < store.timeMs) late(key.unpack(packedKey), store.copy(value), timestamp);
        const id = own.timeline.idOf(packedKey, timestamp) + store.nextSuffix();
        if (timestamp >= own.oldestMs) own.timeline.put(id, packedKey, value, timestamp);
        const partners = others.between(packedKey, timestamp - backMs, timestamp + aheadMs);
        for (const partner of partners) {
          if (partnerIsOuter) store.cancel(partner.timestamp + backMs + graceMs + 1, partner.id);
          forward(recordKey, resultOf(pair(value, partner.value, recordKey)), Math.max(timestamp, partner.timestamp));
        }
        if (!isOuter || partners.length > 0) return;
        const dueMs = timestamp + aheadMs + graceMs + 1;
        if (dueMs > store.timeMs) store.schedule(dueMs, id);
        else forward(recordKey, resultOf(pair(value, null, recordKey)), timestamp);
      };
    });
    node.stores.push(spec);
    return { node, input, lateRecords };
  });
  const joined = graph.add(
    'joined',
    nodes.map(({ node }) => node),
  );
  if (joining.late !== undefined) {
    const lateNodes: Node[] = [];
    for (const { node, input, lateRecords } of nodes)
      lateRecords.connect(input, node, (side) => lateNodes.push(side.node));
    joining.late({ graph, node: graph.add('merge', lateNodes), key, value: undefined, isPartitioned: true });
  }
  return { graph, node: joined, key, value: undefined, isPartitioned: true };
}

/** The records of one side of a join. The entry with the tag in upper case has the latest time of the side. */
class JoinSide {
  readonly timeline: Timeline;
  readonly #store: Store;
  readonly #timeId: string;
  readonly #keptMs: number;
  #expiredMs = -Infinity;

  constructor(store: Store, tag: string, spanMs: number, graceMs: number) {
    this.timeline = Timeline.indexed(store, Math.max(2 * spanMs, segmentMsMin), tag);
    this.#store = store;
    this.#timeId = tag.toUpperCase();
    this.#keptMs = spanMs + graceMs;
  }

  get #timeMs(): number {
    return this.#store.get(this.#timeId)?.timestamp ?? -1;
  }

  /** Earlier records have expired. The side may be ahead of the store, whose time waits for the slowest input. */
  get oldestMs(): number {
    return Math.min(this.#timeMs, this.#store.timeMs) - this.#keptMs;
  }

  observe(timestamp: number): void {
    if (timestamp <= this.#timeMs) return;
    this.#store.keep(this.#timeId, 0, timestamp);
    this.expire();
  }

  expire(): void {
    const { oldestMs } = this;
    this.timeline.expire(this.#expiredMs, oldestMs);
    this.#expiredMs = oldestMs;
  }

  between(packedKey: string, fromMs: number, toMs: number): Entry[] {
    const [firstMs, lastMs] = [Math.max(fromMs, this.oldestMs), Math.min(toMs, this.#timeMs)];
    return firstMs > lastMs ? [] : this.timeline.between(packedKey, firstMs, lastMs);
  }
}

/** For an operator whose results wait in the queue of its store, for at most `waitMs`. */
function queueTiming(store: Store, waitMs: number, idleTimeoutMs: number | undefined): Timing {
  return {
    resultsFrom: (timeMs) => Math.min(timeMs, store.dueMs - 1) - waitMs,
    isBusy: () => idleTimeoutMs !== undefined && store.dueMs < Infinity && store.timeMs <= store.recordTimeMs + waitMs,
  };
}

/** Emits a record whose window has closed without a partner. */
function missEmitter(
  { task, store, forward }: { readonly task: TaskContext; readonly store: Store; readonly forward: Receiver },
  key: Codec,
  join: Joiner,
): (id: string) => void {
  const receivers: Record<string, Receiver> = {
    l: (recordKey, value, timestamp) => forward(recordKey, resultOf(join(value, null, recordKey)), timestamp),
    r: (recordKey, value, timestamp) => forward(recordKey, resultOf(join(null, value, recordKey)), timestamp),
  };
  return (id) => {
    const entry = store.get(id);
    const receiver = receivers[id.charAt(0)];
    if (entry === undefined || receiver === undefined) return;
    task.emitDue(receiver, key.unpack(sizedKeyAt(id, 1 + timeChars)), entry.value, entry.timestamp);
  };
}

/** Each record meets the current row of its key. `acceptsRace`: the user has set `graceMs`, if only to 0. */
export function joinTable(stream: Flow, table: Changes, joining: Joining & { readonly acceptsRace: boolean }): Flow {
  if (table.origins.some(({ windows }) => windows !== undefined))
    throw invalidTopology('a stream cannot join a table of windows; call toStream and toTable on it first');
  const input = keyedBy(stream, table.key, joining.name);
  if (joining.graceMs > 0) return joinTableHistory(input, table, joining);
  if (!joining.acceptsRace) noteRace(input, table, joining.name);
  if (joining.idleTimeoutMs !== undefined)
    stream.graph.ignoredOptions.push({
      option: 'idleTimeoutMs',
      advice: `${joining.name} ignores this option, because its records do not wait; set graceMs`,
    });
  const create: Node['create'] = (task, forward) => {
    const read = table.readerIn(task);
    return lookUp(task, forward, joining, (key) => (key === null ? undefined : (read(key)?.value ?? null)));
  };
  const result = through(input, `${joining.kind} join with a table`, create, { value: undefined });
  result.node.reads.push(table.node);
  if (joining.late !== undefined) joining.late(olderThanRows(input, table));
  return result;
}

/**
 * A task merges its inputs by time, but cannot see the rows that are still on their way to a repartition topic. Nor are the rows in that
 * topic sorted by time, so only a join that keeps versions can wait for them. Records that come through the same topic keep their order.
 */
function noteRace({ graph, node }: Flow, table: Changes, name: string): void {
  const isRacing = (source: Source): boolean => {
    const reached = reachedFrom([source.node]);
    return source.topic.isInternal && reached.includes(table.node) && !reached.includes(node);
  };
  if (!graph.sources.some(isRacing)) return;
  graph.racingJoins.push({
    in: name,
    reason: `the rows of ${table.origins.map((spec) => spec.name).join(' and ')} pass through a repartition topic, so a record can reach the join before an older row, and then finds no row or an outdated one`,
    remedy:
      "give the join { graceMs: '1s', idleTimeoutMs: '1s' }, and reset the application if it has run before, because such a join stores the rows itself; graceMs: 0 accepts the race",
  });
}

/** A join without a grace keeps no versions. A record is late if its row has changed since the record's time, and it is joined all the same. */
function olderThanRows(stream: Flow, table: Changes): Flow {
  const late = through(stream, 'late', (task, forward) => {
    const read = table.readerIn(task);
    return (key, value, timestamp) => {
      const row = key === null || value === null ? undefined : read(key);
      if (row !== undefined && timestamp < row.timestamp) forward(key, value, timestamp);
    };
  });
  late.node.reads.push(table.node);
  return late;
}

export function joinGlobal(
  stream: Flow,
  spec: StoreSpec,
  joining: Pick<Joining, 'kind' | 'join'>,
  keyOf: (key: unknown, value: unknown) => unknown,
): Flow {
  const create: Node['create'] = (task, forward) => {
    const storePartition = task.globalStorePartition(spec);
    return lookUp(task, forward, { ...joining, name: `the join with ${spec.name}` }, (key, value) => {
      const wanted = resultOf(keyOf(key, value));
      if (wanted === null) return undefined;
      const stored = storePartition.get(entryId(spec.key.pack(wanted)));
      return stored === undefined ? null : spec.value.unpack(stored.slice(timeChars));
    });
  };
  return through(stream, `${joining.kind} join with ${spec.name}`, create, { value: undefined });
}

/** `find` returns null if there is no row, and undefined if the record has no key for one. */
function lookUp(
  task: TaskContext,
  forward: Receiver,
  { kind, join, name }: Pick<Joining, 'kind' | 'join' | 'name'>,
  find: (key: unknown, value: unknown, timestamp: number) => unknown,
): Receiver {
  return (key, value, timestamp) => {
    const row = value === null ? undefined : find(key, value, timestamp);
    if (value === null || (row === undefined && kind === 'inner')) task.drop(name, value === null ? 'value' : 'key');
    else {
      if (row === null) task.unmatched(name, kind === 'inner');
      if (row !== null || kind === 'left') forward(key, resultOf(join(value, row ?? null, key)), timestamp);
    }
  };
}

/**
 * Each record waits for the grace, and then meets the row that was valid at its time (S9). The store has the waiting records in its
 * queue, and the versions of each row as entries. A version is deleted when a newer one is older than the grace.
 */
function joinTableHistory(stream: Flow, table: Changes, joining: Joining): Flow {
  const { name, graceMs, idleTimeoutMs } = joining;
  const { graph, key } = stream;
  const shape = `join with a table, ${graceMs} ms grace`;
  const spec = graph.addStore({ name, shape, key, value: anyValue, time: 'delays', idleTimeoutMs });
  const lateRecords = new LateRecords();
  const partsIn = (task: TaskContext, forward: Receiver): { store: Store; meet: Receiver; release: () => void } => {
    const store = task.store(spec);
    const versions = (prefix: string, timeMs: number) => store.list(prefix, prefix + timeId(timeMs + 1));
    const meet = lookUp(task, forward, joining, (recordKey, _value, timestamp) => {
      if (recordKey === null) return undefined;
      return (
        (versions(entryId(sizedId(key.pack(recordKey))), timestamp).at(-1)?.value as unknown[] | undefined)?.[0] ?? null
      );
    });
    const handle: Parameters<Store['takeDue']>[0] = (item, due) => {
      const timeMs = due.timestamp - graceMs - 1;
      if (item.startsWith('r')) {
        task.emitDue(meet, key.unpack(item.slice(1 + timeChars)), due.value, timeMs);
        return;
      }
      const outdated = versions(item.slice(1), timeMs);
      if ((outdated.at(-1)?.value as unknown[] | undefined)?.[0] !== null) outdated.pop();
      for (const { id } of outdated) store.delete(id);
    };
    const release = (): void => store.takeDue(handle);
    task.onTime({ catchUp: release, ...queueTiming(store, graceMs, idleTimeoutMs) });
    return { store, meet, release };
  };
  const rows = through(table, `${name}: versions`, (task, forward) => {
    const { store, release } = partsIn(task, forward);
    return (rowKey, value, timestamp) => {
      const prefix = entryId(sizedId(key.pack(rowKey)));
      store.put(prefix + timeId(timestamp), [value], timestamp);
      store.schedule(timestamp + graceMs + 1, `v${prefix}`);
      store.observe(timestamp);
      release();
    };
  });
  const records = through(stream, `${name}: ${shape}`, (task, forward) => {
    const { store, meet, release } = partsIn(task, forward);
    const late = lateRecords.receiverIn(task, spec);
    task.onIdle(spec, (limitMs) => {
      store.advance(Math.min(limitMs, store.recordTimeMs + graceMs + 1));
      release();
    });
    return (recordKey, value, timestamp) => {
      if (recordKey === null || value === null) meet(recordKey, value, timestamp);
      else if (timestamp + graceMs < store.timeMs) late(recordKey, value, timestamp);
      else {
        store.schedule(timestamp + graceMs + 1, `r${store.nextSuffix()}${key.pack(recordKey)}`, value);
        store.observe(timestamp);
        release();
      }
    };
  });
  for (const { node } of [rows, records]) node.stores.push(spec);
  lateRecords.connect(stream, records.node, joining.late);
  return { ...records, node: graph.add('joined', [rows.node, records.node]), value: undefined };
}

/** The flow in the partitions that this codec gives to its keys. */
function keyedBy(flow: Flow, key: Codec, name: string): Flow {
  return flow.isPartitioned && partitionsAlike(flow.key, key) ? { ...flow, key } : repartition(flow, { name }, key);
}
