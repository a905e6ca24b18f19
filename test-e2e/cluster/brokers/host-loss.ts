/**
 * Three hosts with three brokers each, every host in a network namespace. One is destroyed under load. The topic with two replicas is
 * repaired on the other hosts, and the one with three when a new host has started. This program must have a namespace of its own.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { Admin } from '@ottla/admin';
import { nodePrograms } from '../../support/load/writers.ts';
import { endWithUs } from '../../support/node-process.ts';
import { relaxPolls } from '../../support/wait.ts';
import { Host } from './host.ts';
import { HostLoad } from './host-load.ts';

const ports = { kafka: 9092, grpc: 9093, peer: 9094, http: 9090 };
const voters = [1, 2, 3];
const addressOf = (id: number): string => `10.0.0.${id}`;
const hosts: Host[] = [];

assert.deepEqual(networkInterfaces(), {}, 'run it with `unshare --net`');
// The brokers need the cores.
relaxPolls();
ip(
  [],
  ['link set lo up', 'link add hosts type bridge', `addr add ${addressOf(254)}/24 dev hosts`, 'link set hosts up'],
);
try {
  await loseHost();
} catch (error) {
  console.error(error, ...hosts.map((host) => host.lastOutput()));
  process.exitCode = 1;
}
await Promise.all(hosts.map((host) => host.close()));
process.exit();

async function loseHost(): Promise<void> {
  const started = await Promise.all(voters.map(startHost));
  const admin = new Admin({ bootstrapServers: started.map((host) => host.at('grpc')).join() });
  const lostId = (await admin.describeQuorum()).quorum?.leaderId ?? 1;
  await admin.close();
  const left = voters.filter((id) => id !== lostId);
  const lost = started[lostId - 1];
  const survivor = started.find((host) => host !== lost);
  assert(lost !== undefined && survivor !== undefined);
  const two = new HostLoad(survivor, 'two-replicas');
  const three = new HostLoad(survivor, 'three-replicas');
  await Promise.all([two.start(nodePrograms.slice(0, 1), 2), three.start(nodePrograms, 3)]);
  await untilOnHosts(three, voters);
  await two.untilAssigned('all brokers have replicas', (all) => new Set(all.flat()).size === 9);

  // The cable goes first, so that no closed connection tells the others.
  ip([], [`link del host${lostId}`]);
  await lost.close();
  const lostMs = performance.now();
  await untilOnHosts(two, left);
  console.log(
    `  host ${lostId} led the metadata; repaired after ${((performance.now() - lostMs) / 1000).toFixed(0)} s`,
  );
  await Promise.all([two.served(), three.served(['ottla-sdk'])]);
  // After a timeout, KafkaJS repeats its request on the same connection, which Linux keeps for 15 minutes. This shortens that time in the
  // namespace of the clients.
  writeFileSync('/proc/sys/net/ipv4/tcp_retries2', '3');
  await three.served();

  await startHost(4);
  await untilOnHosts(three, [...left, 4]);
  await Promise.all([two.check(), three.check()]);
}

function untilOnHosts(load: HostLoad, wanted: readonly number[]): Promise<void> {
  const hostsOf = (replicas: readonly number[]): number[] => replicas.map((id) => id % 100_000).sort((a, b) => a - b);
  return load.untilAssigned(`each partition is once on each of the hosts ${wanted.join()}`, (all) =>
    all.every((replicas) => hostsOf(replicas).join() === wanted.join()),
  );
}

async function startHost(id: number): Promise<Host> {
  // The namespace lasts as long as this process, which ends with its input.
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
  endWithUs(holder);
  await once(holder.stdout, 'data');
  const wrapper = ['nsenter', `--net=/proc/${holder.pid}/ns/net`];
  ip([], [`link add host${id} type veth peer name eth0 netns ${holder.pid}`, `link set host${id} master hosts up`]);
  ip(wrapper, ['link set lo up', `addr add ${addressOf(id)}/24 dev eth0`, 'link set eth0 up']);
  const host = new Host(ports, addressOf(id));
  hosts.push(host);
  const env = {
    OTTLA_NODE_ID: String(id),
    OTTLA_CLUSTER_ID: 'hosts',
    OTTLA_METADATA_NODES: voters.map((voter) => `${voter}@${addressOf(voter)}:${ports.peer}`).join(),
    OTTLA_METADATA_STANDBY: String(!voters.includes(id)),
    OTTLA_BALANCER_BROKER_AWAY_MS: '5000',
    OTTLA_BALANCER_INTERVAL_MS: '1000',
  };
  await host.startWith(3, { wrapper, env });
  return host;
}

function ip(wrapper: readonly string[], commands: readonly string[]): void {
  const [file, ...parameters] = [...wrapper, 'ip', '-batch', '-'];
  execFileSync(file, parameters, { input: `${commands.join('\n')}\n` });
}
