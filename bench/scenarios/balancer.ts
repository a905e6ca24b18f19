/** What a cluster pays for repairing itself: the producers during a repair and during scrubbing, and the event loop during a plan. */
import { Admin } from '@ottla/admin';
import { type Member, RealCluster } from '../../test-e2e/support/cluster/real-cluster.ts';
import { cpuSecondsOf } from '../../test-e2e/support/process-stat.ts';
import { sleep, until } from '../../test-e2e/support/wait.ts';
import { readMetrics } from '../lib/metrics.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { isChosen } from '../lib/options.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { PlanTimes, PlanWork } from '../loads/balancer-plans.ts';
import type { LoadOutcome } from '../loads/load.ts';
import type { WriteLoad } from '../loads/write-topic.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

const batch = { batchBytes: 16_384, recordBytes: 1024 };
const waitMsMax = 60_000;
const partitions = 12;
/** More than three brokers copy in a second, divided by the share of the partitions that the lost node had. */
const backlogMegabytesPerSecond = 70;

export const balancerScenario: Scenario = {
  name: 'balancer',
  about: 'producers during a repair and during scrubbing, and the event loop during a plan for 30,000 partitions',
  run: (context) =>
    withProgram('loads/write-topic.ts', async (writer) => {
      const measures = [
        ...(isChosen(context.options, 'repair') ? await repair(writer, context) : []),
        ...(isChosen(context.options, 'scrubbing') ? await scrubbing(writer, context) : []),
        ...(isChosen(context.options, 'plans') ? await plans(context) : []),
      ];
      return { ...nothing, measures };
    }),
};

async function megabytesPerSecond(
  writer: Program,
  load: Pick<WriteLoad, 'topic' | 'leaders' | 'seconds'>,
): Promise<number> {
  const { bytes, seconds } = await writer.call<LoadOutcome>({ ...batch, ...load });
  return bytes / 1e6 / seconds;
}

/** Four nodes. The producers write as fast as they can, to the same partitions that are repaired, at the default rate of moves. */
async function repair(writer: Program, { options, progress }: BenchContext): Promise<readonly Measure[]> {
  const env = { OTTLA_BALANCER_MODE: 'repair', OTTLA_BALANCER_BROKER_AWAY_MS: '1s', OTTLA_BALANCER_INTERVAL_MS: '1s' };
  const cluster = await RealCluster.started({
    withoutProxies: true,
    logLevel: 'error',
    envOf: () => env,
  });
  const admin = new Admin({ bootstrapServers: cluster.bootstrap() });
  const rounds: RepairRound[] = [];
  try {
    const victim = await cluster.addMember(4, 'broker');
    for (let round = 0; round < options.pairs; round += 1) {
      rounds.push(await repairRound({ cluster, admin, writer, victim }, `repaired-${round}`, options.quick ? 1 : 3));
      progress(`repair: ${JSON.stringify(rounds.at(-1))}`);
    }
  } finally {
    await admin.close();
    await cluster.close();
  }
  const [before, during] = [rounds.map((round) => round.before), rounds.map((round) => round.during)];
  return [
    {
      name: 'producers during a repair',
      unit: 'of before the loss',
      value: ratiosOf(during, before),
      wanted: '>= 0.7',
    },
    { name: 'producers before the loss, four nodes', unit: 'MB/s', value: spreadOf(before) },
    {
      name: 'copied by the repair meanwhile, with the new records',
      unit: 'MB/s',
      value: spreadOf(rounds.map(({ copied }) => copied)),
    },
  ];
}

type RepairRound = Readonly<Record<'before' | 'during' | 'copied', number>>;

async function repairRound(
  { cluster, admin, writer, victim }: { cluster: RealCluster; admin: Admin; writer: Program; victim: Member },
  topic: string,
  seconds: number,
): Promise<RepairRound> {
  const write = async (forSeconds: number): Promise<number> => {
    const [described] = await admin.describeTopics([topic], { sizes: false });
    const ledBy = (id: number): number[] =>
      (described?.partitions ?? []).flatMap((one) => (one.leaderId === id ? [one.partition] : []));
    const leaders = cluster.members.map(({ id, ports }) => ({ port: ports.kafka, partitions: ledBy(id) }));
    return megabytesPerSecond(writer, {
      topic,
      leaders: leaders.filter((one) => one.partitions.length > 0),
      seconds: forSeconds,
    });
  };
  const copies = async () => (await admin.balancer.status()).moves.filter(({ state }) => state === 'copying');
  await cluster.start(victim);
  await admin.createTopics([{ name: topic, partitions, replicationFactor: 3 }]);
  // A leader refuses records until it has opened its log.
  await until('the topic takes records', async () => (await write(0.1).catch(() => 0)) > 0, waitMsMax);
  // The first records warm the nodes, and make the backlog large enough for the repair to outlast the measurement.
  for (let megabytes = 0; megabytes < backlogMegabytesPerSecond * (seconds + 1);) megabytes += await write(1);
  const before = await write(seconds);
  await cluster.kill(victim);
  await until('the repair begins', async () => (await copies()).length > 0, waitMsMax);
  const beganMs = performance.now();
  const during = await write(seconds);
  const moves = await copies();
  if (new Set(moves.map(({ toId }) => toId)).size < 3)
    throw new Error(`not all brokers have copied for as long as the measurement lasted: ${JSON.stringify(moves)}`);
  const copied = moves.reduce((sum, { copiedBytes }) => sum + copiedBytes, 0) / 1e3 / (performance.now() - beganMs);
  await admin.deleteTopics([topic]);
  return { before, during, copied };
}

/** Two nodes with the same cold records, one of which scrubs without a break. The one that is not measured is suspended. */
function scrubbing(writer: Program, context: BenchContext): Promise<readonly Measure[]> {
  return withNode(
    (scrubbed) =>
      withNode(
        (plain) => compareScrubbing(writer, scrubbed, plain, context),
        ['--set', 'log.scrub.bytes.per.second=0'],
      ),
    ['--set', 'log.scrub.interval.ms=1s'],
  );
}

async function compareScrubbing(
  writer: Program,
  scrubbed: BenchNode,
  plain: BenchNode,
  { options, progress }: BenchContext,
): Promise<readonly Measure[]> {
  const write = async (node: BenchNode, topic: string, seconds: number): Promise<number> => {
    const other = node === plain ? scrubbed : plain;
    process.kill(other.process.pid, 'SIGSTOP');
    try {
      await node.createTopic({
        name: topic,
        partitions: 4,
        flushPolicy: 'group',
        configs: topic === 'cold' ? { 'segment.bytes': String(2 ** (options.quick ? 20 : 24)) } : {},
      });
      const leaders = [{ port: node.process.ports.kafka, partitions: [0, 1, 2, 3] }];
      const rate = await megabytesPerSecond(writer, { topic, leaders, seconds });
      if (topic !== 'cold') await node.deleteTopic(topic);
      return rate;
    } finally {
      process.kill(other.process.pid, 'SIGCONT');
    }
  };
  for (const node of [scrubbed, plain]) await write(node, 'cold', 2);
  const idle = await idleCost(scrubbed, plain, options.quick ? 2 : 10);
  const rates = new Map<BenchNode, number[]>([
    [scrubbed, []],
    [plain, []],
  ]);
  for (let pair = 0; pair < (options.quick ? 1 : 14); pair += 1)
    for (const node of pair % 2 === 0 ? [scrubbed, plain] : [plain, scrubbed])
      rates.get(node)?.push(await write(node, `hot-${pair}`, 1));
  progress(`scrubbing: ${JSON.stringify([...rates.values()].map((all) => all.map(Math.round)))}`);
  const value = ratiosOf(rates.get(scrubbed) ?? [], rates.get(plain) ?? []);
  return [{ name: 'producers during scrubbing', unit: 'of without', value, wanted: '>= 0.97' }, ...idle];
}

/** The throughput varies by more than scrubbing costs, so its processor time is measured too. */
async function idleCost(scrubbed: BenchNode, plain: BenchNode, seconds: number): Promise<readonly Measure[]> {
  const read = async (): Promise<number> =>
    (await readMetrics(scrubbed.process.ports.http)).get('ottla_log_scrub_bytes_total') ?? 0;
  const extraSeconds = (): number => cpuSecondsOf(scrubbed.process.pid) - cpuSecondsOf(plain.process.pid);
  await sleep(2000);
  const [bytesBefore, secondsBefore] = [await read(), extraSeconds()];
  await sleep(seconds * 1000);
  const share = (extraSeconds() - secondsBefore) / seconds;
  const bytes = (await read()) - bytesBefore;
  if (bytes === 0) throw new Error('nothing was scrubbed');
  return [
    { name: 'processor time of scrubbing', unit: '% of a core', value: spreadOf([100 * share]), wanted: '<= 3' },
    { name: 'scrubbed, from the page cache', unit: 'MiB/s', value: spreadOf([bytes / 2 ** 20 / seconds]) },
  ];
}

async function plans({ options }: BenchContext): Promise<readonly Measure[]> {
  const total = options.quick ? 1000 : 30_000;
  const measures: Measure[] = [];
  for (const partitionsPerTopic of [500, 1]) {
    const work: PlanWork = { topics: total / partitionsPerTopic, partitionsPerTopic };
    const { heldMs, planMs } = await withProgram('loads/balancer-plans.ts', (program) => program.call<PlanTimes>(work));
    const shape = `${total} partitions in ${work.topics} topics`;
    measures.push(
      {
        name: `${shape}: event loop held at a time, most of all plans`,
        unit: 'ms',
        value: spreadOf([Math.max(...heldMs)]),
        wanted: '<= 100',
      },
      { name: `${shape}: a whole plan`, unit: 'ms', value: spreadOf(planMs) },
    );
  }
  return measures;
}
