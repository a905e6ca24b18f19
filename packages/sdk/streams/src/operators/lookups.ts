/** Joins of a stream with a table or a global table. */
import { anyValue } from '../encoding/codec.ts';
import { inOrderOf } from '../encoding/field-order.ts';
import { entriesEnd, entryId, packedKeyOf, sizedId, timeChars, timeId } from '../encoding/ids.ts';
import { invalidTopology } from '../errors.ts';
import type { Flow, Node, Receiver, StoreSpec, TaskContext } from '../graph/graph.ts';
import type { Store } from '../state/store.ts';
import { LateRecords, repartition, resultOf, resumable, through } from './flows.ts';
import { type KeyLister, missCheck, rowMissCheck } from './key-checks.ts';
import { type Joining, keyedBy, queueTiming } from './stream-joins.ts';
import { type Changes } from './tables.ts';

/** Each record meets the current row of its key. `acceptsRace`: the user has set `graceMs`, if only to 0. */
export function joinTable(stream: Flow, table: Changes, joining: Joining): Flow {
  if (table.origins.some(({ windows }) => windows !== undefined))
    throw invalidTopology('a stream cannot join a table of windows; call toStream and toTable on it first');
  const { graph } = stream;
  const { name, graceMs = 0 } = joining;
  const acceptsRace = joining.graceMs !== undefined;
  if (graceMs > 0 && table.origins.some((spec) => graph.stores.get(`${spec.name}-versions`)?.time !== undefined))
    throw invalidTopology(
      `${name} has graceMs, and its table has historyMs; a join with graceMs keeps its own versions, so remove one of them`,
    );
  const ordered = acceptsRace ? [] : [stream.node];
  if (joining.graceMs !== 0)
    for (const { topic } of graph.sourcesOf([...ordered, table.node], 'all')) graph.orderResponses.get(topic)?.();
  const keyed = keyedBy(stream, table, name);
  const input =
    acceptsRace || !feedsThroughTopic(keyed, table)
      ? keyed
      : repartition(keyed, { name: freeNameOf(stream, name), isDetour: true });
  graph.joins.push({
    kind: graceMs > 0 ? 'other' : 'lookup',
    name,
    left: input.node,
    right: table.node,
    ...(!acceptsRace && { origins: table.origins }),
  });
  if (graceMs > 0) return joinTableHistory(input, table, joining);
  if (joining.idleTimeoutMs !== undefined)
    graph.ignoredOptions.push({
      option: 'idleTimeoutMs',
      advice: `${joining.name} ignores this option, because its records do not wait; set graceMs`,
    });
  const changesRows = graph.haveOneCause(input.node, table.node);
  const create: Node['create'] = (task, forward) => {
    const read = table.readerIn(task);
    const checkMiss = rowMissCheck(task, table, name);
    const meet = lookUp(task, forward, joining, (key, _value, timestamp) => {
      const row = key === null ? undefined : read(key, timestamp);
      if (row !== undefined || key === null) return row?.value;
      checkMiss(key);
      return null;
    });
    return changesRows ? afterOtherBranches(task, meet) : meet;
  };
  const result = through(input, `${joining.kind} join with a table`, create, { value: undefined });
  result.node.reads.push(table.node);
  if (!acceptsRace) graph.needsOrder.add(input.node).add(table.node);
  if (joining.late !== undefined) joining.late(olderThanRows(input, table));
  return result;
}

/**
 * Whether the records of the stream also become rows of the table, through a repartition topic. They cannot wait for those rows in the
 * input from which the rows come, so they need a topic of their own.
 */
function feedsThroughTopic({ graph, node }: Flow, table: Changes): boolean {
  const writers = graph.sourcesOf([table.node], 'stage').flatMap((source) => graph.writersOf(source));
  const feeding = graph.sourcesOf(writers, 'all');
  return graph.sourcesOf([node], 'stage').some((source) => feeding.includes(source));
}

/** Several joins with one table have the same default name. */
function freeNameOf({ graph }: Flow, name: string): string {
  const isTaken = (wanted: string): boolean =>
    graph.sources.some(({ topic }) => topic.isInternal && topic.name === wanted);
  let free = `${name}-records`;
  for (let count = 2; isTaken(free); count += 1) free = `${name}-records-${count}`;
  return free;
}

/** A record that also changes the table meets the changed row, whichever branch the program names first. */
function afterOtherBranches(task: TaskContext, meet: Receiver): Receiver {
  const waiting = new Set<() => void>();
  const schedule = task.postponed(() => {
    for (const step of waiting) {
      waiting.delete(step);
      step();
    }
  });
  return (key, value, timestamp) => {
    const later = resumable(task, meet);
    const record = (): void => later(key, value, timestamp);
    waiting.add(record);
    task.undo?.push(() => waiting.delete(record));
    schedule();
  };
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
    const name = `the join with ${spec.name}`;
    const keys: KeyLister = (from, count) =>
      storePartition.range(entryId(from), entriesEnd, count).map(([id]) => packedKeyOf(id));
    const checkMiss = missCheck(spec.key, keys, name);
    const firstKey = (): unknown => Array.from(keys('', 1), (packedKey) => spec.key.unpack(packedKey))[0];
    let sample: unknown;
    return lookUp(task, forward, { ...joining, name }, (key, value) => {
      const wanted = resultOf(keyOf(key, value));
      if (wanted === null) return undefined;
      let stored = storePartition.get(entryId(spec.key.pack(wanted)));
      if (stored === undefined) {
        const ordered = spec.key.format === 'json' ? inOrderOf((sample ??= firstKey()), wanted) : wanted;
        if (ordered !== wanted) stored = storePartition.get(entryId(spec.key.pack(ordered)));
        if (stored === undefined) checkMiss(ordered);
      }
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
  const { name, graceMs = 0, idleTimeoutMs } = joining;
  const { graph, key } = stream;
  const shape = `join with a table, ${graceMs} ms grace`;
  const spec = graph.addStore({ name, shape, key, value: anyValue, time: 'delays', holdMs: graceMs, idleTimeoutMs });
  const lateRecords = new LateRecords();
  const partsIn = (task: TaskContext, forward: Receiver): { store: Store; meet: Receiver; release: () => void } => {
    const store = task.store(spec);
    const versions = (prefix: string, timeMs: number) => store.list(prefix, prefix + timeId(timeMs + 1));
    const checkMiss = rowMissCheck(task, table, name);
    const meet = lookUp(task, forward, joining, (recordKey, _value, timestamp) => {
      if (recordKey === null) return undefined;
      const version = versions(entryId(sizedId(key.pack(recordKey))), timestamp).at(-1);
      if (version === undefined) checkMiss(recordKey);
      if (version === undefined || version.timestamp + (table.ttlMs ?? Infinity) <= timestamp) return null;
      return (version.value as unknown[])[0] ?? null;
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
  // The versions of a plain table may come in any order. Those of an aggregation or a filter depend on the order of its records.
  if (!table.node.stores.some(({ shape: kind }) => kind.startsWith('table'))) graph.needsOrder.add(table.node);
  lateRecords.connect(stream, records.node, joining.late);
  return { ...records, node: graph.add('joined', [rows.node, records.node]), value: undefined };
}
