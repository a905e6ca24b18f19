/** What parts of CI need beside Node and npm, and how it is installed. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root } from '../scripts/run.mjs';
import { shell } from './shell.mjs';

const image = 'ottla-ci';

const has = (program) => spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
const fetched = (name) => `node_modules/.bin/tsx --conditions=@ottla/source test-e2e/support/fetch.ts ${name}`;
// Debian's containerd would replace that of Docker's own packages.
const containerd = has('containerd') ? [] : ['containerd', 'runc'];

/** A program of the machine, or else that of conda-forge. */
function program(name, packageName, folderName = packageName.split('=')[0]) {
  const folder = join(root, '.cache', folderName);
  if (has(name)) return {};
  return {
    install: `[ -x '${folder}/bin/${name}' ] || micromamba create -y -q -p '${folder}' -c conda-forge ${packageName}`,
    path: `${folder}/bin`,
  };
}

// Debian's Java is older than 25.
const java = program('mvn', 'openjdk=25 maven');

/** Maven fetches these jars during the installation, so it needs the PATH of the part. */
function jars(name) {
  if (java.install === undefined) return { install: fetched(name) };
  return { ...java, install: `${java.install}; PATH="$PATH:${java.path}" ${fetched(name)}` };
}

/**
 * `debian` has packages of the system, which are installed before the first part. `install` is a line of bash, which runs before the
 * first part with this need. Such parts get the folder `path` at the end of their PATH.
 */
const needs = {
  tools: { debian: ['curl', 'xz-utils'] },
  kcat: { debian: ['kcat'] },
  faults: { debian: ['iptables', 'strace', 'faketime', 'gcc', 'libc6-dev'] },
  databases: { debian: ['postgresql', 'mariadb-server', 'pgbouncer'] },
  nginx: { debian: ['nginx'] },
  namespaces: { debian: ['iproute2'] },
  redis: { debian: ['redis-server'], install: fetched('bullmq') },
  browser: { debian: ['chromium', 'fonts-dejavu-core'] },
  testssl: { debian: ['testssl.sh'] },
  qemu: { debian: ['qemu-user', 'libstdc++6-arm64-cross', 'libatomic1-arm64-cross'] },
  java,
  python: { install: fetched('python') },
  kafka: jars('kafka'),
  'kafka-streams': jars('kafka-streams'),
  'kafka-connect': jars('kafka-connect'),
  'new-postgres': { install: fetched('new-postgres') },
  opensearch: { install: fetched('opensearch') },
  mongodb: { install: fetched('mongodb') },
  minio: { install: fetched('minio') },
  seaweedfs: { install: fetched('seaweedfs') },
  releases: { install: fetched('releases') },
  'last-release': { install: fetched('last-release') },
  // The Go clients need a newer Go than Debian's.
  go: program('go', 'go-nocgo'),
  kubectl: program('kubectl', 'kubernetes-client=1.34'),
  'control-plane': program('kube-apiserver', 'etcd kubernetes-server=1.34 kubernetes-client=1.34', 'kubernetes'),
  kubelet: {
    ...program('kubelet', 'kubernetes-node=1.34 coredns'),
    debian: [...containerd, 'containernetworking-plugins', 'nftables', 'iproute2'],
  },
  compose: program('docker-compose', 'docker-compose'),
  registry: { debian: ['docker-registry'] },
  helm: program('helm', 'kubernetes-helm'),
  image: { debian: has('dockerd') ? [] : ['docker.io', 'iptables'], prepare: buildImage },
};

/** The command that installs the missing packages of the system. Only root on Debian can; elsewhere a part names what it misses. */
export function systemInstallation(names) {
  const packages = [...new Set(names.flatMap((name) => needOf(name).debian ?? []))];
  if (packages.length === 0 || !has('apt-get') || process.getuid() !== 0) return 'true';
  // The lists are also the input of the client matrix, and the source of the base image.
  return `export DEBIAN_FRONTEND=noninteractive; apt-get update -qq
    apt-get install -y -qq --no-install-recommends --no-upgrade ${packages.join(' ')} >/dev/null`;
}

const prepared = new Map();

/** Installs each need once. Returns the variables for the part, or throws. */
export async function provide(names, log) {
  const env = { PATH: process.env.PATH };
  for (const name of names) {
    const { install, prepare, path } = needOf(name);
    if (!prepared.has(name)) prepared.set(name, prepare?.(log) ?? (install && must(install, log)));
    Object.assign(env, await prepared.get(name));
    if (path !== undefined) env.PATH += `:${path}`;
  }
  return env;
}

function needOf(name) {
  if (!Object.hasOwn(needs, name)) throw new Error(`no need is named ${name}: one of ${Object.keys(needs).join(', ')}`);
  return needs[name];
}

async function must(line, log, env) {
  if (!(await shell(line, log, env)).passed) throw new Error(`this installation failed, see ${log}: ${line}`);
}

/** The folder of the Docker engine that this run has started. */
let engine;

/**
 * With the engine of the machine if it runs. Otherwise with one that needs no image registry. A container, such as a job of GitHub Actions,
 * may have the socket of its host's engine. The ports and mounts of that engine are the host's, so the suites cannot use it.
 */
async function buildImage(log) {
  const env = { OTTLA_E2E_IMAGE: image };
  const build = `docker build --quiet -f deploy/docker/Dockerfile -t ${image} .`;
  if (!existsSync('/.dockerenv') && spawnSync('docker', ['info']).status === 0) await must(build, log);
  else {
    engine = mkdtempSync(join(tmpdir(), 'ottla-engine-'));
    env.DOCKER_HOST = `unix://${engine}/socket`;
    await must(`deploy/docker/offline.sh engine '${engine}'; deploy/docker/offline.sh base`, log, env);
    await must(`${build} --network host --build-arg BASE_IMAGE=ottla-base`, log, env);
  }
  return env;
}

export function endEngine() {
  if (engine === undefined || !existsSync(engine)) return;
  // An interrupted suite leaves containers, whose bridges would outlast the engine. The engine leaves the network of its first container mounted.
  const script = `export DOCKER_HOST=unix://$0/socket
    { docker ps -aq | xargs -r docker rm -f; docker network prune -f; } >/dev/null 2>&1
    process=$(cat "$0/pid") && kill "$process" && timeout 60 tail --pid="$process" -f /dev/null
    umount "$0"/run/netns/* 2>/dev/null; rm -rf --one-file-system "$0"`;
  spawnSync('bash', ['-c', script, engine], { stdio: 'inherit' });
}
