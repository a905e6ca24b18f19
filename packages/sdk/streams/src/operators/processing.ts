/** Runs a processor of the user. */

import type { Duration } from '@ottla/client-core';
import { anyValue, type Codec, headersOf } from '../encoding/codec.ts';
import { entriesEnd, entryId, packedKeyOf } from '../encoding/ids.ts';
import { invalidTopology } from '../errors.ts';
import { checkedName, checkedNumber, type Flow, type Node, type StoreSpec } from '../graph/graph.ts';
import { eventTime } from '../time/clocks.ts';
import { repartition, resultOf, through } from './flows.ts';
import type { KeyRange, KeyValueStore, Processor, ProcessorContext } from './processor.ts';
import { Rows } from './tables.ts';

export function processed(flow: Flow, processor: Processor<unknown, unknown, unknown, unknown, Duration>): Flow {
  const { graph } = flow;
  const name = checkedName('a processor', processor.name);
  const tickMs = processor.tick && checkedNumber('tickMs', processor.tickMs, 1);
  if (tickMs === undefined && processor.tickMs !== undefined)
    graph.ignoredOptions.push({
      option: 'tickMs',
      advice: `processor ${name} ignores this option; give it a tick function`,
    });
  const specs = (processor.stores ?? []).map((definition) => {
    const spec = graph.stores.get(definition.name);
    if (spec?.shape.startsWith('store') === true) return spec;
    throw invalidTopology(`the stores of processor ${name} must come from the method store of its topology`);
  });
  const hasTime = (processor.timer ?? processor.wallTimer ?? tickMs) !== undefined;
  const queue = { key: flow.key, value: anyValue };
  const time = processor.timer && 'follows';
  const timers = hasTime ? graph.addStore({ ...queue, name: `${name}-timers`, shape: 'timers', time }) : undefined;
  const wallTimers =
    processor.wallTimer && graph.addStore({ ...queue, name: `${name}-wall-timers`, shape: 'wall timers' });
  const input = flow.isPartitioned || (specs.length === 0 && !hasTime) ? flow : repartition(flow, { name });
  const create: Node['create'] = (task, forward) => {
    const clock = timers && task.store(timers);
    const wallQueue = wallTimers && task.store(wallTimers);
    const allRows = specs.map((spec) => ({ spec, rows: new Rows(task, spec, spec.ttlMs) }));
    const stores = new Map(
      allRows.map(({ spec, rows }) => [spec.name, userStore(spec, rows, () => context.timestamp)]),
    );
    const timerStore = () => (processor.timer && clock) ?? fail(`processor ${name} has no function timer`);
    const wallStore = () => wallQueue ?? fail(`processor ${name} has no function wallTimer`);
    let forwardedMs = -1;
    // A timer that sets one for the present moment would otherwise never let the task go on.
    let firedMs = -1;
    const context: ProcessorContext<unknown, unknown, unknown> & { timestamp: number } = {
      partition: task.partition,
      timestamp: -1,
      get topic() {
        return task.record?.topic;
      },
      get offset() {
        return task.record?.offset;
      },
      get headers() {
        return task.headers;
      },
      get wallMs() {
        return task.wallMs;
      },
      store: (definition) =>
        (stores.get(definition.name) ?? fail(`add ${definition.name} to the stores of processor ${name}`)) as never,
      forward: (key, value, timestamp = context.timestamp, headers) => {
        const timeMs = eventTime(timestamp);
        if (timeMs <= task.horizonMs) forwardedMs = Math.max(forwardedMs, timeMs);
        if (headers === undefined) forward(key ?? null, resultOf(value), timeMs);
        else task.withHeaders(headersOf(headers), () => forward(key ?? null, resultOf(value), timeMs));
      },
      setTimer: (key, atMs) => timerStore().schedule(eventTime(atMs), flow.key.pack(key)),
      cancelTimer: (key, atMs) => timerStore().cancel(eventTime(atMs), flow.key.pack(key)),
      setWallTimer: (key, atMs) => wallStore().schedule(Math.max(eventTime(atMs), firedMs + 1), flow.key.pack(key)),
      cancelWallTimer: (key, atMs) => wallStore().cancel(eventTime(atMs), flow.key.pack(key)),
    };
    const call = (timestamp: number, work: () => unknown): void => {
      context.timestamp = timestamp;
      resultOf(work());
    };
    const fire = (key: unknown, _value: unknown, atMs: number): void =>
      call(atMs, () => processor.timer?.(key as object, context));
    const fireDue = (): void =>
      clock?.takeDue((packedKey, { timestamp }) => task.emitDue(fire, flow.key.unpack(packedKey), null, timestamp));
    const latestMs = (): number => (clock === undefined || clock.timeMs < 0 ? task.wallMs : clock.timeMs);
    const fireWall = (key: unknown): void => call(latestMs(), () => processor.wallTimer?.(key as object, context));
    task.onTime({
      catchUp: () => {
        fireDue();
        for (const { rows } of allRows) rows.expire();
      },
      // Without input, the time is that of the records of ticks and timers.
      resultsFrom: (timeMs, isIdle) =>
        Math.min(isIdle ? Math.max(timeMs, forwardedMs) : timeMs, processor.timer && clock ? clock.dueMs : Infinity),
    });
    if (wallTimers !== undefined)
      task.onWallTime(wallTimers, (wallMs) => {
        firedMs = wallMs;
        wallStore().takeDue(
          (packedKey, { timestamp }) => task.emitDue(fireWall, flow.key.unpack(packedKey), null, timestamp),
          wallMs,
        );
        firedMs = -1;
        fireDue();
      });
    if (tickMs !== undefined)
      task.onTick(tickMs, (wallMs) => {
        call(latestMs(), () => processor.tick?.(wallMs, context));
        fireDue();
      });
    return (key, value, timestamp) => {
      // Timers before the record see the state without it.
      clock?.observe(timestamp);
      fireDue();
      for (const { rows } of allRows) rows.observe(timestamp);
      call(timestamp, () => processor.record(key, value, context));
      fireDue();
    };
  };
  const keys = processor.keepsKeys === true ? {} : { key: graph.keys, isPartitioned: false };
  const result = through(input, `process ${name}`, create, { ...keys, value: undefined });
  result.node.stores.push(...specs, ...[timers, wallTimers].filter((spec) => spec !== undefined));
  return result;
}

/** The first id of a range, and the one behind its last. */
export function idsOf(key: Codec, { from, to }: KeyRange<unknown>): [string, string] {
  return [
    from === undefined ? '' : entryId(key.pack(from)),
    to === undefined ? entriesEnd : `${entryId(key.pack(to))}\0`,
  ];
}

function userStore(spec: StoreSpec, rows: Rows, timestamp: () => number): KeyValueStore<unknown, unknown> {
  const idOf = (key: unknown): string =>
    key === null || key === undefined
      ? fail(`a key for store ${spec.name} is ${String(key)}`)
      : rows.idAt(key, timestamp());
  return {
    get: (key) => rows.store.get(idOf(key))?.value,
    put: (key, value) => rows.set(idOf(key), resultOf(value), timestamp(), false),
    delete: (key) => rows.store.delete(idOf(key)),
    *range(range = {}) {
      for (const { id, value } of rows.store.scan(...idsOf(spec.key, range)))
        yield [spec.key.unpack(packedKeyOf(id)), value];
    },
  };
}

function fail(message: string): never {
  throw new TypeError(message);
}
