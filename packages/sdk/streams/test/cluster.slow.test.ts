/** Applications on one node with a virtual clock. The suite `stream-crashes` kills real processes. */
import { wait } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { liveMap, resetApplication, serdes, Topology } from '../src/index.ts';
import {
  admin,
  client,
  cluster,
  counting,
  countsOf,
  create,
  instance,
  pause,
  producer,
  readAll,
  send,
  settle,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster();

test.each(['exactlyOnce', 'atLeastOnce'] as const)(
  'with %s, state is restored from empty and short changelogs (S10), also after a filter is inserted (S12)',
  async (guarantee) => {
    await create(2, guarantee);
    const first = await started(counting(guarantee), guarantee, { guarantee });
    await settle(first.waitFor(await settle(producer.send({ topic: guarantee, value: 'a' }))));
    expect(first.view('counts').get('a')).toBe(1);
    await settle(first.close());

    await send(guarantee, 'a b');
    const second = await started(counting(guarantee, true), guarantee, { guarantee });

    expect(countsOf(second)).toEqual({ a: 2, b: 1 });
    expect((await readAll(`${guarantee}-out`)).sort()).toEqual(['a=1', 'a=2', 'b=1']);
    expect(second.metrics()).toMatchObject({ restored: 1, processed: 4, rejoins: 0 });
  },
);

test('an incompatible change is refused with the reason (S12), and a reset starts again', async () => {
  await create(1, 'change');
  await send('change', 'a a');
  const first = await started(counting('change'), 'change');
  await expect(settle(resetApplication('change', client))).rejects.toThrow(/1 running instance/);
  await settle(first.close());
  const windows = new Topology();
  windows
    .stream('change')
    .groupBy((_key, word) => word)
    .windowedBy({ sizeMs: 5, graceMs: 0 })
    .count('counts');

  await expect(started(windows, 'change')).rejects.toThrow(
    /store counts was "count" and is now "count in fixed windows.*"ottla streams reset change --execute"/,
  );
  await expect(started(counting('change', false, 'renamed'), 'change')).rejects.toThrow(/counts, .* is missing/);
  await settle(admin.createPartitions('change', 2));
  await expect(started(counting('change'), 'change')).rejects.toThrow(/has 1 partitions, and the inputs now need 2/);
  await expect(started(counting('absent'), 'other')).rejects.toThrow(/input topic absent does not exist/);
  const reset = await settle(resetApplication('change', client));

  expect(reset).toMatchObject({ inputs: ['change'], topics: { length: 3 } });
  expect(countsOf(await started(counting('change'), 'change'))).toEqual({ a: 2 });
});

test('instances share the keys, find each other, and a standby takes over without a restore', async () => {
  await create(4, 'share');
  await send('share', 'a b c d e f g h a');
  const one = await started(counting('share'), 'share', { address: 'http://one', standbys: 1 });
  const two = await started(counting('share'), 'share', { address: 'http://two', standbys: 1 });
  await pause(3_000);
  const [key = ''] = Object.keys(countsOf(two));

  expect(await settle(one.locate('counts', key))).toMatchObject({ isLocal: false, address: 'http://two' });
  expect(() => one.view('counts').get(key)).toThrow(expect.objectContaining({ code: 'notHere' }));
  expect(two.metrics()).toMatchObject({ tasks: { length: 4 }, standbys: { length: 2 }, restored: 8 });
  await settle(one.close());
  await send('share', 'a h');
  await settle(two.waitFor());

  expect(countsOf(two)).toEqual({ a: 3, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1, h: 2 });
  expect(two.metrics()).toMatchObject({ restored: 8, rejoins: 0 });
});

test('counts stay exact while members come and go during restores (S11)', async () => {
  await create(3, 'churn');
  const all = [await started(counting('churn'), 'churn')];

  for (const delayMs of [0, 1, 5, 20, 60, 120, 250]) {
    await send('churn', 'a b c d e');
    all.push(instance(counting('churn'), 'churn'));
    void all.at(-1)?.run();
    await pause(delayMs);
    if (all.length > 2) await settle(all.splice(delayMs % 2, 1)[0]!.close());
  }
  await settle(Promise.all(all.map((one) => one.start())));
  for (const one of all) await settle(one.waitFor());

  expect(countsOf(...all)).toEqual({ a: 7, b: 7, c: 7, d: 7, e: 7 });
  expect(new Set(await readAll('churn-out')).size).toBe(35);
});

test('inputs are merged by time, and a backlog behind slow calls is no idleness (S4)', async () => {
  await create(1, 'early', 'later');
  const records = (topic: string, first: number) =>
    Array.from({ length: 6 }, (_, index) => ({ topic, key: 'k', value: 'x', timestamp: first + 2 * index }));
  await settle(producer.sendMany([...records('later', 1), ...records('early', 0)]));
  const topology = new Topology();
  topology
    .stream('later')
    .merge(topology.stream('early'))
    .mapAsync(() => wait(cluster.clientPlatform.timers, 400), { concurrency: 1 })
    .groupBy(() => 'all')
    .windowedBy({ sizeMs: 5, graceMs: 0, emit: 'final', idleTimeoutMs: 200 })
    .count('counts')
    .toStream()
    .selectKey(({ start }) => String(start))
    .to('idle-out');

  const streams = await started(topology, 'idle');
  await pause(1_500);

  expect(await readAll('idle-out')).toEqual(['0=5', '5=5', '10=2']);
  expect(streams.metrics().late).toBe(0);
});

test('after a failed commit, the instance continues from its committed state (S1)', async () => {
  await create(1, 'abort');
  let hasFailed = false;
  const topology = new Topology();
  topology
    .stream('abort')
    .groupBy((_key, word) => word)
    .count('counts')
    .toStream()
    .peek((_key, count) => {
      if (count === 2 && !hasFailed) cluster.failNext('Produce', 'INVALID_TXN_STATE');
      hasFailed ||= count === 2;
    });
  await send('abort', 'a');
  const streams = await started(topology, 'abort');

  await send('abort', 'a');
  await settle(streams.waitFor());

  expect(countsOf(streams)).toEqual({ a: 2 });
  expect(streams.metrics().rejoins).toBe(1);
  expect(streams.metricsText()).toContain(
    '# TYPE ottla_streams_rejoins_total counter\nottla_streams_rejoins_total{application="abort"} 1\n',
  );
  expect(streams.metricsText()).toContain('\nottla_streams_tasks{application="abort",state="running"} 2\n');
});

test('a stream that coalesces has the last change of each key in a commit', async () => {
  await create(1, 'hot');
  await send('hot', 'a b a a');
  const topology = new Topology();
  const counts = topology
    .stream('hot')
    .groupBy((_key, word) => word)
    .count('counts');
  counts
    .toStream({ coalesce: true })
    .mapAsync(async (count) => count)
    .to('hot-out');

  await started(topology, 'hot');

  expect((await readAll('hot-out')).sort()).toEqual(['a=3', 'b=1']);
});

test('a live map follows its topic', async () => {
  await create(2, 'prices');
  await settle(
    producer.sendMany([
      { topic: 'prices', key: 'a', value: '1' },
      { topic: 'prices', key: 'b', value: '2' },
    ]),
  );

  const prices = await settle(liveMap('prices', client));
  const first = [...prices];
  await settle(prices.waitFor(await settle(producer.send({ topic: 'prices', key: 'a', value: null }))));

  expect(first).toEqual([
    ['a', '1'],
    ['b', '2'],
  ]);
  expect([prices.has('a'), prices.get('b')]).toEqual([false, '2']);
  await settle(prices.close());
});

test('serdes load their schemas before they are used, and a failed record reaches the dead letters', async () => {
  await create(1, 'typed', 'typed-out');
  const loaded = new Set<string>();
  const load = (what: string) =>
    loaded.has(what) ? undefined : wait(cluster.clientPlatform.timers, 5).then(() => void loaded.add(what));
  const value = {
    loadToSerialize: () => load('writer'),
    loadToDeserialize: () => load('reader'),
    serialize: (number: number) => serdes.json.serialize(loaded.has('writer') && number, ''),
    deserialize: (bytes: Uint8Array | null) => Number(loaded.has('reader') && serdes.json.deserialize(bytes, '')),
  };
  const topology = new Topology();
  topology.stream({ name: 'typed', key: serdes.string, value }).to('typed-out');
  await send('typed', '7 oops 8');

  await started(topology, 'typed', { onError: { deadLetterTopic: 'typed-dead' } });

  expect(await readAll('typed-out')).toEqual(['null=7', 'null=8']);
  expect(await readAll('typed-dead')).toEqual(['null=oops']);
});

test('state whose offsets are gone is refused, because the input would count twice', async () => {
  await create(1, 'expired');
  await send('expired', 'a');
  await settle((await started(counting('expired'), 'expired')).close());

  await settle(admin.deleteGroups(['expired']));

  await expect(started(counting('expired'), 'expired')).rejects.toThrow(/offsets of its group have expired/);
});

test('close ends while a call of mapAsync hangs, and its record is processed again', async () => {
  await create(1, 'hang');
  await send('hang', 'a');
  const calling = (call: () => Promise<string>): Topology => {
    const topology = new Topology();
    topology.stream('hang').mapAsync(call).to('hang-out');
    return topology;
  };
  const first = instance(
    calling(() => new Promise(() => undefined)),
    'hang',
    { transactionTimeoutMs: 1_000 },
  );
  await settle(first.start());
  await pause(300);

  await settle(first.close());
  await started(
    calling(async () => 'done'),
    'hang',
  );

  expect(await readAll('hang-out')).toEqual(['null=done']);
});

test('a join registers no key schema for its stream, and runs if it cannot look one up', async () => {
  await create(1, 'visits', 'visitors', 'visits-out');
  const loads: string[] = [];
  const key = {
    serialize: (text: string | null, topic: string) => {
      if (topic === 'visits') throw new Error('the schema is not loaded');
      return serdes.string.serialize(text, topic);
    },
    deserialize: (bytes: Uint8Array | null) => serdes.string.deserialize(bytes, ''),
    loadToSerialize: (topic: string, _part: string, options?: { readonly readOnly?: boolean }) => {
      if (options?.readOnly !== true) loads.push(topic);
      return topic === 'visits' ? Promise.reject(new Error('forbidden')) : undefined;
    },
  };
  const topology = new Topology();
  topology
    .stream({ name: 'visits', key, value: serdes.string })
    .join(topology.table({ name: 'visitors', key, value: serdes.string }), (visit, visitor) => `${visit}+${visitor}`)
    .to('visits-out');
  for (const topic of ['visitors', 'visits']) await settle(producer.send({ topic, key: 'a', value: topic }));

  await started(topology, 'visits');

  expect(await readAll('visits-out')).toEqual(['a=visits+visitors']);
  expect(loads).not.toContain('visits');
});
