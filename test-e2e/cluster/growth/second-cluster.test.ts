/** The first node runs on the wrong directory while its cluster calls it. It stops with advice, which the test follows. */
import { cpSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { program } from '../../support/node-process.ts';
import { findVersion } from '../../support/programs/earlier-version.ts';
import { type Machine, type Site, test } from './machines.ts';

/** The flags of a secured node, and those of one that also admits plaintext. */
async function securityFlags(site: Site): Promise<Record<'secured' | 'opened', string[]>> {
  const secure = join(site.folder, 'secure');
  await site.ottla('security', 'init', secure, '--node', '1=127.0.0.2', '--node', '2=127.0.0.1');
  const secured = ['--config', join(secure, 'node.yaml')];
  const settings = ['security.allow.plaintext=true', 'super.users=User:admin;User:ANONYMOUS'];
  return { secured, opened: [...secured, ...settings.flatMap((setting) => ['--set', setting])] };
}

/** Stops the machine. Returns the function that gives it this directory back. */
async function setAside(machine: Machine): Promise<() => Promise<void>> {
  await machine.kill();
  renameSync(machine.directory, `${machine.directory}-aside`);
  return async () => {
    await machine.destroy();
    renameSync(`${machine.directory}-aside`, machine.directory);
  };
}

/** The running node is stopped, and a new cluster takes its address. The machine then gets its old directory back. */
async function hideBelowCluster(site: Site, first: Machine, flags: string[] = []): Promise<Machine> {
  const uncover = await setAside(first);
  await first.start('--host', first.host, ...flags);
  const second = await site.machine();
  await second.start('--join', first.peer, '--node-id', '2', ...flags);
  await uncover();
  return second;
}

test('an older cluster below the mount point does not serve, and can go on at another peer port', async ({ site }) => {
  const first = await site.machine('127.0.0.2');
  await first.start('--host', first.host);
  await site.writeAndRead();
  const second = await hideBelowCluster(site, first);

  for (let start = 1; start <= 2; start += 1) {
    await first.launch(...first.flags).logs(/has a separate cluster.*another --peer-port/);
    await first.exitsWith(/are kept.*start the node again/);
    expect(first.output()).not.toContain('Ottla is ready');
  }

  await first.start(...first.flags, '--peer-port', String((await site.machine()).ports.peer));
  await second.kill();
  await site.writeAndRead();
});

test('a directory of 0.7.0 with the cluster id of its caller stops, and stays stopped', async ({ site, need }) => {
  const first = await site.machine('127.0.0.2');
  site.program = need(await findVersion('135b1ef9'));
  await first.start('--host', first.host, '--cluster-id', 'fixed');
  site.program = program;
  const second = await hideBelowCluster(site, first, ['--cluster-id', 'fixed']);

  await first.launch(...first.flags).exitsWith(/has a separate cluster/);

  await second.kill();
  await first.launch(...first.flags).logs(/delete \S+claimed/);
});

test('doctor keeps reporting a caller that has the same ids and no leader', async ({ site }) => {
  const first = await site.machine('127.0.0.2');
  const second = await site.machine();
  const third = await site.machine();
  await first.start('--host', first.host);
  const revert = await setAside(first);
  cpSync(`${first.directory}-aside`, first.directory, { recursive: true });
  await first.start(...first.flags);
  await Promise.all([second, third].map((machine) => machine.start('--join', first.peer)));
  await site.expectVoters(first, second, third);
  await Promise.all([second.kill(), third.kill(), revert()]);
  await first.start(...first.flags);
  const doctor = async () => (await site.attempt('doctor', '--bootstrap-server', site.servers('grpc', [first]))).stdout;

  second.launch(...second.flags);

  await expect.poll(doctor).toContain('other cluster');
  // The caller sends only one hello, which is kept for 3 seconds.
  for (const endMs = Date.now() + 5_000; Date.now() < endMs;) expect(await doctor()).toContain('other cluster');
  await second.kill();
  await expect.poll(doctor).not.toContain('other cluster');
});

test.for(['has', 'lacks'])(
  'an empty first node that allows plaintext creates no cluster if its peer %s a certificate',
  async (certificate, { site }) => {
    const { opened } = await securityFlags(site);
    const first = await site.machine('127.0.0.2');
    const second = await site.machine();
    await first.start('--host', first.host);
    await second.start('--join', first.peer);
    await site.writeAndRead();
    for (const machine of certificate === 'has' ? [second, first] : [first]) {
      await machine.kill('SIGTERM');
      await machine.start(...machine.flags, ...opened);
    }
    const mount = await setAside(first);

    await first.launch(...first.flags).logs(certificate === 'has' ? /had another data directory/ : /--join HOST/);
    expect(readFileSync(join(first.directory, 'node.json'), 'utf8').includes(second.peer)).toBe(certificate === 'has');

    await mount();
    await first.start(...first.flags);
    await site.writeAndRead();
  },
);

test('an empty first node that allows plaintext can be readmitted', async ({ site }) => {
  const { opened } = await securityFlags(site);
  const first = await site.machine('127.0.0.2');
  const others = [await site.machine(), await site.machine()];
  await first.start('--host', first.host);
  await Promise.all(others.map((machine) => machine.start('--join', first.peer)));
  await site.writeAndRead();
  await site.expectVoters(first, ...others);
  await first.destroy();

  await first.launch(...first.flags, ...opened).exitsWith(/--join HOST, and with its --node-id/);
  await first
    .launch(...first.flags, '--join', others.map(({ peer }) => peer).join(), '--node-id', '1')
    .logs(/members readmit 1/);
  const removal = await site.attempt('cluster', 'remove', '1', '--execute');
  expect(removal).toMatchObject({ code: 1, stderr: expect.stringContaining('members readmit 1') });
  await site.ottla('cluster', 'members', 'readmit', '1');
  await first.ready();

  await site.expectVoters(first, ...others);
  await site.writeAndRead();
});

test('only a caller with a certificate stops an established secured node that allows plaintext', async ({ site }) => {
  const { secured, opened } = await securityFlags(site);
  const first = await site.machine('127.0.0.2');
  await first.start('--host', first.host, ...secured);
  const second = await hideBelowCluster(site, first);

  await first.start('--host', first.host, ...opened);
  const doctor = () => site.attempt('doctor', '--bootstrap-server', site.servers('grpc', [first]));
  await expect.poll(doctor).toMatchObject({ code: 1, stdout: expect.stringContaining('of another cluster') });

  await second.kill();
  second.launch(...second.flags, ...opened);
  await first.exitsWith(/has a separate cluster/);

  // The temporary node of docs/reference/split-cluster.md.
  await first.launch('--host', '127.0.0.1', '--peer-port', '0').exitsWith(/missing protections/);
  await first.start(...first.flags, '--set', 'security.drop.protections=all');
  await site.ottla('topic', 'list', '--bootstrap-server', `127.0.0.1:${first.ports.grpc}`);
});

test('a first node that would ignore calls needs --join, also if it requires its directory', async ({ site }) => {
  const first = await site.machine('127.0.0.2');
  const second = await site.machine();
  await first.start('--host', first.host);
  await second.start('--join', first.peer);
  await first.kill('SIGTERM');

  first.launch(...first.flags, '--set', 'super.users=User:ANONYMOUS', '--data-dir-required', 'true');

  await first.logs(new RegExp(`add --join ${second.peer}`));
});
