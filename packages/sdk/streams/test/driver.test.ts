/** The DSL in the test driver. The suite `stream-operators` compares each operator with Kafka Streams. */
import fc from 'fast-check';
import { expect, expectTypeOf, test } from 'vitest';
import { jsonTopic, type Stream, serdes, TestDriver, Topology, type WindowShape } from '../src/index.ts';

const textsOf = (driver: TestDriver, topic = 'out'): string[] =>
  driver.read(topic).map(({ key, value }) => `${String(key)}=${String(value)}`);

function windowCounts(shape: WindowShape, more: object = {}): Topology {
  const topology = new Topology();
  topology
    .stream('in')
    .groupByKey()
    .windowedBy({ ...shape, emit: 'final', late: (late) => late.to('late'), ...more })
    .count('counts')
    .toStream()
    .selectKey(({ key, start, end }) => `${key}@${start}-${end}`)
    .to('out');
  return topology;
}

test('words are counted across partitions, and can be read by key and range', () => {
  const topology = new Topology();
  const counts = topology
    .stream('in')
    .flatMapValues((line) => line?.split(' ') ?? [])
    .groupBy((_key, word) => word)
    .count('counts');
  counts.toStream().to('out');
  const driver = new TestDriver(topology, { partitions: 3 });

  driver.write('in', { value: 'b a ü b', partition: 2 });
  driver.write('in', { value: 'c b', partition: 0 });

  expect(textsOf(driver).sort()).toEqual(['a=1', 'b=1', 'b=2', 'b=3', 'c=1', 'ü=1']);
  expect(driver.view(counts).get('b')).toBe(3);
  expect([...driver.view(counts).range({ from: 'b' })]).toEqual([
    ['b', 3],
    ['c', 1],
    ['ü', 1],
  ]);
  expectTypeOf(counts.toStream()).toEqualTypeOf<Stream<string, number | null>>();
  expect(topology.describe()).toMatch(/^flowchart TD\n[^]*stage 1[^]*\[\/"counts-repartition"\/\][^]*\[\("counts"\)\]/);
});

test('state keeps dates, sets, bigints and bytes, and a changed result does not change its previous value', () => {
  const topology = new Topology();
  const seen = topology
    .stream('in')
    .groupByKey()
    .aggregate(
      () => ({ names: new Set<string>(), at: new Date(0), big: 2n ** 70n, bytes: Uint8Array.of(1) }),
      (_key, name, result) => ({ ...result, names: result.names.add(name) }),
      'seen',
    );
  const sizes = seen.groupBy((_key, { names }) => [names.size, 1]).count('sizes');
  const driver = new TestDriver(topology);

  for (const value of ['x', 'y']) driver.write('in', { key: 'a', value });

  expect(driver.view(seen).get('a')).toEqual({
    names: new Set(['x', 'y']),
    at: new Date(0),
    big: 2n ** 70n,
    bytes: Uint8Array.of(1),
  });
  expect([...driver.view(sizes).range()]).toEqual([
    [1, 0],
    [2, 1],
  ]);
});

test.each([
  [{ sizeMs: 10 }, 'a@100-110=2'],
  [{ gapMs: 10 }, 'a@101-105=2'],
])('an idle timeout closes the last window of %o once (S3), and a late record is offered (S15)', (shape, result) => {
  const driver = new TestDriver(windowCounts(shape, { idleTimeoutMs: 1_000 }));
  for (const timestamp of [101, 105]) driver.write('in', { key: 'a', value: 'x', timestamp });

  driver.advanceTime(999);
  const early = textsOf(driver);
  driver.advanceTime(1);
  driver.restart();
  driver.advanceTime(5_000);
  driver.write('in', { key: 'a', value: 'slow', timestamp: 104 });

  expect(early).toEqual([]);
  expect(textsOf(driver)).toEqual([result]);
  expect(textsOf(driver, 'late')).toEqual(['a=slow']);
  expect(driver.counts.late).toBe(1);
});

test.each([{ sizeMs: 10, advanceMs: 5 }, { slidingMs: 10 }, { gapMs: 4 }])(
  'restarts change no final result of %o (S5), and its state stays bounded (S14)',
  (shape) => {
    const steps = fc.sample(fc.tuple(fc.nat(2), fc.nat(25)), { numRuns: 120, seed: 1 });
    const [steady, restarted] = [false, true].map((restarts) => {
      const driver = new TestDriver(windowCounts(shape, { graceMs: 3 }));
      for (const [index, [key, delay]] of steps.entries()) {
        if (restarts) driver.restart();
        driver.write('in', { key: `k${key}`, value: 'x', timestamp: 30 + index * 3 - delay });
      }
      driver.write('in', { key: 'end', value: 'x', timestamp: 10_000 });
      expect(driver.entryCount('counts')).toBeLessThan(5);
      return [textsOf(driver), textsOf(driver, 'late')];
    });

    expect(restarted).toEqual(steady);
    expect(steady?.map(({ length }) => length > 3)).toEqual([true, true]);
  },
);

test.each([
  [
    { sizeMs: 10 },
    [
      [0, 10, 2],
      [5_000, 5_010, 1],
    ],
  ],
  [
    { gapMs: 10 },
    [
      [1, 5, 2],
      [5_000, 5_000, 1],
    ],
  ],
  [
    { slidingMs: 10 },
    [
      [-9, 1, 1],
      [-5, 5, 2],
      [2, 12, 1],
      [4_990, 5_000, 1],
    ],
  ],
])('the windows of a key in %o can be read while they are retained', (shape, expected) => {
  const topology = new Topology();
  const counts = topology
    .stream('in')
    .groupByKey()
    .windowedBy({ ...shape, retentionMs: 60_000 })
    .count('counts');
  const driver = new TestDriver(topology);

  for (const timestamp of [1, 5, 5_000])
    for (const key of ['a', 'ab']) driver.write('in', { key, value: 'x', timestamp });

  expect(
    driver
      .view(counts)
      .windows('a')
      .map(([{ start, end }, count]) => [start, end, count]),
  ).toEqual(expected);
  expect(driver.view(counts).windows('a', { fromMs: 100 })).toHaveLength(1);
});

test('time in one partition causes no miss of an outer join in another (S6)', () => {
  const topology = new Topology();
  topology
    .stream('a')
    .outerJoin(topology.stream('b'), (one, other) => `${String(one)}+${String(other)}`, {
      name: 'join',
      withinMs: 10,
      idleTimeoutMs: 50,
    })
    .to('out');
  const driver = new TestDriver(topology, { partitions: 2 });

  driver.write('a', { key: 'x', value: '1', partition: 0, timestamp: 0 });
  driver.write('b', { key: 'y', value: '2', partition: 1, timestamp: 1_000 });
  driver.write('b', { key: 'x', value: '3', partition: 0, timestamp: 10 });
  driver.advanceTime(50);

  expect(textsOf(driver)).toEqual(['x=1+3', 'y=null+2']);
});

test.each(['join', 'leftJoin'] as const)(
  'a %s by a foreign key equals the join of SQL after random changes (S7)',
  (kind) => {
    const key = fc.constantFrom('a', 'b', 'c', 'ab');
    const change = fc.tuple(fc.constantFrom('orders', 'customers'), key, fc.option(fc.oneof(key, fc.constant('none'))));
    fc.assert(
      fc.property(fc.array(change, { minLength: 20, maxLength: 40 }), (changes) => {
        const topology = new Topology();
        const orders = topology.table('orders');
        const join: typeof orders.leftJoin = orders[kind];
        const joined = join(topology.table('customers'), (order, row) => `${order}+${String(row)}`, {
          name: 'joined',
          foreignKey: (order) => (order === 'none' ? null : order),
        });
        const driver = new TestDriver(topology, { partitions: 3 });
        const rows = { orders: new Map<string, string | null>(), customers: new Map<string, string | null>() };

        for (const [topic, id, value] of changes) {
          driver.write(topic, { key: id, value });
          rows[topic].set(id, value);
        }

        const expected = [...rows.orders].flatMap(([id, order]) => {
          const row = rows.customers.get(order ?? '') ?? null;
          return order === null || (row === null && kind === 'join') ? [] : [[id, `${order}+${String(row)}`] as const];
        });
        expect(new Map(driver.view(joined).range())).toEqual(new Map(expected));
      }),
      { numRuns: 15 },
    );
  },
);

test('an update within one group emits one correct total (S8)', () => {
  const topology = new Topology();
  topology
    .table('in')
    .groupBy((_key, amount) => ['all', Number(amount)])
    .reduce(
      (sum, amount) => sum + amount,
      (sum, amount) => sum - amount,
      'sums',
    )
    .toStream()
    .to('out');
  const driver = new TestDriver(topology);

  for (const [key, value] of [
    ['a', '5'],
    ['b', '7'],
    ['a', '6'],
  ] as const)
    driver.write('in', { key, value });

  expect(textsOf(driver)).toEqual(['all=5', 'all=12', 'all=13']);
});

test('within the grace, the order of arrival does not change a join with a table (S9)', () => {
  const records = [
    ['prices', '1', 10],
    ['orders', 'x', 12],
    ['prices', '2', 14],
    ['orders', 'y', 15],
    ['prices', null, 17],
    ['orders', 'z', 18],
  ] as const;
  for (const order of fc.sample(fc.shuffledSubarray([...records], { minLength: 6 }), { numRuns: 30, seed: 1 })) {
    const topology = new Topology();
    topology
      .stream('orders')
      .leftJoin(topology.table('prices'), (item, price) => `${item}:${String(price)}`, { graceMs: 10 })
      .to('out');
    const driver = new TestDriver(topology);

    for (const [topic, value, timestamp] of order) driver.write(topic, { key: 'a', value, timestamp });
    driver.write('orders', { key: 'b', value: 'next', timestamp: 100 });

    expect(textsOf(driver)).toEqual(['a=x:1', 'a=y:2', 'a=z:null']);
    expect(driver.entryCount('prices-join')).toBe(2);
  }
});

test('a record that fails in decoding, a function or encoding goes to the dead letters and changes no state (S13)', () => {
  const topology = new Topology();
  const lists = topology
    .stream(jsonTopic<number>('in'))
    .groupByKey()
    .aggregate(
      (): number[] => [],
      (_key, value, list) => {
        list.push(value);
        if (value === 13) throw new Error('unlucky');
        return list;
      },
      'lists',
    );
  lists.toStream().to('first');
  lists
    .toStream()
    .mapValues((list) => list?.at(-1) ?? null)
    .to({ name: 'out', key: serdes.string, value: serdes.int32 });
  const driver = new TestDriver(topology, { onError: { deadLetterTopic: 'dead' } });

  for (const value of ['1', '{oops', '13', '0.5', '2'])
    driver.write('in', { key: 'a', value, headers: { trace: value } });

  const letters = driver.read('dead');
  expect(letters.map(({ value }) => value)).toEqual(['{oops', '13', '0.5']);
  expect(letters[1]?.headers.map(({ key, value }) => `${key}=${String(value)}`)).toEqual([
    ...['trace=13', 'ottla.streams.error=unlucky', 'ottla.streams.topic=in'],
    ...['ottla.streams.partition=0', 'ottla.streams.offset=2'],
  ]);
  expect(textsOf(driver, 'first')).toEqual(['a=[1]', 'a=[1,2]']);
  expect(driver.counts.failed).toBe(3);
  expect(() => new TestDriver(topology).write('in', { key: 'a', value: '13' })).toThrow(
    /offset 0 of in-0 has failed: unlucky/,
  );
});

test('a final result that fails does not take the records behind it along', () => {
  const topology = new Topology();
  const counts = topology.stream('in').groupByKey().windowedBy({ sizeMs: 10, emit: 'final' }).count('counts');
  counts
    .toStream()
    .map(({ key }, count) => [key, key === 'bad' ? JSON.parse('?') : count])
    .to('out');
  const driver = new TestDriver(topology, { onError: { deadLetterTopic: 'dead' } });

  for (const [key, timestamp] of [
    ['bad', 1],
    ['good', 11],
    ['good', 21],
  ] as const)
    driver.write('in', { key, value: 'x', timestamp });

  expect(textsOf(driver)).toEqual(['good=1']);
  expect(textsOf(driver, 'dead')).toEqual(['{"key":"bad","start":0,"end":10}=1']);
});

test('under endless new keys, a table with expiry stays bounded and keeps the keys that change (S14)', () => {
  const topology = new Topology();
  const counts = topology.stream('in').groupByKey().count({ name: 'counts', ttlMs: 10 });
  counts
    .toStream()
    .filter((_key, count) => count === null)
    .to('out');
  const driver = new TestDriver(topology);

  for (let timestamp = 0; timestamp < 100; timestamp += 1)
    for (const key of [`k${timestamp}`, 'steady']) driver.write('in', { key, value: 'x', timestamp });

  expect(driver.entryCount(counts)).toBe(2 * 11 + 1);
  expect(driver.view(counts).get('steady')).toBe(100);
  expect(textsOf(driver)).toHaveLength(90);
});

test('a processor has stores, timers that survive a restart, and ticks', () => {
  const topology = new Topology();
  const open = topology.store<string, number>('open');
  topology
    .stream('in')
    .process<string, string>({
      name: 'timeouts',
      stores: [open],
      record: (key, value, context) => {
        const store = context.store(open);
        if (value === 'paid') context.cancelTimer(key!, store.get(key!)!);
        else context.setTimer(key!, context.timestamp + 100);
        store.put(key!, value === 'paid' ? null : context.timestamp + 100);
      },
      timer: (key, context) => {
        context.store(open).delete(key);
        context.forward(key, `unpaid at ${context.timestamp}`);
      },
      tickMs: 1_000,
      tick: (_wallMs, context) => context.forward('open', [...context.store(open).range()].join()),
    })
    .to('out');
  const driver = new TestDriver(topology);

  for (const [key, value, timestamp] of [
    ['a', 'new', 1],
    ['b', 'new', 2],
    ['a', 'paid', 50],
    ['c', 'new', 200],
  ] as const) {
    driver.write('in', { key, value, timestamp });
    driver.restart();
  }
  driver.advanceTime(1_000);

  expect(textsOf(driver)).toEqual(['b=unpaid at 102', 'open=c,300']);
});

test('mapAsync runs calls of different keys together, up to its concurrency, and keeps the order', async () => {
  const topology = new Topology();
  const running: string[] = [];
  const seen: string[] = [];
  const call = async (value: string | null, key: string | null): Promise<string> => {
    running.push(key!);
    seen.push(running.join(''));
    for (let turn = 0; turn < Number(value); turn += 1) await Promise.resolve();
    running.splice(running.indexOf(key!), 1);
    if (value === '2') throw new Error('down');
    return `${value!}!`;
  };
  topology.stream('in').mapAsync(call, { concurrency: 2 }).to('out');
  const driver = new TestDriver(topology, { onError: { deadLetterTopic: 'dead' } });

  for (const [key, value] of [
    ['a', '90'],
    ['a', '1'],
    ['b', '2'],
    ['c', '3'],
  ] as const)
    driver.write('in', { key, value });
  await driver.settle();

  expect(seen).toEqual(['a', 'ab', 'ac', 'a']);
  expect(textsOf(driver)).toEqual(['a=90!', 'a=1!', 'c=3!']);
  expect(textsOf(driver, 'dead')).toEqual(['b=2']);
});

test('a stream with other keys is moved to the partitions of the table that it joins', () => {
  const topology = new Topology();
  const users = { name: 'users', key: serdes.int32, value: serdes.string };
  topology
    .stream('in')
    .selectKey((_key, id) => Number(id))
    .join(topology.table(users), (_id, name) => name)
    .selectKey(() => 'user')
    .to('out');
  const driver = new TestDriver(topology, { partitions: 5 });

  for (const id of [-1, 2, 3]) driver.write(users, { key: id, value: `u${id}` });
  for (const id of [-1, 2, 3]) driver.write('in', { value: String(id) });

  expect(textsOf(driver)).toEqual(['user=u-1', 'user=u2', 'user=u3']);
});

test.each<[(stream: Stream<string | null, string | null>) => unknown, RegExp]>([
  [(stream) => stream.groupByKey().count(undefined as never), /name of the store of count is undefined/],
  [(stream) => [stream.toTable('a'), stream.toTable('a')], /two stores have the name a/],
  [
    (stream) => stream.groupByKey().windowedBy({ sizeMs: 5, grace: 1 } as never),
    /no option grace here; it has .*graceMs/,
  ],
  [(stream) => stream.groupByKey().windowedBy({ sizeMs: '5s' as never }), /sizeMs is text "5s"/],
  [
    (stream) =>
      stream
        .groupByKey()
        .windowedBy({ gapMs: 5 })
        .aggregate(
          () => 0,
          () => 0,
          'a',
        ),
    /merge .* needs a function/,
  ],
  [(stream) => stream.merge(new Topology().stream('b')), /same topology/],
  [(stream) => stream.mapValues(async () => 1).to('out'), /only that of mapAsync may be asynchronous/],
])('a mistake in a topology is named: %#', (build, message) => {
  const topology = new Topology();

  expect(() => {
    build(topology.stream('in'));
    new TestDriver(topology).write('in', { value: 'x' });
  }).toThrow(message);
});
