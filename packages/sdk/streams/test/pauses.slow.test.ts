/** Quiet partitions and outages of inputs, on one node with a virtual clock. */
import { expect, test } from 'vitest';
import { Topology } from '../src/index.ts';
import { create, pause, producer, readAll, settle, started, useCluster } from './virtual-cluster.ts';

useCluster();

test.each(['direct', 'repartitioned', 'chained'])(
  'a rare key on a busy topic is not late, and its window closes by the time of the other keys: %s',
  async (topic) => {
    await create(2, topic);
    const topology = new Topology();
    const input = topology.stream(topic).filter((key) => key === 'rare');
    const windows = { sizeMs: 2_000, graceMs: 0, emit: 'final', idleTimeoutMs: 600 } as const;
    const grouped = topic === 'repartitioned' ? input.groupBy((key) => key) : input.groupByKey();
    const counts = grouped.windowedBy(windows).count('counts').toStream();
    const results =
      topic === 'chained'
        ? counts
            .groupBy(({ key }) => key)
            .windowedBy(windows)
            .reduce((sum, count) => sum + count!, 'sums')
            .toStream()
        : counts;
    results.selectKey(({ key }) => key).to(`${topic}-out`);
    const streams = await started(topology, topic, { partitionIdleMs: 500 });

    for (let timestamp = 0; timestamp < 7_000; timestamp += 300) {
      const rare = timestamp === 0 || timestamp === 1_800 ? [{ key: 'rare', partition: 1 }] : [];
      const records = [{ key: 'busy', partition: 0 }, ...rare];
      await settle(producer.sendMany(records.map((one) => ({ ...one, topic, value: 'x', timestamp }))));
      await pause(300);
    }
    await settle(streams.close());

    expect([await readAll(`${topic}-out`), streams.metrics().late]).toEqual([['rare=2'], 0]);
  },
);

test.each([
  ['long', 12_000],
  ['short', 4_300],
  ['rekeyed', 6_000],
])('a left join has no false miss if its inputs resume 1.5 s apart after an outage: %s', async (name, outageMs) => {
  await create(1, `${name}-left`, `${name}-right`);
  const topology = new Topology();
  const right = topology.stream(`${name}-right`);
  topology
    .stream(`${name}-left`)
    .leftJoin(name === 'rekeyed' ? right.selectKey((key) => key) : right, (_own, partner) => partner ?? 'miss', {
      name: 'pairs',
      withinMs: 100,
      graceMs: 0,
    })
    .to(`${name}-out`);
  const write = (side: string, times: readonly number[]): Promise<unknown> =>
    settle(
      producer.sendMany(
        times.map((timestamp) => ({ topic: `${name}-${side}`, key: `${timestamp}`, value: 'hit', timestamp })),
      ),
    );
  await started(topology, name);
  for (const side of ['left', 'right']) await write(side, [0]);

  await pause(outageMs);
  await write('left', [1_000, 2_000, 3_000]);
  await pause(1_500);
  await write('right', [1_000, 3_000]);
  await pause(1_000);

  expect((await readAll(`${name}-out`)).sort()).toEqual(['0=hit', '1000=hit', '2000=miss', '3000=hit']);
});
