/** The overlay `small` with running pods: an eviction, an address that changes, and a rolling update. */
import { expect } from 'vitest';
import { until } from '../../support/wait.ts';
import { ApiError } from './api.ts';
import type { LocalPod } from './kubelet.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';
import { checkPlacement } from './placement.ts';
import { namespace, namespacePath } from './pod-files.ts';

const budgetMsMax = 30_000;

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
  const { api } = cluster.plane;
  const [first, second] = cluster.kubelet.running() as readonly [LocalPod, LocalPod];
  await until(
    'the budget allows a disruption',
    async () => {
      const path = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets/ottla`;
      return (
        (await api.get<{ readonly status: { readonly disruptionsAllowed: number } }>(path)).status
          .disruptionsAllowed === 1
      );
    },
    budgetMsMax,
  );
  await evict(cluster, first);
  const isRefused = await evict(cluster, second).then(
    () => false,
    (error: unknown) => error instanceof ApiError && error.status === 429,
  );
  expect.soft(isRefused, 'two pods were evicted at once').toBe(true);
  expectNewAddress(first, await cluster.replaced(first));
}

function evict({ plane }: KubernetesCluster, { pod }: LocalPod): Promise<unknown> {
  const { name } = pod.metadata;
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
  return plane.api.post(`${namespacePath}/pods/${name}/eviction`, eviction);
}

/** The pods are replaced one after another, each when all others are ready. */
async function checkUpdate(cluster: KubernetesCluster, image: Image): Promise<void> {
  const before = cluster.kubelet.running();
  const { stops } = cluster.kubelet;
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
function expectNewAddress(before: LocalPod, after: LocalPod): void {
  expect
    .soft(after.container!.address, `the address of ${after.pod.metadata.name}`)
    .not.toBe(before.container?.address);
}
