/** The overlay `production` with running pods: racks, and a broker that is added and removed as the guide says. */

import type { BalancerStatus } from '@ottla/admin';
import { expect } from 'vitest';
import { sleep, until } from '../../support/wait.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';
import { checkPlacement } from './placement.ts';
import { namespace } from './pod-files.ts';

const sharedMsMax = 300_000;

export function runProduction(cluster: KubernetesCluster, image: Image): Promise<void> {
  return cluster.with('production', image, async (clients) => {
    checkPlacement(cluster);
    await checkRacks(cluster);
    await clients.check();
    await scale(cluster, 4);
    await untilShared(cluster, 23);
    await clients.check();
    await cluster.ottla('cluster', 'remove', '23', '--execute');
    await scale(cluster, 3);
    await cluster.plane.mustKubectl('--namespace', namespace, 'delete', 'persistentvolumeclaim', 'data-ottla-3');
    // The next broker gets the node id of the removed one.
    await scale(cluster, 4);
    await clients.check();
  });
}

/** No command moves replicas to a new broker. */
async function untilShared(cluster: KubernetesCluster, nodeId: number): Promise<void> {
  await until(
    `broker ${nodeId} has its share`,
    async () => {
      await sleep(2000);
      const { state, brokers } = JSON.parse(await cluster.ottla('cluster', 'balancer', '--json')) as BalancerStatus;
      return state === 'idle' && brokers.some(({ id, replicas }) => id === nodeId && replicas > 0);
    },
    sharedMsMax,
  );
}

async function scale(cluster: KubernetesCluster, replicas: number): Promise<void> {
  await cluster.plane.mustKubectl('--namespace', namespace, 'scale', 'statefulset/ottla', `--replicas=${replicas}`);
  await cluster.rolledOut();
}

/** The rack of each broker is the zone of its machine. */
export async function checkRacks(cluster: KubernetesCluster): Promise<void> {
  const status = await cluster.ottla('cluster', 'status');
  for (const { pod, machine } of cluster.kubelet.running({ 'app.kubernetes.io/component': 'broker' }))
    expect.soft(status).toMatch(new RegExp(`^${pod.metadata.name.replace('ottla-', '2')} .* ${machine.zone} `, 'm'));
}
