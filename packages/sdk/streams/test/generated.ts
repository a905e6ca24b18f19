/** A topology and its inputs from a seed. Each operator has a batch computation beside it, which knows no partitions and no order. */
import { partitionOfKey } from '@ottla/client-core';
import { jsonTopic, type Stream, Topology, type WindowShape } from '../src/index.ts';
import type { Below } from './simulation.ts';

export interface Item {
  readonly key: string;
  readonly value: number;
  readonly timestamp: number;
}

interface Side {
  readonly stream: Stream<string, number>;
  readonly items: readonly Item[];
  /** The tasks of its stage. */
  readonly partitions: number;
}

/** The time of the last record of each input partition. */
const endMs = 2_000;

export class Generated {
  readonly topology: Topology = new Topology();
  /** The records of each partition. None is further behind an earlier one than the grace. */
  readonly inputs: Map<string, Item[][]> = new Map();
  /** What topic `out` must get, in any order. */
  readonly expected: readonly Item[];
  readonly steps: string[] = [];
  readonly #below: Below;
  readonly #lateness: { readonly graceMs: number; readonly idleTimeoutMs: number };

  constructor(below: Below, idleTimeoutMs: number) {
    this.#below = below;
    this.#lateness = { graceMs: [0, 3, 20][below(3)]!, idleTimeoutMs };
    let side = this.#source(1 + below(8));
    if (below(5) === 0) this.#foreignJoin(side);
    if (below(4) === 0) side = this.#timers(below(2) === 0 ? side : this.#rekey(side));
    const operators = [
      this.#rekey,
      this.#rekey,
      this.#filter,
      this.#call,
      this.#merge,
      this.#join,
      this.#lookUp,
      this.#window,
    ];
    for (let left = below(6); left > 0 && side.items.length < 300; left -= 1)
      side = operators[below(operators.length)]!.call(this, side);
    side = this.#window(below(4) === 0 ? side : this.#rekey(side));
    side.stream.to('out');
    this.expected = side.items;
  }

  #name(kind: string): string {
    return `${kind}${this.steps.push(kind)}`;
  }

  #source(partitions: number): Side {
    const [below, name] = [this.#below, this.#name('in')];
    const logs = Array.from({ length: partitions }, (): Item[] => []);
    const partitionOf = (key: string): number => partitionOfKey(Buffer.from(key), partitions);
    const keys = 1 + below(12);
    // A table has one version of a row for each time.
    const taken = new Set<string>();
    for (let left = below(70), nowMs = 100; left > 0; left -= 1) {
      nowMs += below(10) === 0 ? below(60) : below(6);
      const item = {
        key: `k${below(keys)}`,
        value: 1 + below(99),
        timestamp: nowMs - below(this.#lateness.graceMs + 1),
      };
      if (taken.size < taken.add(`${item.key}@${item.timestamp}`).size) logs[partitionOf(item.key)]!.push(item);
    }
    for (let index = 0; logs.some((log) => log.at(-1)?.timestamp !== endMs); index += 1) {
      const log = logs[partitionOf(`k${index}`)]!;
      if (log.at(-1)?.timestamp !== endMs) log.push({ key: `k${index}`, value: 1, timestamp: endMs });
    }
    this.inputs.set(name, logs);
    return { stream: this.topology.stream(jsonTopic(name)) as Stream<string, number>, items: logs.flat(), partitions };
  }

  #rekey({ stream, items }: Side, partitions = 1 + this.#below(8)): Side {
    const keys = 1 + this.#below(9);
    const keyOf = (value: number): string => `k${value % keys}`;
    return {
      stream: stream.selectKey((_key, value) => keyOf(value)).repartition({ name: this.#name('rekey'), partitions }),
      items: items.map((item) => ({ ...item, key: keyOf(item.value) })),
      partitions,
    };
  }

  #filter(side: Side): Side {
    const passes = (value: number): boolean => value % 3 !== 1;
    this.#name('filter');
    return {
      ...side,
      stream: side.stream.filter((_key, value) => passes(value)),
      items: side.items.filter(({ value }) => passes(value)),
    };
  }

  #call(side: Side): Side {
    this.#name('call');
    // The simulation takes the result of a call as it is.
    return { ...side, stream: side.stream.mapAsync((value) => value as never) };
  }

  /** Another stream in the same tasks: an input, or the same records by another way. */
  #beside(side: Side): Side {
    const choice = this.#below(4);
    if (choice === 0) return this.#source(side.partitions);
    if (choice === 1) return this.#call(side);
    return this.#rekey(choice === 2 ? side : this.#source(1 + this.#below(8)), side.partitions);
  }

  #merge(side: Side): Side {
    const other = this.#beside(side);
    this.#name('merge');
    return { ...side, stream: side.stream.merge(other.stream), items: [...side.items, ...other.items] };
  }

  #join(side: Side): Side {
    if (side.items.length > 150) return side;
    const other = this.#beside(side);
    const kind = (['join', 'leftJoin', 'outerJoin'] as const)[this.#below(3)]!;
    const [beforeMs, afterMs] = [this.#below(15), this.#below(15)];
    const meets = (left: Item, right: Item): boolean =>
      left.key === right.key &&
      right.timestamp >= left.timestamp - beforeMs &&
      right.timestamp <= left.timestamp + afterMs;
    const items = side.items.flatMap((left) => {
      const pairs = other.items
        .filter((right) => meets(left, right))
        .map((right) => ({
          key: left.key,
          value: combine(left.value, right.value),
          timestamp: Math.max(left.timestamp, right.timestamp),
        }));
      return pairs.length > 0 || kind === 'join' ? pairs : [{ ...left, value: combine(left.value, null) }];
    });
    for (const right of kind === 'outerJoin' ? other.items : [])
      if (!side.items.some((left) => meets(left, right))) items.push({ ...right, value: combine(null, right.value) });
    if (items.length > 400) return side;
    const options = { name: this.#name(kind), beforeMs, afterMs, ...this.#lateness };
    return { ...side, items, stream: side.stream[kind as 'outerJoin'](other.stream, combine, options) };
  }

  #lookUp(side: Side): Side {
    const rows = this.#source(side.partitions);
    const versions = rows.items.toSorted((one, other) => one.timestamp - other.timestamp);
    const rowOf = ({ key, timestamp }: Item) =>
      versions.findLast((row) => row.key === key && row.timestamp <= timestamp)?.value ?? null;
    const options = { ...this.#lateness, name: this.#name('lookUp'), graceMs: this.#lateness.graceMs + 1 };
    return {
      ...side,
      stream: side.stream.leftJoin(rows.stream.toTable(this.#name('table')), combine, options),
      items: side.items.map((item) => ({ ...item, value: combine(item.value, rowOf(item)) })),
    };
  }

  #timers(side: Side): Side {
    const delayMs = this.#lateness.graceMs + 1 + this.#below(50);
    const due = side.items.map(({ key, timestamp }) => ({
      key,
      value: (timestamp + delayMs) % 97,
      timestamp: timestamp + delayMs,
    }));
    const stream = side.stream.process<string, number>({
      ...{ name: this.#name('timers'), keepsKeys: true },
      record: (key, _value, context) => context.setTimer(key, context.timestamp + delayMs),
      timer: (key, context) => context.forward(key, context.timestamp % 97),
    });
    const distinct = new Map(due.map((item) => [`${item.key}@${item.timestamp}`, item]));
    return { ...side, stream, items: [...distinct.values()].filter(({ timestamp }) => timestamp <= endMs) };
  }

  /** Its stages form a loop. Which updates it emits depends on the order, but none may be late. */
  #foreignJoin({ stream }: Side): void {
    const rows = this.#source(1 + this.#below(8)).stream.toTable(this.#name('table'));
    stream
      .toTable(this.#name('table'))
      .leftJoin(rows, combine, { name: this.#name('foreign'), foreignKey: (value) => `k${value % 5}` })
      .toStream()
      .groupBy((_key, value) => (value ?? 0) % 3)
      .windowedBy({ sizeMs: 10, ...this.#lateness })
      .count(this.#name('updates'));
  }

  #window(side: Side): Side {
    const sizeMs = 2 * (1 + this.#below(20));
    const shape = [{ sizeMs }, { sizeMs, advanceMs: sizeMs / 2 }, { slidingMs: sizeMs }, { gapMs: sizeMs }][
      this.#below(4)
    ]!;
    const stream = side.stream
      .groupByKey()
      .windowedBy({ ...shape, ...this.#lateness, emit: 'final' })
      .reduce((sum, value) => sum + value, this.#name(Object.keys(shape).at(-1)!))
      .toStream()
      .map(({ key, start }, sum) => [key, combine(sum, start + 100)]);
    const items = [...new Set(side.items.map(({ key }) => key))].flatMap((key) => {
      const own = side.items.filter((item) => item.key === key).sort((one, other) => one.timestamp - other.timestamp);
      return windowsOf(
        shape,
        own.map(({ timestamp }) => timestamp),
      ).flatMap(([start, last]) => {
        const within = own.filter(({ timestamp }) => timestamp >= start && timestamp <= last);
        const value = combine(
          within.reduce((sum, item) => sum + item.value, 0),
          start + 100,
        );
        return within.length === 0 ? [] : [{ key, value, timestamp: within.at(-1)!.timestamp }];
      });
    });
    const name = this.#name('back');
    return { ...side, items, stream: stream.repartition({ name, partitions: side.partitions }) };
  }
}

function combine(left: number | null, right: number | null): number {
  return ((left ?? 101) * 31 + (right ?? 103)) % 1_009;
}

/** The first and last millisecond of each window that may have one of these sorted times. */
function windowsOf(shape: Exclude<WindowShape, { dayIn: string }>, times: readonly number[]): [number, number][] {
  if ('gapMs' in shape) {
    const sessions: [number, number][] = [];
    for (const time of times) {
      const last = sessions.at(-1);
      if (last !== undefined && time - last[1] <= shape.gapMs) last[1] = time;
      else sessions.push([time, time]);
    }
    return sessions;
  }
  if ('slidingMs' in shape)
    return [...new Set(times.flatMap((time) => [time - shape.slidingMs, time + 1]))].map((start) => [
      start,
      start + shape.slidingMs,
    ]);
  const [sizeMs, advanceMs] = [shape.sizeMs, shape.advanceMs ?? shape.sizeMs];
  const starts = times.flatMap((time) => [time - (time % advanceMs), time - (time % advanceMs) - advanceMs]);
  return [...new Set(starts)].filter((start) => start >= 0).map((start) => [start, start + sizeMs - 1]);
}

export function linesOf(items: readonly Item[]): string[] {
  return items.map(({ key, value, timestamp }) => `${key} ${value} ${timestamp}`).sort();
}
