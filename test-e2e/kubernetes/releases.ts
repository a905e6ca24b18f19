/** The chart with running pods under load, by the steps of docs/operations/helm.md. */
import { sleep, waitUntil } from '../lib/processes.ts';
import { chart, type Helm, preset } from './helm.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import { underLoad } from './outside-load.ts';
import type { Image } from './overlays.ts';
import { namespace } from './pod-files.ts';
import { rackProblems } from './production.ts';

const stopMsMax = 300_000;
/** With the defaults, the cases would wait for minutes until leaders have moved. */
const shortIntervals = '--set=settings.balancer.interval.ms=2s,settings.leader.imbalance.check.interval.seconds=5';

/** A new image, a fourth broker, and its removal. Returns the problems. */
export function runHelmScaling(
  cluster: KubernetesCluster,
  helm: Helm,
  [image, nextImage]: readonly [Image, Image],
): Promise<readonly string[]> {
  return withRelease(cluster, helm, [imageFlag(image), preset('production')], (upgrade) =>
    underLoad(cluster, async (servedBy) => {
      const problems = await rackProblems(cluster);
      await servedBy([20, 21, 22]);

      const before = cluster.kubelet.running();
      await upgrade(imageFlag(nextImage));
      for (const pod of before) await cluster.replaced(pod);

      cluster.kubelet.stops.splice(0);
      await upgrade('--set=broker.replicas=4');
      await servedBy([20, 21, 22, 23]);

      await cluster.ottla('cluster', 'remove', '23', '--host', '--execute');
      await upgrade('--set=broker.replicas=3,broker.removedNodes={23}');
      await waitUntil('ottla-3 has ended', stopMsMax, () => cluster.kubelet.running().length === before.length);
      await servedBy([20, 21, 22]);
      const stopped = cluster.kubelet.stops.map(({ name }) => name).join();
      return stopped === 'ottla-3' ? problems : [...problems, `scaling has stopped ${stopped}`];
    }),
  );
}

/** Clients outside reach both brokers of each pod, and the further brokers are drained. Returns the problems. */
export function runHelmBrokers(cluster: KubernetesCluster, helm: Helm, image: Image): Promise<readonly string[]> {
  return withRelease(cluster, helm, [imageFlag(image), '--set=broker.perPod=2'], (upgrade) =>
    underLoad(cluster, async (servedBy) => {
      await servedBy([10, 11, 12, 100_010, 100_011, 100_012]);

      await upgrade('--set=broker.perPod=1,broker.portsFor=2');
      for (const { pod, container } of cluster.kubelet.running())
        await waitUntil(`${pod.metadata.name} has removed its further broker`, stopMsMax, async () => {
          await sleep(1000);
          return (await container!.output()).includes('supervisor.broker_removed');
        });
      await servedBy([10, 11, 12]);
      return [];
    }),
  );
}

const imageFlag = ({ name, tag }: Image): string => `--set=image.repository=${name},image.tag=${tag}`;

/** Installs the chart, lets `use` work with the running pods, and removes them with their volumes. */
async function withRelease(
  cluster: KubernetesCluster,
  helm: Helm,
  values: readonly string[],
  use: (upgrade: (flag: string) => Promise<void>) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const rollOut = async (command: string, ...flags: readonly string[]): Promise<void> => {
    await helm.must(command, 'ottla', chart, ...flags);
    await cluster.openPorts();
    await cluster.rolledOut();
  };
  try {
    await rollOut('install', '--set=clusterId=helm,external.enabled=true', shortIntervals, ...values);
    return await use((flag) => rollOut('upgrade', '--reuse-values', flag));
  } catch (error) {
    throw new Error(`${String(error)}; ${cluster.kubelet.problems.splice(0).join('; ')}`, { cause: error });
  } finally {
    cluster.closePorts();
    // Also after a failure, so that the next case can run.
    await helm.run('uninstall', 'ottla');
    await cluster.plane.kubectl('--namespace', namespace, 'delete', 'pods,persistentvolumeclaims', '--all');
  }
}
