/** Restarts at bad moments, which must not make the cluster unavailable. */
import { randomBytes } from 'node:crypto';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { expectOutput } from '../secured-deployment.ts';
import { Clients } from './clients.ts';
import { chart, type Helm } from './helm.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import type { Image } from './overlays.ts';
import { imageFlag, withRelease } from './releases.ts';

/** At the throttled rate, the move would take hours. */
const movedBytes = 32 * 2 ** 20;
const recordBytes = 2 ** 16;
const throttledBytesPerSecond = 1_024;

export function runBadSetting(cluster: KubernetesCluster, helm: Helm, image: Image): Promise<void> {
  const { pods } = cluster;
  const settings = { 'http.api': 'on', 'log.retention.ms': 2 ** 63 };
  return withRelease(cluster, helm, { values: [imageFlag(image), helm.valuesFile({ settings })] }, async (upgrade) => {
    await cluster.reachable();
    const clients = new Clients(pods, cluster.bootstrap);
    await clients.check();
    await checkHostNames(cluster);

    pods.expectNextToFail('ottla-2');
    const retention = '--set=settings.log\\.retention\\.ms';
    await helm.must('upgrade', 'ottla', chart, '--reuse-values', `${retention}=3 dayz`);
    await cluster.until('ottla-2 rejects the setting', () => pods.output('ottla-2').includes('3 dayz'));
    // After a second attempt, the settings of the old pods are two upgrades old.
    pods.expectNextToFail('ottla-2');
    await helm.must('upgrade', 'ottla', chart, '--reuse-values', `${retention}=3 daze`);
    await cluster.until('ottla-2 rejects it again', () => pods.output('ottla-2').includes('3 daze'));
    await cluster.crash('ottla-0');
    await clients.check();

    await upgrade(`${retention}=3d`);
    await clients.check();

    pods.expectNextToFail('ottla-2');
    await helm.must('upgrade', 'ottla', chart, '--reuse-values', `${retention}=4 dayz`);
    await cluster.until('ottla-2 rejects the next one', () => pods.output('ottla-2').includes('4 dayz'));
    const kept = await cluster.kubectl('get', 'configmaps', '--output=name');
    expect(kept.match(/ottla-settings-/g), 'the ConfigMaps that pods use').toHaveLength(2);
    await helm.must('rollback', 'ottla');
    await cluster.rolledOut();
    await clients.check();
  });
}

/** The image has no curl. */
async function checkHostNames({ pods }: KubernetesCluster): Promise<void> {
  const script = 'fetch(process.argv[1]).then(async (response) => console.log(response.status, await response.text()))';
  const get = (host: string) => pods.exec('ottla-0', 'node', '-e', script, `http://${host}:9095/subjects`);
  expectOutput('a name that could be public', await get('ottla.ottla'), 0, /^403 .*use \W+ottla\.ottla\.svc/);
  for (const host of ['ottla.ottla.svc', 'ottla.ottla.svc.cluster.local', 'ottla'])
    expectOutput(host, await get(host), 0, /^200 \[]/);
}

export function runRestartDuringMove(cluster: KubernetesCluster, helm: Helm, image: Image): Promise<void> {
  return withRelease(cluster, helm, { values: [imageFlag(image)] }, async () => {
    await cluster.reachable();
    const client = { bootstrapServers: cluster.bootstrap.grpc };
    await using admin = new Admin(client);
    await using producer = new Producer(client);
    const topic = 'moved';
    await admin.createTopics([{ name: topic, partitions: 1, replicationFactor: 1 }]);
    for (let bytes = 0; bytes < movedBytes; bytes += recordBytes)
      await producer.send({ topic, value: randomBytes(recordBytes) });
    for (const side of ['leader', 'follower']) {
      await cluster.ottla('config', 'set', 'topic', topic, `${side}.replication.throttled.replicas=*`);
      for (const id of ['10', '11', '12'])
        await cluster.ottla(
          'config',
          'set',
          'broker',
          id,
          `${side}.replication.throttled.rate=${throttledBytesPerSecond}`,
        );
    }
    await admin.reassignPartitions([{ topic, partition: 0, replicaIds: [10, 11, 12] }]);

    const before = cluster.pods.running();
    await cluster.kubectl('delete', 'pods', '--all', '--wait=false');
    for (const pod of before) await cluster.replaced(pod);

    await new Clients(cluster.pods, cluster.bootstrap).check();
    expect(await admin.listReassignments(), 'the move has ended too early').toMatchObject([{ topic }]);
  });
}
