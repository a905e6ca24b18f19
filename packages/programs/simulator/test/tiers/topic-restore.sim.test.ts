import { Admin, type RestoreTopicOptions, type RestoreTopicResult } from '@ottla/admin';
import { type Offset, type ProducerId, silentLogger } from '@ottla/base';
import { Consumer, serdes } from '@ottla/consumer';
import { deletionPointsMax, isRestoring, topicByName } from '@ottla/metadata-core';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { buildEndTransactionBatch, setBatchBaseOffset, setBatchLeaderEpoch } from '@ottla/record-batch';
import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { clientLife } from '../../src/cluster/cluster.ts';
import { harm } from './damaged-bucket.ts';
import { range, TieredCluster, tiered, tools } from './tiered-cluster.ts';

const texts = { keyDeserializer: serdes.string, valueDeserializer: serdes.string };

/** A cluster with a backup, and clients of the SDKs. */
class World extends TieredCluster {
  #clients = 0;
  readonly admin = new Admin(this.client());

  static override async started(settings: Record<string, string> = {}): Promise<World> {
    const made = new World({ 'backup.enable': 'true', 'transaction.state.log.num.partitions': '1', ...settings });
    await made.settle(made.cluster.up());
    return made;
  }

  client() {
    this.#clients += 1;
    const { clock, timers } = this.control.time;
    const rpc = this.cluster.links.of(`client-${this.#clients}`, clientLife);
    const platform = {
      clock,
      timers,
      rpc,
      randomness: createSeededRandomness(this.#clients),
      ...tools,
      logger: silentLogger,
    };
    return { bootstrapServers: this.cluster.bootstrapServers, platform };
  }

  async point(): Promise<number> {
    return (await this.settle(this.admin.storage.backUp())).id;
  }

  async restore(topic: string, options: RestoreTopicOptions = {}): Promise<RestoreTopicResult> {
    const result = this.admin.storage.restoreTopic(topic, options);
    await this.settle(Promise.allSettled([result]));
    return result;
  }

  /** The start of the first partition, and its committed records. */
  async content(topic: string): Promise<string[]> {
    const consumer = new Consumer({
      ...this.client(),
      ...texts,
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
    });
    const partition = { topic, partition: 0 };
    consumer.assign([partition]);
    const lines = [`from ${await this.settle(consumer.position(partition))}`];
    const read = async (): Promise<void> => {
      while ((await consumer.position(partition)) < this.leader(topic).highWatermark)
        for (const { offset, key, value, timestamp } of await consumer.poll(100))
          lines.push(`${offset} ${timestamp} ${key} ${value}`);
      await consumer.close();
    };
    await this.settle(read());
    return lines;
  }
}

test('a deleted topic comes back under load, through a killed command, a killed leader and sweeps, and its group continues', async () => {
  const world = await World.started({ 'backup.retention.ms': '0', 'auto.create.topics.enable': 'true' });
  await world.create('t', { 'max.message.bytes': '5000' });
  await world.write('t', 200);
  await world.settle(world.admin.setGroupOffsets('readers', [{ topic: 't', partition: 0, offset: 120 }]));
  const before = await world.content('t');
  const point = await world.point();
  await world.settle(world.admin.deleteTopics(['t']));
  // The applications go on: the producer creates the name again, and the group reads that topic.
  const producer = new Producer(world.client());
  const consumer = new Consumer({ ...world.client(), ...texts, groupId: 'readers', autoOffsetReset: 'earliest' });
  const acknowledged: number[] = [];
  const read: number[] = [];
  const produce = async (): Promise<void> => {
    while (acknowledged.filter((offset) => offset >= 200).length < 10) {
      await producer.send({ topic: 't', partition: 0, value: 'new' }).then(
        ({ offset }) => acknowledged.push(offset),
        () => undefined,
      );
      await world.control.pause(200);
    }
  };
  const consume = async (): Promise<void> => {
    while (read.at(-1) !== 209) read.push(...(await consumer.poll(500)).map(({ offset }) => offset));
  };
  consumer.subscribe(['t']);
  const load = Promise.all([produce(), consume()]);
  await world.until(() => read.length > 3);
  await expect(world.restore('t')).rejects.toThrow(/perhaps by a client.*--replace/);
  await world.point();
  await expect(world.restore('t', { replace: true })).rejects.toThrow(new RegExp(`--point ${point} .*200 offsets`));

  world.store.fate = ({ kind, key }) => ({ delayMs: kind === 'get' && key.includes('/segments/') ? 300 : 0 });
  const options = { point, groups: true, replace: true };
  const command = new AbortController();
  await expect(
    world.restore('t', { ...options, signal: command.signal, onProgress: () => command.abort() }),
  ).rejects.toThrow('abort');
  read.length = 0;
  await world.point();
  await world.point();
  await world.until(() => world.leader('t').log.endOffset > 50);
  await world.killLeader('t');
  expect((await world.settle(world.admin.storage.describe())).restores).toMatchObject([{ topic: 't', offsets: 200 }]);
  expect(await world.restore('t', options)).toMatchObject({ begun: false, copiedOffsets: 200, groups: 1 });
  await world.settle(load);

  expect(read).toEqual(range(120, 210));
  expect(await world.restore('t', options)).toMatchObject({ begun: false });
  const after = await world.content('t');
  expect([after.slice(0, 201), after.length]).toEqual([before, 211]);
  expect(world.leader('t').log.settings.maxMessageBytes).toBe(5000);
  await world.until(() => !world.image.bucket.points.some(({ id }) => id === point));
});

test('compacted, tiered, shortened and emptied topics get equal offsets, which outlast a restart', async () => {
  const world = await World.started({ 'backup.enable': 'false' });
  const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0' };
  const topics = { compacted, tiered, shortened: {}, emptied: {}, far: {} };
  const names = Object.keys(topics);
  for (const [name, configs] of Object.entries(topics)) await world.create(name, configs, 2);
  // This offset is too far from 0 for one segment. The restart also shows that a half-filled log with such a gap opens.
  const marker = buildEndTransactionBatch(
    { kind: 'abort', coordinatorEpoch: 0 },
    { producerId: 999 as ProducerId, producerEpoch: 0 },
    { ...tools, timestampMs: world.control.time.clock.wallMs() },
  );
  setBatchBaseOffset(marker, 0, (2 ** 33) as Offset);
  setBatchLeaderEpoch(marker, 0, world.leader('far').leaderEpoch);
  world.append(world.leader('far'), marker, 'replica');
  await world.until(() => world.leader('far').highWatermark > 0);
  await world.restart(() => undefined);
  const producer = new Producer(world.client());
  const send = (topic: string): Promise<unknown> =>
    producer.sendMany(
      range(0, 10).map((key) => ({ topic, partition: 0, key: String(key % 3), value: 'v'.repeat(100) })),
    );
  for (let round = 0; round < 4; round += 1)
    await world.settle(Promise.all([...names.map(send), world.control.pause(200)]));
  for (const [name, offset] of Object.entries({ tiered: 15, shortened: 15, emptied: 40, far: 2 ** 33 + 1 }))
    await world.deleteBefore(name, offset);
  await world.untilRemote('tiered');
  await world.until(() => world.leader('compacted').log.sizeBytes < 2000);
  // Only a backup that begins after the compaction has its gaps.
  await world.settle(
    world.admin.alterConfigs({ type: 'broker', name: '' }, [
      { name: 'backup.enable', operation: 'set', value: 'true' },
    ]),
  );
  await world.point();
  await world.settle(send('shortened'));

  for (const name of names) await world.restore(name, { as: `${name}-2`, configs: { 'min.compaction.lag.ms': 1e9 } });
  // This producer begins with sequence 0 there, like its first restored batch.
  await world.settle(Promise.all(['far', 'far-2'].map(send)));
  await world.untilRemote('tiered-2');
  await world.restart(() => undefined);

  for (const name of names) {
    const original = await world.content(name);
    const copy = await world.content(`${name}-2`);
    if (name === 'compacted') expect([copy.length < 41, copy.slice(-3)]).toEqual([true, original.slice(-3)]);
    else expect(copy).toEqual(name === 'shortened' ? original.slice(0, -10) : original);
    expect(world.replicas(`${name}-2`).map(({ log }) => log.damage)).toEqual([undefined, undefined, undefined]);
  }
});

test('a transaction that is open at the point is aborted, unless its commit was decided', async () => {
  const world = await World.started();
  await world.create('t', { 'min.insync.replicas': '3' });
  const begin = async (value: string) => {
    const transaction = await new Producer({ ...world.client(), transactionalId: value }).beginTransaction();
    await transaction.send({ topic: 't', value });
    return transaction;
  };
  await world.settle(begin('committed').then((one) => one.commit()));
  await world.settle(begin('aborted').then((one) => one.abort()));
  await world.settle(begin('open'));
  const decided = await world.settle(begin('decided'));
  // With two replicas, the partition takes no marker.
  world.machine(world.leader('t').state.replicas.at(-1) ?? 0).kill();
  await world.until(() => [...world.image.brokers.values()].some(({ fenced }) => fenced));
  decided.commit().catch(() => undefined);
  await world.pass(3000);
  await world.point();

  const result = await world.restore('t', { as: 'u', replicationFactor: 2, configs: { 'min.insync.replicas': 2 } });

  expect(result).toMatchObject({ offsets: 6, markers: 2 });
  expect((await world.content('u')).slice(1).map((line) => line.split(' ').at(-1))).toEqual(['committed', 'decided']);
});

test('a queue runs only the jobs that were unfinished at the point', async () => {
  const world = await World.started({ 'auto.create.topics.enable': 'false' });
  await world.create('jobs', {});
  const queue = new Queue<number>('jobs', world.client());
  for (const job of range(0, 6)) await world.settle(queue.add(job, job % 2 === 0 ? { delay: 10_000 } : {}));
  const done: number[] = [];
  queue.work(({ data }) => void done.push(data));
  await world.until(() => done.length === 3);
  await world.settle(queue.close());
  await world.point();
  await world.settle(world.admin.deleteTopics(['jobs']));

  expect(await world.restore('jobs', { groups: true })).toMatchObject({ groups: 1 });
  new Queue<number>('jobs', world.client()).work(({ data }) => void done.push(data));

  await world.until(() => done.length >= 6);
  expect(done).toEqual([1, 3, 5, 0, 2, 4]);
});

test.each([
  { how: 'replaced', groups: false, runs: ['waits', 'new'], schedules: ['later'] },
  { how: 'replaced', groups: true, runs: ['waits', 'cancelled later', 'new'], schedules: ['later'] },
  { how: 'deleted', groups: false, runs: ['waits', 'cancelled later', 'new'], schedules: ['early'] },
])(
  'a queue that is $how (groups: $groups) has its states, results and schedules, and no id means another job',
  async ({ how, groups, runs, schedules }) => {
    const world = await World.started({ 'auto.create.topics.enable': 'false' });
    const queue = new Queue<string>('jobs', { ...world.client(), keepResults: '1h', attempts: 1, partitions: 1 });
    const ran: string[] = [];
    queue.work(({ data, id }) => {
      ran.push(data);
      if (data === 'dead') throw new Error('no');
      return `${data} ${id}`;
    });
    const add = (data: string, delay = 0): Promise<string> => world.settle(queue.add(data, { delay }));
    const result = (id: string): Promise<unknown> => world.settle(queue.result(id).catch(String));
    const hourMs = 3_600_000;
    const ended = [await add('done'), await add('dead'), await add('cancelled', hourMs)];
    const waiting = [await add('waits', hourMs), await add('cancelled later', hourMs)];
    await world.settle(queue.cancel('0-2'));
    await world.settle(queue.schedule('early', { every: '1h' }, 'run'));
    await result('0-1');
    const point = await world.point();
    await world.settle(
      Promise.all([queue.cancel('0-4'), queue.unschedule('early'), queue.schedule('later', { every: '1h' }, 'run')]),
    );
    const gone = await add('gone');
    await result(gone);
    ran.length = 0;

    if (how === 'deleted') await world.settle(world.admin.deleteTopics(['jobs']));
    await world.restore('jobs', { point, groups, replace: true });

    const added = await add('new', hourMs);
    expect(added).toMatch(`${gone}@`);
    expect(await world.settle(Promise.all([queue.cancel(gone), queue.getJob(gone), queue.redrive(gone)]))).toEqual([
      false,
      undefined,
      0,
    ]);
    for (const id of [...waiting, added]) await world.settle(queue.promote(id));
    expect([await result(added), await result('0-0')]).toEqual([`new ${added}`, 'done 0-0']);
    expect(await result(gone)).toContain('was restored from a point before it');
    expect(ran).toEqual(runs);
    const jobs = await world.settle(Promise.all(ended.map((id) => queue.getJob(id))));
    expect(jobs.map((job) => job?.state)).toEqual(['completed', 'dead', 'cancelled']);

    await world.restore('jobs', { point: await world.point(), replace: true });

    expect(await world.settle(queue.getJob(added))).toMatchObject({ id: added, state: 'completed' });
    expect((await world.settle(queue.schedules())).map(({ name }) => name)).toEqual(schedules);
  },
);

test('a job that was moved after the point returns to its position', async () => {
  const world = await World.started({ 'auto.create.topics.enable': 'false' });
  const queue = new Queue<string>('jobs', { ...world.client(), partitions: 1 });
  const ran: string[] = [];
  const work = () => queue.work(({ data }) => void ran.push(data));
  const worker = work();
  await world.settle(queue.addMany([{ data: 'waits', delay: '365d' }, { data: 'a' }, { data: 'b' }, { data: 'c' }]));
  await world.until(() => ran.length === 3);
  const point = await world.point();
  const keep = (ms: string) =>
    world.settle(
      world.admin.alterConfigs({ type: 'topic', name: 'jobs' }, [
        { name: 'retention.ms', operation: 'set', value: ms },
      ]),
    );
  await keep('1');
  expect(await world.settle(queue.requeue())).toEqual([{ id: '0-0', newId: '0-4' }]);
  await world.settle(worker.close());
  await keep('-1');

  await world.restore('jobs', { point, replace: true });
  await world.settle(queue.add('new'));
  work();

  expect(await world.settle(queue.promote('0-0'))).toBe(true);
  await world.until(() => ran.length === 5);
  expect(ran.sort()).toEqual(['a', 'b', 'c', 'new', 'waits']);
});

test('an undo removes the schedule that the restore has added, and keeps the others', async () => {
  const world = await World.started({});
  const put = (name: string) => world.settle(world.admin.schedules.put({ topic: 't', name, cron: '0 0 1 1 *' }));
  const replace = async (point: number) => {
    const { undoPoint } = await world.restore('t', { point, groups: true, replace: true });
    await world.point();
    const names = (await world.settle(world.admin.uses.list(['t']))).uses.map(({ name }) => name);
    return { undoPoint: undoPoint!.id, names: names.sort() };
  };
  await world.create('t', {});
  await put('old');
  const point = await world.point();
  await world.settle(world.admin.deleteTopics(['t']));
  await world.create('t', {});
  await put('new');

  const restored = await replace(point);
  const undone = await replace(restored.undoPoint);
  const redone = await replace(undone.undoPoint);

  expect([restored.names, undone.names, redone.names]).toEqual([['new', 'old'], ['new'], ['new', 'old']]);
});

test('a refused restore deletes nothing, and one with a lost object stays closed and out of new points until the object is back', async () => {
  const world = await World.started({ 'remote.sweep.interval.ms': '3600000' });
  await world.create('t', {});
  await world.write('t', 60);
  const point = await world.point();
  const before = await world.content('t');
  await expect(world.restore('other')).rejects.toThrow('No backup point has a topic other');
  await expect(world.restore('__consumer_offsets')).rejects.toThrow('--groups');
  await expect(world.restore('t', { point: 999 })).rejects.toThrow('has no backup point 999');
  await expect(world.restore('t', { replace: true, replicationFactor: 4 })).rejects.toThrow(/replica/i);
  expect(await world.content('t')).toEqual(before);
  const key = world.keys('/segments/')[2] ?? '';
  const bytes = world.store.objects.get(key) ?? new Uint8Array();
  world.store.objects.delete(key);

  const command = new AbortController();
  const onProgress: RestoreTopicOptions['onProgress'] = ({ problem }) => {
    if (problem !== undefined) command.abort(new Error(problem));
  };
  await expect(world.restore('t', { as: 'u', point, signal: command.signal, onProgress })).rejects.toThrow(key);
  await expect(world.restore('u', { as: 'v', point: await world.point() })).rejects.toThrow('has no topic u');
  expect(isRestoring(topicByName(world.image, 'u'))).toBe(true);
  expect(await world.offset('u', { kind: 'latest' })).toBe(-1);
  world.store.objects.set(key, bytes);

  await world.restore('t', { as: 'u' });
  expect(await world.content('u')).toEqual(before);
});

/** The topic `t` has 60 records and a group in the point, and 5 later ones. No node checks for damage. */
async function withPoint(settings: Record<string, string> = {}): Promise<{ world: World; point: number }> {
  const world = await World.started({
    'remote.sweep.interval.ms': '3600000',
    'backup.verify.bytes.per.second': '0',
    ...settings,
  });
  await world.create('t', {});
  await world.write('t', 60);
  await world.settle(world.admin.setGroupOffsets('readers', [{ topic: 't', partition: 0, offset: 50 }]));
  const point = await world.point();
  await world.write('t', 5);
  return { world, point };
}

function objectOf(world: World, topic: string, kind: string, index: number): string {
  return (
    world
      .keys(`/${world.image.topicIds.get(topic)}/`)
      .filter((key) => key.includes(kind))
      .at(index) ?? ''
  );
}

test.each([
  ['t', 'segments', 1],
  ['t', 'manifests', -1],
  ['__consumer_offsets', 'segments', -1],
])('a changed byte in %s (%s) is found before a topic is replaced, and can be skipped', async (topic, kind, index) => {
  const { world, point } = await withPoint();
  const key = objectOf(world, topic, kind, index);
  harm(world.store.objects, key, 'change', 70);
  const options = { point, groups: true, replace: true };

  await expect(world.restore('t', options)).rejects.toThrow(new RegExp(`${key}.*--skip-lost`));
  expect(await world.readAll('t')).toEqual(range(0, 65));
  const { skipped, groups } = await world.restore('t', { ...options, skipLost: true });

  expect([skipped, groups]).toMatchObject([[{ topic, startOffset: 0 }], topic === 't' ? 1 : 0]);
  await world.write('t', 1);
  expect(await world.restore('t', { ...options, skipLost: true })).toMatchObject({ begun: false, skipped });
  expect(await world.readAll('t')).toEqual(range(topic === 't' ? skipped[0]!.endOffset : 0, 61));
});

test('a restore that has stopped at a lost object continues by its advice', async () => {
  const { world } = await withPoint();
  harm(world.store.objects, objectOf(world, 't', 'segments', 1), 'remove');
  const onProgress: RestoreTopicOptions['onProgress'] = ({ problem }) => {
    if (problem !== undefined) throw new Error(problem);
  };
  await expect(world.restore('t', { as: 'u', onProgress })).rejects.toThrow('--replace --skip-lost');

  const { skipped } = await world.restore('t', { as: 'u', replace: true, skipLost: true });

  expect(await world.readAll('u')).toEqual(range(skipped[0]!.endOffset, 60));
});

test('an interrupted check replaces nothing, and a slow one outlasts an outage and the retention of its point', async () => {
  const { world, point } = await withPoint({ 'backup.retention.ms': '0', 'remote.sweep.interval.ms': '3000' });
  let failures = 7;
  world.store.fate = ({ kind, key }) =>
    kind === 'get' && key.includes('/segments/') ? { delayMs: 800, fault: failures-- > 0 ? 'fails' : undefined } : {};
  const command = new AbortController();
  const options = { point, replace: true };

  await expect(
    world.restore('t', { ...options, signal: command.signal, onCheck: () => command.abort() }),
  ).rejects.toThrow('abort');
  await world.point();
  await world.point();
  await world.pass(15_000);
  expect(await world.readAll('t')).toEqual(range(0, 65));

  await world.restore('t', options);
  expect(await world.readAll('t')).toEqual(range(0, 60));
});

test('the command outlasts a time without a metadata leader during its check', async () => {
  const { world, point } = await withPoint();
  world.store.fate = ({ kind, key }) => (kind === 'get' && key.includes('/segments/') ? { delayMs: 800 } : {});
  const result = world.admin.storage.restoreTopic('t', { point, replace: true }).catch((error: unknown) => error);
  await world.pass(1500);

  for (const id of [2, 3]) world.machine(id).kill();
  await world.pass(15_000);
  await world.restart(() => undefined);

  expect(await world.settle(result)).toMatchObject({ finished: true, begun: true });
  expect(await world.readAll('t')).toEqual(range(0, 60));
});

test('the search for a topic reads each point once, and a lost old point does not hide the newest', async () => {
  const { world, point } = await withPoint();
  await world.settle(world.admin.storage.keepPoint(point, 'old'));
  const newest = await world.point();
  const read: string[] = [];
  world.store.fate = ({ kind, key }) => {
    if (kind === 'get' && key.startsWith('points/')) read.push(key);
    return {};
  };
  await expect(world.restore('other')).rejects.toThrow('No backup point');
  expect(read.sort()).toEqual(world.keys('points/'));

  harm(world.store.objects, world.keys('.metadata').at(-2), 'cut');

  await expect(world.restore('t', { as: 'u' })).rejects.toThrow(new RegExp(`--point ${newest} .*65 offsets`));
});

test('the last point before a deletion outlasts later points', async () => {
  const { world } = await withPoint();
  await world.point();
  await world.settle(world.admin.deleteTopics(['t']));
  for (let count = 0; count < 4; count += 1) await world.point();

  await world.restore('t');

  expect(await world.readAll('t')).toEqual(range(0, 65));
});

test('the last point before a deletion of records outlasts later points', async () => {
  const { world } = await withPoint();
  const point = await world.point();
  await world.deleteBefore('t', 65);
  for (let count = 0; count < 4; count += 1) await world.point();

  await world.restore('t', { as: 'u', point });

  expect(await world.readAll('u')).toEqual(range(0, 65));
});

test('doctor warns before deletions displace a point, a name protects it, and the displaced one is logged', async () => {
  const { world } = await withPoint();
  const points: number[] = [];
  const deleteTopicsUpTo = async (count: number): Promise<void> => {
    while (points.length < count) {
      const topic = `t${points.length}`;
      await world.create(topic, {});
      await world.write(topic, 1);
      points.push(await world.point());
      await world.settle(world.admin.deleteTopics([topic]));
    }
    await world.point();
  };
  await deleteTopicsUpTo(20);
  expect(JSON.stringify(await world.settle(world.admin.diagnose()))).toContain('20 of 24 recovery points');

  await world.settle(world.admin.storage.keepPoint(points[0]!, 'needed'));
  await deleteTopicsUpTo(deletionPointsMax + 2);

  expect(points.filter((id) => !world.image.bucket.points.some((kept) => kept.id === id))).toEqual([points[1]]);
  expect(world.control.timeline.last(200).filter((line) => line.includes('backup.point.displaced'))).toEqual([
    expect.stringContaining(`${points[1]}`),
  ]);
  await world.restore('t0');
  expect(await world.readAll('t0')).toEqual([0]);
});

test('a restore reports that retention will delete its records', async () => {
  const { world } = await withPoint();
  await world.pass(2000);

  expect(await world.restore('t', { as: 'u' })).toMatchObject({ expiredOffsets: 0 });
  expect(await world.restore('t', { as: 'v', configs: { 'retention.ms': 1000 } })).toMatchObject({
    expiredOffsets: 60,
  });
});

test.each([{}, tiered])(
  'records from a point older than the retention stay until the pause ends: %j',
  async (configs) => {
    const world = await World.started();
    await world.create('t', { ...configs, 'retention.ms': '20000' });
    await world.write('t', 60);
    await world.settle(world.admin.storage.keepNewPoint('old'));
    await world.pass(30_000);
    expect(await world.content('t')).toEqual(['from 60']);

    const { pausedRetention } = await world.restore('t', { point: 'old', replace: true });
    await world.pass(30_000);

    expect([await world.readAll('t'), pausedRetention?.retentionMs]).toEqual([range(0, 60), 20_000]);
    await world.settle(
      world.admin.alterConfigs({ type: 'topic', name: 't' }, [{ name: 'retention.paused', operation: 'delete' }]),
    );
    await world.pass(10_000);
    expect(await world.content('t')).toEqual(['from 60']);
  },
);

test('a replacement can be undone after later points and sweeps, and its repetition does not undo it', async () => {
  const { world } = await withPoint({ 'backup.retention.ms': '0', 'remote.sweep.interval.ms': '3000' });

  const { undoPoint } = await world.restore('t', { replace: true });
  expect(await world.restore('t', { replace: true })).toMatchObject({ begun: false });
  expect(await world.readAll('t')).toEqual(range(0, 60));
  await world.restore('t', { point: undoPoint!.id, as: 'beside' });
  for (let count = 0; count < 3; count += 1) await world.point();
  await world.pass(10_000);
  await world.restore('t', { point: undoPoint!.id, groups: true, replace: true });

  expect(await world.readAll('t')).toEqual(range(0, 65));
});

test.each(range(1, 4))('a replacement keeps its source if node %i is killed while the present is saved', async (id) => {
  const { world, point } = await withPoint();
  world.store.fate = ({ kind }) => (kind === 'put' ? { delayMs: 400 } : {});
  let result: Promise<RestoreTopicResult> | undefined;
  await world.settle(
    new Promise((onUndoPoint) => void (result = world.admin.storage.restoreTopic('t', { replace: true, onUndoPoint }))),
  );

  world.machine(id).kill();
  await world.restart(() => undefined);

  expect(await world.settle(result!)).toMatchObject({ point: { id: point }, undoPoint: { id: expect.any(Number) } });
  expect(await world.readAll('t')).toEqual(range(0, 60));
});

test('a replacement is refused while no point can be taken, and its advice works', async () => {
  const { world, point } = await withPoint();
  world.store.fate = ({ kind, key }) => (kind === 'put' && key.startsWith('snapshots/') ? { fault: 'fails' } : {});
  const refused = world.admin.storage.restoreTopic('t', { replace: true }).catch(String);
  await world.pass(60_000);

  expect(await world.settle(refused)).toContain(`--point ${point} --no-undo`);
  expect(await world.readAll('t')).toEqual(range(0, 65));
  expect(await world.restore('t', { point, replace: true, undo: false })).toMatchObject({ undoPoint: undefined });
  expect(await world.readAll('t')).toEqual(range(0, 60));
});

test.each(range(1, 3))(
  'a restore gives equal records through crashes and failing requests, with seed %i',
  async (seed) => {
    const random = createSeededRandomness(seed);
    const world = await World.started();
    await world.create('t', seed % 2 === 0 ? tiered : {});
    for (const round of range(0, 12)) {
      await world.write('t', 8, { producerId: round % 3 });
      if (round > 8 || random.chance(0.5)) world.end('t', round % 3, random.chance(0.6) ? 'commit' : 'abort');
    }
    await world.write('t', 1);
    await world.deleteBefore('t', 11);
    const before = await world.content('t');
    await world.write('t', 3, { producerId: 7 });
    await world.point();
    world.store.fate = () => ({ delayMs: 150, fault: random.chance(0.1) ? 'fails' : undefined });

    // This call fails when all nodes are down, and is repeated below.
    world.admin.storage.restoreTopic('t', { as: 'u' }).catch(() => undefined);
    await world.until(() => world.image.topicIds.has('u'));
    for (const offset of [20, 50, 80, 100]) {
      await world.until(() => world.replicas('u').some(({ isLeader, log }) => isLeader && log.endOffset > offset));
      if (random.chance(0.5)) await world.killLeader('u');
      await world.restart(() => undefined);
    }

    expect(await world.restore('t', { as: 'u' })).toMatchObject({ begun: false, markers: 1 });
    world.store.fate = () => ({});
    expect(await world.content('u')).toEqual(before);
  },
);
