/** Drawn joins on a node, with one or two instances that are replaced while they work. The clock is virtual. */
import { silentLogger } from '@ottla/base';
import { Consumer } from '@ottla/consumer';
import { expect, test } from 'vitest';
import { type Streams, serdes } from '../../src/index.ts';
import { seeded } from '../simulation.ts';
import { client, create, fewPartitions, instance, pause, producer, settle, useCluster } from '../virtual-cluster.ts';
import { assertMet, DrawnJoins, type Written } from './drawn.ts';
import { isRefused } from './simulated.ts';

useCluster(fewPartitions);

const [firstSeed = 1, lastSeed = firstSeed] = (process.env['OTTLA_SEED'] ?? '1-6').split('-').map(Number);
const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, index) => firstSeed + index);

test.each(seeds)('drawn joins have the results of one process on a cluster: seed %i', async (seed) => {
  const below = seeded(seed);
  const prefix = `s${seed}-`;
  let drawn = new DrawnJoins(below, prefix);
  // The simulation covers these. Here, a pause of the producer would let the idle timeouts close windows.
  while (drawn.remedy !== undefined || /Windows|finals|misses/.test(drawn.steps.join()) || isRefused(drawn.topology))
    drawn = new DrawnJoins(below, prefix);
  for (const { name, partitions } of drawn.inputs.topics) await create(partitions, name);
  await create(1, `${prefix}out`);
  const records = drawn.writes().map(({ topic, record: { key, value, timestamp, partition } }) => ({
    topic,
    key,
    timestamp,
    partition,
    value: value === null ? null : String(value),
  }));
  const start = async (): Promise<Streams> => {
    const streams = instance(drawn.topology, `${prefix}app`, { logger: silentLogger, partitionIdleMs: Infinity });
    await settle(streams.start());
    return streams;
  };

  // Each round is a backlog, which the instances of that round do not finish.
  const rounds = 1 + below(3);
  for (let round = 1; round <= rounds; round += 1) {
    await settle(producer.sendMany(records.splice(0, round === rounds ? Infinity : below(records.length))));
    const running = [await start()];
    if (below(2) === 0) running.push(await start());
    if (round === rounds) await settle(running[0]!.waitFor());
    else await pause(below(300));
    for (const streams of running) await settle(streams.close());
  }

  const written = await readWritten(`${prefix}out`);
  expect(() => {
    for (const expectation of drawn.expectations) assertMet(drawn, expectation, written);
  }).not.toThrow();
});

async function readWritten(topic: string): Promise<Written[]> {
  const texts = { keyDeserializer: serdes.string, valueDeserializer: serdes.string };
  const consumer = new Consumer({ ...client, ...texts, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  const all: Written[] = [];
  for (let records; (records = await settle(consumer.poll(600))).length > 0;)
    all.push(...records.map(({ key, value, timestamp }) => ({ key: String(key), value: String(value), timestamp })));
  await settle(consumer.close());
  return all;
}
