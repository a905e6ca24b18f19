/** Joins of two tables by their keys. */
import { partitionsAlike } from '../encoding/codec.ts';
import { invalidTopology } from '../errors.ts';
import type { Receiver, StoreSpec, TaskContext } from '../graph/graph.ts';
import { resultOf, resumable, through } from './flows.ts';
import { checkedSerdes, rowMissCheck } from './key-checks.ts';
import type { Joiner, JoinKind } from './stream-joins.ts';
import { type Changes, orderRowsOf, resultTime } from './tables.ts';
import { joinWindows, type WindowKey } from './windows.ts';

/** Has no store: each change meets the current row of the other table. */
export function joinTables(left: Changes, right: Changes, kind: JoinKind, join: Joiner): Changes {
  if (!partitionsAlike(left.key, right.key))
    throw invalidTopology(
      `the tables ${namesOf(left)} and ${namesOf(right)} encode their keys differently, so equal keys are in different partitions; give both the same key serde`,
    );
  const { graph } = left;
  const name = `the join of ${namesOf(left)} with ${namesOf(right)}`;
  if (kind !== 'outer' && left.origins.every((one) => right.origins.every((other) => haveOtherWindows(one, other))))
    throw invalidTopology(
      `${name} pairs only windows with the same start and end, but their windows differ; give both the same sizeMs or the same dayIn`,
    );
  const origins = [...left.origins, ...right.origins];
  const isRow = (one: unknown, other: unknown): boolean =>
    kind === 'outer' ? one !== null || other !== null : one !== null && (other !== null || kind === 'left');
  const rowOf: Joiner = (one, other, key) => (isRow(one, other) ? resultOf(join(one, other, key)) : null);
  const joining: TableJoining = { left, right, name, isRow, rowOf, sendsOld: false };
  const expirers = [left, right].flatMap(({ expirerIn }) => expirerIn ?? []);
  const hasWindows = origins.some(({ windows }) => windows !== undefined);
  const changesTogether = hasWindows || expirers.length > 0 || graph.haveOneCause(left.node, right.node);
  const collectors = new WeakMap<TaskContext, ReturnType<typeof collector>>();
  const nodes = [left, right].map((own, index) => {
    if (changesTogether || isRow(index === 0 ? own : null, index === 0 ? null : own)) own.needOld();
    const input = checkedSerdes(own, (index === 0 ? right : left).key, name, hasWindows);
    return through(input, `${kind} join of tables`, (task, forward) => {
      if (!changesTogether) return meetingAtOnce(task, forward, joining, index);
      const collect = collectors.get(task) ?? collector(task, forward, joining);
      collectors.set(task, collect);
      return (key, _value, timestamp, old = null) => collect(index, key, timestamp, old);
    }).node;
  });
  for (const node of nodes) node.expiresRows = expirers.length > 0;
  graph.joins.push({ kind: 'tables', name, left: left.node, right: right.node });
  if (hasWindows) joinWindows(graph, origins);
  for (const side of [left, right]) orderRowsOf(side);
  return {
    ...{ graph, key: left.key, value: undefined, isPartitioned: true, origins },
    node: graph.add('joined', nodes),
    needOld: () => {
      joining.sendsOld = true;
      left.needOld();
      right.needOld();
    },
    expirerIn:
      expirers.length === 0
        ? undefined
        : (task, cause) => {
            const all = expirers.map((expirerIn) => expirerIn(task, cause));
            return (key, atMs) => {
              for (const expire of all) expire(key, atMs);
            };
          },
    readerIn: (task) => {
      const [readLeft, readRight] = [left.readerIn(task), right.readerIn(task)];
      return (key, atMs) => {
        const [one, other] = [readLeft(key, atMs), readRight(key, atMs)];
        const value = rowOf(one?.value ?? null, other?.value ?? null, key);
        return value === null
          ? undefined
          : { value, timestamp: Math.max(one?.timestamp ?? -1, other?.timestamp ?? -1) };
      };
    },
  };
}

interface TableJoining {
  readonly left: Changes;
  readonly right: Changes;
  readonly name: string;
  readonly isRow: (left: unknown, right: unknown) => boolean;
  readonly rowOf: Joiner;
  sendsOld: boolean;
}

/** The operator of side 0 or 1, if no record changes both. */
function meetingAtOnce(task: TaskContext, forward: Receiver, joining: TableJoining, side: number): Receiver {
  const { left, right, name, isRow, rowOf, sendsOld } = joining;
  const partner = side === 0 ? right : left;
  const pair: Joiner = side === 0 ? rowOf : (value, other, key) => rowOf(other, value, key);
  const standsAlone = side === 0 ? isRow(true, null) : isRow(null, true);
  const read = partner.readerIn(task);
  const checkMiss = rowMissCheck(task, partner, name);
  return (key, value, timestamp, old = null) => {
    const row = read(key);
    if (row === undefined && value !== null) checkMiss(key);
    if (row === undefined && (!standsAlone || (value === null && old === null))) return;
    const other = row?.value ?? null;
    const time = resultTime(task, row, timestamp);
    forward(key, pair(value, other, key), time, sendsOld ? pair(old, other, key) : null);
  };
}

/** A key that has changed on one side or both. */
interface Change {
  readonly key: unknown;
  readonly emit: Receiver;
  timestamp: number;
  /** The value of each side before its first change. Undefined if that side has not changed. */
  readonly olds: [unknown, unknown];
}

/**
 * One record may change both sides, as with the count and the sum of a stream, or close windows on both, or make a row of the other side
 * expire. The join then emits one result, when all those changes are made. In between, a mean would have the new count and the old sum.
 */
function collector(
  task: TaskContext,
  forward: Receiver,
  { left, right, name, isRow, rowOf, sendsOld }: TableJoining,
): (side: number, key: unknown, timestamp: number, old: unknown) => void {
  const readers = [left.readerIn(task), right.readerIn(task)] as const;
  const expirers = [right.expirerIn?.(task, left.node), left.expirerIn?.(task, right.node)] as const;
  const missChecks = [rowMissCheck(task, left, name), rowMissCheck(task, right, name)] as const;
  const hasWindows = left.origins[0]?.windows !== undefined;
  const idOf = (key: unknown): string => {
    if (!hasWindows) return left.key.pack(key);
    const window = key as WindowKey;
    return `${window.start} ${window.end} ${left.key.pack(window.key)}`;
  };
  const changes = new Map<string, Change>();
  const emit: Receiver = (key, changed, timestamp) => {
    const olds = changed as Change['olds'];
    const [one, other] = [readers[0](key), readers[1](key)];
    const [leftValue, rightValue] = [one?.value ?? null, other?.value ?? null];
    if ((one === undefined) !== (other === undefined)) missChecks[one === undefined ? 0 : 1](key);
    const leftOld = olds[0] === undefined ? (one?.value ?? null) : olds[0];
    const rightOld = olds[1] === undefined ? (other?.value ?? null) : olds[1];
    if (!isRow(leftValue, rightValue) && !isRow(leftOld, rightOld)) return;
    const time = resultTime(task, other, resultTime(task, one, timestamp));
    forward(key, rowOf(leftValue, rightValue, key), time, sendsOld ? rowOf(leftOld, rightOld, key) : null);
  };
  const schedule = task.postponed(() => {
    for (const [id, change] of changes) {
      changes.delete(id);
      change.emit(change.key, change.olds, change.timestamp);
    }
  });
  return (side, key, timestamp, old) => {
    const id = idOf(key);
    const change: Change = changes.get(id) ?? {
      key,
      timestamp,
      emit: resumable(task, emit),
      olds: [undefined, undefined],
    };
    if (!changes.has(id)) task.undo?.push(() => changes.delete(id));
    changes.set(id, change);
    change.timestamp = Math.max(change.timestamp, timestamp);
    if (change.olds[side] === undefined) change.olds[side] = old;
    schedule();
    expirers[side]?.(key, timestamp);
  };
}

/** A window meets only one with the same start and end. Sessions and sliding windows take those from their records. */
function haveOtherWindows({ windows: one }: StoreSpec, { windows: other }: StoreSpec): boolean {
  if (one?.kind !== 'fixed' || other?.kind !== 'fixed') return false;
  return one.sizeMs !== other.sizeMs || one.timeZone !== other.timeZone;
}

function namesOf({ origins }: Changes): string {
  return origins.map(({ name }) => name).join(' and ');
}
