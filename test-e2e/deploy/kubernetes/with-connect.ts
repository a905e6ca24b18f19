/** One `helm install --wait` with security, a bucket and Connect, under another user id. Then containers crash. */
import { expectExit } from '../../support/test.ts';
import { expectOutput } from '../secured-deployment.ts';
import type { Helm } from './helm.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';
import { imageFlag, withRelease } from './releases.ts';
import { withBucket } from './restore.ts';
import { runSecure } from './secure.ts';

const workersUrl = 'https://ottla-connect:8083';
const connector = {
  name: 'lines',
  config: {
    'connector.class': 'org.apache.kafka.connect.file.FileStreamSourceConnector',
    file: '/lines/input',
    topic: 'shop.lines',
  },
};

export function runHelmConnect(
  cluster: KubernetesCluster,
  helm: Helm,
  image: Image,
  { folder, minioProgram }: { readonly folder: string; readonly minioProgram: string },
): Promise<void> {
  return withBucket(cluster, minioProgram, (url) => {
    const podSecurityContext = { runAsUser: 54_321, runAsGroup: 54_321, fsGroup: 54_321 };
    const values = helm.valuesFile({
      security: { secret: 'ottla-security' },
      bucket: { url },
      settings: { 'http.connect.urls': workersUrl },
      broker: { podSecurityContext, resources: { limits: { memory: '2.5Gi' } } },
      connect: {
        enabled: true,
        tls: true,
        createUser: true,
        podSecurityContext,
        extraArgs: ['--allow-dir', '/lines'],
        extraVolumes: [{ name: 'lines', emptyDir: {} }],
        extraVolumeMounts: [{ name: 'lines', mountPath: '/lines' }],
      },
    });
    return runSecure(cluster, folder, () =>
      withRelease(cluster, helm, { values: [imageFlag(image), values] }, () => checkWorkers(cluster)),
    );
  });
}

async function checkWorkers(cluster: KubernetesCluster): Promise<void> {
  const { pods } = cluster;
  console.log('  helm install --wait has succeeded');
  const workers = pods.running({ 'app.kubernetes.io/name': 'ottla-connect' }).map(({ name }) => name);
  const append = (line: string) =>
    Promise.all(workers.map((name) => pods.exec(name, 'sh', '-c', `echo ${line} >>/lines/input`)));
  const read = (count: number) =>
    pods.exec(
      'ottla-0',
      'timeout',
      '180',
      'ottla',
      'consume',
      'shop.lines',
      '--from-beginning',
      `--max-messages=${count}`,
    );
  await append('first');
  await cluster.ottla('topic', 'create', 'shop.lines');
  await cluster.ottla('acl', 'grant', 'connect', '--operation=all', '--prefix', '--topic=shop.', '--subject=shop.');
  const apply = `echo "$0" >/dev/shm/lines.json && ottla connect apply /dev/shm/lines.json --url ${workersUrl}`;
  const applied = await pods.exec('ottla-0', 'sh', '-c', apply, JSON.stringify(connector));
  expectExit(applied);
  expectOutput('the first line', await read(1), 0, /first/);
  const asConsole = `fetch('https://localhost:9095/connect/connectors', {
    headers: { authorization: 'Basic ' + btoa('admin:' + fs.readFileSync('/etc/ottla/admin.password', 'utf8').trim()) },
  }).then((response) => response.text()).then(console.log)`;
  expectOutput('the console', await pods.exec('ottla-0', 'node', '-e', asConsole), 0, /"lines"/);
  await cluster.ottla('backup', 'now');

  await Promise.all(['ottla-1', ...workers].map((name) => cluster.crash(name)));
  await append('second');
  expectOutput('the line after the crashes', await read(2), 0, /first.*second/s);
}
