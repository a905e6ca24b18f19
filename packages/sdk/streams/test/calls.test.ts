/** `mapAsync` under live traffic, and commits while calls are under way. The clock is virtual. */
import { silentLogger } from '@ottla/base';
import { wait } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { LossyNetwork } from '../../producer/test/lossy-network.ts';
import { type Stream, type StreamsOptions, Topology } from '../src/index.ts';
import { behindCallsMsMax, heldCallsFactorMax, hungCallMsMax } from '../src/limits.ts';
import {
  cluster,
  committedOffset,
  create,
  fewPartitions,
  instance,
  pause,
  producer,
  readAll,
  send,
  settle,
  shortTimeouts,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster(fewPartitions);

type Words = Stream<string | null, string>;
type Call = (word: string) => Promise<string>;

const after = (delayMs: number, word: string): Promise<string> =>
  wait(cluster.clientPlatform.timers, delayMs).then(() => word);

function topologyOf(name: string, build: (words: Words) => Pick<Words, 'to'>): Topology {
  const topology = new Topology();
  build(topology.stream(name).dropNulls()).to(`${name}-out`);
  return topology;
}

const valuesOf = async (topic: string): Promise<string[]> =>
  (await readAll(topic)).map((record) => record.split('=')[1] ?? '');

test.each<[string, number, (words: Words) => Words]>([
  ['stateless', 1_200, (words) => words],
  ['stateful', 4_500, (words) => words.toTable('latest').toStream().dropNulls()],
])('%s: a slow call in 25 leaves each record at most %i ms behind', async (name, behindMsMax, before) => {
  // 100 records a second keep 6.9 of the 10 slots busy.
  const call: Call = (word) => after(Number(word) % 25 === 0 ? 1_000 : 30, word);
  await create(1, name, `${name}-out`);
  await started(
    topologyOf(name, (words) => before(words).mapAsync(call, { concurrency: 10 })),
    name,
  );
  const words = Array.from({ length: 1_500 }, (_, index) => String(index));

  for (let first = 0; first < words.length; first += 20) {
    void producer.sendMany(words.slice(first, first + 20).map((value) => ({ topic: name, key: value, value })));
    await pause(200);
  }

  expect(10 * (words.length - (await committedOffset(name)))).toBeLessThanOrEqual(behindMsMax);
  await pause(behindMsMax);
  expect(await valuesOf(`${name}-out`)).toEqual(words);
});

test('a call that hangs holds back only its partition, which takes a bounded number of records', async () => {
  await create(2, 'hang', 'hang-out');
  const call: Call = (word) => after(word === 'hangs' ? 86_400_000 : 0, word);
  const topology = topologyOf('hang', (words) => words.mapAsync(call, { concurrency: 2 }));
  const streams = await started(topology, 'hang');
  const sendTo = (partition: number, values: string[]) =>
    settle(producer.sendMany(values.map((value) => ({ topic: 'hang', partition, value }))));

  await sendTo(0, ['before', 'hangs', ...Array.from({ length: 200 }, () => 'behind')]);
  await pause(500);
  await sendTo(1, ['beside']);
  await pause(500);

  expect((await valuesOf('hang-out')).sort()).toEqual(['before', 'beside']);
  expect(streams.metrics().processed).toBe(2 + 2 * heldCallsFactorMax);
});

test('a call that hangs among few records shows in the lag, and is logged', async () => {
  await create(1, 'quiet', 'quiet-out');
  const warnings: unknown[] = [];
  const logger = {
    ...silentLogger,
    warn: (event: string, fields?: object) => void warnings.push({ event, ...fields }),
  };
  const topology = topologyOf('quiet', (words) => words.mapAsync((word) => after(word === 'hangs' ? 70_000 : 0, word)));
  const streams = await started(topology, 'quiet', { logger });

  await send('quiet', 'before hangs behind');
  await pause(hungCallMsMax + 1_000);

  expect(streams.metrics().tasks).toMatchObject([{ lag: 2 }]);
  expect(warnings).toMatchObject([
    { event: 'streams.calls.behind', remedy: expect.stringContaining('timeout') as string },
  ]);
});

test('the tasks share the concurrency, also if the first one has a backlog', async () => {
  await create(2, 'fair', 'fair-out');
  const records = (partition: number) =>
    Array.from({ length: 50 }, () => ({ topic: 'fair', partition, value: String(partition) }));
  await settle(producer.sendMany([...records(0), ...records(1)]));
  const topology = topologyOf('fair', (words) => words.mapAsync((word) => after(100, word), { concurrency: 1 }));

  await settle(instance(topology, 'fair').start());
  await pause(2_000);

  expect(await committedOffset('fair')).toBeGreaterThan(6);
  expect(await committedOffset('fair')).toBeLessThan(14);
});

const failing = (word: string): string => {
  if (word === 'c') throw new Error('refused');
  return word;
};

test.each<[string, (words: Words, call: Call) => Pick<Words, 'to'>, string]>([
  ['plain', (words, call) => words.mapAsync(call), 'a b c d'],
  [
    'split',
    (words, call) => words.flatMapValues((word) => [word.toUpperCase(), word]).mapAsync(call),
    'A a B b C c D d',
  ],
  ['chained', (words, call) => words.mapAsync((word) => after(0, word)).mapAsync(call), 'a b c d'],
  ['branched', (words, call) => words.mapAsync(call).merge(words.filter((_key, word) => word === 'c')), 'a b c c d'],
  ['lettered', (words, call) => words.mapValues(failing).mapAsync(call), 'a b c d'],
  [
    'counted',
    (words, call) =>
      words
        .groupByKey()
        .reduce((all, word) => all + word, 'all')
        .toStream()
        .dropNulls()
        .mapAsync((all) => call(all.slice(-1)).then(() => all)),
    'a ab abc abcd',
  ],
])('%s: each result is there once after a crash during a slow call', async (name, build, results) => {
  await create(1, name, `${name}-out`);
  const network = new LossyNetwork(cluster.clientPlatform);
  const options: Partial<StreamsOptions> = { ...shortTimeouts, onError: { deadLetterTopic: `${name}-out` } };
  const calling = (slowMs: number) =>
    topologyOf(name, (words) => build(words, (word) => after(word === 'b' ? slowMs : 1, word)));
  const first = await started(calling(86_400_000), name, { ...options, platform: network.platform });

  await settle(producer.sendMany(['a', 'b', 'c', 'd'].map((value) => ({ topic: name, key: 'k', value }))));
  await pause(500);
  network.loses = () => true;
  await settle(first.close(0));
  await started(calling(1), name, options);

  expect((await valuesOf(`${name}-out`)).sort()).toEqual(results.split(' ').sort());
});

test('windows behind calls lose no record in a crash during a slow call', async () => {
  await create(2, 'timed', 'timed-out');
  const network = new LossyNetwork(cluster.clientPlatform);
  const calling = (slowMs: number) =>
    topologyOf('timed', (words) =>
      words
        .mapAsync((word) => after(word === '10' ? slowMs : 1, word))
        .groupBy(() => 'all')
        .windowedBy({ sizeMs: 10, graceMs: 0, emit: 'final' })
        .count('counts')
        .toStream()
        .map(({ start }, count) => ['', `${start}:${count}`]),
    );
  const options = { ...shortTimeouts, partitionIdleMs: 200 };
  const first = await started(calling(86_400_000), 'timed', { ...options, platform: network.platform });

  const times = [0, 10, 20, 30];
  await settle(producer.sendMany(times.map((at) => ({ topic: 'timed', partition: 0, value: `${at}`, timestamp: at }))));
  await pause(500);
  network.loses = () => true;
  await settle(first.close(0));
  // An offset before the slow call would be committed with the event time of the records behind it.
  expect(await committedOffset('timed')).toBe(0);
  await started(calling(1), 'timed', options);

  expect(await valuesOf('timed-out')).toEqual(['0:1', '10:1', '20:1']);
});

test('a clean close repeats no call', async () => {
  await create(1, 'clean', 'clean-out');
  const called: string[] = [];
  const topology = topologyOf('clean', (words) => words.mapAsync((word) => (called.push(word), after(1_000, word))));
  const first = await started(topology, 'clean');

  await send('clean', 'a b');
  await pause(300);
  await settle(first.close());
  await started(topology, 'clean');

  expect(called).toEqual(['a', 'b']);
});

test.each([
  [
    'narrow',
    2,
    (index: number) => String(index),
    [/at its concurrency of 2.*raise the concurrency option of mapAsync/],
  ],
  ['hot', 2, () => 'hot', [/many calls with the same key/]],
  ['wide', 8, (index: number) => String(index), []],
])('%s: a task that stays behind its calls names the cause once', async (name, concurrency, keyOf, expected) => {
  await create(1, name, `${name}-out`);
  const lines: string[] = [];
  const warn = (event: string, fields?: object): void => void lines.push(`${event} ${JSON.stringify(fields)}`);
  const platform = { ...cluster.clientPlatform, logger: { ...silentLogger, warn } };
  const topology = topologyOf(name, (words) => words.mapAsync((word) => after(1_000, word), { concurrency }));
  await started(topology, name, { platform });

  await settle(
    producer.sendMany(Array.from({ length: 60 }, (_, index) => ({ topic: name, key: keyOf(index), value: 'x' }))),
  );
  await pause(2.5 * behindCallsMsMax);

  expect(lines).toEqual(expected.map((pattern): unknown => expect.stringMatching(pattern)));
});
