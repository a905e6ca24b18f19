/** The chart renders the same objects as the overlays, and refuses values that cannot work. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect } from 'vitest';
import { root } from '../../support/processes.ts';
import type { ControlPlane } from './control-plane.ts';
import { chart, fieldsOf, type Helm, manifestsOf, preset, requiredValues } from './helm.ts';
import { namespace } from './objects.ts';

const template = ['template', 'ottla', chart, requiredValues];
const external = '--set=external.enabled=true';
/** Only the overlay `single` lets additional voters join. */
const small = [external, '--set=metadata.addVotersByHand=true'];
const secure = '--set=security.secret=ottla-security';
const production = [preset('production'), external, '--set=monitoring.enabled=true'];
const several = [
  '--set=broker.perPod=2,broker.portsFor=8',
  '--set-string=broker.resources.requests.cpu=2,broker.resources.limits.memory=4Gi',
];

interface Pair {
  readonly overlays: readonly string[];
  readonly components?: readonly string[];
  readonly values: readonly string[];
}

const pairs: readonly Pair[] = [
  { overlays: ['single'], values: [preset('single')] },
  { overlays: ['small'], values: small },
  { overlays: ['secure'], values: [...small, secure] },
  { overlays: ['production'], values: production },
  { overlays: ['several-brokers'], values: [...small, ...several] },
  {
    overlays: ['production'],
    components: ['several-brokers', 'security'],
    values: [...production, ...several, secure],
  },
  {
    overlays: ['tiered'],
    values: [...small, '--set=bucket.url=s3://your-bucket/ottla?region=eu-west-1,broker.resources.limits.memory=3Gi'],
  },
  {
    overlays: ['small', 'connect'],
    values: [...small, '--set=connect.enabled=true'],
  },
  {
    overlays: ['production', 'connect'],
    components: ['openshift'],
    values: [...production, '--set=connect.enabled=true', '--api-versions=security.openshift.io/v1'],
  },
];

const intendedDifferences = [
  // Several releases can share a namespace.
  /\.app\.kubernetes\.io\/instance = "ottla"$/,
  /\.annotations\.(ottla|argocd\.argoproj\.io)\//,
  // The overlays reserve the ports of ten pods.
  /^Service ottla-[3-9]-external/,
  // Kustomize copies this label of the selector, which Kubernetes gives to each claim anyway.
  /volumeClaimTemplates\[0\]\.metadata\.labels\.app\.kubernetes\.io\/component /,
  // The chart spells out these defaults of the API server.
  /(\.protocol = "TCP"|fieldRef\.apiVersion = "v1"|expirationSeconds = 3600)$/,
  /volumeClaimTemplates\[0\]\.(apiVersion|kind|spec\.volumeMode) /,
];

const refusals: Readonly<Record<string, string>> = {
  'clusterId=': 'clusterId is required',
  'image.repository=': 'image.repository is required',
  'image.repository=ottla:1': 'image.tag',
  'broker.replicsa=4': 'replicsa',
  'broker.replicas=1': 'metadata.initialVoters=1',
  'broker.perPod=4': 'at least 4Gi',
  'broker.removedNodes={12}': 'data-ottla-2',
  'metadata.initialVoters=2': 'initialVoters',
  'metadata.dedicated=true,broker.replicas=11,external.enabled=true': 'ports for 10 pods',
  'broker.portsFor=9,external.enabled=true': '8 brokers each',
  'settings.cluster.id=other': 'Use clusterId',
  'settings.OTTLA_HTTP_API=on': 'set OTTLA_HTTP_API.',
  'settings.log.retension.ms=1d': 'log.retension.ms, which is no setting',
  'broker.perPod=2,broker.resources.limits.memory=1.5Gi': 'at least 2Gi',
  'settings.num.partitions=1,settings.num\\.partitions=2': 'twice',
};

export async function checkRenders(helm: Helm, plane: ControlPlane, folder: string): Promise<void> {
  for (const pair of pairs) {
    const name = [...pair.overlays, ...(pair.components ?? [])].join(' with ');
    const rendered = await helm.must(...template, ...pair.values);
    expect.soft(await helm.must(...template, ...pair.values), `FAULT-501: a second render of ${name}`).toBe(rendered);
    const ofChart = comparable(rendered);
    const ofOverlay = comparable(await plane.mustKubectl('kustomize', kustomization(folder, pair)));
    expect
      .soft(
        [...ofChart].filter((field) => !ofOverlay.has(field)),
        `${name}: only the chart has`,
      )
      .toEqual([]);
    expect
      .soft(
        [...ofOverlay].filter((field) => !ofChart.has(field)),
        `${name}: the chart lacks`,
      )
      .toEqual([]);
    console.log(`  ${name}: ${ofOverlay.size} fields compared`);
  }
  await helm.must('lint', '--strict', chart, requiredValues, ...production);
}

export async function checkForeignServices(plane: ControlPlane, folder: string): Promise<void> {
  const services = ['kafka', 'grpc'].map((name) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: `ottla-${name}`, namespace },
    spec: { ports: [{ name, port: 9000 }] },
  }));
  const path = kustomization(folder, { overlays: ['small'], components: ['security'], values: [] }, ['own.json']);
  writeFileSync(join(path, 'own.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items: services }));

  expect(manifestsOf(await plane.mustKubectl('kustomize', path))).toEqual(expect.arrayContaining(services));
}

export async function checkRefusals(helm: Helm): Promise<void> {
  for (const [values, advice] of Object.entries(refusals))
    await helm.expectRefusal(advice, ...template, `--set=${values}`);
}

export async function checkSettings(helm: Helm): Promise<void> {
  const settings = {
    'log.retention.ms': 604_800_000,
    'log.cleanup.policy': ['compact', 'delete'],
    'auto.create.topics.enable': false,
    // Helm makes these of `on` and `off`.
    'http.api': true,
    'balancer.mode': false,
    'mirror.secret.key': 'abc',
    'http.token.secrets': 'abc',
    min: { insync: { replicas: 3 } },
  };
  const manifests = manifestsOf(await helm.must(...template, helm.valuesFile({ settings })));
  const found = fieldsOf(manifests.find(({ kind }) => kind === 'ConfigMap')?.data);
  const wanted = fieldsOf({
    OTTLA_LOG_RETENTION_MS: '604800000',
    OTTLA_LOG_CLEANUP_POLICY: 'compact,delete',
    OTTLA_AUTO_CREATE_TOPICS_ENABLE: 'false',
    OTTLA_HTTP_API: 'on',
    OTTLA_BALANCER_MODE: 'off',
    OTTLA_MIN_INSYNC_REPLICAS: '3',
  });
  const secrets = fieldsOf(manifests.find(({ kind }) => kind === 'Secret')?.data);
  expect.soft(JSON.stringify(manifests), 'a secret setting is outside of the Secret').not.toContain('"abc"');
  expect
    .soft(
      secrets.filter((field) => field.includes(btoa('abc'))),
      'the secret settings',
    )
    .toHaveLength(2);
  expect
    .soft(
      wanted.filter((field) => !found.includes(field)),
      'the missing settings',
    )
    .toEqual([]);
}

/** The values that most charts have. */
export async function checkUsualValues(helm: Helm): Promise<void> {
  const pod = {
    podLabels: { tier: 'data' },
    affinity: { nodeAffinity: {} },
    podSecurityContext: { runAsUser: '' },
    securityContext: { readOnlyRootFilesystem: false },
    extraArgs: ['--json'],
    extraVolumes: [{ name: 'own', emptyDir: {} }],
    extraVolumeMounts: [{ name: 'own', mountPath: '/own' }],
  };
  const service = { type: 'LoadBalancer' };
  const values = helm.valuesFile({
    commonLabels: { team: 'shop' },
    image: { pullPolicy: 'Always' },
    service,
    broker: pod,
    metadata: pod,
    connect: { ...pod, enabled: true, createUser: true, service, serviceAccount: { annotations: { role: 'reader' } } },
  });
  const manifests = manifestsOf(await helm.must(...template, ...production, secure, values));
  const fields = manifests.flatMap((one) => fieldsOf(one));
  const counts = [
    [/^\.metadata\.labels\.team/, manifests.length],
    [/selector.*(team|tier)|runAsUser/i, 0],
    [/"LoadBalancer"/, 2],
    [/serviceAccountName = "ottla-connect"|annotations\.role/, 2],
    [/imagePullPolicy = "Always"/, 5],
    [/readOnlyRootFilesystem = false/, 5],
    ...[/labels\.tier/, /nodeAffinity/, /"--json"/, /volumes\[own\]\.name/, /"\/own"/].map((one) => [one, 3] as const),
  ] as const;
  for (const [pattern, count] of counts)
    expect
      .soft(
        fields.filter((field) => pattern.test(field)),
        `the fields like ${pattern.source}`,
      )
      .toHaveLength(count);
}

function kustomization(folder: string, { overlays, components = [] }: Pair, files: readonly string[] = []): string {
  const own = join(folder, 'compared');
  mkdirSync(own, { recursive: true });
  const base = relative(own, `${root}deploy/kubernetes`);
  const content = {
    namespace,
    resources: [...overlays.map((name) => `${base}/overlays/${name}`), ...files],
    components: components.map((name) => `${base}/components/${name}`),
  };
  writeFileSync(join(own, 'kustomization.yaml'), JSON.stringify(content));
  return own;
}

/** Both add a hash to the name of a ConfigMap, and the chart adds the namespace to that of a ClusterRole. */
function comparable(text: string): ReadonlySet<string> {
  const plain = text
    .replace(/(name: ottla(?:-rack)?)(?:-settings)?-[a-z\d]{10}\b/g, '$1')
    .replaceAll('-zones.ottla', '-zones');
  const fields = manifestsOf(plain).flatMap((one) => fieldsOf(one, `${one.kind} ${one.metadata.name}`));
  return new Set(fields.filter((field) => !intendedDifferences.some((pattern) => pattern.test(field))));
}
