/** The overlay `production` with running pods: racks, and a broker that is added and removed as the guide says. */

import type { BalancerStatus } from '@ottla/admin';
import { expect } from 'vitest';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';
import { checkPlacement } from './placement.ts';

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
    await cluster.kubectl('delete', 'persistentvolumeclaim', 'data-ottla-3');
    // The next broker gets the node id of the removed one.
    await scale(cluster, 4);
    await clients.check();
  });
}

/** No command moves replicas to a new broker. */
async function untilShared(cluster: KubernetesCluster, nodeId: number): Promise<void> {
  await cluster.until(`broker ${nodeId} has its share`, async () => {
    const { state, brokers } = JSON.parse(await cluster.ottla('cluster', 'balancer', '--json')) as BalancerStatus;
    return state === 'idle' && brokers.some(({ id, replicas }) => id === nodeId && replicas > 0);
  });
}

async function scale(cluster: KubernetesCluster, replicas: number): Promise<void> {
  await cluster.kubectl('scale', 'statefulset/ottla', `--replicas=${replicas}`);
  await cluster.rolledOut();
}

/** The rack of each broker is the zone of its machine. */
export async function checkRacks(cluster: KubernetesCluster): Promise<void> {
  const status = await cluster.ottla('cluster', 'status');
  for (const { name, machine } of cluster.pods.running({ 'app.kubernetes.io/component': 'broker' })) {
    const zone = cluster.machines.find((one) => one.name === machine)?.zone;
    expect.soft(status).toMatch(new RegExp(`^${name.replace('ottla-', '2')} .* ${zone} `, 'm'));
  }
}
