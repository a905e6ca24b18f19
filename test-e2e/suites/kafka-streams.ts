/**
 * The smoke test of Kafka Streams, unmodified, with `exactly_once_v2` on three nodes, each of which is killed once. Its driver writes for
 * 90 s, and then checks the results of windows, joins and aggregations with `read_committed`.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { killed } from '../cluster/node-faults.ts';
import { RealCluster } from '../cluster/real-cluster.ts';
import { allSayInSync } from '../cluster/under-replicated.ts';
import { GroupMember } from '../groups/group-member.ts';
import { findKafkaStreams } from '../lib/kafka-distribution.ts';
import { runToEnd, sleep, waitUntil } from '../lib/processes.ts';
import { orFail } from '../lib/requirements.ts';

/** The program has fixed names. */
const group = 'SmokeTest';
const topics = [
  ...['data', 'fk', 'echo', 'max', 'min', 'min-suppressed', 'min-raw'],
  ...['dif', 'sum', 'sws-raw', 'sws-suppressed', 'cnt', 'avg', 'tagg'],
];
/** Then the run ends, because something hangs. */
const hangMsMax = 180_000;

/** The problems that were found. */
export async function runStreams(): Promise<string[]> {
  const classPath = orFail(await findKafkaStreams((line) => console.log(line)));
  if ('missing' in classPath) {
    console.log(`SKIPPED ${classPath.missing}`);
    return [];
  }
  const cluster = await RealCluster.started(undefined, undefined, { withoutProxies: true });
  const admin = new Admin({ bootstrapServers: cluster.bootstrap() });
  try {
    const configs = { 'min.insync.replicas': '2' };
    await admin.createTopics(topics.map((name) => ({ name, partitions: 2, replicationFactor: 3, configs })));
    return await runSmokeTest(cluster, admin, classPath.found);
  } finally {
    await admin.close();
    await cluster.close();
  }
}

async function runSmokeTest(cluster: RealCluster, admin: Admin, classPath: string): Promise<string[]> {
  const kafka = cluster.members.map(({ ports }) => `127.0.0.1:${ports.kafka}`).join(',');
  const properties = join(cluster.folder, 'streams.properties');
  const settings = ['processing.guarantee=exactly_once_v2', 'replication.factor=3', 'commit.interval.ms=1000'];
  writeFileSync(properties, [`bootstrap.servers=${kafka}`, ...settings].join('\n'));
  const java = [
    ...['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', `-Djava.io.tmpdir=${cluster.folder}`],
    ...['-cp', classPath, 'org.apache.kafka.streams.tests.StreamsSmokeTest', properties],
  ];
  const program = { name: 'Kafka Streams', command: () => [...java, 'process'], events: () => [] };
  const application = new GroupMember(
    program,
    { kafka, grpc: '', topic: 'data', group, sessionMs: 0 },
    () => undefined,
  );
  const until = (sentence: string, condition: () => Promise<boolean> | boolean): Promise<void> =>
    waitUntil(sentence, hangMsMax, async () => {
      await sleep(250);
      if (application.unexpectedEnd !== undefined) throw new Error(`the application has ended: ${application.errors}`);
      return condition();
    });
  try {
    await until('the application runs', () => application.errors.includes('-> RUNNING'));
    const driver = runToEnd([...java, 'run']);
    await until('the application commits', async () => (await committedInput(admin)) > 0);
    for (const member of cluster.members) {
      console.log(`  node ${member.id} is killed at ${await committedInput(admin)} committed input offsets`);
      await killed.run(cluster, member);
      await until('all replicas are in sync', () => allSayInSync(cluster.members));
    }
    const { code, stdout, stderr } = await driver;
    const verdicts = stdout.split('\n').filter((line) => /^(record[A-Z]\w+=|PROCESSED-|ALL-|SUCCESS|FAIL)/.test(line));
    console.log(`  ${verdicts.join(', ')}`);
    // The driver reports SUCCESS also with duplicates in `echo`.
    if (code === 0 && verdicts.includes('SUCCESS') && !verdicts.some((line) => /^(PROCESSED-|FAIL)/.test(line)))
      return [];
    return [`the driver ended with ${code}: ${stdout.slice(-2_000)}${stderr.slice(-2_000)}\n${application.errors}`];
  } finally {
    await application.kill();
  }
}

async function committedInput(admin: Admin): Promise<number> {
  const [described] = await admin.describeGroups([group], { lag: false }).catch(() => []);
  const offsets = described?.offsets.filter(({ topic }) => topic === 'data') ?? [];
  return offsets.reduce((sum, { offset }) => sum + Math.max(0, offset), 0);
}
