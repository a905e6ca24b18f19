/** Changes of a re-keyed table depend on the order of its records, so joins and windows need that order even without a lookup. */
import { expect, test } from 'vitest';
import { type Stream, Topology } from '../src/index.ts';
import { partitionIdleMs, Simulation } from './simulation.ts';

type Texts = Stream<string | null, string | null>;

const pair = (left: unknown, right: unknown): string => `${String(left)}+${String(right)}`;

/** The order of 25 ms reaches the repartition topic before that of 15 ms. `visits` has the key `tea` at the given time. */
function resultsOf(visitMs: number, build: (orders: Texts, visits: Texts) => void): string[] {
  const topology = new Topology();
  build(
    topology.stream('orders').selectKey(() => 'tea'),
    topology.stream('visits'),
  );
  const simulation = new Simulation(topology, new Map(['orders', 'visits'].map((topic) => [topic, 2])));
  simulation.append({ topic: 'orders', key: null, value: Buffer.from('cancelled'), timestamp: 25, partition: 0 });
  simulation.append({ topic: 'orders', key: null, value: Buffer.from('open'), timestamp: 15, partition: 1 });
  simulation.append({ topic: 'visits', key: Buffer.from('tea'), value: Buffer.from('visit'), timestamp: visitMs });
  simulation.drain();
  simulation.nowMs += partitionIdleMs;
  simulation.drain();
  for (const { task } of simulation.runners) task.idle(Infinity);
  simulation.drain();
  return simulation.log('out', 0).map(({ value, timestamp }) => `${String(value)}@${timestamp}`);
}

test('a join of two streams gets the running totals in the order of time', () => {
  const results = resultsOf(15, (orders, visits) => {
    orders.groupByKey().count('counts').toStream().join(visits, pair, { name: 'near', withinMs: 2 }).to('out');
  });

  expect(results).toEqual(['1+visit@15']);
});

test('each running total is in the window of its record', () => {
  const results = resultsOf(15, (orders) => {
    const changes = orders.groupByKey().count('counts').toStream().groupByKey();
    const perWindow = changes.windowedBy({ sizeMs: 10 }).count('changes').toStream();
    perWindow.map(({ key, start }, count) => [key, pair(start, count)]).to('out');
  });

  expect(results).toEqual(['10+1@15', '20+1@25']);
});

test('a record that waits for a filtered table does not meet a row that has left the filter', () => {
  const results = resultsOf(30, (orders, visits) => {
    const open = orders.toTable('states').filter((_key, state) => state === 'open');
    visits.leftJoin(open, pair, { name: 'open', graceMs: 100, idleTimeoutMs: 500 }).to('out');
  });

  expect(results).toEqual(['visit+null@30']);
});
