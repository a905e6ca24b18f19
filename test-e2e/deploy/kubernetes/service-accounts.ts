/** An application logs in with the token of its service account, by the steps of docs/operations/users.md. */
import { expect } from 'vitest';
import { expectOutput } from '../secured-deployment.ts';
import { type Helm, preset } from './helm.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import { namespace } from './objects.ts';
import type { Image } from './overlays.ts';
import { imageFlag, withRelease } from './releases.ts';
import { runSecure } from './secure.ts';

const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Takes a token file and a topic. */
const application = `
  import { readFile } from 'node:fs/promises';
  import { connect } from 'ottla';
  const [file, topic] = process.argv.slice(1);
  const client = await connect({
    bootstrapServers: 'ottla.ottla:9093',
    tls: { caFile: '/secure/ca.pem' },
    sasl: { token: () => readFile(file, 'utf8') },
  });
  const { offset } = await (await client.producer()).send({ topic, value: 'from a pod' });
  console.log('offset', offset);
  await client.close();`;

export async function runServiceAccounts(
  cluster: KubernetesCluster,
  helm: Helm,
  [image, nextImage]: readonly [Image, Image],
  folder: string,
): Promise<void> {
  const values = [imageFlag(image), preset('single'), helm.valuesFile(await valuesFor(cluster))];
  const send = (file: string, topic: string) =>
    cluster.pods.exec('api', 'node', '--input-type=module', '-e', application, file, topic);
  const token = '/var/run/secrets/ottla/token';
  await runSecure(cluster, folder, () =>
    withRelease(cluster, helm, { values }, async (upgrade) => {
      await cluster.plane.create(...applicationObjects(image));
      for (const topic of ['orders', 'payroll']) await cluster.ottla('topic', 'create', topic, '--partitions=1');
      const user = `k8s:system:serviceaccount:${namespace}:api`;
      await cluster.ottla('acl', 'grant', user, '--operation=all', '--topic=orders');
      await cluster.until('the application runs', () => cluster.pods.named('api').isReady);
      // For 30 s, DNS may have the address of the Service that the case before this one has deleted.
      const address = await cluster.kubectl('get', 'service/ottla', '--output=jsonpath={.spec.clusterIP}');
      const lookUp = `require('node:dns').lookup('ottla.ottla', (_error, found) => console.log(found))`;
      await cluster.until(
        'DNS has the new Service',
        async () => (await cluster.pods.exec('api', 'node', '-e', lookUp)).stdout.trim() === address,
      );

      expectOutput('its own topic', await send(token, 'orders'), 0, /^offset 0$/m);
      expectOutput('another topic', await send(token, 'payroll'), 1, /TOPIC_AUTHORIZATION_FAILED/);
      expectOutput('another audience', await send(`${accountFolder}/token`, 'orders'), 1, /token/);
      await cluster.ottla('acl', 'grant', `Group:k8s:${namespace}`, '--operation=all', '--topic=payroll');
      expectOutput('the topic of its namespace', await send(token, 'payroll'), 0, /^offset 0$/m);

      await upgrade('--set=broker.replicas=3');
      await upgrade(`${imageFlag(nextImage)},metadata.addedVoters=2`);

      expectOutput('after the restart', await send(token, 'orders'), 0, /^offset 1$/m);
      const lines = cluster.pods.output().split('\n');
      expect(lines.filter((line) => line.includes('tls.refused'))).toEqual([]);
    }),
  );
}

async function valuesFor(cluster: KubernetesCluster): Promise<object> {
  const discovery = await cluster.kubectl('get', '--raw', '/.well-known/openid-configuration');
  const issuer = {
    'user.prefix': 'k8s:',
    'expected.issuer': (JSON.parse(discovery) as { readonly issuer: string }).issuer,
    'expected.audience': 'ottla',
    'groups.claim.names': 'kubernetes.io.namespace',
    'jwks.endpoint.url': 'https://kubernetes.default.svc/openid/v1/jwks',
    'jwks.truststore.location': `${accountFolder}/ca.crt`,
    'jwks.token.file': `${accountFolder}/token`,
  };
  const sources = [{ serviceAccountToken: { path: 'token' } }, { configMap: { name: 'kube-root-ca.crt' } }];
  return {
    security: { secret: 'ottla-security' },
    settings: { 'sasl.oauthbearer.issuers': JSON.stringify([issuer]) },
    broker: {
      extraVolumes: [{ name: 'account', projected: { sources } }],
      extraVolumeMounts: [{ name: 'account', mountPath: accountFolder, readOnly: true }],
    },
  };
}

/** The pod gets the certificate of the CA, and no password. */
function applicationObjects({ name, tag }: Image): readonly object[] {
  const metadata = { name: 'api', namespace };
  const container = {
    name: 'api',
    image: `${name}:${tag}`,
    command: ['node', '-e', 'process.on("SIGTERM", () => process.exit()); setInterval(() => {}, 1e6)'],
    // There, `ottla` is the name of the enclosing package.
    workingDir: '/opt/ottla',
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [
      { name: 'token', mountPath: '/var/run/secrets/ottla' },
      { name: 'ca', mountPath: '/secure' },
    ],
  };
  const spec = {
    serviceAccountName: 'api',
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: [
      { name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token', audience: 'ottla' } }] } },
      { name: 'ca', secret: { secretName: 'ottla-security', items: [{ key: 'ca.pem', path: 'ca.pem' }] } },
    ],
  };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'v1', kind: 'Pod', metadata, spec },
  ];
}
