/** The pods of a set are on different machines. */
import { expect } from 'vitest';
import type { KubernetesCluster } from './kubernetes-cluster.ts';

export function checkPlacement({ kubelet, machines }: KubernetesCluster): void {
  for (const component of ['broker', 'metadata']) {
    const pods = kubelet.running({ 'app.kubernetes.io/component': component });
    const used = new Set(pods.map(({ machine }) => machine.name));
    if (pods.length > 0) expect.soft([...used], `the machines of the ${component} pods`).toHaveLength(machines.length);
  }
}
