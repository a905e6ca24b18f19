/** The commands about points, and erasure, with a real node and a directory as its bucket. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { systemCodeOf } from '@ottla/base';
import { startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { jsonTopic, Streams, Topology } from '@ottla/streams';
import { expect, onTestFinished, test } from 'vitest';
import { ottla, spawnOttla } from './typed.ts';

interface Site {
  readonly root: string;
  readonly url: string;
  readonly bootstrapServers: string;
  readonly producer: Producer;
  readonly run: typeof ottla;
}

const slowly = { interval: 200 };
/** Erasure takes several rounds of compaction, upload and sweep. Each search of the files also blocks the node, which is in this process. */
const untilErased = { interval: 1000, timeout: 240_000 };

async function started(settings: Record<string, number> = {}): Promise<Site> {
  const root = mkdtempSync(join(tmpdir(), 'ottla-points-'));
  mkdirSync(join(root, 'bucket'));
  const url = pathToFileURL(join(root, 'bucket')).href;
  const backup = { 'remote.storage.url': url, 'backup.enable': true, 'remote.sweep.interval.ms': 2000 };
  const node = await startNode({ dataDir: join(root, 'node'), settings: { ...backup, ...settings } });
  const bootstrapServers = node.grpcBootstrap;
  const producer = new Producer({ bootstrapServers, compressionType: 'none' });
  onTestFinished(async () => {
    await producer.close();
    await node.stop();
    rmSync(root, { recursive: true });
  });
  return {
    root,
    url,
    bootstrapServers,
    producer,
    run: (...args) => ottla(...args, '--bootstrap-server', bootstrapServers),
  };
}

/** A file that vanishes during the search counts too, because it may have been renamed. */
function filesWith(text: string, folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    try {
      if (entry.isDirectory()) return filesWith(text, path);
      return entry.isFile() && readFileSync(path).includes(text) ? [path] : [];
    } catch (error) {
      if (systemCodeOf(error) !== 'ENOENT') throw error;
      return [path];
    }
  });
}

test('a kept point is proved, and verify, status and doctor name its damage', async () => {
  const { root, url, producer, run } = await started();
  await producer.send({ topic: 'orders', value: 'two apples' });
  expect(await run('backup', 'keep', 'audit')).toMatchObject({ code: 0 });
  await expect.poll(async () => (await run('backup', 'status')).out, slowly).toMatch(/audit +\d{4}-/);
  expect(await run('backup', 'verify')).toMatchObject({ code: 0, out: expect.stringContaining('can be restored') });
  expect((await ottla('restore', url, '--list')).out).toContain('you release "audit"');
  const points = readdirSync(join(root, 'bucket/points'));
  expect(await run('backup', 'keep', 'audit')).toMatchObject({ code: 1, err: expect.stringContaining('already kept') });
  expect(await run('backup', 'keep', 'last good')).toMatchObject({ code: 1 });
  expect(points, 'a refusal takes no point').toEqual(expect.arrayContaining(readdirSync(join(root, 'bucket/points'))));

  truncateSync(filesWith('two apples', join(root, 'bucket/topics'))[0] ?? '');

  const verified = await run('backup', 'verify', url, '--point', 'audit');
  expect(verified).toMatchObject({
    code: 1,
    out: expect.stringContaining('LOST: offsets 0 to 0'),
    err: expect.stringContaining('--skip-lost'),
  });
  expect(
    await ottla('restore', url, '--point', 'audit', '--skip-lost', '--data-dir', join(root, 'copy')),
  ).toMatchObject({ code: 0, out: expect.stringContaining('if a transaction had records at these offsets') });
  await expect.poll(async () => (await run('backup', 'status')).err, slowly).toContain('point audit lacks');
  expect(await run('doctor')).toMatchObject({ code: 1, out: expect.stringContaining('ottla backup verify') });
  // The damage may be reported before the new point is complete.
  await expect
    .poll(async () => JSON.parse((await run('backup', 'verify', '--json')).out), slowly)
    .toMatchObject({ restorable: true, lost: [] });
  expect([(await run('backup', 'release', 'audit')).code, (await run('backup', 'release', 'audit')).code]).toEqual([
    0, 1,
  ]);
  expect(await run('backup', 'status')).toMatchObject({ code: 0 });
});

test('the list of a bucket shows that the last point with a deleted topic stays for a day', async () => {
  const { url, producer, run } = await started();
  const takePoint = async (): Promise<string> => /point (\d+)/.exec((await run('backup', 'now')).out)?.[1] ?? '';
  const rows = async (): Promise<string[][]> =>
    (await ottla('restore', url, '--list')).out.split('\n').map((line) => line.split(/ {2,}/));
  await takePoint();
  await producer.send({ topic: 'orders', value: 'two apples' });
  const last = await takePoint();
  await run('topic', 'delete', 'orders');
  const ordinary = [await takePoint(), await takePoint()];
  await takePoint();
  await takePoint();

  // One of the two may be the first point of an hour, which stays too.
  await expect.poll(async () => (await rows()).map(([id]) => id), slowly).not.toEqual(expect.arrayContaining(ordinary));

  const swept = await rows();
  const [, taken = '', keptUntil = ''] = swept.find(([id]) => id === last) ?? [];
  expect(Date.parse(keptUntil) - Date.parse(taken)).toBe(86_400_000);
  expect(swept.flat()).toContain('two newer points exist');
});

test('a restore for several nodes advises the start that they can join', async () => {
  const { root, url, run } = await started();
  const dataDir = join(root, 'copy');
  await run('backup', 'keep', 'audit');

  const { out } = await ottla('restore', url, '--data-dir', dataDir, '--nodes', '1,2,3');

  expect(out).toContain('add --host 0.0.0.0 --advertised-host HOST');
  expect(out).toContain(`run: ottla start --data-dir '${dataDir}'\n`);
});

test('a second return to the same point fails, until the command reports that it is meant', async () => {
  const { producer, run } = await started();
  const rollBack = ['topic', 'restore', 'orders', '--point', 'good', '--replace'];
  const values = async (): Promise<string> => (await run('consume', 'orders', '--from-beginning', '--exit-at-end')).out;
  await producer.send({ topic: 'orders', partition: 0, value: 'good' });
  await run('backup', 'keep', 'good');
  expect(await run(...rollBack)).toMatchObject({ code: 0 });
  await producer.send({ topic: 'orders', partition: 0, value: 'bad' });

  const refused = await run(...rollBack);
  expect(refused).toMatchObject({ code: 1, out: '' });
  expect(await values()).toBe('good\nbad\n');
  const advice = /add (--point .* --again)/.exec(refused.err)?.[1]?.split(' ') ?? [];
  expect(await run('topic', 'restore', 'orders', ...advice)).toMatchObject({ code: 0 });
  expect(await values()).toBe('good\n');
});

test('a cancelled job returns with --groups, and without it only if its topic has lost records of the point', async () => {
  const { bootstrapServers, run } = await started();
  await using queue = new Queue<string>('mails', { bootstrapServers });
  const restore = async (point: string, ...flags: string[]): Promise<string> =>
    (await run('topic', 'restore', 'mails', '--point', point, ...flags)).out;
  const returned = 'their queues have returned to the point';
  await run('topic', 'create', 'mails', '--partitions', '1');
  await queue.add('first');
  await run('backup', 'keep', 'early');
  const id = await queue.add('second');
  const stateOfJob = async (): Promise<string | undefined> => (await queue.getJob(id))?.state;
  expect(await stateOfJob()).toBe('ready');
  await run('backup', 'keep', 'late');
  await queue.cancel(id);

  expect(await restore('late', '--replace')).not.toContain(returned);
  expect(await stateOfJob()).toBe('finished');
  await restore('late', '--replace', '--groups', '--again');
  expect(await stateOfJob()).toBe('ready');

  await queue.cancel(id);
  await restore('early', '--replace');
  expect(await restore('late', '--replace')).toContain(returned);
  expect(await stateOfJob()).toBe('ready');

  await queue.cancel(id);
  await run('topic', 'delete', 'mails');
  expect(await restore('late')).toContain(returned);
  expect(await stateOfJob()).toBe('ready');
});

test('a restore warns if the newest point of a deleted topic is the one that undoes its replacement', async () => {
  const { producer, run } = await started();
  const restore = async (...args: string[]): Promise<string> => (await run('topic', 'restore', ...args)).out;
  const withoutWarning = /^restored (?![^]*WARNING)/;
  for (const topic of ['orders', 'other']) await producer.send({ topic, partition: 0, value: 'good' });
  await run('backup', 'keep', 'good');
  await producer.send({ topic: 'orders', partition: 0, value: 'bad' });
  expect(await restore('orders', '--point', 'good', '--replace')).toMatch(withoutWarning);
  for (const topic of ['orders', 'other']) await run('topic', 'delete', topic);

  expect(await restore('orders')).toMatch(/WARNING: point \d+ is the undo point.*--point ID --replace/);
  expect(await restore('other')).toMatch(withoutWarning);
  expect(await restore('orders', '--point', 'good', '--replace')).toMatch(withoutWarning);
  expect((await run('consume', 'orders', '--from-beginning', '--exit-at-end')).out).toBe('good\n');
});

test('both restores pause the retention of expired records, and the printed commands resume it and undo a replacement', async () => {
  const { root, url, producer, run } = await started({ 'log.retention.check.interval.ms': 3_600_000 });
  const values = async (): Promise<string> => (await run('consume', 'orders', '--from-beginning', '--exit-at-end')).out;
  await producer.send({ topic: 'orders', partition: 0, value: 'old', timestamp: Date.now() - 30 * 86_400_000 });
  await producer.send({ topic: 'fresh', partition: 0, value: 'fresh' });
  await run('backup', 'keep', 'old');
  await producer.send({ topic: 'orders', partition: 0, value: 'live' });

  const { out } = await run('topic', 'restore', 'orders', '--point', 'old', '--replace');
  const [resume = [], undo = []] = [...out.matchAll(/run "ottla (.*)"/g)].map((match) => match[1]!.split(' '));
  expect([await values(), (await run('doctor')).out]).toEqual(['old\n', expect.stringContaining('retention.paused')]);
  expect(await run(...resume)).toMatchObject({ code: 0 });
  expect((await run('doctor')).out).not.toContain('retention.paused');
  expect(await run(...undo)).toMatchObject({ code: 0 });
  expect(await values()).toBe('old\nlive\n');

  const restore = ['restore', url, '--point', 'old', '--data-dir'];
  expect((await spawnOttla(...restore, join(root, 'expiring'), '--expire', '--json').ended).out).toContain(
    '"pausedRetention":[]',
  );
  expect((await spawnOttla(...restore, join(root, 'copy')).ended).out.match(/PAUSED: \S+/g)).toEqual([
    'PAUSED: orders',
  ]);
  await using copy = await startNode({ dataDir: join(root, 'copy') });
  const resumed = await ottla('topic', 'resume-retention', '--all', '--bootstrap-server', copy.grpcBootstrap);
  expect(resumed.out).toBe('resumed the retention of topic orders\n');
});

test('a key and its value leave a stream store, a queue, its dead letters and their backup by the steps of the page on erasure', {
  timeout: 600_000,
}, async () => {
  const { root, bootstrapServers, producer, run } = await started({
    'backup.interval.ms': 1000,
    'backup.retention.ms': 2000,
    'log.segment.delete.delay.ms': 0,
    'log.journal.bytes': 0,
    'log.cleaner.delete.retention.ms': 0,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
  });
  const stateDirectory = join(root, 'state');
  const storeAfter = async (key: string, value: string | null): Promise<unknown[]> => {
    const written = await producer.send({ topic: 'users', key, value });
    const topology = new Topology();
    const users = topology.stream(jsonTopic<string>('users')).toTable('profiles');
    const streams = new Streams(topology, { applicationId: 'shop', bootstrapServers, stateDirectory });
    await streams.start();
    await streams.waitFor(written);
    const entries = [...streams.view(users).range()];
    await streams.close();
    return entries;
  };
  await run('topic', 'create', 'users', '--partitions', '1', '--config', 'cleanup.policy=compact');
  await run('topic', 'create', 'mails', '--partitions', '1');
  await storeAfter('secret-name', '"secret address"');
  const queue = new Queue<string>('mails', { bootstrapServers, attempts: 1 });
  await queue.add('secret text', { key: 'secret key' });
  queue.work(() => Promise.reject(new Error('secret error')), { onError: () => undefined });
  await expect.poll(() => filesWith('__dlq.errors.cause', join(root, 'bucket/topics')), slowly).not.toEqual([]);
  await queue.close();
  for (const location of ['node', 'state', 'bucket'])
    expect(filesWith('secret address', join(root, location))).not.toEqual([]);

  expect(await run('config', 'set', 'broker', 'all', 'log.cleaner.max.compaction.lag.ms=1s')).toMatchObject({
    code: 0,
  });
  expect(await run('config', 'set', 'topic', 'shop-profiles-changelog', 'delete.retention.ms=0')).toMatchObject({
    code: 0,
  });
  await storeAfter('secret-name', null);
  const admin = new Admin({ bootstrapServers });
  for (const topic of ['mails', 'dlq.mails']) await admin.deleteRecords({ topic, partition: 0 }, -1);
  await admin.close();
  await expect.poll(() => filesWith('secret ', join(root, 'node')), untilErased).toEqual([]);
  rmSync(stateDirectory, { recursive: true });

  expect(await storeAfter('bob', '"stays"')).toEqual([['bob', 'stays']]);
  await expect.poll(() => ['secret ', 'secret-name'].flatMap((text) => filesWith(text, root)), untilErased).toEqual([]);
});

test('a replacement names the open transactions, which its undo point would abort', async () => {
  const { bootstrapServers, run } = await started({ 'transaction.state.log.num.partitions': 1 });
  const plan = async () => (await run('topic', 'restore', 'orders', '--replace', '--groups', '--plan')).out;
  await using producer = new Producer({ bootstrapServers, transactionalId: 'copier' });
  const open = await producer.beginTransaction();
  await open.send({ topic: 'orders', partition: 0, value: 'v' });

  await expect.poll(plan, slowly).toContain('transactions are open in partition 0 of orders');
  await open.commit();
  await expect.poll(plan, slowly).toMatch(/^no known use is affected.*\nnothing was changed.*\n$/);
});

test('a restore names the configs that it removes, and an empty partition is no loss', async () => {
  const { root, url, run } = await started();
  const dataDir = join(root, 'copy');
  await run('topic', 'create', 'empty');
  await run('config', 'set', 'broker', '1', 'message.max.bytes=5000', 'log.retention.bytes=9000000');
  await run('backup', 'keep', 'audit');

  const { out } = await ottla('restore', url, '--point', 'audit', '--data-dir', dataDir);

  expect(out.match(/^removed .*/gm)).toEqual(['removed a config of the old node 1: message.max.bytes=5000']);
  await using node = await startNode({ dataDir });
  expect((await ottla('doctor', '--bootstrap-server', node.grpcBootstrap)).out).not.toContain('recent losses');
});
