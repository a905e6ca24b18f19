/** Two kinds of `test`: with a control plane that runs no pods, and with the cluster of `npm run with-kubernetes`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type TestAPI } from 'vitest';
import type { Found } from '../../support/requirements.ts';
import { test as base, type Fixtures } from '../../support/test.ts';
import { ControlPlane } from './control-plane.ts';
import { Helm } from './helm.ts';
import { Kubectl } from './kubectl.ts';
import { KubernetesCluster } from './kubernetes-cluster.ts';
import { namespace } from './objects.ts';
import type { Image } from './overlays.ts';
import { findControlPlane, findHelm } from './programs.ts';
import { serviceMonitorDefinition } from './service-monitor.ts';

interface PlaneFixtures {
  sharedPlane: Found<ControlPlane>;
  plane: ControlPlane;
  helm: Helm;
}

interface ClusterFixtures {
  sharedKubectl: Found<Kubectl>;
  /** A container that fails also fails the case. */
  cluster: KubernetesCluster;
  helm: Helm;
}

const name = process.env['OTTLA_E2E_POD_IMAGE'] ?? '';

/** The same image with two tags, for a rolling update. */
export const images: readonly [Image, Image] = [
  { name, tag: '1' },
  { name, tag: '2' },
];

export const testWithPlane: TestAPI<Fixtures & PlaneFixtures> = base.extend<PlaneFixtures>({
  sharedPlane: [({}, use) => withPlane(use), { scope: 'file' }],
  plane: ({ need, sharedPlane }, use) => use(need(sharedPlane)),
  helm: async ({ need, plane, folder }, use) =>
    use(new Helm(`${need(await findHelm())}helm`, folder, plane.kubeconfig)),
});

export const testWithPods: TestAPI<Fixtures & ClusterFixtures> = base.extend<ClusterFixtures>({
  sharedKubectl: [({}, use) => withNamespace(use), { scope: 'file' }],
  cluster: async ({ need, sharedKubectl, folder, task }, use) => {
    const cluster = await KubernetesCluster.opened(need(sharedKubectl), folder);
    await use(cluster);
    cluster.pods.close();
    if (task.result?.state === 'fail')
      console.log(cluster.pods.lastOutput(), await cluster.kubectl('events', '--types=Warning'));
    expect(cluster.pods.problems, 'the failures of pods').toEqual([]);
  },
  helm: async ({ need, cluster, folder }, use) =>
    use(new Helm(`${need(await findHelm())}helm`, folder, cluster.plane.kubeconfig)),
});

async function withPlane(use: (plane: Found<ControlPlane>) => Promise<void>): Promise<void> {
  const programs = await findControlPlane();
  if ('missing' in programs) return use(programs);
  const folder = mkdtempSync(join(tmpdir(), 'ottla-kubernetes-'));
  try {
    const plane = await ControlPlane.started(programs.found, folder);
    try {
      await prepare(plane);
      await use({ found: plane });
    } finally {
      await plane.close();
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** If the namespace exists, `prepare` fails. So the cases never delete an installation of the user. */
async function withNamespace(use: (kubectl: Found<Kubectl>) => Promise<void>): Promise<void> {
  const kubeconfig = process.env['OTTLA_E2E_KUBECONFIG'];
  if (kubeconfig === undefined || name === '')
    return use({ missing: 'there is no cluster; put `npm run with-kubernetes --` before the command' });
  const programs = await findControlPlane();
  if ('missing' in programs) return use(programs);
  const kubectl = new Kubectl(programs.found, kubeconfig);
  await prepare(kubectl);
  await use({ found: kubectl });
  await kubectl.mustKubectl('delete', `namespace/${namespace}`, `crd/${serviceMonitorDefinition.metadata.name}`);
}

/** The namespace rejects pods that break the strictest rules of Kubernetes. */
async function prepare(kubectl: Kubectl): Promise<void> {
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  await kubectl.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } });
  await kubectl.create(serviceMonitorDefinition);
}
