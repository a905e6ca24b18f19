/** The SDK and a Kafka client write all the time, from outside of Kubernetes. Every acknowledged record must exist once. */

import { Admin } from '@ottla/admin';
import { expect } from 'vitest';
import { TimedLedger } from '../../support/load/timed-ledger.ts';
import { nodePrograms, startWriter } from '../../support/load/writers.ts';
import { readPartition } from '../../support/topics.ts';
import { until } from '../../support/wait.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';

const topic = { name: 'load', partitions: 12, rate: 200 };
const withinMs = 300_000;

/** Resolves when exactly these brokers lead the partitions, and both writers were served afterwards. */
type ServedBy = (brokerIds: readonly number[]) => Promise<void>;

/** Makes the changes under load. */
export async function underLoad(
  cluster: KubernetesCluster,
  change: (servedBy: ServedBy) => Promise<void>,
): Promise<void> {
  const { bootstrap } = cluster;
  const { name, partitions } = topic;
  const admin = new Admin({ bootstrapServers: bootstrap.grpc });
  await cluster.reachable();
  await admin.createTopics([{ name, partitions }]);
  const ledger = new TimedLedger();
  const writers = nodePrograms.map((program) => startWriter(program, bootstrap[program.listener], topic, ledger));
  const served = async (): Promise<void> => {
    const nowMs = performance.now();
    await until(
      'all writers are served',
      () => writers.every((writer) => ledger.isServedAfter(writer.name, nowMs)),
      withinMs,
    );
  };
  const servedBy: ServedBy = async (brokerIds) => {
    await cluster.until(`the leaders are ${brokerIds.join()}`, async () => {
      const [described] = await admin.describeTopics([name], { sizes: false }).catch(() => []);
      const leaders = new Set(described?.partitions.map(({ leaderId }) => leaderId));
      return leaders.size === brokerIds.length && brokerIds.every((id) => leaders.has(id));
    });
    // KafkaJS writes to one partition after the other, so it has then reached each leader.
    for (let turn = 0; turn <= partitions; turn += 1) await served();
    console.log(`  the writers are served by ${brokerIds.join(', ')}`);
  };

  try {
    await change(servedBy);
  } finally {
    for (const writer of writers)
      expect.soft(await writer.finish(), `the exit code of ${writer.name}: ${writer.errors().slice(-500)}`).toBe(0);
    await admin.close();
  }
  for (let partition = 0; partition < partitions; partition += 1)
    await readPartition(bootstrap.kafka, { topic: name, partition }, ({ value }) =>
      ledger.read(partition, value?.toString('latin1') ?? ''),
    );
  expect.soft(ledger.givenUpBy('ottla-sdk'), 'the records for which the SDK returned errors').toBe(0);
  const result = ledger.evaluate();
  console.log(`  ${result.acknowledged} acknowledged, ${result.read} read`);
  expect.soft(result.problems).toEqual([]);
}
