/** A compared server and its topics. Both servers use Kafka's protocol, so both are handled in the same way. */

import { cpuSecondsOf } from '../../test-e2e/support/process-stat.ts';
import { createTopic, withAdmin } from '../../test-e2e/support/topics.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { sleep } from '../lib/pace.ts';
import type { WriteLoad } from '../loads/write-topic.ts';
import type { Input } from './inputs.ts';
import { type KcatServer, kcatConsume, kcatProduce } from './kcat.ts';

/** A started server, or a cluster of several nodes. */
export interface Candidate extends KcatServer {
  readonly name: 'Ottla' | 'Kafka';
  /** The port of its first node. */
  readonly port: number;
  readonly pids: readonly number[];
}

/** A server that is one process. */
export const oneNode = (name: Candidate['name'], port: number, pid: number): Candidate => ({
  name,
  port,
  bootstrap: `127.0.0.1:${port}`,
  pids: [pid],
});

/** One run of kcat with it. */
export interface KcatRun {
  readonly mbPerSecond: number;
  readonly recordsPerSecond: number;
  readonly cpuSecondsPerGb: number;
}

const deleteDelayMs = 1_000;
const settleMs = 1_500;
const createdMsMax = 60_000;

/** The topic configs with which a server syncs, or does not sync, before it acknowledges. */
export function syncConfigs({ name }: Candidate, isSynced: boolean): Readonly<Record<string, string>> {
  if (name === 'Kafka') return isSynced ? { 'flush.messages': '1' } : {};
  return isSynced ? {} : { 'flush.policy': 'os' };
}

/** A topic whose files are deleted soon after it. */
export async function makeTopic(
  { port }: Candidate,
  topic: string,
  configs: Readonly<Record<string, string>>,
  partitions = 1,
): Promise<void> {
  const all = { 'file.delete.delay.ms': String(deleteDelayMs), ...configs };
  // The wait of KafkaJS throws if it asks a Kafka broker that has not heard of the topic yet.
  await createTopic(`127.0.0.1:${port}`, topic, partitions, all, { waitForLeaders: false });
  // If Kafka refuses the first batch of a partition and accepts the second one, its Java producer repeats the first one for two minutes.
  await until(
    `all partitions of ${topic} have their logs`,
    () =>
      withAdmin(`127.0.0.1:${port}`, (admin) => admin.fetchTopicOffsets(topic)).then(
        () => true,
        () => false,
      ),
    createdMsMax,
  );
}

/** Deletes a topic and waits until its files are deleted and the disk is idle. Only Kafka delays that deletion. */
export async function dropTopic({ name, port }: Candidate, topic: string): Promise<void> {
  await withAdmin(`127.0.0.1:${port}`, (admin) => admin.deleteTopics({ topics: [topic] }));
  await sleep((name === 'Kafka' ? deleteDelayMs : 0) + settleMs);
}

/** Produces a whole input to a topic. Throws if the topic does not have all of it afterwards. */
export async function produceAll(to: Candidate, topic: string, input: Input, acks: 'all' | '1'): Promise<KcatRun> {
  const run = await timed(to, input, () => kcatProduce(to, topic, input, acks));
  const offsets = await withAdmin(`127.0.0.1:${to.port}`, (admin) => admin.fetchTopicOffsets(topic));
  const stored = Number(offsets[0]?.high ?? 0);
  if (stored !== input.records) throw new Error(`${to.name} has ${stored} of ${input.records} records in ${topic}`);
  return run;
}

/** Consumes a whole input from a topic. */
export function consumeAll(from: Candidate, topic: string, input: Input): Promise<KcatRun> {
  return timed(from, input, () => kcatConsume(from, topic, input.records));
}

async function timed({ pids }: Candidate, input: Input, work: () => Promise<number>): Promise<KcatRun> {
  const cpuBefore = sumOf(pids, cpuSecondsOf);
  const seconds = await work();
  const cpuSeconds = sumOf(pids, cpuSecondsOf) - cpuBefore;
  return {
    mbPerSecond: input.bytes / 1e6 / seconds,
    recordsPerSecond: input.records / seconds,
    cpuSecondsPerGb: cpuSeconds / (input.bytes / 1e9),
  };
}

/** The sum over all processes. */
export const sumOf = (pids: readonly number[], valueOf: (pid: number) => number): number =>
  pids.reduce((sum, pid) => sum + valueOf(pid), 0);

export function leadersOf({ port }: Candidate, topic: string): Promise<WriteLoad['leaders']> {
  return withAdmin(`127.0.0.1:${port}`, async (admin) => {
    const { brokers } = await admin.describeCluster();
    const partitions = (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions ?? [];
    const ledBy = (nodeId: number): number[] =>
      partitions.filter(({ leader }) => leader === nodeId).map(({ partitionId }) => partitionId);
    return brokers
      .map((broker) => ({ port: broker.port, partitions: ledBy(broker.nodeId) }))
      .filter((leader) => leader.partitions.length > 0);
  });
}
