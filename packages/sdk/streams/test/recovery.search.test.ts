/** State after kills, compaction and moves. The benchmark `stream-keys` kills an instance with ten million keys. */
import { Consumer } from '@ottla/consumer';
import { expect, test } from 'vitest';
import { LossyNetwork } from '../../producer/test/lossy-network.ts';
import { anyValue } from '../src/encoding/codec.ts';
import { binaryOf, timeChars } from '../src/encoding/ids.ts';
import { Streams, Topology } from '../src/index.ts';
import { openDiskStorage } from '../src/main.ts';
import type { Row } from '../src/state/storage.ts';
import {
  admin,
  client,
  cluster,
  counting,
  countsOf,
  create,
  instance,
  newDirectory,
  pause,
  producer,
  readAll,
  send,
  settle,
  slowly,
  started,
  useCluster,
} from './virtual-cluster.ts';

useCluster();

test('work that was not committed leaves nothing on disk (S1), and a restart replays only the tail (S2)', async () => {
  const stateDirectory = newDirectory();
  await create(1, 'disk');
  const topology = (poison: string): Topology => {
    const result = new Topology();
    const counts = result
      .stream('disk')
      .groupBy((_key, word) => word)
      .count('counts');
    counts.toStream().peek((key) => {
      if (key === poison) throw new Error('poison');
    });
    return result;
  };
  // The virtual clock would run ahead while the directory is opened.
  const onDisk = async (poison: string): Promise<Streams> => {
    const streams = instance(topology(poison), 'disk', { stateDirectory });
    streams.run().catch(() => undefined);
    await expect.poll(async () => (await cluster.clock.advance(50), streams.metrics().tasks.length)).toBe(2);
    return streams;
  };
  await send('disk', Array.from({ length: 500 }, (_, index) => `k${index}`).join(' '));
  const first = await onDisk('bad');
  await settle(first.waitFor());

  await send('disk', 'k1 k2 bad');
  await pause(1_000);
  await expect(first.run()).rejects.toMatchObject({ code: 'recordFailed' });
  await settle((await started(topology(''), 'disk')).close());
  const second = await onDisk('');
  await settle(second.start());

  expect(second.metrics().restored).toBe(3);
  expect(countsOf(second)).toMatchObject({ k0: 1, k1: 2, k2: 2, bad: 1 });
  const closing = second.close();
  await pause(1_000);
  await closing;
});

test('after a kill at each message of a commit, the disk has a committed state, and each record counts once (S1)', async () => {
  const stateDirectory = newDirectory();
  await create(1, 'kill', 'kill-out');
  const topology = new Topology();
  topology.stream('kill').groupByKey().count('counts').toStream().to('kill-out');
  const options = { stateDirectory, sessionTimeoutMs: 1_000, transactionTimeoutMs: 1_000, requestTimeoutMs: 2_000 };
  const outcomes: string[] = [];

  while (outcomes.at(-1) !== 'on disk') {
    const step = outcomes.length;
    const mortal = new LossyNetwork(cluster.clientPlatform);
    const streams = new Streams(topology, { ...client, ...options, applicationId: 'kill', platform: mortal.platform });
    streams.run().catch(() => undefined);
    await slowly(streams.start().then(() => streams.waitFor()));
    expect(streams.view('counts').get('k') ?? 0).toBe(step);
    mortal.dieAfter(step);
    await settle(producer.send({ topic: 'kill', key: 'k', value: 'x' }));
    await pause(500);
    await slowly(streams.close());
    await pause(2_000);

    const { rows, offset } = await onDisk(stateDirectory, 'kill', 0);
    const changelog = await changelogOf('kill');
    expect(rows).toEqual([...new Map(changelog.filter((change) => change.offset < offset).map(({ row }) => row))]);
    const isNew = (row?: Row): boolean => row !== undefined && anyValue.unpack(row[1].slice(timeChars)) === step + 1;
    outcomes.push(isNew(rows[0]) ? 'on disk' : isNew(changelog.at(-1)?.row) ? 'committed' : 'aborted');
  }

  expect([...new Set(outcomes)]).toEqual(['aborted', 'committed', 'on disk']);
  expect(await readAll('kill-out')).toEqual(outcomes.map((_, index) => `k=${index + 1}`));
});

test('under endless new keys the changelog stays bounded (S14), and its compacted rest restores only live keys (S10)', async () => {
  await create(1, 'endless');
  const topology = new Topology();
  topology.stream('endless').groupByKey().count({ name: 'counts', ttlMs: 10 });
  const first = await started(topology, 'endless');
  const eager = { 'segment.ms': '1000', 'delete.retention.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
  const changes = Object.entries(eager).map(([name, value]) => ({ name, value, operation: 'set' as const }));
  await settle(admin.alterConfigs({ type: 'topic', name: 'endless-counts-changelog' }, changes));
  const sizes: number[] = [];

  for (let round = 0; round < 12; round += 1) {
    const times = Array.from({ length: 10 }, (_, index) => 100 * round + index);
    await settle(
      producer.sendMany(times.map((timestamp) => ({ topic: 'endless', key: `k${timestamp}`, value: 'x', timestamp }))),
    );
    await pause(20_000);
    sizes.push((await changelogOf('endless')).length);
  }
  await settle(first.close());
  const second = await started(topology, 'endless');

  // A round writes 10 rows and 10 timers, deletes as many, and writes the time.
  expect(Math.max(...sizes)).toBeLessThan(4 * 41);
  expect((await changelogOf('endless'))[0]?.offset).toBeGreaterThan(8 * 41);
  expect(Object.keys(countsOf(second))).toEqual(Array.from({ length: 10 }, (_, index) => `k110${index}`));
});

test('the state of a task that has moved stays on disk for a while, and is then removed', async () => {
  const stateDirectory = newDirectory();
  await create(2, 'moved');
  await send('moved', 'a b c d e f');
  const filledWith = async (stateCleanupDelayMs: number): Promise<number> => {
    const streams = instance(counting('moved'), 'moved', { stateDirectory, stateCleanupDelayMs });
    await slowly(streams.start().then(() => streams.waitFor()));
    const other = await started(counting('moved'), 'moved');
    await pause(10_000);
    await slowly(Promise.all([streams.close(), other.close()]));
    const storePartitions = [await onDisk(stateDirectory, 'moved', 0), await onDisk(stateDirectory, 'moved', 1)];
    return storePartitions.filter(({ rows }) => rows.length > 0).length;
  };

  expect(await filledWith(3_600_000)).toBe(2);
  expect(await filledWith(3_000)).toBe(1);
});

async function onDisk(directory: string, name: string, partition: number): Promise<{ rows: Row[]; offset: number }> {
  const storage = await openDiskStorage(directory, name, 'reader');
  const storePartition = storage.storePartition(`counts/${partition}`);
  const found = {
    rows: storePartition.range('', '\u0100', 100),
    offset: storePartition.checkpoint?.offsets[partition] ?? 0,
  };
  await storage.close();
  return found;
}

/** The committed records. A deletion has an empty value. */
async function changelogOf(applicationId: string): Promise<{ offset: number; row: Row }[]> {
  const consumer = new Consumer({ ...client, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: `${applicationId}-counts-changelog`, partition: 0 }]);
  const all: { offset: number; row: Row }[] = [];
  for (let records; (records = await settle(consumer.poll(600))).length > 0;)
    for (const { offset, key, value } of records)
      all.push({ offset, row: [binaryOf(key!), value === null ? '' : binaryOf(value)] });
  await settle(consumer.close());
  return all;
}
