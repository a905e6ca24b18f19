/** Disks that do not respond, with the default timeouts of a node. */
import { expect, test } from 'vitest';
import { startScripted } from './scripted-cluster.ts';

const all = [1, 2, 3];

/** Broker 1 leads the partition. */
async function started(metadataLeader: number, more: Readonly<Record<string, string>> = {}) {
  const settings = { 'disk.hang.timeout.ms': '10000', ...more };
  const cluster = await startScripted(1, { sessionTimeoutMs: 9000, replicaLagMs: 30_000, settings });
  await cluster.settle(cluster.node(1).metadata.quorum.transferLeadership(metadataLeader));
  const topicId = await cluster.createTopic('t');
  await cluster.produce('t', ['before']);
  return { cluster, state: () => cluster.state(topicId) };
}

test.each([
  { role: 'the leader of a partition', frozen: 1, metadataLeader: 3 },
  { role: 'the leader of a partition and of the metadata', frozen: 1, metadataLeader: 1 },
  { role: 'a follower', frozen: 2, metadataLeader: 3 },
])(
  'writes continue without $role while its disk hangs, and it returns after the thaw',
  async ({ frozen, metadataLeader }) => {
    const { cluster, state } = await started(metadataLeader);
    const { time } = cluster.control;
    const frozenAtMs = time.elapsedMs;

    cluster.machine(frozen).freezeDisk();
    await cluster.produce('t', ['during']);

    expect(time.elapsedMs - frozenAtMs).toBeLessThan(20_000);
    expect(state().isr).not.toContain(frozen);
    expect(cluster.node(frozen).broker.notReadyBecause).toMatch(/^the disk of \/data has not answered for \d+ s$/);
    expect(cluster.events('disk.hung')).toHaveLength(1);

    cluster.machine(frozen).thawDisk();
    await cluster.until(() => cluster.node(frozen).broker.ready && state().isr.length === 3);

    expect(await cluster.consume('t', 2)).toEqual(['before', 'during']);
  },
);

test('no partition changes if all disks hang, and return one after another', async () => {
  const { cluster, state } = await started(3);
  const before = state();

  for (const id of all) cluster.machine(id).freezeDisk();
  await cluster.control.pass(20_000);
  for (const id of all) {
    cluster.machine(id).thawDisk();
    await cluster.control.pass(3000);
  }
  await cluster.until(() => all.every((id) => cluster.node(id).broker.ready));

  expect(cluster.events('disk.hung')).toHaveLength(3);
  expect(state()).toEqual(before);
});

test('a leader stays if each write and each sync takes 7 s', async () => {
  const { cluster, state } = await started(3);
  const before = state();

  for (const operation of ['write', 'sync'] as const)
    cluster.machine(1).disk.faults.add({ operation, effect: { kind: 'slow', delayMs: 7000 }, times: Infinity });
  await cluster.control.pass(20_000);

  expect(cluster.events('disk.hung')).toEqual([]);
  expect(state()).toEqual(before);
});

test.each(['/journal', '/data/metadata'])('a leader withdraws if only the volume of %s hangs', async (directory) => {
  const { cluster, state } = await started(1, { 'log.journal.dir': '/journal', 'log.journal.bytes': '16777216' });
  // The simulated store of the metadata has no directory.
  await cluster.settle(cluster.machine(1).disk.makeDirectory(directory));
  const on = (path: string): boolean => path.startsWith(`${directory}/`);

  cluster
    .machine(1)
    .disk.faults.add({ operation: 'write', on, effect: { kind: 'slow', delayMs: 600_000 }, times: Infinity });
  await cluster.until(() => state().leader !== 1, 20_000);
  await cluster.produce('t', ['during']);

  expect(cluster.node(1).broker.notReadyBecause).toContain(`the disk of ${directory} has not answered`);
});
