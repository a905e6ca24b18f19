/**
 * An Ottla mirror beside MirrorMaker 2. Both copy the same backlog from one Kafka broker, one after the other, each into an Ottla node of its own.
 * Both keep running between the rounds, so they are warm: the mirror is paused, and MirrorMaker's process is suspended.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cpuSecondsOf, forgetPeak, peakBytesOf } from '../../test-e2e/support/process-stat.ts';
import { hasProgram, runToEnd } from '../../test-e2e/support/processes.ts';
import { findKafka, findMirrorMaker, kafkaVersion } from '../../test-e2e/support/programs/kafka-distribution.ts';
import { javaFlags } from '../../test-e2e/support/programs/kafka-process.ts';
import { withAdmin } from '../../test-e2e/support/topics.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { endWithUs, makeFolder, removeFolder } from '../lib/cleanup.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { isChosen } from '../lib/options.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing, type Table } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { writeInput } from './inputs.ts';
import { startKafka } from './kafka-server.ts';
import { kcatSpread } from './kcat.ts';

const topic = 'backlog';
const partitions = 6;
const copyMsMax = 240_000;
const backlogs = [
  { label: '1 KiB', recordBytes: 1_024, records: 500_000 },
  { label: '100 B', recordBytes: 100, records: 2_000_000 },
];

interface Copier {
  readonly target: BenchNode;
  /** The process that copies, and then that of the target if it is another one. */
  readonly pids: readonly number[];
  readonly resume: () => unknown;
  readonly pause: () => unknown;
}

/** One copy of a backlog. The lists have a value for each of `pids`. */
interface Run {
  readonly seconds: number;
  readonly cpuSeconds: readonly number[];
  readonly peakBytes: readonly number[];
}

interface Match {
  readonly folder: string;
  readonly bootstrap: string;
  readonly link: Copier;
  readonly maker: Copier;
}

const countedProcesses: Table = {
  title: 'The processes that count',
  note: 'The source counts for neither. Records are uncompressed, there is no TLS, and both targets sync to disk. MirrorMaker has the Java flags of its script, two tasks, and larger batches and socket buffers than by default. Memory is the peak of resident memory',
  columns: ['name', 'processes'],
  rows: [
    ['mirror', 'the whole Ottla node, which fetches and stores the records'],
    ['MirrorMaker with its target', 'the JVM, and the Ottla node that stores the records: the same job'],
    ['MirrorMaker alone', 'the JVM, which stores nothing'],
  ],
};

export const mirrorScenario: Scenario = {
  name: 'mirror',
  about: 'the copy of a backlog from Kafka by a mirror and by MirrorMaker 2: rate, processor time and memory',
  peer: `MirrorMaker ${kafkaVersion}`,
  run: async (context) => {
    const kafkaJars = await findKafka(context.progress);
    const makerJars = await findMirrorMaker(context.progress);
    if ('missing' in kafkaJars || 'missing' in makerJars || !hasProgram('kcat'))
      return { ...nothing, skipped: ['the comparison needs Java, Maven and kcat'] };
    const folder = makeFolder('mirror');
    const kafka = await startKafka(kafkaJars.found, folder);
    const bootstrap = `127.0.0.1:${kafka.port}`;
    try {
      const topics = [{ topic, numPartitions: partitions }];
      await withAdmin(bootstrap, (admin) => admin.createTopics({ topics, waitForLeaders: false, timeout: 30_000 }));
      const measures = await withLink(bootstrap, (link) =>
        withMirrorMaker(makerJars.found, folder, bootstrap, (maker) =>
          compare({ folder, bootstrap, link, maker }, context),
        ),
      );
      return { ...nothing, measures, tables: [countedProcesses] };
    } finally {
      await kafka.stop();
      removeFolder(folder);
    }
  },
};

async function compare(
  { folder, bootstrap, link, maker }: Match,
  { options, progress }: BenchContext,
): Promise<Measure[]> {
  const measures: Measure[] = [];
  let total = 0;
  for (const { label, recordBytes, ...backlog } of backlogs) {
    if (!isChosen(options, label)) continue;
    const records = backlog.records / (options.quick ? 20 : 1);
    const input = writeInput(folder, recordBytes, records);
    const ours: Run[] = [];
    const theirs: Run[] = [];
    // Round 0 warms up.
    for (let round = 0; round <= options.pairs; round += 1) {
      await kcatSpread({ bootstrap, kcatSettings: ['enable.idempotence=true'] }, topic, input);
      // Kafka leaves the backlog to the kernel, which would write it to the disk during the first copy.
      await runToEnd(['sync', '-f', folder]);
      total += records;
      for (const copier of round % 2 === 0 ? [maker, link] : [link, maker])
        (copier === link ? ours : theirs).push(await copy(copier, total));
      progress(
        `${label}, round ${round}: mirror ${ours[round]?.seconds.toFixed(1)} s, MirrorMaker ${theirs[round]?.seconds.toFixed(1)} s`,
      );
    }
    measures.push(...measuresOf(label, records * recordBytes, ours.slice(1), theirs.slice(1)));
  }
  return measures;
}

async function copy({ target, pids, resume, pause }: Copier, total: number): Promise<Run> {
  for (const pid of pids) forgetPeak(pid);
  const cpuBefore = pids.map(cpuSecondsOf);
  const startedMs = performance.now();
  await resume();
  await until(
    `the target has exactly ${total} records`,
    async () => (await target.recordsIn(topic, partitions)) === total,
    copyMsMax,
  );
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpuSeconds = pids.map((pid, index) => cpuSecondsOf(pid) - (cpuBefore[index] ?? 0));
  await pause();
  return { seconds, cpuSeconds, peakBytes: pids.map(peakBytesOf) };
}

function measuresOf(label: string, bytes: number, ours: readonly Run[], theirs: readonly Run[]): Measure[] {
  const rates = (runs: readonly Run[]): number[] => runs.map(({ seconds }) => bytes / 1e6 / seconds);
  const cost = (name: string, unit: string, field: 'cpuSeconds' | 'peakBytes', divisor: number): Measure[] => {
    const sums = (runs: readonly Run[], processes: number): number[] =>
      runs.map((run) => run[field].slice(0, processes).reduce((sum, value) => sum + value, 0) / divisor);
    const peers = Object.entries({
      'MirrorMaker with its target': sums(theirs, 2),
      'MirrorMaker alone': sums(theirs, 1),
    });
    return [
      { name: `${label}, ${name}, mirror`, unit, value: spreadOf(sums(ours, 1)) },
      ...peers.flatMap(([peer, values]) => [
        { name: `${label}, ${name}, ${peer}`, unit, value: spreadOf(values) },
        {
          name: `${label}, ${name}, mirror to ${peer}`,
          unit: '×',
          value: ratiosOf(sums(ours, 1), values),
          wanted: '<= 0.333',
        },
      ]),
    ];
  };
  return [
    { name: `${label}, rate, mirror`, unit: 'MB/s', value: spreadOf(rates(ours)) },
    { name: `${label}, rate, MirrorMaker`, unit: 'MB/s', value: spreadOf(rates(theirs)) },
    {
      name: `${label}, rate, mirror to MirrorMaker`,
      unit: '×',
      value: ratiosOf(rates(ours), rates(theirs)),
      wanted: '>= 2',
    },
    ...cost('processor time', 's/GB', 'cpuSeconds', bytes / 1e9),
    ...cost('memory', 'MB', 'peakBytes', 1e6),
  ];
}

function withLink<Result>(bootstrap: string, use: (link: Copier) => Promise<Result>): Promise<Result> {
  return withNode(async (target) => {
    const { mirrors } = target.admin;
    await mirrors.create('old', { source: { 'bootstrap.servers': bootstrap }, topics: topic });
    await mirrors.pause('old');
    return use({
      target,
      pids: [target.process.pid],
      resume: () => mirrors.resume('old'),
      pause: () => mirrors.pause('old'),
    });
  });
}

function withMirrorMaker<Result>(
  classPath: string,
  folder: string,
  bootstrap: string,
  use: (maker: Copier) => Promise<Result>,
): Promise<Result> {
  return withNode(async (target) => {
    await target.admin.createTopics([{ name: topic, partitions }]);
    const file = join(folder, 'mirror.properties');
    writeFileSync(file, makerSettings(bootstrap, `127.0.0.1:${target.process.ports.kafka}`));
    const main = ['org.apache.kafka.connect.mirror.MirrorMaker', file, '--clusters', 'new'];
    const child = spawn('java', ['-Xms256M', '-Xmx2G', ...javaFlags, '-cp', classPath, ...main], { stdio: 'ignore' });
    const ended = once(child, 'close');
    endWithUs(child);
    try {
      const pids = [child.pid ?? 0, target.process.pid];
      return await use({ target, pids, resume: () => child.kill('SIGCONT'), pause: () => child.kill('SIGSTOP') });
    } finally {
      child.kill('SIGKILL');
      await ended;
    }
  });
}

/** The long timeouts keep the worker in its group while it is suspended. */
function makerSettings(source: string, target: string): string {
  return `clusters=old,new
old.bootstrap.servers=${source}
new.bootstrap.servers=${target}
old->new.enabled=true
old->new.topics=${topic}
replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
tasks.max=2
emit.heartbeats.enabled=false
sync.topic.acls.enabled=false
replication.factor=1
checkpoints.topic.replication.factor=1
heartbeats.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
config.storage.replication.factor=1
new.session.timeout.ms=300000
new.rebalance.timeout.ms=300000
old.consumer.receive.buffer.bytes=-1
new.producer.send.buffer.bytes=-1
new.producer.batch.size=262144
`;
}
