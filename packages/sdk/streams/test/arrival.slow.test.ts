/** Results do not depend on how the input arrives. `OTTLA_STREAM_SEEDS=1-1000` runs other seeds. */
import { expect, test } from 'vitest';
import { entriesEnd } from '../src/encoding/ids.ts';
import { Topology } from '../src/index.ts';
import { leadRecordsMax, repartitionLagMax } from '../src/limits.ts';
import { Generated, linesOf } from './generated.ts';
import { partitionIdleMs, Simulation, seeded } from './simulation.ts';

const [firstSeed = 1, lastSeed = firstSeed] = (process.env['OTTLA_STREAM_SEEDS'] ?? '1-25').split('-').map(Number);
const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, index) => firstSeed + index);

test.each(seeds)('nothing is late, and the results equal a batch computation: seed %i', (seed) => {
  const below = seeded(seed);
  const { topology, inputs, expected, steps } = new Generated(below, 1);
  const partitions = new Map([...inputs].map(([topic, logs]) => [topic, logs.length]));
  // With a tiny limit, writers wait for their readers all the time, which must not stop the application.
  const simulation = new Simulation(topology, partitions, seed % 2 === 0 ? 3 : undefined);
  const unwritten = [...inputs].flatMap(([topic, logs]) => logs.map((log) => ({ topic, log: [...log] })));
  const write = ({ topic, log }: (typeof unwritten)[number], count: number): void => {
    for (const { key, value, timestamp } of log.splice(0, count))
      simulation.append({ topic, key: Buffer.from(key), value: Buffer.from(String(value)), timestamp });
  };
  const turns = simulation.runners.flatMap((runner) => Array.from({ length: [1, 4, 16][below(3)]! }, () => runner));

  for (const input of unwritten) write(input, [0, below(30), Infinity][below(3)]!);
  for (let left = 60 * simulation.runners.length; left > 0; left -= 1) {
    const runner = turns[below(turns.length)]!;
    if (below(4) === 0) write(unwritten[below(unwritten.length)]!, below(5));
    simulation.run(runner, () => below(8));
    if (below(8) === 0)
      simulation.listen(
        runner,
        simulation.runners.filter(() => below(2) === 0),
      );
    if (below(25) === 0) simulation.crash(runner);
    else if (below(2) === 0) simulation.commit(runner);
  }
  for (const input of unwritten) write(input, Infinity);
  simulation.drain();
  simulation.nowMs += partitionIdleMs;
  simulation.drain();
  // The idle timeouts close the last windows, one operator after another.
  const timeouts = simulation.runners.flatMap(({ task }) => task.idleHooks.map(({ timeoutMs }) => timeoutMs));
  for (const timeoutMs of [...new Set(timeouts)].sort((one, other) => one - other)) {
    for (const { task } of simulation.runners) task.idle(timeoutMs);
    simulation.drain();
  }

  const found = simulation
    .log('out', 0)
    .map(({ key, value, timestamp }) => `${String(key)} ${String(value)} ${timestamp}`);
  expect(simulation.counts.late, steps.join(' ')).toBe(0);
  expect(found.sort(), steps.join(' ')).toEqual(linesOf(expected));
});

function counting(records: readonly number[]): Simulation {
  const topology = new Topology();
  topology
    .stream('in')
    .groupBy(() => 'all')
    .windowedBy({ sizeMs: 1_000, graceMs: 0, emit: 'final' })
    .count('counts')
    .toStream()
    .selectKey(({ start }) => String(start))
    .to('out');
  const simulation = new Simulation(topology, new Map([['in', records.length]]));
  for (const [partition, count] of records.entries()) add(simulation, partition, 0, count);
  return simulation;
}

function add(simulation: Simulation, partition: number, fromMs: number, toMs: number): void {
  const value = Buffer.from('x');
  for (let timestamp = fromMs; timestamp < toMs; timestamp += 1)
    simulation.append({ topic: 'in', partition, key: null, value, timestamp });
}

const countsOf = (simulation: Simulation): string[] => simulation.log('out', 0).map(({ value }) => String(value));

test('a fast task waits for a slow one, instead of opening ever more windows', () => {
  const simulation = counting([leadRecordsMax + 5_000, 6_000]);

  simulation.drain(simulation.runners.filter(({ stage, partition }) => stage.index > 0 || partition === 0));
  const waitsAt = simulation.committed.get('in/0')?.offset;
  simulation.drain();

  expect([waitsAt, simulation.committed.get('in/0')?.offset]).toEqual([leadRecordsMax, leadRecordsMax + 5_000]);
  expect(countsOf(simulation)).toEqual(Array(5).fill('2000'));
});

test('writers wait for the reader of a repartition topic that is far behind', () => {
  const simulation = counting([10]);
  simulation.log('app-counts-repartition', 0).length = repartitionLagMax + 1;

  simulation.drain(simulation.runners.slice(0, 1));

  expect(simulation.counts.processed).toBe(0);
  expect(simulation.logged).toEqual([expect.stringMatching(/^in-0 waits .* app-counts-repartition/)]);
});

test.each([
  ['as many records as the others', 2],
  ['only a few records', 5_000],
])('windows do not pile up behind a join of repartition topics while a task with %s stands still', (_, every) => {
  const topology = new Topology();
  // The keys are in the partitions 0 and 1.
  const keyed = (topic: string) =>
    topology.stream(topic).selectKey((_key, time) => (Number(time) % every === 0 ? 'a' : 'd'));
  keyed('left')
    .join(keyed('right'), () => 'pair', { name: 'pairs', withinMs: 0, graceMs: 0 })
    .groupBy(() => 'all')
    .windowedBy({ sizeMs: 1, graceMs: 0, emit: 'final' })
    .count('counts')
    .toStream()
    .selectKey(() => 'count')
    .to('out');
  const simulation = new Simulation(topology, new Map(['left', 'right'].map((topic) => [topic, 2])), 100);
  const stopped = simulation.runners.find(({ stage, partition }) => stage.sources.length === 2 && partition === 0);
  const others = simulation.runners.filter((runner) => runner !== stopped);
  const windowsOf = (): number =>
    simulation.runners
      .flatMap(({ task }) => [...task.stores].filter(([{ name }]) => name === 'counts'))
      .reduce((sum, [, store]) => sum + store.list('', entriesEnd).length, 0);

  for (let timestamp = 0; timestamp < 1_000; timestamp += 1) {
    const value = Buffer.from(String(timestamp));
    for (const topic of ['left', 'right'])
      simulation.append({ topic, partition: timestamp % 2, key: null, value, timestamp });
    if (timestamp % 20 === 19) simulation.drain(others);
  }
  const openWindows = windowsOf();
  simulation.drain();

  expect(openWindows).toBeGreaterThan(50);
  expect(openWindows).toBeLessThan(250);
  expect([countsOf(simulation).length, simulation.counts.late]).toEqual([998, 0]);
});

test('an empty partition holds windows open until it is idle, and a backlog after an outage ends its idleness', () => {
  const simulation = counting([2_500, 0]);

  simulation.drain();
  const early = countsOf(simulation);
  simulation.nowMs += partitionIdleMs;
  simulation.drain();
  const idle = countsOf(simulation);
  for (const partition of [0, 1]) add(simulation, partition, 3_000, 5_001);
  for (let round = 0; round < 2; round += 1) {
    simulation.drain(simulation.runners.filter(({ stage, partition }) => stage.index > 0 || partition === 0));
    simulation.nowMs += partitionIdleMs;
  }
  simulation.drain();

  expect([early, idle]).toEqual([[], ['1000', '1000']]);
  expect([countsOf(simulation).slice(2), simulation.counts.late]).toEqual([['500', '2000', '2000'], 0]);
});
