/** A cluster that began with one voter, as after a restore, and then loses a disk. It follows docs/operations/cluster.md and the runbook. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type Node, startNode } from '@ottla/node';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { ottla } from './typed.ts';

const ids = [1, 2, 3];
const waitMs = 120_000;
const timeout = 3 * waitMs;

async function grownCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-grown-'));
  const ports = new Map<number, { peer: number; grpc: number }>();
  for (const id of ids) ports.set(id, { peer: await freePort(), grpc: await freePort() });
  const running = new Map<number, Node>();
  onTestFinished(async () => {
    await Promise.all([...running.values()].map((node) => node.stop()));
    rmSync(folder, { recursive: true });
  });
  const memberAddressOf = (id: number): string => `${id}@127.0.0.1:${ports.get(id)!.peer}`;
  const servers = ids.map((id) => `127.0.0.1:${ports.get(id)!.grpc}`).join();

  const start = async (id: number, list: string): Promise<void> => {
    const settings = { 'node.id': id, 'cluster.id': 'grown', 'metadata.nodes': list };
    running.set(id, await startNode({ dataDir: join(folder, `n${id}`), ports: ports.get(id)!, settings }));
  };
  const stop = (id: number): Promise<void> => running.get(id)!.stop();
  const members = (...args: readonly string[]) => ottla('cluster', 'members', ...args, '--bootstrap-server', servers);

  await start(1, memberAddressOf(1));
  const joining = [2, 3].map((id) => start(id, memberAddressOf(1)));
  const added = await members('add', memberAddressOf(2), memberAddressOf(3));
  await Promise.all(joining);
  const admin = new Admin({ bootstrapServers: servers });
  onTestFinished(() => admin.close());
  const voters = async (): Promise<number[]> =>
    (await admin.describeQuorum()).quorum?.members.flatMap(({ id, role }) => (role === 'voter' ? [id] : [])) ?? [];

  const replaceDisk = async (id: number, list: string): Promise<void> => {
    await stop(id);
    rmSync(join(folder, `n${id}`), { recursive: true });
    await expect(start(id, list)).rejects.toMatchObject({ code: 'refusedByFounder' });
    const readmitted = members('readmit', String(id));
    await expect.poll(voters, { timeout: waitMs }).toEqual(ids.filter((other) => other !== id));
    // As in Kubernetes, the node is started until it is accepted, because the removal may not be committed yet.
    await expect.poll(() => start(id, list), { timeout: waitMs }).toBeUndefined();
    expect(await readmitted).toMatchObject({ code: 0, out: expect.stringContaining(`node ${id} votes again`) });
  };
  return { added, memberAddressOf, start, stop, replaceDisk };
}

test('with the list of all voters, each can lose its disk', { timeout }, async () => {
  const { added, memberAddressOf, start, stop, replaceDisk } = await grownCluster();
  const list = ids.map(memberAddressOf).join();

  expect(added).toMatchObject({ code: 0 });
  for (const id of ids) {
    await stop(id);
    await start(id, list);
  }
  // Node 2 is first, while node 1 still has the log with which the cluster began.
  for (const id of [2, 1]) await replaceDisk(id, list);
});

test('without that list, the first voter returns with a list of the others', { timeout }, async () => {
  const { memberAddressOf, replaceDisk } = await grownCluster();

  await replaceDisk(1, [2, 3].map(memberAddressOf).join());
});
