/** Restored backups of the metadata: ids that were assigned after the backup are not valid any more. */
import { silentLogger } from '@ottla/base';
import type { OpenSession, SessionId, Transact, Watch, WatchBatch } from '@ottla/metadata-core';
import { VirtualKeyValueStores } from '@ottla/testing';
import { expect, test } from 'vitest';
import { ServiceCluster, type ServiceClusterOptions } from './service-cluster.ts';

const three = [1, 2, 3];
const open: OpenSession = { kind: 'openSession', owner: 'User:a', timeoutMs: 60_000 };

function put(path: string): Transact {
  const operation = { kind: 'put', path, sequential: false, value: Uint8Array.of(1), session: undefined } as const;
  return { kind: 'transact', conditions: [], operations: [operation], otherwise: [] };
}

async function session(cluster: ServiceCluster): Promise<SessionId> {
  const result = await cluster.submit(await cluster.leader(), open);
  if (result.kind !== 'committed') throw new Error('no session');
  return result.reply.sessionId;
}

function taken(watch: Watch | undefined): WatchBatch[] {
  const batches: WatchBatch[] = [];
  for (let batch = watch?.take(); batch !== undefined; batch = watch?.take()) batches.push(batch);
  return batches;
}

test('after a restore, sessions that are newer than the backup have ended, and their watches restart', async () => {
  const options: ServiceClusterOptions = { initialVoters: three };
  const cluster = ServiceCluster.of(options);
  for (const id of three) {
    cluster.member(id).stores = new VirtualKeyValueStores(new Map(), { record: true });
    await cluster.start(id);
  }
  await cluster.submit(await cluster.leader(), { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  await cluster.submit(await cluster.leader(), put('/k/copied'));
  const copied = await session(cluster);
  await cluster.agreed();
  const written = three.map((id) => cluster.member(id).stores.batches);
  await cluster.submit(await cluster.leader(), put('/k/lost'));
  const lost = await session(cluster);
  const known = cluster.service(1).image().coordination.revision;
  for (const id of three) await cluster.stop(id);
  options.generation = 1;
  for (const [at, id] of three.entries()) {
    const member = cluster.member(id);
    member.stores = member.stores.afterBatches(written[at] ?? 0);
    await cluster.start(id);
  }
  const leader = await cluster.leader();
  const watch = cluster.service(leader).watch({ prefixes: ['/k/'], elections: [] }, known, () => undefined);
  const anew = await session(cluster);
  await cluster.submit(leader, put('/k/new'));
  const batches = taken(watch);

  expect(cluster.service(leader).image().generation.number).toBe(1);
  expect(anew).toBeGreaterThan(lost);
  for (const old of [copied, lost])
    expect(await cluster.time.settle(cluster.service(leader).keepAlive(old))).toBe('gone');
  expect(batches[0]?.restarted).toBe(true);
  expect(batches.flatMap(({ keys }) => keys.map(({ path }) => path))).toEqual(['/k/copied', '/k/new']);

  // The setting can remain: later leaders and restarts do not start another generation.
  const kept = await session(cluster);
  await cluster.crash(leader);
  const next = await cluster.leader(three.filter((id) => id !== leader));
  expect(await cluster.time.settle(cluster.service(next).keepAlive(kept))).toBe('alive');
  expect(cluster.service(next).image().coordination.revision).toBeGreaterThan(known);
});

test('one restored node of a healthy cluster ends no session when it becomes the leader', async () => {
  const warnings: string[] = [];
  const logger: typeof silentLogger = {
    ...silentLogger,
    warn: (event) => void warnings.push(event),
    child: () => logger,
  };
  const electionTicks = (id: number): number => ({ 1: 10, 2: 200, 3: 40 })[id] ?? 0;
  const options: ServiceClusterOptions = { initialVoters: three, electionTicks, logger: () => logger };
  const cluster = await ServiceCluster.started(options);
  await cluster.submit(await cluster.leader(), { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  const held = await session(cluster);
  await cluster.stop(3);
  options.generation = 1;
  await cluster.start(3);
  await cluster.submit(await cluster.leader(), put('/k/later'));
  await cluster.agreed();
  await cluster.time.advance(3000);

  await cluster.time.settle(cluster.service(await cluster.leader()).quorum.transferLeadership(3));
  await cluster.leader([3]);
  await cluster.submit(3, put('/k/led'));

  expect(await cluster.time.settle(cluster.service(3).keepAlive(held))).toBe('alive');
  expect(cluster.service(3).image().generation.number).toBe(0);
  expect(warnings.filter((event) => event.startsWith('metadata.generation'))).toEqual(['metadata.generation.ignored']);
});

test('a restored node begins the generation if a node that is down may have changes that the others lack', async () => {
  const electionTicks = (id: number): number => (id === 2 ? 10 : 40);
  const options: ServiceClusterOptions = { initialVoters: three, electionTicks };
  const cluster = await ServiceCluster.started(options);
  await cluster.submit(await cluster.leader(), { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  const held = await session(cluster);
  await cluster.agreed();
  for (const id of [1, 3]) await cluster.stop(id);
  options.generation = 1;
  await cluster.start(3);
  await cluster.time.advance(10_000);

  if ((await cluster.leader([2, 3])) === 2) await cluster.time.settle(cluster.service(2).quorum.transferLeadership(3));
  await cluster.leader([3]);
  await cluster.submit(3, put('/k/led'));

  expect(await cluster.time.settle(cluster.service(3).keepAlive(held))).toBe('gone');
});
