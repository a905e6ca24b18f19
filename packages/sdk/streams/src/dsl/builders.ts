/** The objects behind the interfaces of types.ts. They check arguments and call the operators, which know no types. */
import { type Duration, shown, weakMapOfAllCopies } from '@ottla/client-core';
import { invalidTopology } from '../errors.ts';
import { checkedName, checkedNumber, type Flow } from '../graph/graph.ts';
import { coalescing } from '../operators/coalescing.ts';
import { repartition, through } from '../operators/flows.ts';
import { joinByForeignKey } from '../operators/foreign-joins.ts';
import { joinGlobal, joinTable } from '../operators/lookups.ts';
import { sessionWindows, slidingWindows } from '../operators/moving-windows.ts';
import { processed } from '../operators/processing.ts';
import type { Processor } from '../operators/processor.ts';
import { type JoinKind, joinStreams } from '../operators/stream-joins.ts';
import { joinTables } from '../operators/table-joins.ts';
import {
  type Adder,
  aggregated,
  type Changes,
  latest,
  mappedRows,
  reaggregated,
  regrouped,
} from '../operators/tables.ts';
import { type Aggregation, fixedWindows, type WindowSettings, windowed } from '../operators/windows.ts';
import {
  functionOf,
  latenessNames,
  latenessOf,
  optionalCodec,
  optionalNumber,
  optionsOf,
  storingOf,
  windowingOf,
} from './checks.ts';
import { branch, mapAsync, merge, step, writeTo } from './stateless.ts';
import type { GroupedStream, GroupedTable, Stream, Table, WindowedStream } from './types.ts';

/** Has all members of the interface, without their types. */
type Untyped<Interface> = Record<keyof Interface, unknown>;

const flows = weakMapOfAllCopies<object, Flow>('flows');

export function streamOf(flow: Flow): Untyped<Stream<unknown, unknown>> {
  const stepOf = (name: Parameters<typeof step>[1]) => (given: unknown) => streamOf(step(flow, name, given));
  const joinOf = (kind: JoinKind) => (other: unknown, join: unknown, options: unknown) =>
    streamOf(joinStream(flow, other, { kind, join, options }));
  const stream = {
    kind: 'stream',
    filter: stepOf('filter'),
    peek: stepOf('peek'),
    map: stepOf('map'),
    mapValues: stepOf('mapValues'),
    flatMap: stepOf('flatMap'),
    flatMapValues: stepOf('flatMapValues'),
    selectKey: stepOf('selectKey'),
    dropNulls: () => streamOf(step(flow, 'filter', (_key: unknown, value: unknown) => value !== null)),
    mapAsync: (map: unknown, options: unknown) => streamOf(mapAsync(flow, map, options)),
    branch: (tests: object) => Object.fromEntries(branch(flow, tests).map(([name, side]) => [name, streamOf(side)])),
    merge: (other: unknown) => streamOf(merge(flow, flowOf(other, 'stream', flow))),
    repartition: (given: unknown) => {
      const options = optionsOf('repartition', given, ['name', 'partitions', 'key']);
      const name = checkedName('a repartition topic', options['name']);
      const key = optionalCodec(options['key'], name, 'key');
      return streamOf(repartition(flow, { name, partitions: optionalNumber(options, 'partitions', 1) }, key));
    },
    groupByKey: () => groupedStreamOf(flow),
    groupBy: (select: unknown, options: unknown) =>
      groupedStreamOf({ ...step(flow, 'selectKey', select), key: groupKeyOf(flow, options) }),
    join: joinOf('inner'),
    leftJoin: joinOf('left'),
    outerJoin: joinOf('outer'),
    process: (processor: Processor<unknown, unknown, unknown, unknown, Duration>) => {
      functionOf('the member record of a processor', (processor as Partial<typeof processor> | undefined)?.record);
      return streamOf(processed(flow, processor));
    },
    toTable: (store: unknown) => storedTableOf(latest(flow, storingOf('toTable', store, ['ttlMs', 'historyMs']))),
    to: (topic: unknown) => writeTo(flow, topic),
  };
  flows.set(stream, flow);
  return stream;
}

export function storedTableOf(table: Changes): object {
  const [spec] = table.origins;
  return Object.assign(tableOf(table), { name: spec?.name }, spec?.windows && { isWindowed: true });
}

function tableOf(table: Changes): Untyped<Table<unknown, unknown>> {
  const joinOf = (kind: JoinKind) => (other: unknown, given: unknown, store: unknown) => {
    const [right, join] = [flowOf(other, 'table', table) as Changes, functionOf('a join', given)];
    if (kind === 'outer' && 'foreignKey' in Object(store))
      throw invalidTopology('outerJoin cannot join by a foreignKey; use join or leftJoin');
    if (kind === 'outer' && store !== undefined)
      table.graph.ignoredOptions.push({
        option: 'store',
        advice: 'an outerJoin of tables has no store; call toStream and toTable on its result',
      });
    if (store === undefined || kind === 'outer') return tableOf(joinTables(table, right, kind, join));
    const storing = storingOf('a join by a foreign key', store, ['foreignKey']);
    const foreignKey = functionOf('the option foreignKey', storing.options['foreignKey']);
    return storedTableOf(joinByForeignKey(table, right, { kind, join, foreignKey, storing }));
  };
  const result = {
    kind: 'table',
    filter: (given: unknown) => {
      const passes = functionOf('filter', given);
      return tableOf(mappedRows(table, (key, value) => (passes(key, value) ? value : null), true));
    },
    mapValues: (given: unknown) => {
      const map = functionOf('mapValues', given);
      return tableOf(mappedRows(table, (key, value) => map(value, key), false));
    },
    groupBy: (select: unknown, options: unknown) =>
      groupedTableOf(regrouped(table, functionOf('groupBy', select), groupKeyOf(table, options))),
    join: joinOf('inner'),
    leftJoin: joinOf('left'),
    outerJoin: joinOf('outer'),
    toStream: (options: unknown) => {
      const coalesces = optionsOf('toStream', options, ['coalesce'])['coalesce'] === true;
      // The partition of a window is that of its inner key.
      const keys = table.origins[0]?.windows === undefined ? {} : { key: table.graph.keys, isPartitioned: false };
      const flow = through(table, 'toStream', coalesces ? coalescing(table) : (_task, forward) => forward, keys);
      flow.node.handling = coalesces ? 'keeps' : 'passes';
      flow.node.isCoalescing = coalesces;
      if (table.origins.some(({ shape, windows }) => windows === undefined && !shape.startsWith('table')))
        table.graph.runningTotals.add(flow.node);
      return streamOf(flow);
    },
  };
  flows.set(result, table);
  return result;
}

function groupedStreamOf(flow: Flow): Untyped<GroupedStream<unknown, unknown>> {
  const table = (kind: string, store: unknown, add: Adder): Changes =>
    aggregated(flow, kind, storingOf(kind, store, ['ttlMs']), add);
  return {
    count: (store: unknown) => storedTableOf(table('count', store, counter)),
    reduce: (reduce: unknown, store: unknown) => storedTableOf(reduced(table('reduce', store, reducer(reduce)), flow)),
    aggregate: (initial: unknown, add: unknown, store: unknown) =>
      storedTableOf(table('aggregate', store, adder(initial, add))),
    windowedBy: (windows: unknown) => windowedStreamOf(flow, windowingOf(windows, streamOf)),
  };
}

function windowedStreamOf(flow: Flow, windows: WindowSettings): Untyped<WindowedStream<unknown, unknown>> {
  const kind = { fixed: fixedWindows, sliding: slidingWindows, session: sessionWindows }[windows.kind];
  const table = (store: unknown, aggregation: Aggregation): Changes => {
    const storing = storingOf(aggregation.kind, store, ['merge']);
    if (storing.options['merge'] !== undefined && (windows.kind !== 'session' || aggregation.kind !== 'aggregate'))
      flow.graph.ignoredOptions.push({
        option: 'merge',
        advice: `${storing.name} ignores this option; only aggregate in session windows uses it`,
      });
    return windowed(flow, { windows, kind }, storing, aggregation);
  };
  const sum: Adder = (_key, count, total = 0) => (total as number) + (count as number);
  return {
    count: (store: unknown) => storedTableOf(table(store, { kind: 'count', add: counter, merge: sum })),
    reduce: (reduce: unknown, store: unknown) =>
      storedTableOf(reduced(table(store, { kind: 'reduce', add: reducer(reduce), merge: reducer(reduce) }), flow)),
    aggregate: (initial: unknown, add: unknown, store: unknown) => {
      const aggregation = { kind: 'aggregate', add: adder(initial, add) };
      if (windows.kind !== 'session') return storedTableOf(table(store, aggregation));
      const given = storingOf('aggregate', store, ['merge']).options['merge'];
      const combine = functionOf('the option merge of an aggregation in sessions', given);
      const swapped = (key: unknown, other: unknown, one: unknown): unknown => combine(key, one, other);
      return storedTableOf(table(store, { ...aggregation, merge: adder(initial, swapped) }));
    },
  };
}

function groupedTableOf(flow: Flow): Untyped<GroupedTable<unknown, unknown>> {
  const table = (kind: string, store: unknown, add: Adder, subtract: Adder): object =>
    storedTableOf(reaggregated(flow, kind, storingOf(kind, store, []), { add, subtract }));
  return {
    count: (store: unknown) => table('count', store, counter, (_key, _value, count) => (count as number) - 1),
    reduce: (add: unknown, subtract: unknown, store: unknown) =>
      table('reduce', store, reducer(add), reducer(subtract)),
    aggregate: (initial: unknown, add: unknown, subtract: unknown, store: unknown) =>
      table('aggregate', store, adder(initial, add), adder(initial, subtract)),
  };
}

function joinStream(flow: Flow, other: unknown, given: { kind: JoinKind; join: unknown; options: unknown }): Flow {
  const { kind } = given;
  const join = functionOf('a join', given.join);
  const { kind: otherKind, name: otherName = '' } = Object(other) as { kind?: string; name?: string };
  const global = flow.graph.stores.get(otherName);
  if (kind !== 'outer' && otherKind === 'globalTable' && global?.global !== undefined) {
    const { key = (own: unknown) => own } = optionsOf('a join with a global table', given.options, ['key']);
    return joinGlobal(flow, global, { kind, join }, functionOf('the option key', key));
  }
  if (kind !== 'outer' && otherKind === 'table') {
    const table = flowOf(other, 'table', flow) as Changes;
    const options = optionsOf('a join with a table', given.options, ['name', ...latenessNames]);
    const name = checkedName('a join', options['name'] ?? `${table.origins[0]?.name ?? ''}-join`);
    return joinTable(flow, table, { kind, name, join, ...latenessOf(options, streamOf) });
  }
  const right = flowOf(other, 'stream', flow);
  const names = ['name', 'withinMs', 'beforeMs', 'afterMs', ...latenessNames];
  const options = optionsOf('a join of streams', given.options, names);
  const bound = (name: string): number =>
    optionalNumber(options, name, 0) ?? checkedNumber('withinMs', options['withinMs'], 0);
  const joining = {
    kind,
    join,
    name: checkedName('a join of streams', options['name']),
    ...latenessOf(options, streamOf),
  };
  return joinStreams(flow, right, joining, { beforeMs: bound('beforeMs'), afterMs: bound('afterMs') });
}

function flowOf(other: unknown, kind: 'stream' | 'table', own: Flow): Flow {
  const flow = flows.get(other as object);
  if (flow?.graph === own.graph && (other as { kind: string }).kind === kind) return flow;
  throw invalidTopology(`the other side must be a ${kind} of the same topology, and is ${shown(other)}`);
}

function groupKeyOf({ graph }: Flow, options: unknown): Flow['key'] {
  return optionalCodec(optionsOf('groupBy', options, ['key'])['key'], 'groupBy', 'key') ?? graph.keys;
}

/** The results of `reduce` have the serde of the records. */
function reduced(table: Changes, flow: Flow): Changes {
  return { ...table, value: table.value ?? flow.value };
}

const counter: Adder = (_key, _value, count = 0) => (count as number) + 1;

function reducer(given: unknown): Adder {
  const reduce = functionOf('reduce', given);
  return (_key, value, current) => (current === undefined ? value : reduce(current, value));
}

function adder(givenInitial: unknown, givenAdd: unknown): Adder {
  const [initial, add] = [
    functionOf('the initial value of aggregate', givenInitial),
    functionOf('aggregate', givenAdd),
  ];
  return (key, value, current) => add(key, value, current === undefined ? initial() : current);
}
