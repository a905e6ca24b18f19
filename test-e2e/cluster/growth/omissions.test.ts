/** The procedures for growth, with one flag or step left out in each case. The node works, or stops with advice, which the test follows. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { portStep } from '../../support/ports.ts';
import { root } from '../../support/processes.ts';
import { findVersion } from '../../support/programs/earlier-version.ts';
import { type Machine, type Site, test } from './machines.ts';

async function firstNode(site: Site, flagsOf: (first: Machine) => string[] = () => []): Promise<Machine> {
  const first = await site.machine('127.0.0.2');
  await first.start('--host', first.host, ...flagsOf(first));
  await site.writeAndRead();
  return first;
}

async function joined(site: Site): Promise<readonly [Machine, Machine, Machine]> {
  const first = await firstNode(site);
  const others = [await site.machine(), await site.machine()] as const;
  await Promise.all(others.map((machine) => machine.start('--join', first.peer)));
  await site.expectVoters(first, ...others);
  return [first, ...others];
}

/** Follows the advice for a voter that has lost its disk. */
async function readmit(site: Site, machine: Machine, id: number): Promise<void> {
  const readmitted = site.ottla('cluster', 'members', 'readmit', String(id));
  // As under systemd, the node is restarted whenever it exits.
  const output = (): string => (machine.isRunning ? machine : machine.launch(...machine.flags)).output();
  await expect.poll(output).toContain('Ottla is ready');
  await readmitted;
  expect(machine.output()).not.toContain('has created a new cluster');
}

describe('with --join', () => {
  test('the first node lacks --host', async ({ site }) => {
    const first = await site.machine('127.0.0.2');
    const second = await site.machine();
    await first.start();

    await second.launch('--join', first.peer).logs(/nothing listens at .* with a --host that this machine reaches/);
    await first.kill('SIGTERM');
    await first.start('--host', first.host);

    await second.ready();
    await site.writeAndRead();
  });

  test('a new machine lacks --join, and then an empty directory', async ({ site }) => {
    const first = await firstNode(site);
    const second = await site.machine();

    await second.launch().logs(/has created a new cluster/);
    await second.kill('SIGTERM');
    await second.launch('--join', first.peer).exitsWith(/a cluster of its own.*an empty data directory/);
    await second.destroy();
    await second.launch('--join', '').exitsWith(/join is empty/);
    await second.launch('--join', `${first.host}:${first.ports.grpc}`).logs(/is no peer port/);
    await second.kill();

    await second.start('--join', first.peer);
    await site.writeAndRead();
  });

  test('nodes restart without --join, without their volumes, and on other machines', async ({ site }) => {
    const [a, b, c] = await joined(site);
    await b.kill('SIGTERM');
    await b.start();

    for (const machine of [a, c]) {
      await machine.kill();
      renameSync(machine.directory, `${machine.directory}-volume`);
      await machine.launch(...machine.flags).logs(/members readmit/);
      await site.writeAndRead();
      await machine.destroy();
      renameSync(`${machine.directory}-volume`, machine.directory);
      await machine.start(...machine.flags);
      await site.expectVoters(a, b, c);
    }

    const d = await site.machine('127.0.0.3');
    await a.kill('SIGTERM');
    // Without the volume, the new machine becomes node 4, which then has the address.
    await d.start('--host', d.host, '--join', b.peer);
    await d.destroy();
    renameSync(a.directory, d.directory);
    await d.start('--host', d.host);
    await site.ottla('cluster', 'remove', '4', '--execute');
    await site.expectVoters(b, c, d);
    await site.writeAndRead();
  });

  test('all nodes share one list, and the first one loses its disk', async ({ site }) => {
    const machines = [await site.machine('127.0.0.2'), await site.machine(), await site.machine()] as const;
    const [a, b, c] = machines;
    const list = machines.map(({ peer }) => peer).join();
    // Without the wait, no call of a former peer can keep the first node from creating a second cluster.
    const shared = ['--cluster-id=pods', `--metadata-nodes=1@${a.peer}`, `--join=${list}`, '--bootstrap-wait-ms=0'];
    const flagsOf = (machine: Machine): string[] => [
      ...shared,
      ...['--host', machine.host, '--node-id', String(machines.indexOf(machine) + 1)],
    ];
    await a.start(...flagsOf(a));
    await site.writeAndRead();
    await Promise.all([b, c].map((machine) => machine.start(...flagsOf(machine))));
    await site.expectVoters(a, b, c);
    await site.writeAndRead();

    await a.destroy();
    await a.launch(...flagsOf(a)).logs(/members readmit/);
    await readmit(site, a, 1);
    await a.kill('SIGTERM');
    await a.start(...flagsOf(a));

    await site.expectVoters(a, b, c);
    await site.writeAndRead();
  });

  test('a replacement lacks the new machine, and then the removal', async ({ site }) => {
    const [a, b, c] = await joined(site);
    await a.destroy();
    await site.writeAndRead();

    expect(await site.attempt('cluster', 'remove', '1', '--execute')).toMatchObject({ code: 1 });
    const d = await site.machine();
    await d.start('--join', b.peer);
    await site.writeAndRead();
    expect((await site.attempt('doctor')).stdout).toContain('ottla cluster remove');

    await site.ottla('cluster', 'remove', '1', '--execute');
    await site.expectVoters(b, c, d);

    // A new id at the address of a lost node.
    await d.destroy();
    await d.launch('--join', b.peer, '--node-id', '9').logs(/remove node 4 in the same change/);
    await site.ottla('cluster', 'members', 'add', `9@${d.peer}`, '--remove', '4');
    await site.expectVoters(b, c, d);
    await site.writeAndRead();
  });

  test('an empty first node that nobody could call stops at the first call, and stays stopped', async ({ site }) => {
    const [a, b, c] = await joined(site);
    for (const machine of [b, c]) await machine.kill();
    await a.destroy();
    await a.start(...a.flags);

    await Promise.all([b, c].map((machine) => machine.start(...machine.flags)));
    await a.exitsWith(/has a newer, separate cluster.*--join/);
    await a.launch(...a.flags).exitsWith(/has a newer, separate cluster/);
    expect(a.output()).not.toContain('Ottla is ready');

    await a.destroy();
    await readmit(site, a.launch('--host', a.host, '--join', b.peer), 1);
    await site.expectVoters(a, b, c);
    await site.writeAndRead();
  });

  test('the first node gets ACLs, with which it would ignore the calls of its cluster', async ({ site }) => {
    const [a, b, c] = await joined(site);
    const flags = [...a.flags, '--set', 'super.users=User:ANONYMOUS'];
    await a.kill('SIGTERM');

    await a.launch(...flags).exitsWith(/would create a second one.*add --join/);
    const peers = /add --join (\S+)/.exec(a.output())?.[1] ?? '';
    await a.start(...flags, '--join', peers);
    await a.destroy();

    await readmit(site, a.launch(...a.flags), 1);
    await site.expectVoters(a, b, c);
    await site.writeAndRead();
  });

  test('the third machine is missing, and both others reboot, the first without its volume', async ({ site }) => {
    const first = await firstNode(site);
    const second = await site.machine();
    await second.start('--join', first.peer);
    for (const machine of [first, second]) await machine.kill();
    renameSync(first.directory, `${first.directory}-volume`);

    await second.launch(...second.flags).logs(/no leader yet/);
    await first.launch(...first.flags).logs(/had another data directory/);

    await first.destroy();
    renameSync(`${first.directory}-volume`, first.directory);
    await first.start(...first.flags);
    await second.ready();
    await site.writeAndRead();
  });

  test('a node with the setting of the systemd unit lacks its directory', async ({ site }) => {
    expect(readFileSync(`${root}deploy/ottla.service`, 'utf8')).toContain(
      '\nEnvironment=OTTLA_DATA_DIR_REQUIRED=true\n',
    );
    const machine = await site.machine();
    const permission = join(machine.directory, 'new-node');

    await machine.launch('--data-dir-required', 'true').exitsWith(new RegExp(`touch ${permission}`));
    writeFileSync(permission, '');
    await machine.start(...machine.flags);
    await machine.kill();

    expect(existsSync(permission)).toBe(false);
    await machine.start(...machine.flags);
  });

  test('a secured cluster admits only a node with its certificate', async ({ site, folder }) => {
    const secure = join(folder, 'secure');
    await site.ottla('security', 'init', secure);
    const config = ['--config', join(secure, 'node.yaml')];
    const first = await site.machine();
    const second = await site.machine();
    await first.start(...config);

    await second.launch('--join', first.peer).logs(/both need the same security settings/);
    await second.kill();
    await second.launch(...config, '--join', first.peer).exitsWith(/needs --node-id/);
    await second.launch(...config, '--join', first.peer, '--node-id', '4').exitsWith(/security issue DIR --node 4/);
    await site.ottla('security', 'issue', secure, '--node', '4');
    await second.start(...second.flags);
    await second.kill('SIGTERM');

    // A single node would close its peer port with this setting, which the recovery of the admin password needs.
    await first.kill('SIGTERM');
    await first.start(...config, '--set', 'security.allow.plaintext=true');
    await second.launch(...config).logs(/Ottla is ready: node 4/);
  });

  test('a host with two brokers needs no ids either', async ({ site }) => {
    const first = await firstNode(site);
    const host = await site.machine();

    await host.start('--join', first.peer, '--brokers', '2', '--brokers-port-step', String(portStep));

    const { brokers } = await site.admin((admin) => admin.describeQuorum());
    expect(brokers.map(({ id }) => id)).toEqual([1, 2, 100_002]);
  });
});

describe('with members add', () => {
  const flagsOf = (id: number, first: Machine, without = ''): string[] =>
    Object.entries({ '--node-id': String(id), '--cluster-id': 'shop', '--metadata-nodes': `1@${first.peer}` })
      .filter(([name]) => name !== without)
      .flat();

  test.for([
    ['--node-id', /another process runs at .* --join/],
    ['--cluster-id', /belongs to another cluster .* --join/],
    ['--metadata-nodes', /a cluster of one node; .* --join/],
  ] as const)('the new node lacks %s', async ([flag, advice], { site }) => {
    const first = await firstNode(site, (own) => flagsOf(1, own));
    const second = await site.machine();

    await second.launch(...flagsOf(2, first, flag)).logs(advice);
    const servers = ['--bootstrap-server', `${first.host}:${first.ports.grpc}`];
    expect((await site.attempt('cluster', 'members', 'add', `2@${second.peer}`, ...servers)).code).not.toBe(0);
    await (flag === '--node-id' ? second.kill() : second.destroy());

    await second.start('--join', first.peer);
    await site.writeAndRead();
  });

  test('the first node is not restarted with a list, and the command comes late', async ({ site }) => {
    const first = await firstNode(site, () => ['--cluster-id', 'shop']);
    const second = await site.machine();

    await second.launch(...flagsOf(2, first)).logs(new RegExp(`members add 2@${second.peer}`));
    await site.ottla('cluster', 'members', 'add', `2@${second.peer}`);

    await site.expectVoters(first, second);
    await site.writeAndRead();
  });

  test.for([12, 13])(
    'a cluster grew under 0.7.0, nobody updated its lists, and it is at level %i',
    async (level, { site, need }) => {
      const { program } = site;
      site.program = need(await findVersion('135b1ef9'));
      const a = await firstNode(site, (own) => ['--metadata-nodes', `1@${own.peer}`]);
      const { clusterId } = await site.admin((admin) => admin.describeCluster());
      const b = (await site.machine()).launch(...flagsOf(2, a, '--cluster-id'), '--cluster-id', clusterId);
      const c = (await site.machine()).launch(...flagsOf(3, a, '--cluster-id'), '--cluster-id', clusterId);
      for (const machine of [b, c]) await machine.logs(/members add/);
      await site.ottla('cluster', 'members', 'add', `2@${b.peer}`, `3@${c.peer}`);
      site.program = program;
      await Promise.all([a, b, c].map((machine) => machine.kill('SIGTERM')));
      await Promise.all([a, b, c].map((machine) => machine.start(...machine.flags)));
      if (level === 13) await site.ottla('cluster', 'upgrade', '--execute');
      expect((await site.attempt('doctor')).stdout).toContain('ottla topic replicate');
      await site.ottla('topic', 'replicate');
      await site.expectVoters(a, b, c);

      await a.destroy();
      await a.launch(...a.flags).logs(/members readmit 1/);
      await site.writeAndRead();
      await readmit(site, a, 1);
      await site.expectVoters(a, b, c);

      // A move with the old list, and without `members add`.
      const d = await site.machine('127.0.0.3');
      await a.kill('SIGTERM');
      renameSync(a.directory, d.directory);
      await d.start('--host', d.host, '--metadata-nodes', `1@${a.peer}`);
      await site.expectVoters(b, c, d);
      await site.writeAndRead();
    },
  );
});
