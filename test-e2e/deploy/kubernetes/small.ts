/** The overlay `small` with running pods: an eviction, an address that changes, and a rolling update. */
import { expect } from 'vitest';
import { type Finished, runToEnd } from '../../support/processes.ts';
import { expectExit } from '../../support/test.ts';
import { expectOutput } from '../secured-deployment.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import { namespace, namespacePath } from './objects.ts';
import type { Image } from './overlays.ts';
import { checkPlacement } from './placement.ts';
import type { PodState } from './pods.ts';

export function runSmall(cluster: KubernetesCluster, [image, nextImage]: readonly [Image, Image]): Promise<void> {
  return cluster.with('small', image, async (clients) => {
    checkPlacement(cluster);
    await clients.check();
    await checkEviction(cluster);
    await clients.check();
    await checkUpdate(cluster, nextImage);
    await clients.check();
  });
}

/** As `kubectl drain` does it: one pod may go, and a second one only when the first is back. */
async function checkEviction(cluster: KubernetesCluster): Promise<void> {
  const [first, second] = cluster.pods.running() as readonly [PodState, PodState];
  await cluster.until(
    'the budget allows a disruption',
    async () => (await cluster.kubectl('get', 'pdb/ottla', '--output=jsonpath={.status.disruptionsAllowed}')) === '1',
  );
  expectExit(await evict(cluster, first));
  expectOutput('the second eviction', await evict(cluster, second), 1, /disruption budget/);
  expectNewAddress(first, await cluster.replaced(first));
}

function evict({ plane }: KubernetesCluster, { name }: PodState): Promise<Finished> {
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } });
  return runToEnd([...plane.command, 'create', '--raw', `${namespacePath}/pods/${name}/eviction`, '-f', '-'], {
    input,
  });
}

/** The pods are replaced one after another, each when all others are ready. */
async function checkUpdate(cluster: KubernetesCluster, image: Image): Promise<void> {
  const before = cluster.pods.running();
  const { stops } = cluster.pods;
  stops.splice(0);
  const startedMs = performance.now();
  await cluster.update('small', image);
  console.log(`  small: all pods updated after ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
  const early = stops.filter(({ waitingFor }) => waitingFor.length > 0);
  expect.soft(early, 'the pods that were stopped before the others were ready').toEqual([]);
  expect.soft(stops, 'the updated pods').toHaveLength(before.length);
  for (const pod of before) expectNewAddress(pod, await cluster.replaced(pod));
}

/** The other pods must find a pod at its new address. That is shown only if the address is new. */
function expectNewAddress(before: PodState, after: PodState): void {
  expect.soft(after.address, `the address of ${after.name}`).not.toBe(before.address);
}
