/** The overlay `tiered` backs up to S3, is destroyed, and comes back with the restore Job, by the steps of docs/operations/restore.md. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../support/processes.ts';
import { Minio } from '../../support/programs/minio.ts';
import type { Clients } from './clients.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';

export function runRestoreJob(cluster: KubernetesCluster, image: Image, minioProgram: string): Promise<void> {
  return withBucket(cluster, minioProgram, (url, folder) => backUpAndRestore(url, folder, cluster, image));
}

/** Starts S3, with its keys in the Secret `ottla` and its CA in the ConfigMap `ottla-bucket`. `use` also gets a folder. */
export async function withBucket(
  cluster: KubernetesCluster,
  minioProgram: string,
  use: (url: string, folder: string) => Promise<void>,
): Promise<void> {
  const minio = await Minio.started(minioProgram, await ownAddressFor(cluster));
  try {
    const literals = Object.entries(minio.env).map((pair) => `--from-literal=${pair.join('=')}`);
    await cluster.kubectl('create', 'secret', 'generic', 'ottla', ...literals);
    await cluster.kubectl('create', 'configmap', 'ottla-bucket', `--from-file=ca.pem=${minio.caFile}`);
    await use(minio.url('ottla').replace(minio.caFile, '/etc/ottla-bucket/ca.pem'), minio.folder);
  } finally {
    await minio.close();
    await cluster.kubectl('delete', 'secret/ottla', 'configmap/ottla-bucket', '--ignore-not-found');
  }
}

async function backUpAndRestore(url: string, folder: string, cluster: KubernetesCluster, image: Image): Promise<void> {
  const settings = [`OTTLA_REMOTE_STORAGE_URL=${url}`];
  /** They remember what they have written to the first cluster. */
  let clients: Clients | undefined;
  const writeAndBackUp = async (fresh: Clients): Promise<void> => {
    clients ??= fresh;
    await clients.check();
    console.log(`  restore: ${(await cluster.ottla('backup', 'now')).trim()}`);
  };
  await cluster.with('tiered', image, writeAndBackUp, { settings });
  await runJob(cluster, join(folder, 'restore.yaml'), url, image);
  await cluster.with('tiered', image, writeAndBackUp, {
    settings: [...settings, 'OTTLA_METADATA_NODES=10@ottla-0.ottla-nodes:9094'],
    whenApplied: () => addMembers(cluster),
  });
}

async function runJob(cluster: KubernetesCluster, path: string, url: string, { name, tag }: Image): Promise<void> {
  const manifest = readFileSync(`${root}deploy/kubernetes/overlays/tiered/restore.yaml`, 'utf8')
    .replace(/- s3:.*/, () => `- ${url}`)
    .replace('image: ottla', `image: ${name}:${tag}`)
    // The old cluster has used the bucket a moment ago.
    .replace(/( +)- --take-over\n/, '$&$1- --force\n');
  writeFileSync(path, manifest);
  await cluster.kubectl('apply', '--warnings-as-errors', '-f', path);
  await cluster.until(
    'the Job has succeeded',
    async () => (await cluster.kubectl('get', 'job/ottla-restore', '--output=jsonpath={.status.succeeded}')) === '1',
  );
  await cluster.kubectl('delete', 'job', 'ottla-restore');
}

async function addMembers(cluster: KubernetesCluster): Promise<void> {
  await cluster.until('three pods run, and the first is ready', () => {
    const pods = cluster.pods.running();
    return pods.length === 3 && pods.some(({ isReady }) => isReady);
  });
  const members = ['11@ottla-1.ottla-nodes:9094', '12@ottla-2.ottla-nodes:9094'];
  // As the guide advises, because DNS may still have the addresses of the destroyed pods.
  await cluster.until('the members are added', () =>
    cluster.ottla('cluster', 'members', 'add', ...members).then(
      () => true,
      (error: unknown) => {
        if (!/did not respond in time|no route to the host|is still starting, or waits/.test(String(error)))
          throw error;
        return false;
      },
    ),
  );
}

/** The address at which the machines reach this process. Connecting a UDP socket sends nothing. */
async function ownAddressFor({ machines }: KubernetesCluster): Promise<string> {
  const socket = createSocket('udp4');
  socket.connect(1, machines[0]?.address);
  await once(socket, 'connect');
  const { address } = socket.address();
  socket.close();
  return address;
}
