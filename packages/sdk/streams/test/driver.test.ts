/** Aggregations, processors and failures in the test driver. The suite `stream-operators` compares each operator with Kafka Streams. */
import { expect, expectTypeOf, test } from 'vitest';
import { jsonTopic, type Stream, serdes, TestDriver, Topology } from '../src/index.ts';
import { textsOf } from './texts.ts';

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
    ...['ottla.streams.partition=0', 'ottla.streams.offset=2', 'ottla.streams.timestamp=0'],
  ]);
  expect(textsOf(driver, 'first')).toEqual(['a=[1]', 'a=[1,2]']);
  expect(driver.counts.failed).toBe(3);
  expect(() => new TestDriver(topology).write('in', { key: 'a', value: '13' })).toThrow(
    /offset 0 of in-0 has failed: unlucky/,
  );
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

test.each<[(stream: Stream<string | null, string | null>) => unknown, RegExp]>([
  [(stream) => stream.groupByKey().count(undefined as never), /name of the store of count is undefined/],
  [(stream) => [stream.toTable('a'), stream.toTable('a')], /two stores have the name a/],
  [
    (stream) => stream.groupByKey().windowedBy({ sizeMs: 5, grace: 1 } as never),
    /no option grace here; it has .*graceMs/,
  ],
  [(stream) => stream.groupByKey().windowedBy({ sizeMs: 'soon' }), /sizeMs is text "soon"/],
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

test('functions that change the objects that they get do not change the state', () => {
  const topology = new Topology();
  const letters = topology.stream('in').flatMapValues((word) => word!.split(''));
  const lists = letters.groupByKey().aggregate(
    (): string[] => [],
    (_key, letter, list) => (list.push(letter), list),
    'lists',
  );
  for (const coalesce of [false, true]) lists.toStream({ coalesce }).peek((_key, list) => list?.pop());
  letters.join(lists, (_letter, list) => list.push('joined'));
  const driver = new TestDriver(topology);

  driver.write('in', { key: 'a', value: 'xyz' });

  expect(driver.view(lists).get('a')).toEqual(['x', 'y', 'z']);
});

test('the dead letter of a record that fails behind a count has its value', () => {
  const topology = new Topology();
  topology
    .stream('in')
    .groupBy(() => 'all')
    .count('counts')
    .toStream({ coalesce: false })
    .peek(() => {
      throw new Error('down');
    });
  const driver = new TestDriver(topology, { onError: { deadLetterTopic: 'dead' } });

  driver.write('in', { value: 'word' });

  expect(textsOf(driver, 'dead')).toEqual(['all="word"']);
});

test('a record that is too large for a dead letter stops the application', () => {
  const topology = new Topology();
  topology.stream('in').to('out');
  const driver = new TestDriver(topology, { onError: { deadLetterTopic: 'dead' } });

  expect(() => driver.write('in', { value: 'x'.repeat(2 ** 20 + 1) })).toThrow(
    /dead letter of offset 0 of in-0 is too large/,
  );
  expect(driver.read('dead')).toEqual([]);
});

test('a dead letter has the stored bytes, also if a function has changed them', () => {
  const topology = new Topology();
  const input = { name: 'in', key: serdes.bytes, value: serdes.bytes };
  topology.stream(input).peek((key, value) => {
    key?.fill(0x21);
    value?.fill(0x21);
    throw new Error('down');
  });
  const driver = new TestDriver(topology, { onError: { deadLetterTopic: 'dead' } });

  driver.write(input, { key: Buffer.from('k'), value: Buffer.from('v') });

  expect(textsOf(driver, 'dead')).toEqual(['k=v']);
});

test('a wall-clock timer of a key fires once on a quiet topic, also after a restart', () => {
  const topology = new Topology();
  topology
    .stream('in')
    .process<string, string>({
      name: 'timeouts',
      record: (key, value, context) => {
        if (value === 'paid') context.cancelWallTimer(key!, 1_000);
        else context.setWallTimer(key!, context.wallMs + 1_000);
      },
      wallTimer: (key, context) => context.forward(key, `unpaid at ${context.wallMs}`),
    })
    .to('out');
  const driver = new TestDriver(topology, { partitions: 2 });
  for (const key of ['a', 'b']) driver.write('in', { key, value: 'new' });
  driver.write('in', { key: 'a', value: 'paid' });

  const results = [999, 1, 5_000].map((delayMs) => {
    driver.restart();
    driver.advanceTime(delayMs);
    return textsOf(driver);
  });

  expect(results).toEqual([[], ['b=unpaid at 1000'], []]);
});

test('a record at which write throws leaves no result and no state', () => {
  const topology = new Topology();
  const counts = topology.stream('in').groupByKey().count('counts');
  counts.toStream().to('out');
  topology.stream('in').peek((_key, value) => JSON.parse(value!));
  const driver = new TestDriver(topology);

  expect(() => driver.write('in', { key: 'a', value: '?' })).toThrow(/offset 0 of in-0/);
  driver.write('in', { key: 'a', value: '1' });

  expect([textsOf(driver), driver.view(counts).get('a')]).toEqual([['a=1'], 1]);
});

test('a restart does not lose a record that waits for mapAsync', async () => {
  const topology = new Topology();
  topology
    .stream('in')
    .mapAsync(async (value) => value)
    .to('out');
  const driver = new TestDriver(topology);
  driver.write('in', { key: 'a', value: 'x' });

  expect(() => driver.restart()).toThrow(/await settle/);
  await driver.settle();
  driver.restart();

  expect(textsOf(driver)).toEqual(['a=x']);
});

test('coalescing keeps the last change of each key and window, and none of a failed record', () => {
  const topology = new Topology();
  const letters = topology.stream('in').flatMap((_key, word) => Array.from(word!, (one) => [one, one] as const));
  const counts = letters
    .repartition({ name: 'letters' })
    .groupByKey()
    .windowedBy({ sizeMs: 10, advanceMs: 5 })
    .count('counts');
  counts
    .toStream({ coalesce: true })
    .selectKey(({ key, start }) => `${key}@${start}`)
    .to('out');
  counts.toStream().peek(({ key, start }, count) => {
    if (key === 'x' || (start === 5 && count === 3)) throw new Error('refused');
  });
  const driver = new TestDriver(topology, { onError: 'skip' });

  driver.write('in', { value: 'axaba', timestamp: 7 });

  expect(textsOf(driver)).toEqual(['a@0=2', 'a@5=2', 'b@0=1', 'b@5=1']);
});
