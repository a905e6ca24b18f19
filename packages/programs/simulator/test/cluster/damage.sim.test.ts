/** A replica with damaged files is copied again from an in-sync one, and no acknowledged record is lost on the way. */
import { type BrokerId, type PartitionIndex, releaseAll, type TopicId } from '@ottla/base';
import { allLost, createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import type { ClusterSwarm } from '../../src/cluster/swarm.ts';
import { type ScriptedCluster, startScripted } from './scripted-cluster.ts';

/** They fill three segments. */
const values = Array.from({ length: 20 }, (_, index) => `${index} `.padEnd(2000, '.'));

interface Story {
  readonly cluster: ScriptedCluster;
  readonly topicId: TopicId;
  /** The path of a file of the partition. */
  readonly path: (name: string) => string;
  readonly segments: readonly string[];
}

async function withRecords(replicas = [1, 2, 3], seed = 1, swarm: Partial<ClusterSwarm> = {}): Promise<Story> {
  const cluster = await startScripted(seed, swarm);
  const configs = { 'min.insync.replicas': String(Math.min(2, replicas.length)) };
  const topicId = await cluster.createTopic('t', { replicas, configs });
  await cluster.produce('t', values);
  const segments = (await cluster.list(1, `${topicId}/0`))!.filter((name) => name.endsWith('.log'));
  return { cluster, topicId, segments, path: (name) => `/data/logs/${topicId}/0/${name}` };
}

function logOn({ cluster, topicId }: Story, id: number) {
  return cluster.machine(id).node?.logs.get(topicId, 0 as PartitionIndex);
}

/** Restarts a node, so that its records are not in memory, with a changed byte in one of its segments. */
async function flip(story: Story, id: number, segment = 1): Promise<void> {
  const { cluster, topicId } = story;
  await cluster.stop(id);
  cluster.machine(id).disk.flipBit(story.path(story.segments[segment]!), 3000);
  await cluster.start(id);
  await cluster.until(() => cluster.state(topicId).isr.includes(id as BrokerId));
}

/** Reads the log of a node, as a consumer there would. Returns whether it could read everything. */
async function readOn(story: Story, id: number): Promise<boolean> {
  const log = logOn(story, id)!;
  for (let startOffset = log.startOffset; startOffset < log.endOffset;) {
    const request = { startOffset, endOffsetMax: log.endOffset, bytesMax: 1e6, minOneBatch: true, readAhead: false };
    const read = await story.cluster.settle(Promise.resolve(log.read(request)));
    if (read.kind !== 'batches' || read.nextOffset === startOffset) return false;
    releaseAll(read.bufferRefs);
    startOffset = read.nextOffset;
  }
  return true;
}

async function lead({ cluster, topicId }: Story): Promise<void> {
  await cluster.submit({ kind: 'electLeaders', election: 'preferred', partitions: [{ topic: 't', partition: 0 }] });
  await cluster.until(() => cluster.state(topicId).leader === 1);
}

/** Node 1 has a whole copy and no old files, and serves all records as the leader. */
async function expectRepaired(story: Story, all: readonly string[] = values): Promise<void> {
  const { cluster, topicId } = story;
  await cluster.until(() => isClean(story));
  await lead(story);
  expect(await cluster.consume('t', all.length)).toEqual(all);
  expect([cluster.state(topicId).leader, await readOn(story, 1)]).toEqual([1, true]);
  expect(await cluster.list(1, topicId)).toEqual(['0']);
}

function isClean(story: Story): boolean {
  const { isr, replicas } = story.cluster.state(story.topicId);
  const log = logOn(story, 1);
  const hasOldFiles = story.cluster.node(1).logs.setAsideLogs.size > 0;
  return log !== undefined && log.damage === undefined && !hasOldFiles && isr.length === replicas.length;
}

test('damage that the leader has found is not forgotten by a restart, so consumers get all records after another node has stopped', async () => {
  const story = await withRecords();
  const { cluster } = story;
  await flip(story, 1);
  await lead(story);
  expect(await readOn(story, 1)).toBe(false);

  await cluster.stop(1);
  await cluster.start(1);
  await cluster.control.pass(3000);
  await cluster.stop(2);
  await lead(story);

  expect(await readOn(story, 1)).toBe(true);
  expect(await cluster.consume('t', values.length)).toEqual(values);
});

async function shorten({ cluster }: Story, path: string, size: number): Promise<void> {
  const file = await cluster.settle(cluster.machine(1).disk.open(path, 'write'));
  await cluster.settle(file.truncate(size).then(() => file.close()));
}

const remove = ({ cluster }: Story, path: string): Promise<void> =>
  cluster.settle(cluster.machine(1).disk.remove(path));

const harms: Readonly<Record<string, (story: Story) => unknown>> = {
  'a shortened closed segment': (story) => shorten(story, story.path(story.segments[0]!), 5000),
  'a missing closed segment': (story) => remove(story, story.path(story.segments[1]!)),
  'a shortened active segment': (story) => shorten(story, story.path(story.segments[2]!), 5000),
  'a missing active segment': (story) => remove(story, story.path(story.segments[2]!)),
  'a changed partition file': ({ cluster, path }) => cluster.machine(1).disk.flipBit(path('partition.json'), 60),
  'a missing partition file': (story) => remove(story, story.path('partition.json')),
  'a partition file that the disk cannot read': ({ cluster, path }) => {
    const { faults } = cluster.machine(1).disk;
    const on = (read: string): boolean => read === path('partition.json');
    const heal = faults.add({ operation: 'read', effect: { kind: 'error', code: 'io' }, on, times: Infinity });
    cluster.onInfo = (_, event) => {
      if (event === 'log.set_aside') heal();
    };
  },
};

test.each(Object.keys(harms))('a leader with %s is copied again after all nodes were stopped', async (harm) => {
  const story = await withRecords();
  const { cluster } = story;
  // Without a majority the ISR cannot change, so node 1 is still the leader in the metadata.
  for (const id of [2, 3]) cluster.machine(id).kill();
  await cluster.stop(1);

  await harms[harm]!(story);
  await cluster.start(1, 2, 3);

  await expectRepaired(story);
  expect(cluster.events('replica.repaired')).toHaveLength(1);
});

test.each([1, 2, 3, 4, 5, 6, 7, 8])('power losses during a repair lose nothing (seed %i)', async (seed) => {
  const story = await withRecords([1, 2, 3], seed, seed % 4 === 0 ? { syncMs: [2, 30], wireMs: [1, 20] } : {});
  const { cluster, topicId } = story;
  const chance = createSeededRandomness(seed).stream('crashes');
  await flip(story, 1);
  await lead(story);
  await readOn(story, 1);
  await cluster.control.pass(200);
  const written = [...values];

  for (const step of ['replica.withdrawn', 'log.set_aside', 'log.set_aside', 'replica.copied']) {
    const before = cluster.events(step).length;
    const isPast = (): boolean => cluster.events(step).length > before || isClean(story);
    await cluster.control.time.runUntil(isPast, 1500);
    await cluster.control.pass(chance.pick([0, 0.5, 2, 5, 15]));
    const victims = chance.pick([[1], [1], [1, 2, 3], [1, cluster.state(topicId).leader || 2]]).filter((id) => id > 0);
    for (const id of new Set(victims)) cluster.machine(id).powerLossOrKill(chance.chance(0.8));
    await cluster.start(...victims);
    written.push(`after ${step}`);
    if (chance.chance(0.3)) await cluster.produce('t', written.slice(-1));
    else written.pop();
  }

  await expectRepaired(story, written);
});

test('a leader with two replicas hands over and is copied, although writes wait meanwhile', async () => {
  const story = await withRecords([1, 2]);
  await flip(story, 1);
  await lead(story);

  expect(await story.cluster.consume('t', values.length)).toEqual(values);

  await expectRepaired(story);
});

test('with flush.policy=os, a damaged follower is copied after its leader has removed it from the ISR', async () => {
  const story = await withRecords([1, 2, 3], 1, { flushPolicy: 'os' });
  await flip(story, 1);

  await readOn(story, 1);

  await expectRepaired(story);
});

test.each(['before the hand-over', 'during the copy'])(
  'with flush.policy=os, no record is lost if the successor of a damaged leader loses power %s (FAULT-902)',
  async (moment) => {
    const story = await withRecords([1, 2], 1, { flushPolicy: 'os' });
    const { cluster } = story;
    await flip(story, 1);
    await lead(story);
    await cluster.stop(2);
    await cluster.start(2);
    await cluster.produce('t', ['last']);
    const losePower = (): void => cluster.machine(2).crash(allLost, () => 0);
    if (moment === 'before the hand-over') {
      // The leader does not learn that the connection has ended.
      const heal = cluster.cluster.stall([['n2', 'n1']]);
      losePower();
      await readOn(story, 1);
      await cluster.control.pass(3000);
      heal();
    } else {
      cluster.onInfo = (_, event) => {
        if (event === 'log.set_aside') losePower();
      };
      await readOn(story, 1);
      await cluster.until(() => cluster.machine(2).isDown);
    }
    cluster.onInfo = () => undefined;

    await cluster.start(2);

    await expectRepaired(story, [...values, 'last']);
  },
);

test('the last in-sync replica stays, also after a restart, and is copied when another one has returned', async () => {
  const story = await withRecords([1, 2]);
  const { cluster, topicId } = story;
  await flip(story, 1);
  await cluster.stop(2);
  await readOn(story, 1);
  await cluster.control.pass(100);
  cluster.machine(1).powerLoss();
  await cluster.start(1);
  await cluster.control.pass(5000);

  expect(cluster.state(topicId)).toMatchObject({ leader: 1, isr: [1] });
  expect(logOn(story, 1)).toMatchObject({ endOffset: values.length, damage: { file: story.segments[1] } });
  expect(await cluster.list(1, topicId)).toEqual(['0']);

  await cluster.start(2);
  await expectRepaired(story);
});

test('the old files stay while the only source has damage too', async () => {
  const story = await withRecords([1, 2]);
  const { cluster, topicId } = story;
  await flip(story, 2, 0);
  await flip(story, 1, 1);

  await readOn(story, 1);
  await cluster.control.pass(20_000);

  expect(cluster.state(topicId)).toMatchObject({ leader: 2, isr: [2] });
  expect(logOn(story, 2)).toMatchObject({ endOffset: values.length, damage: { file: story.segments[0] } });
  const [, old] = (await cluster.list(1, topicId))!;
  expect(await cluster.list(1, `${topicId}/${old}`)).toEqual(expect.arrayContaining([...story.segments]));
});

/** Without a journal, all records are in the segment files. */
const scrubbing = { journalBytes: 0, settings: { 'log.scrub.interval.ms': '2000' } };

test.each([1, 3])('scrubbing has a cold segment of node %i copied again, although nobody reads it', async (id) => {
  const story = await withRecords([1, 2, 3], 1, scrubbing);
  const { cluster } = story;

  cluster.machine(id).disk.flipBit(story.path(story.segments[0]!), 3000);
  await cluster.until(() => cluster.events('replica.repaired').length > 0);

  expect(cluster.events('replica.repaired')).toEqual([`n${id} info replica.repaired `]);
  expect(await readOn(story, id)).toBe(true);
  await expectRepaired(story);
});

test.each([1, 2, 3])(
  'if all replicas are damaged in different locations, scrubbing deletes nothing (seed %i)',
  async (seed) => {
    const story = await withRecords([1, 2, 3], seed, scrubbing);
    const { cluster, topicId } = story;
    const randomness = createSeededRandomness(seed);
    const first = randomness.below(3);
    const whole = await Promise.all(
      story.segments.map((name) => cluster.settle(cluster.machine(1).disk.readFile(story.path(name)))),
    );

    for (const id of [1, 2, 3]) {
      const spot = (first + id) % 3;
      cluster.machine(id).disk.flipBit(story.path(story.segments[spot >> 1]!), spot === 1 ? 9000 : 3000);
    }
    await cluster.control.pass(30_000);
    await cluster.stop(2);
    await cluster.start(2);
    await cluster.control.pass(70_000);

    // Each node still has its damaged files in full, or a whole copy.
    for (const id of [1, 2, 3]) {
      const directory = (await cluster.list(id, topicId))!.find((name) => name.startsWith('0.damaged-1')) ?? '0';
      const { disk } = cluster.machine(id);
      const files = await cluster.settle(
        Promise.all(story.segments.map((name) => disk.readFile(`/data/logs/${topicId}/${directory}/${name}`))),
      );
      expect(files.map(({ length }) => length)).toEqual(whole.map(({ length }) => length));
      const changed = files.flatMap((file, at) => [...file].filter((byte, position) => byte !== whole[at]?.[position]));
      expect(changed.length).toBeLessThanOrEqual(1);
    }
    expect(cluster.events('log.damage_found').length).toBeGreaterThanOrEqual(3);
  },
);

test('the old files stay if an unclean election makes the incomplete copy the leader', async () => {
  const story = await withRecords([1, 2]);
  const { cluster, topicId } = story;
  await flip(story, 1);
  cluster.onInfo = (_, event) => {
    if (event === 'log.set_aside') cluster.machine(2).kill();
  };
  await readOn(story, 1);
  await cluster.until(() => cluster.state(topicId).leader === -1);

  await cluster.submit({ kind: 'electLeaders', election: 'unclean', partitions: [{ topic: 't', partition: 0 }] });
  await cluster.control.pass(5000);

  expect(cluster.state(topicId).leader).toBe(1);
  expect(cluster.events('replica.old_files_kept')).toHaveLength(1);
  expect(await cluster.list(1, topicId)).toHaveLength(2);
});

test.each(['a missing partition file', 'a partition file that the disk cannot read', 'a shortened closed segment'])(
  'the old files stay if the only source loses its disk, also after a crash and with %s',
  async (harm) => {
    const story = await withRecords([1, 2]);
    const { cluster, topicId } = story;
    cluster.machine(1).kill();
    await cluster.until(() => cluster.state(topicId).leader === 2);
    await harms[harm]!(story);
    const { onInfo } = cluster;
    cluster.onInfo = (id, event) => {
      onInfo(id, event);
      if (event === 'log.set_aside') cluster.machine(2).kill();
    };
    await cluster.start(1);
    await cluster.until(() => cluster.state(topicId).leader === -1);

    await cluster.settle(cluster.machine(2).disk.removeDirectory(`/data/logs/${topicId}`));
    await cluster.start(2);
    await cluster.until(() => cluster.state(topicId).isr.length === 2);
    await cluster.control.pass(5000);

    expect(cluster.events('replica.old_files_kept')).toHaveLength(1);
    expect(await cluster.list(1, topicId)).toEqual(['0', `0.damaged-1-${values.length}-0`]);
  },
);

test('a copy begins only when the volume has room for it beside the old files', async () => {
  const story = await withRecords([1, 2, 3], 1, { settings: { 'log.min.free.bytes': '1000' }, journalBytes: 0 });
  const { cluster, topicId } = story;
  await flip(story, 1);
  const { disk } = cluster.machine(1);
  disk.capacityBytes = disk.usedBytes + 20_000;
  await cluster.control.pass(1500);

  await readOn(story, 1);
  await cluster.control.pass(10_000);

  expect(cluster.state(topicId).isr).not.toContain(1);
  expect(await cluster.list(1, topicId)).toEqual(['0']);
  disk.capacityBytes = Number.POSITIVE_INFINITY;
  await expectRepaired(story);
});
