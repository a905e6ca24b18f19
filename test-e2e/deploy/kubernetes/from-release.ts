/** From the chart and the program of the last release to the present ones, back, and forward again. Clients of both versions work meanwhile. */

import { join } from 'node:path';
import { ottlaVersion } from '@ottla/base';
import type * as consumerSdk from '@ottla/consumer';
import type * as producerSdk from '@ottla/producer';
import { expect } from 'vitest';
import { sleep, until } from '../../support/wait.ts';
import { chart, type Helm } from './helm.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import { underLoad } from './outside-load.ts';
import type { Image } from './overlays.ts';
import { imageFlag, withRelease } from './releases.ts';

const topic = 'released';
const partitions = 3;
const sendIntervalMs = 50;
const readMsMax = 300_000;

/** `program` is the file that Node runs as `ottla` of that release. */
export async function runHelmUpgrade(
  cluster: KubernetesCluster,
  helm: Helm,
  image: Image,
  program: string,
): Promise<void> {
  const released = { name: image.name, tag: 'released' };
  const sdkFolder = join(program, '../../../../../dist');
  const upgrade = ['upgrade', 'ottla', chart, '--reuse-values', imageFlag(image)];
  const secret = 'a-secret-of-the-test-with-more-than-32-characters';
  const values = [
    imageFlag(released),
    `--set=settings.http.token.secrets=${secret}`,
    '--set=settingsSecret=own,settings.num.partitions=2,settings.log.retention.ms=30d',
  ];
  await cluster.kubectl('create', 'secret', 'generic', 'own', '--from-literal=OTTLA_NUM_PARTITIONS=5');
  const change = (): Promise<void> =>
    underLoad(cluster, (servedBy) =>
      withReleasedClients(cluster, sdkFolder, async () => {
        await servedBy([10, 11, 12]);
        for (const command of [upgrade, ['rollback', 'ottla'], upgrade]) {
          const before = cluster.pods.running();
          await helm.must(...command);
          for (const pod of before) await cluster.replaced(pod);
          await servedBy([10, 11, 12]);
          const { stdout } = await cluster.pods.exec(
            'ottla-0',
            'sh',
            '-c',
            'ottla --version; echo $OTTLA_HTTP_TOKEN_SECRETS',
          );
          if (stdout.includes(ottlaVersion) !== (command === upgrade) || !stdout.includes(secret))
            throw new Error(`after helm ${command.join(' ')}, the version and the secret are ${stdout}`);
          const own = await cluster.pods.exec('ottla-0', 'printenv', 'OTTLA_NUM_PARTITIONS', 'OTTLA_LOG_RETENTION_MS');
          expect(own.stdout, 'the settings that the user has put into a Secret and the values').toBe('5\n30d\n');
        }
        await cluster.ottla('cluster', 'upgrade', '--execute');
        await servedBy([10, 11, 12]);
      }),
    );
  await withRelease(cluster, helm, { chart: await helm.releasedChart(), values }, change);
}

/** A producer and a group of the released SDK. A group may get a record again, but each number must have exactly one offset. */
async function withReleasedClients(
  cluster: KubernetesCluster,
  folder: string,
  change: () => Promise<void>,
): Promise<void> {
  const { Producer } = (await import(`${folder}/producer.js`)) as typeof producerSdk;
  const { Consumer, serdes } = (await import(`${folder}/consumer.js`)) as typeof consumerSdk;
  await cluster.ottla('topic', 'create', topic, `--partitions=${partitions}`);
  const bootstrapServers = cluster.bootstrap.grpc;
  const producer = new Producer({ bootstrapServers });
  const consumer = new Consumer({
    bootstrapServers,
    groupId: topic,
    autoOffsetReset: 'earliest',
    valueDeserializer: serdes.string,
  });
  const problems: string[] = [];
  const offsets = new Map<string | null, number>();
  const stop = new AbortController();
  let sent = 0;
  const write = async (): Promise<void> => {
    for (; !stop.signal.aborted; sent += 1) {
      await producer.send({ topic, partition: sent % partitions, value: String(sent) });
      await sleep(sendIntervalMs);
    }
  };
  const read = async (): Promise<void> => {
    consumer.subscribe([topic]);
    for await (const { value, offset } of consumer) {
      if ((offsets.get(value) ?? offset) !== offset) problems.push(`the record ${value} is stored twice`);
      offsets.set(value, offset);
    }
  };
  const fail = (error: unknown): void => void problems.push(`the released SDK has failed: ${String(error)}`);
  const writing = write().catch(fail);
  const reading = read().catch(fail);
  try {
    await change().finally(() => stop.abort());
    await writing;
    await until(
      `the released SDK has read ${sent} records`,
      () => offsets.size === sent || problems.length > 0,
      readMsMax,
    );
    console.log(`  the released SDK has written ${sent} records, and read ${offsets.size}`);
  } finally {
    await Promise.all([producer.close(), consumer.close(), reading]);
  }
  expect.soft(problems).toEqual([]);
}
