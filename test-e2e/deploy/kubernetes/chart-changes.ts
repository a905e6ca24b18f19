/** The chart against the API server, without running pods: what is stored, what an upgrade changes, and which changes are refused. */
import { expect } from 'vitest';
import { until } from '../../support/wait.ts';
import type { ControlPlane } from './control-plane.ts';
import { chart, fieldsOf, type Helm, type Manifest, manifestsOf, preset, requiredValues } from './helm.ts';

const inNamespace = '--namespace=shop';
const upgrade = ['upgrade', 'events', chart, inNamespace, '--reuse-values'];
const claimMsMax = 120_000;

const storage = { className: 'none' };

const everything = {
  imagePullSecrets: ['registry'],
  broker: { replicas: 4, perPod: 2, storage, nodeSelector: { disk: 'fast' }, tolerations: [{ operator: 'Exists' }] },
  metadata: { storage, podAnnotations: { team: 'shop' } },
  security: { secret: 'certificates' },
  external: { enabled: true, firstPort: 32_000 },
  bucket: { url: 's3://bucket/events' },
  serviceAccount: { annotations: { role: 'events' } },
  monitoring: { enabled: true, labels: { release: 'prometheus' } },
  connect: { enabled: true, tls: true, createUser: true },
};

const refusals: Readonly<Record<string, string>> = {
  'clusterId=other': 'Set clusterId=kubernetes',
  'metadata.initialVoters=5': 'metadata.dedicated=true and metadata.initialVoters=3',
  'broker.replicas=3': 'cluster remove 23 --host --execute',
  'broker.perPod=1': 'broker.portsFor=2',
  'broker.storage.size=1Ti': 'delete statefulset events --cascade=orphan',
  'security.secret=': 'security.allow.plaintext',
};

export async function checkChanges(helm: Helm, plane: ControlPlane): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/warn': 'restricted' };
  await plane.api.post('/api/v1/namespaces', { metadata: { name: 'shop', labels } });
  const values = [requiredValues, preset('production'), helm.valuesFile(everything)];
  const install = ['install', 'events', await helm.packaged('0.0.1'), inNamespace, ...values];
  await helm.must(...install);
  const rendered = manifestsOf(await helm.must('template', 'events', chart, inNamespace, ...values));
  await checkStored(plane, rendered);
  await checkRestarts(helm, plane);

  for (const [change, advice] of Object.entries(refusals))
    await helm.expectRefusal(advice, ...upgrade, `--set=${change}`);
  // The advice of the refusals works.
  await helm.must(...upgrade, '--set=broker.replicas=3,broker.removedNodes={23},broker.perPod=1,broker.portsFor=2');
  await until(
    'the first broker has a volume claim',
    async () => (await plane.mustKubectl(inNamespace, 'get', 'persistentvolumeclaims')).includes('data-events-0'),
    claimMsMax,
  );
  await plane.mustKubectl(inNamespace, 'delete', 'statefulset', 'events', '--cascade=orphan');
  await helm.must(...upgrade, '--set=broker.storage.size=1Ti,settings.security.allow.plaintext=true');
  await helm.expectRefusal('security.drop.protections=all', ...upgrade, '--set=security.secret=');
  await helm.must(...upgrade, '--set=security.secret=,settings.security.drop.protections=all');

  // FAULT-503: the volumes outlast the release.
  await helm.must('uninstall', 'events', inNamespace);
  await helm.expectRefusal('Set clusterId=kubernetes', ...install, '--set=clusterId=other');
  console.log(`  chart: ${rendered.length} objects installed, upgraded and removed`);
}

/** FAULT-504: the server stores each rendered field as it is, and adds only a status to the template of a volume claim. */
async function checkStored(plane: ControlPlane, rendered: readonly Manifest[]): Promise<void> {
  const nameOf = ({ kind, metadata }: Manifest): string => `${kind}/${metadata.name}`;
  const wanted = rendered.flatMap((one) => fieldsOf(one, nameOf(one)));
  const found = (await stored(plane, ...rendered.map(nameOf))).flatMap((one) => fieldsOf(one, nameOf(one)));
  const ofClaims = found.filter((field) => /volumeClaimTemplates\[0\]\.(?!status)/.test(field));
  expect
    .soft(
      wanted.filter((field) => !found.includes(field)),
      'the fields that the server has not stored',
    )
    .toEqual([]);
  expect
    .soft(
      ofClaims.filter((field) => !wanted.includes(field)),
      'the fields that the server has added',
    )
    .toEqual([]);
}

/** FAULT-502: an upgrade to another version of the chart reads no Secret, and restarts nothing by itself. */
async function checkRestarts(helm: Helm, plane: ControlPlane): Promise<void> {
  const specifications = async (): Promise<string> =>
    JSON.stringify((await stored(plane, 'statefulsets,deployments')).map(({ spec }) => spec));
  const before = await specifications();
  await helm.must(...upgrade);
  expect.soft(await specifications(), 'an upgrade with the same values has changed the pods').toBe(before);
  await helm.must(...upgrade, '--set=settings.num.partitions=2');
  expect.soft(await specifications(), 'a changed setting restarts no pod').not.toBe(before);
}

async function stored(plane: ControlPlane, ...names: readonly string[]): Promise<readonly Manifest[]> {
  const text = await plane.mustKubectl(inNamespace, 'get', '--output=json', ...names);
  return (JSON.parse(text) as { readonly items: readonly Manifest[] }).items;
}
