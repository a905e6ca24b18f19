/** A real control plane for the cases of a file. Its pods are containers of the image, or plain processes without a Docker engine. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, type TestAPI } from 'vitest';
import { findImage } from '../../support/programs/images.ts';
import type { Found } from '../../support/requirements.ts';
import { isStrict } from '../../support/settings.ts';
import { test as base, type Fixtures } from '../../support/test.ts';
import { docker } from './containers.ts';
import { ControlPlane } from './control-plane.ts';
import { Helm } from './helm.ts';
import { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';
import { namespace } from './pod-files.ts';
import { findControlPlane, findHelm } from './programs.ts';
import { serviceMonitorDefinition } from './service-monitor.ts';

interface Plane {
  readonly plane: ControlPlane;
  /** It has the kubeconfig. */
  readonly folder: string;
}

interface KubernetesFixtures {
  sharedPlane: Found<Plane>;
  /** The machines start with the first case that uses them, so that no pods run in the cases before it. */
  sharedCluster: Found<KubernetesCluster>;
  plane: ControlPlane;
  helm: Helm;
  /** A pod that fails also fails the case. */
  cluster: KubernetesCluster;
}

/** With `OTTLA_E2E_NODES=processes`, the suite looks for no Docker engine. */
export const onProcesses: boolean = process.env['OTTLA_E2E_NODES'] === 'processes';

/** The same image with two tags, for a rolling update. */
export const images: readonly [Image, Image] = [
  { name: 'ottla-e2e-pod', tag: '1' },
  { name: 'ottla-e2e-pod', tag: '2' },
];

export const test: TestAPI<Fixtures & KubernetesFixtures> = base.extend<KubernetesFixtures>({
  sharedPlane: [({}, use) => withPlane(use), { scope: 'file' }],
  sharedCluster: [
    ({ sharedPlane }, use) => ('missing' in sharedPlane ? use(sharedPlane) : withCluster(sharedPlane.found, use)),
    { scope: 'file' },
  ],
  plane: ({ need, sharedPlane }, use) => use(need(sharedPlane).plane),
  helm: async ({ need, sharedPlane }, use) => use(new Helm(`${need(await findHelm())}helm`, need(sharedPlane).folder)),
  cluster: async ({ need, sharedCluster }, use) => {
    const cluster = need(sharedCluster);
    await use(cluster);
    expect(cluster.kubelet.problems.splice(0), 'the failures of pods').toEqual([]);
  },
});

async function withPlane(use: (plane: Found<Plane>) => Promise<void>): Promise<void> {
  const programs = await findControlPlane();
  if ('missing' in programs) return use(programs);
  const folder = mkdtempSync(join(tmpdir(), 'ottla-kubernetes-'));
  try {
    const plane = await ControlPlane.started(programs.found, folder);
    try {
      await prepare(plane);
      await use({ found: { plane, folder } });
    } finally {
      await plane.close();
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The namespace refuses pods that break the strictest rules of Kubernetes. */
async function prepare({ api }: ControlPlane): Promise<void> {
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  await api.post('/api/v1/namespaces', { metadata: { name: namespace, labels } });
  await api.post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', serviceMonitorDefinition);
}

async function withCluster(
  { plane, folder }: Plane,
  use: (cluster: Found<KubernetesCluster>) => Promise<void>,
): Promise<void> {
  const image = onProcesses ? { missing: 'OTTLA_E2E_NODES says so' } : await findImage();
  const hasImage = 'found' in image;
  if (!hasImage && isStrict && !onProcesses) throw new Error(image.missing);
  if (hasImage) for (const { name, tag } of images) await docker('tag', image.found, `${name}:${tag}`);
  const cluster = await KubernetesCluster.started(plane, folder, hasImage);
  console.log(`  the pods run as ${cluster.runtime.title}${hasImage ? '' : `, because ${image.missing}`}`);
  try {
    await use({ found: cluster });
  } finally {
    await cluster.close();
    if (hasImage) await docker('rmi', ...images.map(({ name, tag }) => `${name}:${tag}`));
  }
}
