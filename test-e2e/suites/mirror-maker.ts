/**
 * Moves topics from a running Apache Kafka to Ottla with MirrorMaker 2, as docs/guides/from-kafka.md describes: records with
 * their keys and headers, settings of topics, and committed offsets of groups.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { findKafka, findMirrorMaker } from '../lib/kafka-distribution.ts';
import { startKafkaProcess } from '../lib/kafka-process.ts';
import { endWithUs, gatherOutput } from '../lib/node-process.ts';
import { sleep } from '../lib/processes.ts';
import { orFail } from '../lib/requirements.ts';
import { createTopic, quietKafka, readPartition, withAdmin } from '../lib/topics.ts';

const topic = 'orders';
const group = 'billing';
const partitionCount = 3;
const recordCount = 3_000;
/** The group has handled this many records of each partition. */
const committed = 400;
const retentionMs = '7654321';
const movedMsMax = 180_000;
const startMsMax = 60_000;

/** The file that the guide shows. */
const settings = (source: string, target: string): string => `clusters = source, target
source.bootstrap.servers = ${source}
target.bootstrap.servers = ${target}
source->target.enabled = true
source->target.topics = ${topic}
source->target.groups = ${group}
replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy
sync.group.offsets.enabled = true
sync.topic.acls.enabled = false
replication.factor = 1
offset-syncs.topic.replication.factor = 1
checkpoints.topic.replication.factor = 1
heartbeats.topic.replication.factor = 1
config.storage.replication.factor = 1
offset.storage.replication.factor = 1
status.storage.replication.factor = 1
emit.checkpoints.interval.seconds = 2
sync.group.offsets.interval.seconds = 2
sync.topic.configs.interval.seconds = 5
`;

/** Returns the problems. `target` is the Kafka address of an Ottla node. */
export async function runMirrorMaker({ kafka: target }: { readonly kafka: string }): Promise<string[]> {
  const kafka = orFail(await findKafka(console.log));
  const mirror = orFail(await findMirrorMaker(console.log));
  for (const one of [kafka, mirror]) if ('missing' in one) console.log(`SKIPPED mirror-maker: ${one.missing}`);
  if ('missing' in kafka || 'missing' in mirror) return [];
  const folder = mkdtempSync(join(tmpdir(), 'ottla-mirror-'));
  const source = await startKafkaProcess({ classPath: kafka.found, folder, heapMegabytes: 512 });
  const from = `127.0.0.1:${source.port}`;
  let maker: ChildProcess | undefined;
  try {
    await prepare(from);
    const file = join(folder, 'mirror.properties');
    writeFileSync(file, settings(from, target));
    const begun = performance.now();
    maker = spawn('java', ['-Xmx512m', '-cp', mirror.found, 'org.apache.kafka.connect.mirror.MirrorMaker', file]);
    endWithUs(maker);
    const printed = gatherOutput(maker);
    const problems = await untilMoved(from, target);
    console.log(`moved ${recordCount} records and the group in ${((performance.now() - begun) / 1000).toFixed(0)} s`);
    return problems.length === 0 ? [] : [...problems, `MirrorMaker printed: ${lastErrors(printed())}`];
  } finally {
    maker?.kill('SIGKILL');
    await source.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function prepare(source: string): Promise<void> {
  await untilReady(source);
  await createTopic(source, topic, partitionCount, { 'retention.ms': retentionMs });
  const producer = quietKafka(source).producer();
  await producer.connect();
  const messages = Array.from({ length: recordCount }, (_, index) => ({
    partition: index % partitionCount,
    key: `order-${index}`,
    value: `value ${index}`,
    headers: { number: String(index) },
  }));
  await producer.send({ topic, messages });
  await producer.disconnect();
  const offsets = Array.from({ length: partitionCount }, (_, partition) => ({ partition, offset: String(committed) }));
  await withAdmin(source, (admin) => admin.setOffsets({ groupId: group, topic, partitions: offsets }));
}

async function untilReady(bootstrap: string): Promise<void> {
  const end = performance.now() + startMsMax;
  for (;;) {
    try {
      await withAdmin(bootstrap, (admin) => admin.listTopics());
      return;
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(200);
    }
  }
}

/** Compares until all is equal. After the maximum time, returns the differences. */
async function untilMoved(source: string, target: string): Promise<string[]> {
  const end = performance.now() + movedMsMax;
  const wanted = await contentOf(source);
  for (;;) {
    const problems = await differences(wanted, target).catch((error: unknown) => [String(error)]);
    if (problems.length === 0 || performance.now() > end) return problems;
    await sleep(500);
  }
}

async function differences(wanted: readonly string[], target: string): Promise<string[]> {
  const moved = await contentOf(target);
  const problems = moved.join('\n') === wanted.join('\n') ? [] : [`${moved.length} of ${wanted.length} records moved`];
  const offsets = await withAdmin(target, (admin) => admin.fetchOffsets({ groupId: group, topics: [topic] }));
  const found = offsets[0]?.partitions.map(({ offset }) => Number(offset)) ?? [];
  // MirrorMaker translates offsets to the last one that it knows on both sides, so some records may come again.
  if (found.length !== partitionCount || found.some((offset) => offset <= 0 || offset > committed))
    problems.push(`the group is at ${found.join(', ') || 'no offset'}, not at ${committed} or shortly before`);
  const [described] = (
    await withAdmin(target, (admin) =>
      admin.describeConfigs({
        includeSynonyms: false,
        resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configNames: ['retention.ms'] }],
      }),
    )
  ).resources;
  const retention = described?.configEntries[0]?.configValue;
  if (retention !== retentionMs) problems.push(`retention.ms is ${retention}, not ${retentionMs}`);
  return problems;
}

/** All records in the order of their partitions, with offsets. */
async function contentOf(bootstrap: string): Promise<string[]> {
  const lines: string[] = [];
  for (let partition = 0; partition < partitionCount; partition += 1)
    await readPartition(bootstrap, { topic, partition }, ({ offset, key, value, headers }) => {
      lines.push(`${partition} ${offset} ${String(key)} ${String(value)} ${String(headers?.['number'])}`);
    });
  return lines;
}

function lastErrors(output: string): string {
  const lines = output.split('\n').filter((line) => /ERROR|Exception|WARN/.test(line));
  return lines.slice(-12).join('\n').slice(-3_000);
}
