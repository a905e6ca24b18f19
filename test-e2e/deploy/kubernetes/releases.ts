/** The chart with running pods under load, by the steps of docs/operations/helm.md. */
import { expect } from 'vitest';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { expectOutput } from '../secured-deployment.ts';
import { chart, type Helm, preset } from './helm.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import { underLoad } from './outside-load.ts';
import { cpuRequest, type Image } from './overlays.ts';
import { checkRacks } from './production.ts';
import { runSecure } from './secure.ts';

/** With the defaults, the cases would wait for minutes until leaders have moved. */
const shortIntervals = '--set=settings.balancer.interval.ms=2s,settings.leader.imbalance.check.interval.seconds=5';

/** The installation of the guide, in which the two brokers of a pod share its certificate. */
export function runHelmSecure(cluster: KubernetesCluster, helm: Helm, image: Image, folder: string): Promise<void> {
  const values = helm.valuesFile({
    security: { secret: 'ottla-security' },
    settings: { 'log.retention.ms': '3d' },
    broker: { perPod: 2 },
  });
  return runSecure(cluster, folder, (check) =>
    withRelease(cluster, helm, { values: [imageFlag(image), values] }, async () => {
      await check();
      const applied = await cluster.pods.exec('ottla-0', 'sh', '-c', 'echo "topics: { bills: {} }" | ottla apply -');
      expectOutput('ottla apply', applied, 0, /^1 change made$/m);
      // The exit code would depend on the speed of the disk. On a busy machine, one of 30 handshakes can miss the probe's two seconds.
      const doctor = async (): Promise<string> =>
        (await cluster.pods.exec('ottla-0', 'ottla', 'doctor', '--all')).stdout;
      await expect.poll(doctor).toContain('30 of 30 connections work');
    }),
  );
}

/** A new image, the same values again, a fourth broker, and its removal. None of them changes what `ottla apply` has made. */
export function runHelmScaling(
  cluster: KubernetesCluster,
  helm: Helm,
  [image, nextImage]: readonly [Image, Image],
): Promise<void> {
  return withRelease(
    cluster,
    helm,
    { values: [imageFlag(image), preset('production'), '--set=settings.http.api=on'] },
    (upgrade) =>
      underLoad(cluster, async (servedBy) => {
        await checkRacks(cluster);
        await checkApply(cluster, /^9 changes made$/m);
        await servedBy([20, 21, 22]);

        const before = cluster.pods.running();
        await upgrade(imageFlag(nextImage));
        for (const pod of before) await cluster.replaced(pod);

        cluster.pods.stops.splice(0);
        await upgrade(imageFlag(nextImage));
        await upgrade('--set=broker.replicas=4');
        await servedBy([20, 21, 22, 23]);

        await cluster.ottla('cluster', 'remove', '23', '--host', '--execute');
        await upgrade('--set=broker.replicas=3,broker.removedNodes={23}');
        await cluster.until('ottla-3 has ended', () => cluster.pods.all().length === before.length);
        await servedBy([20, 21, 22]);
        await checkApply(cluster, /^nothing to change$/m);
        const stopped = cluster.pods.stops.map(({ name }) => name);
        expect.soft(stopped, 'the pods that the repeated upgrade and scaling have stopped').toEqual(['ottla-3']);
      }),
  );
}

/** Clients outside reach both brokers of each pod, and the further brokers are drained. */
export function runHelmBrokers(cluster: KubernetesCluster, helm: Helm, image: Image): Promise<void> {
  return withRelease(cluster, helm, { values: [imageFlag(image), '--set=broker.perPod=2'] }, (upgrade) =>
    underLoad(cluster, async (servedBy) => {
      await servedBy([10, 11, 12, 100_010, 100_011, 100_012]);

      await upgrade('--set=broker.perPod=1,broker.portsFor=2');
      for (const { name } of cluster.pods.running())
        await cluster.until(`${name} has removed its further broker`, () =>
          cluster.pods.output(name).includes('supervisor.broker_removed'),
        );
      // The pods start without the setting only if their volumes have no further broker.
      await upgrade('--set=broker.portsFor=1');
      await servedBy([10, 11, 12]);
    }),
  );
}

/** Applies the file of docs/guides/apply.md. */
function checkApply(cluster: KubernetesCluster, output: RegExp): Promise<void> {
  const apply = ['apply', 'examples/apply/cluster.yaml', '--bootstrap-server', cluster.bootstrap.grpc];
  return cluster.withHttpPort(async (address) => {
    const registry = `--registry-url=http://${address}:9095`;
    expectOutput('ottla apply', await runToEnd([process.execPath, program, ...apply, registry]), 0, output);
  });
}

export const imageFlag = ({ name, tag }: Image): string => `--set=image.repository=${name},image.tag=${tag}`;

/** Installs the chart, lets `use` work with the running pods, and removes them with their volumes. */
export async function withRelease(
  cluster: KubernetesCluster,
  helm: Helm,
  { chart: installed = chart, values }: { readonly chart?: string; readonly values: readonly string[] },
  use: (upgrade: (flag: string) => Promise<void>) => Promise<void>,
): Promise<void> {
  const rollOut = async (command: string, ...flags: readonly string[]): Promise<void> => {
    await helm.must(command, 'ottla', ...flags);
    await cluster.rolledOut();
  };
  try {
    await rollOut(
      'install',
      installed,
      '--wait',
      '--timeout=10m',
      `--set=broker.resources.requests.cpu=${cpuRequest}`,
      '--set=clusterId=helm,external.enabled=true',
      shortIntervals,
      ...values,
    );
    await use((flag) => rollOut('upgrade', chart, '--reuse-values', flag));
  } finally {
    // Also after a failure, so that the next case can run.
    await helm.run('uninstall', 'ottla');
    await cluster.removePodsAndVolumes();
  }
}
