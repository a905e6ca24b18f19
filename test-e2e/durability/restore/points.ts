/** Proofs of points and restores of topics in S3, and a backup that this version shares with 0.4.0. */
import { equal, match, ok } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin, BackupPoint } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import type { Minio } from '../../support/programs/minio.ts';
import { until } from '../../support/wait.ts';
import { type Clients, outputOf, Site } from './site.ts';

const patienceMs = 60_000;
const topic = 'orders';

/** A changed byte is found by `verify`, by the check before a replacement, and by the proof in the background. */
export async function checkProofs(minio: Minio): Promise<void> {
  const site = new Site(minio, 'proofs');
  await site.withNode('node', async (clients) => {
    const { admin, ottla } = clients;
    const points = async (): Promise<readonly BackupPoint[]> => (await admin.storage.describe()).backup.points;
    await admin.createTopics([{ name: topic, partitions: 1 }]);
    await pointAfter(clients, 'a');
    const id = await pointAfter(clients, 'b');
    await admin.storage.keepPoint(id, 'audit');
    await until('the point is proved', async () => (await points())[0]?.provedAt !== undefined, patienceMs);
    match(outputOf(await ottla('backup', 'status')), /proofs download .* after each 1 ?d/);

    const key = new RegExp(await site.damage(admin, topic, (bytes) => bytes.with(62, bytes[62]! ^ 1)));

    const replace = ['topic', 'restore', topic, '--point', 'audit', '--replace'];
    match(outputOf(await site.ottla('backup', 'verify', site.url), 1), key);
    match(outputOf(await ottla(...replace), 1), key);
    equal(await valuesOf(clients), '0:a,1:b,');
    await setConfig(admin, 'backup.verify.interval.ms', '2000');
    await until(
      'a new point is proved',
      async () => (await points()).some((one) => one.id > id && one.provedAt !== undefined),
      patienceMs,
    );
    match(outputOf(await ottla('backup', 'status'), 1), key);
    match(outputOf(await site.ottla('backup', 'verify', site.url)), /can be restored/);
    match(outputOf(await ottla(...replace, '--skip-lost')), /LOST: offsets 0 to 0 /);
    equal(await valuesOf(clients), '1:b,');
  });
}

/** The topic begins inside a compressed batch, and has a committed, an aborted and an open transaction. */
export async function checkKafkaClient(minio: Minio): Promise<void> {
  await new Site(minio, 'kcat').withNode('node', async (clients) => {
    const { admin, kcat, bootstrapServers } = clients;
    const read = (): Promise<string> => kcat(`-C -t ${topic} -e -q -f %o|%T|%k|%h|%s\\n`);
    await admin.createTopics([{ name: topic, partitions: 1 }]);
    const lines = Array.from({ length: 100 }, (_, index) => `key-${index}:value-${index}\n`).join('');
    await kcat(`-P -t ${topic} -K : -H trace=1 -z gzip -X linger.ms=500`, lines);
    await admin.deleteRecords({ topic, partition: 0 }, 40);
    const producer = new Producer({ bootstrapServers, transactionalId: 'billing' });
    for (const end of ['abort', 'commit', undefined] as const) {
      const transaction = await producer.beginTransaction();
      await transaction.send({ topic, value: end ?? 'open' });
      if (end !== undefined) await transaction[end]();
    }
    await admin.setGroupOffsets('readers', [{ topic, partition: 0, offset: 99 }]);
    const before = await read();
    equal(before.trim().split('\n').length, 61);
    await admin.storage.backUp();
    await producer.close();
    await admin.deleteTopics([topic]);

    await admin.storage.restoreTopic(topic, { groups: true });

    equal(await read(), before);
    await kcat(`-P -t ${topic}`, 'new\n');
    equal(await kcat(`-G readers -e -q -f %o:%s, ${topic}`), '99:value-99,102:commit,106:new,');
  });
}

/** Points, claims, `node.json` and the state of the bucket have new fields also at level 9. Version 0.4.0 must open them all. */
export async function checkLevel9(minio: Minio, earlierProgram: string): Promise<void> {
  const earlier = new Site(minio, 'level-9', earlierProgram);
  const site = new Site(minio, 'level-9');
  await earlier.withNode('old', async (clients) => {
    outputOf(await clients.ottla('topic', 'create', topic, '--partitions', '1'));
    await pointAfter(clients, 'a');
  });
  match(outputOf(await site.ottla('backup', 'verify', site.url)), /can be restored/);
  const point = await site.withNode('old', async (clients) => {
    const id = await pointAfter(clients, 'b');
    await pointAfter(clients, 'given up');
    match(outputOf(await clients.ottla('backup', 'status')), /no node proves the points.*cluster upgrade/);
    return String(id);
  });

  outputOf(await earlier.ottla('restore', site.url, '--data-dir', site.directory('copy')));
  const flags = ['--take-over', '--force', '--point', point, '--data-dir', site.directory('new')];
  match(outputOf(await site.ottla('restore', site.url, ...flags)), /the old nodes had enforced ACLs/);
  ok(readFileSync(join(site.directory('new'), 'node.json'), 'utf8').includes('protections'));
  const last = await earlier.withNode('new', (clients) => pointAfter(clients, 'c'));

  await site.withNode('new', async (clients) => {
    const { admin } = clients;
    equal(await valuesOf(clients), '0:a,1:b,2:c,');
    const key = new RegExp(await site.damage(admin, topic, () => new Uint8Array(0)));
    match(outputOf(await site.ottla('backup', 'verify', site.url), 1), key);
    await setConfig(admin, 'remote.sweep.interval.ms', '2000');
    await until(
      'a sweep causes a new point',
      async () => (await admin.storage.describe()).backup.points[0]!.id > last,
      patienceMs,
    );
    match(outputOf(await site.ottla('backup', 'verify', site.url)), /can be restored/);
  });
}

async function pointAfter({ admin, kcat }: Clients, value: string): Promise<number> {
  await kcat(`-P -t ${topic}`, `${value}\n`);
  return (await admin.storage.backUp()).id;
}

function valuesOf({ kcat }: Clients): Promise<string> {
  return kcat(`-C -t ${topic} -e -q -f %o:%s,`);
}

async function setConfig(admin: Admin, name: string, value: string): Promise<void> {
  await admin.alterConfigs({ type: 'broker', name: '' }, [{ name, operation: 'set', value }]);
}
