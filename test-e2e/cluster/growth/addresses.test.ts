/** Nodes on machines whose names and addresses are not what the node expects, or change. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'vitest';
import { root } from '../../support/processes.ts';
import { expectExit, expectWithin } from '../../support/test.ts';
import { addressOf, type Host, type Network, test } from './network.ts';

const startFirst = 'ottla start --host 0.0.0.0 --advertised-host a';

test('a node reports that its name is a loopback address, and its advice lets others join', async ({ network }) => {
  const [a, b] = await Promise.all([network.host('a'), network.host('b')]);
  await a.start('ottla start --host a');
  await a.logs(/Stop it with/);
  expect(a.output()).not.toContain('beyond this machine');
  const [, flags] = /^local: a is 127\.0\.1\.1 .* with (--host .*)$/m.exec(a.output()) ?? [];
  await a.stop();
  await a.start(`ottla start ${flags!}`);

  const refusal = await b.attempt('ottla start --host b --join a');
  expectExit(refusal, 2);
  await b.start(`ottla start --join a ${/ with (--host .*)/.exec(refusal.stderr)![1]!}`);
});

test('a node and a client exit in time after another machine was lost', async ({ network }) => {
  const [a, b, c] = await grow(network);
  const client = await network.host('client');
  await a.run('ottla topic create orders --partitions 6');
  const program = `
    import { connect } from '${pathToFileURL(`${root}dist/client.js`).href}';
    const client = await connect({ bootstrapServers: 'a:9093' });
    const producer = await client.producer();
    await producer.sendMany([0, 1, 2, 3, 4, 5].map((partition) => ({ topic: 'orders', partition, value: 'x' })));
    const running = setInterval(() => undefined, 1_000);
    process.once('SIGTERM', () => client.close().then(() => clearInterval(running)));
    console.log('sent');`;
  writeFileSync(join(client.home, 'send.mjs'), program);
  await client.launch('node send.mjs').logs(/sent/);

  network.unplug(c);

  for (const host of [client, b, a]) {
    const beganMs = performance.now();
    expect(await host.stop()).toBe(0);
    console.log(`${host.name} has stopped after ${Math.round(performance.now() - beganMs)} ms`);
    expectWithin(`the stop of ${host.name}`, performance.now() - beganMs, 30_000);
  }
});

test.for(['', '--host 0.0.0.0', '--brokers 2'])(
  'a node waits for its VPN, and follows a new address (flags: %j)',
  async (flags, { network }) => {
    const [a, b, c] = await Promise.all([network.host('a'), network.host('b'), network.host('c')]);
    // eth0 plays the VPN. The default route leads into a LAN without any other machine.
    await b.run(`ip link add lan type veth peer name router; ip link set lan up; ip link set router up
      ip address add 192.168.7.2/24 dev lan; ip route add default via 192.168.7.1`);
    const vpn = (change: string, address: string): Promise<string> =>
      b.run(`ip address ${change} ${address}/24 dev eth0`);
    await Promise.all([a.start(startFirst), c.start('ottla start --join a')]);

    for (const start of ['first', 'later']) {
      await b.stop();
      await vpn('delete', addressOf('b'));
      await b.launch(`ottla start --join a ${flags}`).logs(/node\.waiting/);
      await vpn('add', addressOf('b'));
      await untilMembers(a, ['a', addressOf('b'), addressOf('c')]);
      await expectWriteToAll(a, start);
    }

    await vpn('delete', addressOf('b'));
    await vpn('add', '10.77.0.22');
    await untilMembers(a, ['a', '10.77.0.22', addressOf('c')]);
    await expectWriteToAll(a, 'moved');
    expect(await b.stop()).toBe(0);
  },
);

test('a node that joins over IPv6 does not use a temporary address', async ({ network }) => {
  const [a, b] = await Promise.all([network.host('a'), network.host('b')]);
  await a.run('ip address add fd77::1/64 dev eth0 nodad');
  await b.run(`echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad; echo 2 >/proc/sys/net/ipv6/conf/eth0/use_tempaddr
    ip address add fd77::2/64 dev eth0 nodad mngtmpaddr`);
  await expect.poll(() => b.run('ip route get fd77::1')).toMatch(/src fd77::\w+:/);

  await Promise.all([a.start('ottla start --host fd77::1'), b.start('ottla start --join fd77::1')]);

  await b.logs(/other nodes +\[fd77::2\]:9094/);
});

async function grow(network: Network): Promise<[Host, Host, Host]> {
  const [a, b, c] = await Promise.all([network.host('a'), network.host('b'), network.host('c')]);
  await Promise.all([a.start(startFirst), b.start('ottla start --join a'), c.start('ottla start --join a')]);
  await untilMembers(a, ['a', addressOf('b'), addressOf('c')]);
  return [a, b, c];
}

/** Waits until the voters have exactly these hosts. */
async function untilMembers(asked: Host, hosts: readonly string[]): Promise<void> {
  const voters = async (): Promise<string[]> => {
    const { members } = JSON.parse(await asked.run('ottla cluster members --json')) as {
      members: { role: string; address: string }[];
    };
    return members.flatMap(({ role, address }) => (role === 'voter' ? [address] : [])).toSorted();
  };
  await expect.poll(voters, { interval: 2_000 }).toEqual(hosts.map((host) => `${host}:9094`).toSorted());
}

/** Each of the three machines leads a partition of the new topic, so clients and followers must reach them all. */
async function expectWriteToAll(host: Host, topic: string): Promise<void> {
  const create = `ottla topic create ${topic} --partitions 4 --replication-factor 3 --config min.insync.replicas=3`;
  await expect.poll(async () => (await host.attempt(create)).code, { interval: 2_000 }).toBe(0);
  await host.run(`for partition in 0 1 2 3; do echo x | ottla produce ${topic} --partition $partition; done`);
}
