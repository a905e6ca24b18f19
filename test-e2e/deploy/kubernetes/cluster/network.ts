/**
 * The first process in the namespaces of `main.ts`. It starts a control plane, CoreDNS and three machines, and then runs a command beside
 * them. This network namespace routes between the machines, and has no route out. When the process exits, the kernel ends all the others.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runToEnd } from '../../../support/processes.ts';
import { sleep, until } from '../../../support/wait.ts';
import { ControlPlane } from '../control-plane.ts';
import { cniFolder } from '../programs.ts';

const [folder = '', pauseImage = '', command = '', ...parameters] = process.argv.slice(2);
const routerAddress = '10.80.0.1';
const zones = ['a', 'b', 'c'];
/** A claim never gets a volume that another one has used. */
const volumeCount = 100;
const readyMsMax = 900_000;
const volumes = join(folder, 'volumes');
const programs: ChildProcess[] = [];

// Outside of new namespaces, the next lines would change the real machine.
if (process.pid !== 1 || command === '')
  throw new Error('This file is a part of `npm run with-kubernetes`. Run that instead.');

// `ip netns` keeps its namespaces in /run.
await shell(`mount -t tmpfs tmpfs /run
  ip link set lo up
  ip address add ${routerAddress}/32 dev lo
  echo 1 >/proc/sys/net/ipv4/ip_forward`);
const plane = await ControlPlane.started('', folder, routerAddress);
startDns();
for (const [index, zone] of zones.entries()) await startMachine(zone, index + 1);
await createVolumes();
await until('all machines are ready', areMachinesReady, readyMsMax);
console.log(`Kubernetes runs in ${folder}`);

const env = { ...process.env, OTTLA_E2E_KUBECONFIG: plane.kubeconfig };
const [code] = (await once(spawn(command, parameters, { env, stdio: 'inherit' }), 'exit')) as [number | null];
process.exit(code ?? 1);

/** The times in the caches are those of kubeadm. A pod that is replaced keeps its old address in DNS for that long. */
function startDns(): void {
  const corefile = `.:53 {
    bind ${routerAddress}
    kubernetes cluster.local {
      kubeconfig ${plane.kubeconfig}
      ttl 30
    }
    cache 30
  }`;
  writeFileSync(join(folder, 'Corefile'), corefile);
  start(folder, 'coredns', ['coredns', '-conf', 'Corefile']);
}

async function startMachine(zone: string, number: number): Promise<void> {
  const name = `machine-${zone}`;
  const gateway = `10.80.${number}.1`;
  const address = `10.80.${number}.2`;
  const podSubnet = `10.81.${number}.0/24`;
  await shell(`ip netns add ${name}
    ip link add ${name} type veth peer eth0 netns ${name}
    ip address add ${gateway}/24 dev ${name}
    ip link set ${name} up
    ip route add ${podSubnet} via ${address}
    ip -netns ${name} link set lo up
    ip -netns ${name} address add ${address}/24 dev eth0
    ip -netns ${name} link set eth0 up
    ip -netns ${name} route add default via ${gateway}`);
  const home = join(folder, name);
  mkdirSync(join(home, 'cni'), { recursive: true });
  for (const [file, text] of Object.entries(configurationOf(home, podSubnet))) writeFileSync(join(home, file), text);
  const script = fileURLToPath(new URL('machine.sh', import.meta.url));
  const flags = [name, address, `zone-${zone}`, join(folder, 'images.tar'), plane.kubeconfig];
  start(home, 'machine', ['nsenter', `--net=/run/netns/${name}`, script, ...flags]);
}

/** The files of a machine, by their names. */
function configurationOf(home: string, podSubnet: string): Record<string, string> {
  const bridge = { type: 'bridge', isDefaultGateway: true, hairpinMode: true };
  const plugins = [{ ...bridge, ipam: { type: 'host-local', subnet: podSubnet } }];
  const kubelet = {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    clusterDNS: [routerAddress],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    // The API server has no client certificate for `kubectl exec`, and nothing outside of these namespaces reaches the port.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    // Disk, memory and swap are those of the real machine, whose state must not evict pods or delete images.
    failSwapOn: false,
    evictionHard: { 'memory.available': '1Mi' },
    imageGCHighThresholdPercent: 100,
    oomScoreAdj: 0,
    makeIPTablesUtilChains: false,
    volumePluginDir: join(home, 'volume-plugins'),
  };
  const containerd = `version = 2
    # The first one would create /opt/containerd, and the second one would load a kernel module.
    disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
    [plugins."io.containerd.grpc.v1.cri"]
    sandbox_image = "${pauseImage}"
    disable_apparmor = true
    restrict_oom_score_adj = true
    cni = { bin_dir = "${cniFolder}", conf_dir = "${home}/cni" }`;
  return {
    'cni/pods.conflist': JSON.stringify({ cniVersion: '1.0.0', name: 'pods', plugins }),
    'kubelet.json': JSON.stringify(kubelet),
    'containerd.toml': containerd,
  };
}

/** All machines see the same folders, so a volume follows its pod, as a network disk does. */
async function createVolumes(): Promise<void> {
  const storageClassName = 'folders';
  await plane.api.post('/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: storageClassName, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/no-provisioner',
  });
  const anyMachine = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] };
  for (let number = 0; number < volumeCount; number += 1) {
    const name = `volume-${number}`;
    // A new ext4 file system has this directory.
    mkdirSync(join(volumes, name, 'lost+found'), { recursive: true });
    const spec = {
      storageClassName,
      capacity: { storage: '1Ti' },
      accessModes: ['ReadWriteOnce'],
      local: { path: join(volumes, name) },
      nodeAffinity: { required: { nodeSelectorTerms: [anyMachine] } },
    };
    await plane.api.post('/api/v1/persistentvolumes', { metadata: { name }, spec });
  }
}

/** A machine has a taint until its kubelet reports that it is ready. */
async function areMachinesReady(): Promise<boolean> {
  if (programs.some(({ exitCode }) => exitCode !== null)) throw new Error(`a program has exited:\n${lastLogLines()}`);
  await sleep(1_000);
  const machines = await plane.api.list<{ readonly spec: { readonly taints?: unknown } }>('/api/v1/nodes');
  return machines.length === zones.length && machines.every(({ spec }) => spec.taints === undefined);
}

function lastLogLines(): string {
  const logs = ['.', ...zones.map((zone) => `machine-${zone}`)].flatMap((name) =>
    readdirSync(join(folder, name)).flatMap((file) => (file.endsWith('.log') ? [join(name, file)] : [])),
  );
  return logs.map((log) => `${log}: ${readFileSync(join(folder, log), 'utf8').slice(-1_000)}`).join('\n');
}

function start(cwd: string, logName: string, [program = '', ...flags]: readonly string[]): void {
  const log = openSync(join(cwd, `${logName}.log`), 'w');
  programs.push(
    spawn(program, flags, { cwd, env: { PATH: process.env['PATH'], HOME: cwd }, stdio: ['ignore', log, log] }),
  );
}

async function shell(script: string): Promise<void> {
  const { code, stderr } = await runToEnd(['sh', '-ec', script]);
  if (code !== 0) throw new Error(`the network of the cluster could not be set up: ${stderr}`);
}
