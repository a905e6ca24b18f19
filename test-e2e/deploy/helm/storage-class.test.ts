/** Advice for a Kubernetes cluster without a default storage class, followed against a real control plane. No pods run. */
import { expect } from 'vitest';
import type { ControlPlane } from '../kubernetes/control-plane.ts';
import { testWithPlane as test } from '../kubernetes/fixtures.ts';
import { chart, type Helm, requiredValues } from '../kubernetes/helm.ts';
import { namespace } from '../kubernetes/objects.ts';
import { apply, overlayWith } from '../kubernetes/overlays.ts';

const warning = 'The pods stay Pending';
const inNamespace = `--namespace=${namespace}`;

/** Installs or upgrades a release. */
const deploy = (name: string, ...flags: string[]): string[] => [
  ...['upgrade', '--install', name, chart, requiredValues],
  ...flags,
];

test('a class that is set after the installation reaches the volumes', async ({ helm, plane }) => {
  const notes = await helm.must(...deploy('late', '--set=metadata.dedicated=true'));
  expect(notes).toMatch(/stay Pending.*set broker\.storage\.className and metadata\.storage\.className/);
  await expectClaims(plane, 'late', 'Pending <none>');
  await expectClaims(plane, 'late-metadata', 'Pending <none>');
  await addVolumes(plane, 'disk', 6);

  const values = '--set=metadata.dedicated=true,broker.storage.className=disk,metadata.storage.className=disk';
  await followAdvice(helm, plane, deploy('late', values), 'broker.storage.className');
  await followAdvice(helm, plane, deploy('late', values), 'metadata.storage.className');

  expect(await helm.must(...deploy('late', values))).not.toContain(warning);
  await expectClaims(plane, 'late', 'Bound disk');
  await expectClaims(plane, 'late-metadata', 'Bound disk');
});

test('a second installation does not wait for the claims of the first', async ({ helm, plane }) => {
  await helm.must(...deploy('again', '--set=broker.storage.className=misspelled'));
  await expectClaims(plane, 'again', 'Pending misspelled');
  await helm.must('uninstall', 'again');
  await addVolumes(plane, 'spelled', 3);

  const corrected = deploy('again', '--set=broker.storage.className=spelled');
  await followAdvice(helm, plane, corrected, 'hold no data');
  await helm.must(...corrected);

  await expectClaims(plane, 'again', 'Bound spelled');
});

test('claims are kept if one has a volume, and a new class applies to future ones', async ({ helm, plane }) => {
  await addVolumes(plane, 'slow', 1);
  await addVolumes(plane, 'fast', 1);
  await helm.must(...deploy('used', '--set=broker.storage.className=slow'));
  const before = ['Bound slow', 'Pending slow', 'Pending slow'];
  await expect.poll(() => claimsOf(plane, 'used')).toEqual(before);

  const changed = deploy('used', '--set=broker.storage.className=fast,broker.replicas=4');
  await followAdvice(helm, plane, changed, 'Set it back to "slow"');
  await helm.must(...changed);

  await expect.poll(() => claimsOf(plane, 'used')).toEqual(['Bound fast', ...before]);
});

test('a user who cannot list storage classes can install the chart', async ({ helm, plane }) => {
  await plane.mustKubectl(inNamespace, 'create', 'rolebinding', 'team', '--clusterrole=admin', '--user=team');
  expect((await plane.kubectl('get', 'storageclasses', '--as=team')).stderr).toContain('Forbidden');

  expect(await helm.must(...deploy('team', '--kube-as-user=team'))).toContain(warning);
});

// A default class would reach the claims of the cases above, so this one comes last.
test('the claims of an overlay get a class that is made the default later', async ({ plane, folder }) => {
  await apply(plane, overlayWith(folder, 'small', { name: 'ottla', tag: '1' }));
  await expectClaims(plane, 'ottla', 'Pending <none>');
  await addVolumes(plane, 'usual', 6);

  await plane.mustKubectl('annotate', 'storageclass', 'usual', 'storageclass.kubernetes.io/is-default-class=true');

  await expectClaims(plane, 'ottla', 'Bound usual');
});

/** Expects that Helm refuses with this text, and runs the kubectl command of its message. */
async function followAdvice(helm: Helm, plane: ControlPlane, command: readonly string[], text: string): Promise<void> {
  const { stderr } = await helm.run(...command);
  expect(stderr).toContain(text);
  await plane.mustKubectl(.../`kubectl ([^`]+)`/.exec(stderr)![1]!.split(' '));
}

/** The phase and the class of each claim of a StatefulSet, sorted. */
async function claimsOf(plane: ControlPlane, set: string): Promise<string[]> {
  const columns = '--output=custom-columns=:metadata.name,:status.phase,:spec.storageClassName';
  const table = await plane.mustKubectl(inNamespace, 'get', 'persistentvolumeclaims', columns);
  const rows = table.matchAll(new RegExp(`^data-${set}-\\d+ +(\\S+) +(\\S+)`, 'gm'));
  return Array.from(rows, ([, phase, className]) => `${phase} ${className}`).sort();
}

function expectClaims(plane: ControlPlane, set: string, state: string): Promise<void> {
  return expect.poll(() => claimsOf(plane, set)).toEqual([state, state, state]);
}

/** Creates a storage class with volumes, in place of a driver. */
function addVolumes(plane: ControlPlane, className: string, count: number): Promise<void> {
  const provisioner = 'kubernetes.io/no-provisioner';
  const volumes = Array.from({ length: count }, (_, index) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `${className}-${index}` },
    spec: {
      storageClassName: className,
      capacity: { storage: '20Gi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: '/unused' },
    },
  }));
  return plane.create(
    { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: className }, provisioner },
    ...volumes,
  );
}
