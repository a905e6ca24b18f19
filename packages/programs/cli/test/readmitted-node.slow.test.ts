/** FAULT-27: voters lose their data directories, and return under their ids. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Ended, ottla } from './typed.ts';

const withinMs = 240_000;
let root: string;
let cluster: Cluster;
let admin: Admin;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'ottla-'));
  cluster = await startCluster({ brokers: 3, dataDir: root });
  admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await admin.createTopics([{ name: 'orders', partitions: 1 }]);
  const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap });
  await producer.send({ topic: 'orders', value: 'kept' });
  await producer.close();
}, withinMs);
afterAll(async () => {
  await admin.close();
  await cluster.stop();
  await rm(root, { recursive: true, force: true });
});

function readmit(...parameters: readonly string[]): Promise<Ended> {
  return ottla('cluster', 'members', 'readmit', ...parameters, '--bootstrap-server', cluster.grpcBootstrap);
}

async function wipe(id: number): Promise<void> {
  await cluster.kill(id - 1);
  await rm(join(root, `node-${id}`), { recursive: true });
}

/** The node starts when its id has left the quorum. */
async function bringBack(id: number, ...flags: readonly string[]): Promise<void> {
  const command = readmit(String(id), ...flags);
  const isGone = async (): Promise<boolean> => {
    const { quorum } = await admin.describeQuorum();
    return quorum?.changing === false && quorum.members.every((member) => member.id !== id);
  };
  // A command that ends before the node has started has failed, and its output explains why.
  let early: Ended | undefined;
  void command.then((ended) => (early = ended));
  await expect.poll(async () => early !== undefined || (await isGone()), { timeout: withinMs }).toBe(true);
  expect(early, early?.err).toBeUndefined();
  await cluster.restart(id - 1);
  expect(await command).toMatchObject({ code: 0, out: `node ${id} votes again, with its new data directory\n` });
  const inSync = async (): Promise<number | undefined> =>
    (await admin.describeTopics(['orders'], { sizes: false }))[0]?.partitions[0]?.inSyncReplicaIds.length;
  await expect.poll(inSync, { timeout: withinMs }).toBe(3);
}

it('a node that is no member needs its address', async () => {
  expect(await readmit('7')).toMatchObject({ code: 2, err: expect.stringContaining('write 7@<host>:<peer port>') });
});

it('a voter that responds is left as it is', async () => {
  expect(await readmit('2')).toMatchObject({ code: 0, out: expect.stringContaining('nothing was changed') });
});

it(
  'each voter in turn returns with a new directory, only after the command, and no record is lost',
  async () => {
    for (const id of [1, 2]) {
      await wipe(id);
      await bringBack(id);
    }
    await admin.createTopics([{ name: 'single', partitions: 3, replicationFactor: 1 }]);
    await wipe(3);

    // The others have no record of its first directory any more, and still refuse it.
    await expect(cluster.restart(2)).rejects.toThrow('ottla cluster members readmit');
    expect(await readmit('3')).toMatchObject({ code: 1, err: expect.stringContaining('add --force') });
    await bringBack(3, '--force');

    const from = ['--from-beginning', '--exit-at-end', '--bootstrap-server', cluster.grpcBootstrap];
    expect((await ottla('consume', 'orders', ...from)).out).toContain('kept');
    expect(JSON.parse(await readFile(join(root, 'node-3', 'node.json'), 'utf8'))).toHaveProperty('joinedAt.index');
  },
  withinMs,
);
