/** `ottla group` against a cluster whose nodes coordinate different groups, as a user runs it. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ottla } from '../typed.ts';

/** The time of the first record in each partition. The others follow one second apart. */
const beganMs = Date.now() - 3_600_000;
const groups = ['billing', 'mailer', 'search', 'audit'];

let cluster: Cluster;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  process.env['OTTLA_BOOTSTRAP_SERVER'] = cluster.nodes[1]?.grpcBootstrap;
  admin = new Admin({ bootstrapServers: cluster.nodes[0]?.grpcBootstrap ?? '' });
  await admin.createTopics([{ name: 'orders', partitions: 3 }]);
  const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap });
  const records = [0, 1_000, 2_000, 3_000].map((ms) => ({ value: 'x', timestamp: beganMs + ms }));
  for (const partition of [0, 1, 2])
    await producer.sendMany(records.map((record) => ({ ...record, topic: 'orders', partition })));
  await producer.close();
}, 240_000);

afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

test('groups are found on any coordinator', async () => {
  const none = await ottla('group', 'list');
  for (const [index, group] of groups.entries())
    await admin.setGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: index, metadata: 'note' }]);

  const listed = await ottla('group', 'list');
  const described = await ottla('group', 'describe', ...groups, '--json');
  const [head, row] = (await ottla('group', 'describe', 'mailer')).out.split('\n').slice(1);
  const misspelled = await ottla('group', 'describe', 'maler');
  const misspelledJson = await ottla('group', 'describe', 'maler', '--json');
  const deleted = await ottla('group', 'delete', 'audit', 'adit');

  expect(none.out).toBe('there are no consumer groups\n');
  expect(listed.out).toMatch(/^group +state +type\naudit +Empty +offsets only\nbilling .*\nmailer .*\nsearch .*\n$/);
  expect(JSON.parse(described.out)).toMatchObject(
    groups.map((groupId, offset) => ({
      groupId,
      offsets: [{ topic: 'orders', partition: 0, offset, metadata: 'note', endOffset: 4, lag: 4 - offset }],
    })),
  );
  expect(head).toMatch(/^topic +partition +committed +end +lag +behind by +member$/);
  expect(row).toMatch(/^orders +0 +1 +4 +3 +[\dhms ]+ +-$/);
  expect(misspelled).toMatchObject({ code: 1, out: '' });
  expect(misspelled.err).toContain('there is no group maler. Did you mean mailer?');
  expect(JSON.parse(misspelledJson.err)).toMatchObject({
    error: { message: expect.stringContaining('there is no group maler') },
  });
  expect(deleted).toMatchObject({ code: 1, out: 'deleted group audit\n' });
  expect(deleted.err).toContain('there is no group adit');
});

test('the time lag is the age of the first record that is not consumed', async () => {
  await admin.setGroupOffsets('times', [
    { topic: 'orders', partition: 0, offset: 2 },
    { topic: 'orders', partition: 1, offset: 4 },
  ]);

  const beforeMs = Date.now();
  const [group] = await admin.describeGroups(['times']);

  const [behind, done] = group?.offsets ?? [];
  expect(behind).toMatchObject({ lag: 2 });
  expect(behind?.lagMs).toBeGreaterThanOrEqual(beforeMs - beganMs - 2_000);
  expect(behind?.lagMs).toBeLessThanOrEqual(Date.now() - beganMs - 2_000);
  expect(done).toMatchObject({ lag: 0, lagMs: 0 });
  await admin.deleteGroupOffsets('times', [{ topic: 'orders', partition: 0 }]);
  expect((await admin.describeGroups(['times'], { lag: false }))[0]?.offsets).toHaveLength(1);
});

test('the metrics of the coordinator have the lag of its groups, for any partition leaders', async () => {
  const offsets = [2, 3, 4].map((offset, partition) => ({ topic: 'orders', partition, offset }));
  await admin.setGroupOffsets('measured', offsets);

  const values = async (name: string): Promise<readonly number[]> => {
    const scrapes = await Promise.all(
      cluster.nodes.map(async ({ ports }) => (await fetch(`http://127.0.0.1:${ports.http}/metrics`)).text()),
    );
    const lines = scrapes.flatMap((text) => text.split('\n')).filter((line) => line.includes('group="measured"'));
    const measured = lines.filter((line) => line.startsWith(name)).map((line) => Number(line.split(' ').at(-1)));
    return measured.toSorted();
  };
  // On a busy machine, the leader of a partition may respond too late for a scrape. Then the next one has the lag.
  const options = { interval: 50 };
  await expect.poll(() => values('ottla_group_lag_records'), options).toEqual([0, 1, 2]);
  await expect
    .poll(() => values('ottla_group_lag_seconds'), options)
    .toEqual([0, expect.closeTo(3600, -3), expect.closeTo(3600, -3)]);
});

test('reset-offsets shows a plan and sets it with --execute', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ottla-offsets-'));
  const file = join(directory, 'offsets.csv');
  await writeFile(file, 'orders,0,1\r\norders,2,99\n');
  const reset = async (...args: readonly string[]) => {
    const { out, err } = await ottla('group', 'reset-offsets', 'jobs', '--json', ...args);
    const { offsets } = JSON.parse(out === '' ? err : out) as { offsets?: { newOffset: number }[] };
    return offsets?.map(({ newOffset }) => newOffset) ?? err;
  };

  const plan = await ottla('group', 'reset-offsets', 'jobs', '--topic', 'orders', '--to', 'latest');
  expect(await reset('--to', 'earliest')).toContain('there is no group jobs');
  expect(await reset('--topic', 'orders', '--to', 'LATEST', '--execute')).toEqual([4, 4, 4]);
  expect(await reset('--by', '-3', '--execute')).toEqual([1, 1, 1]);
  expect(await reset('--by', '-3')).toEqual([0, 0, 0]);
  expect(await reset('--topic', 'orders:0', '--topic', 'orders:2', '--time', String(beganMs + 1_500))).toEqual([2, 2]);
  expect(await reset('--time', '1s')).toEqual([4, 4, 4]);
  expect(await reset('--from-file', file, '--execute')).toEqual([1, 4]);
  await writeFile(file, 'orders,0,1\norder,0,1\n');
  expect(await reset('--from-file', file)).toContain('describe topic order: ');
  await rm(directory, { recursive: true });
  const after = await admin.describeGroups(['jobs'], { lag: false });
  const wrong = await ottla('group', 'reset-offsets', 'jobs', '--by', 'x');
  const nowhere = await ottla('group', 'reset-offsets', 'jobs', '--topic', 'orders:7', '--to', '0');
  const none = await ottla('group', 'reset-offsets', 'jobs');

  expect(plan.out).toMatch(/^topic +partition +committed +new +new lag\norders +0 +- +4 +0\n/);
  expect(plan.err).toContain('nothing was changed; group jobs does not exist and would be created');
  expect(after[0]?.offsets.map(({ offset }) => offset)).toEqual([1, 1, 4]);
  expect([wrong.code, nowhere.code, none.code]).toEqual([2, 2, 2]);
  expect(nowhere.err).toContain('topic orders has no partition 7');
});

test('reset-offsets --from-file uses the lines of its group in the export of several groups', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ottla-offsets-'));
  const file = join(directory, 'export.csv');
  await writeFile(file, 'billing,orders,0,1\nimported,orders,0,2\nimported,orders,1,99\n\n');

  const reset = await ottla('group', 'reset-offsets', 'imported', '--from-file', file, '--execute');
  const preview = await admin.previewOffsetReset('imported', { to: { by: -1 } });
  await admin.deleteGroups(['imported']);
  await rm(directory, { recursive: true });

  expect(reset).toMatchObject({ code: 0, err: expect.stringContaining('skipped 1 line for other groups') });
  expect(preview.offsets).toEqual([
    { topic: 'orders', partition: 0, offset: 2, newOffset: 1, newLag: 3 },
    { topic: 'orders', partition: 1, offset: 4, newOffset: 3, newLag: 1 },
  ]);
});

test('an aborted reset sets no offset', async () => {
  const interruption = new AbortController();
  const wanted = { to: 'latest', topics: [{ topic: 'orders' }] } as const;

  const reset = admin.resetOffsets('aborted', wanted, { signal: interruption.signal });
  interruption.abort();

  await expect(reset).rejects.toMatchObject({ name: 'AbortError' });
  expect(await admin.previewOffsetReset('aborted', wanted)).toMatchObject({ groupExists: false });
});

test('a group with members is described with them, and can be neither reset nor deleted', async () => {
  const kafka = new Kafka({ brokers: [cluster.nodes[0]?.kafkaBootstrap ?? ''], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'live' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const joined = new Promise((resolve) => void consumer.on(consumer.events.GROUP_JOIN, resolve));
  await consumer.run({ eachMessage: () => Promise.resolve() });
  await joined;

  const described = await ottla('group', 'describe', 'live');
  const reset = await ottla('group', 'reset-offsets', 'live', '--topic', 'orders', '--to', 'earliest', '--execute');
  const deleted = await ottla('group', 'delete', 'live');
  const forced = admin.setGroupOffsets('live', [{ topic: 'orders', partition: 0, offset: 0 }]);

  expect(described.out).toMatch(/^group live {2}state Stable {2}1 member {2}assignor \w+\n/);
  expect(described.out).toMatch(/\norders +2 .* kafkajs \S+\n/);
  expect(reset).toMatchObject({ code: 1, out: '' });
  expect(reset.err).toContain('group live has 1 member: stop it first; nothing was changed');
  expect(deleted.err).toContain('The group has members; stop them first.');
  await expect(forced).rejects.toMatchObject({ kafkaError: 'NON_EMPTY_GROUP' });
  await consumer.disconnect();
}, 30_000);

test('a committed offset beyond the end of its partition is named', async () => {
  await admin.createTopics([{ name: 'shortened', partitions: 2 }]);
  await admin.setGroupOffsets('ahead', [
    { topic: 'shortened', partition: 0, offset: 0 },
    { topic: 'shortened', partition: 1, offset: 7 },
  ]);

  const before = await ottla('group', 'describe', 'ahead');
  await ottla('group', 'reset-offsets', 'ahead', '--topic', 'shortened', '--to', 'earliest', '--execute');
  const after = await ottla('group', 'describe', 'ahead');

  expect(before.code).toBe(0);
  expect(before.err).toContain('beyond the end in partition 1 of shortened,');
  expect(after.err).toBe('');
});
