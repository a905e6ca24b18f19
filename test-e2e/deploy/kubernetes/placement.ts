/** The pods of a set are on different machines. */
import { expect } from 'vitest';
import type { KubernetesCluster } from './kubernetes-cluster.ts';

export function checkPlacement({ pods: all, machines }: KubernetesCluster): void {
  for (const component of ['broker', 'metadata']) {
    const pods = all.running({ 'app.kubernetes.io/component': component });
    const used = new Set(pods.map(({ machine }) => machine));
    if (pods.length > 0) expect.soft([...used], `the machines of the ${component} pods`).toHaveLength(machines.length);
  }
}
