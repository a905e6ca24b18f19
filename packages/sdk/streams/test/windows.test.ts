/** Windows and event time in the test driver. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TestDriver, Topology, type WindowShape, type WindowView } from '../src/index.ts';
import { textsOf } from './texts.ts';

function windowCounts(shape: WindowShape, more: object = {}): Topology {
  const topology = new Topology();
  topology
    .stream('in')
    .groupByKey()
    .windowedBy({ graceMs: 0, ...shape, emit: 'final', late: (late) => late.to('late'), ...more })
    .count('counts')
    .toStream()
    .selectKey(({ key, start, end }) => `${key}@${start}-${end}`)
    .to('out');
  return topology;
}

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
  async (shape) => {
    const steps = await fc.sample(fc.tuple(fc.nat(2), fc.nat(25)), { numRuns: 120 });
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

test('a final result that fails does not take the records behind it along', () => {
  const topology = new Topology();
  const counts = topology
    .stream('in')
    .groupByKey()
    .windowedBy({ sizeMs: 10, graceMs: 0, emit: 'final' })
    .count('counts');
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

test('a window behind another one waits for the idle timeout of that one, and gets its last result', () => {
  const topology = new Topology();
  const counts = topology
    .stream('in')
    .groupByKey()
    .windowedBy({ sizeMs: 10, graceMs: 0, emit: 'final', idleTimeoutMs: 500 });
  counts
    .count('short')
    .toStream()
    .groupBy(() => 'all')
    .windowedBy({ sizeMs: 100, graceMs: 0, emit: 'final', idleTimeoutMs: 200 })
    .reduce((sum, count) => sum + count!, 'long')
    .toStream()
    .selectKey(({ key }) => key)
    .to('out');
  const driver = new TestDriver(topology);

  for (const timestamp of [1, 2, 11]) driver.write('in', { key: 'a', value: 'x', timestamp });
  for (let step = 0; step < 7; step += 1) driver.advanceTime(100);

  expect([textsOf(driver), driver.counts.late]).toEqual([['all=3'], 0]);
});

test('a record that no open sliding window takes is late (S15)', () => {
  const driver = new TestDriver(windowCounts({ slidingMs: 10 }));

  for (const [key, timestamp] of [
    ['b', 100],
    ['a', 95],
    ['a', 101],
    ['b', 200],
  ] as const)
    driver.write('in', { key, value: `at ${timestamp}`, timestamp });

  expect(textsOf(driver)).toEqual(['b@90-100=1', 'a@91-101=1']);
  expect([textsOf(driver, 'late'), driver.counts.late]).toEqual([['a=at 95'], 1]);
});

test('overlapping windows do not share the parts of a record that their results contain', () => {
  const topology = new Topology();
  const tags = topology
    .stream('in')
    .flatMapValues((word) => word!.split('').map((letter) => ({ tags: [letter] })))
    .groupByKey()
    .windowedBy({ sizeMs: 10, graceMs: 0, advanceMs: 5 })
    .aggregate(
      (): string[] => [],
      (_key, value, all) => (all.length === 0 ? value.tags : (all.push(...value.tags), all)),
      'tags',
    );
  const driver = new TestDriver(topology);

  driver.write('in', { key: 'a', value: 'xy', timestamp: 7 });

  const windows = driver.view(tags).windows('a');
  expect(windows.map(([, all]) => all.join(''))).toEqual(['xy', 'xy']);
});

test('a record far ahead of the clock makes no other record late and expires no row, if the driver has a limit', () => {
  const topology = windowCounts({ sizeMs: 10 });
  const last = topology.stream('in').toTable({ name: 'last', ttlMs: 100 });
  const run = (options: object): TestDriver => {
    const driver = new TestDriver(topology, options);
    for (const [key, timestamp] of [
      ['a', 1],
      ['b', 9e11],
      ['c', 2],
      ['c', 10],
    ] as const) {
      driver.write('in', { key, value: 'x', timestamp });
      driver.restart();
    }
    return driver;
  };

  const [limited, failing] = [
    run({ maxAheadMs: 50 }),
    run({ maxAheadMs: 50, onAhead: 'fail', onError: { deadLetterTopic: 'dead' } }),
  ];

  expect([textsOf(limited), limited.view(last).get('a')]).toEqual([['a@0-10=1', 'c@0-10=1'], 'x']);
  expect(limited.counts).toMatchObject({ ahead: 1, late: 0 });
  expect([textsOf(failing, 'dead'), failing.view(last).get('b')]).toEqual([['b=x'], undefined]);
  expect(run({}).counts).toMatchObject({ ahead: 0, late: 2 });
});

test('a row has expired for a record beyond its time to live, although another partition holds the time back', () => {
  const topology = new Topology();
  const counts = topology
    .stream('in')
    .groupBy((_key, word) => word)
    .count({ name: 'counts', ttlMs: 10 });
  counts.toStream().to('out');
  const driver = new TestDriver(topology, { partitions: 2, partitionIdleMs: 1_000 });

  for (const timestamp of [1, 5, 50]) driver.write('in', { value: 'a', timestamp });

  expect(textsOf(driver)).toEqual(['a=1', 'a=2', 'a=null', 'a=1']);
});

test('a row that a record far ahead of the clock has written expires again after an ordinary record', () => {
  const topology = new Topology();
  const last = topology.stream('in').toTable({ name: 'last', ttlMs: 10 });
  const driver = new TestDriver(topology, { maxAheadMs: 1_000 });

  driver.write('in', { key: 'a', value: 'x', timestamp: 9e11 });
  driver.write('in', { key: 'a', value: 'y', timestamp: 1 });
  driver.write('in', { key: 'b', value: 'z', timestamp: 100 });

  expect([...driver.view(last).range()]).toEqual([['b', 'z']]);
});

test('coalescing keeps windows apart that differ only in their end', () => {
  const topology = new Topology();
  const grouped = topology.stream('in').groupByKey();
  grouped
    .windowedBy({ sizeMs: 10 })
    .count('short')
    .outerJoin(grouped.windowedBy({ sizeMs: 20 }).count('long'), () => 'seen')
    .toStream({ coalesce: true })
    .selectKey(({ end }) => String(end))
    .to('out');
  const driver = new TestDriver(topology);

  driver.write('in', { key: 'a', value: 'x', timestamp: 1 });

  expect(textsOf(driver).sort()).toEqual(['10=seen', '20=seen']);
});

test('by default, a window counts a record that is slightly out of order', () => {
  const topology = new Topology();
  const counts = topology.stream('in').groupByKey().windowedBy({ sizeMs: '1m', retentionMs: '1h' }).count('counts');
  const driver = new TestDriver(topology);

  for (const timestamp of [64_999, 59_998, 65_000, 59_999]) driver.write('in', { key: 'a', value: 'x', timestamp });

  expect([
    driver
      .view(counts)
      .windows('a')
      .map(([, count]) => count),
    driver.counts.late,
  ]).toEqual([[1, 2], 1]);
});

test.each([
  ['Europe/Prague', '2026-03-28T23:00:00Z', 23],
  ['Europe/Prague', '2026-10-24T22:00:00Z', 25],
  // This day begins at 01:00.
  ['America/Sao_Paulo', '2018-11-04T03:00:00Z', 23],
  ['Asia/Kathmandu', '2026-01-01T18:15:00Z', 24],
])('in %s, the day from %s has %i hours', (dayIn, text, hours) => {
  const start = Date.parse(text);
  const end = start + hours * 3_600_000;
  const driver = new TestDriver(windowCounts({ dayIn }, { retentionMs: 1 }));

  for (const timestamp of [start - 1, start, end - 1, end]) driver.write('in', { key: 'a', value: 'x', timestamp });

  expect(textsOf(driver)).toEqual([`a@${start - 86_400_000}-${start}=1`, `a@${start}-${end}=2`]);
  expect((driver.view('counts') as unknown as WindowView<string, number>).windows('a')[0]).toEqual([
    { key: 'a', start, end },
    2,
  ]);
  expect(() => windowCounts({ dayIn: 'Prague' })).toThrow(/must be the name of a time zone/);
});
