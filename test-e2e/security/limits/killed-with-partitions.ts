/**
 * FAULT-71: a node that is killed after writes to more partitions than it may open files starts again with the same
 * limit, and every acknowledged record is there.
 */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import type { RunningNode } from '../../support/node-process.ts';
import { RawClient } from '../../support/raw-client.ts';
import { batchOf } from '../hostile/batches.ts';

const topic = 'wide';
const partitionCount = 1_500;
const recordBytes = 200;

interface Produced {
  readonly responses: readonly {
    readonly partitionResponses: readonly { readonly errorCode: number; readonly errorMessage: string | null }[];
  }[];
}

interface Ends {
  readonly topics: readonly {
    readonly partitions: readonly { readonly errorCode: number; readonly offset: number }[];
  }[];
}

export async function killedWithPartitions(node: SingleNode): Promise<void> {
  await writeToAll(node.process);
  await node.kill();
  await node.start();
  const whole = await endsOf(node.process);
  console.log(
    `killed after writes to ${partitionCount} partitions: ready again after ${node.process.readyMs.toFixed(0)} ms`,
  );
  expect.soft(whole, 'the complete partitions after kill -9').toBe(partitionCount);
  await writeToAll(node.process);
  expect(await node.stop(), 'the exit code').toBe(0);
}

/** Writes one record to each partition, with one request. */
async function writeToAll({ ports }: RunningNode): Promise<void> {
  const client = await RawClient.open(ports.kafka);
  const wanted = { name: topic, numPartitions: partitionCount, replicationFactor: 1, assignments: [], configs: [] };
  // The second time, the topic exists.
  await client.send(ApiKey.CreateTopics, 5, { topics: [wanted], timeoutMs: 30_000, validateOnly: false });
  const records = batchOf(recordBytes);
  const partitionData = Array.from({ length: partitionCount }, (_, index) => ({ index, records }));
  const request = { acks: -1, timeoutMs: 30_000, transactionalId: null, topicData: [{ name: topic, partitionData }] };
  const response = await client.send<Produced>(ApiKey.Produce, 9, request);
  const refused = response.responses
    .flatMap((one) => one.partitionResponses)
    .filter(({ errorCode }) => errorCode !== 0);
  expect.soft(refused.length, `the partitions that refused a record, first: ${refused[0]?.errorMessage}`).toBe(0);
  client.socket.destroy();
}

/** The number of partitions that have their record. */
async function endsOf({ ports }: RunningNode): Promise<number> {
  const client = await RawClient.open(ports.kafka);
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({ partitionIndex, timestamp: -1 }));
  const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: topic, partitions }] };
  const response = await client.send<Ends>(ApiKey.ListOffsets, 5, request);
  client.socket.destroy();
  return response.topics[0]?.partitions.filter(({ errorCode, offset }) => errorCode === 0 && offset === 1).length ?? 0;
}
