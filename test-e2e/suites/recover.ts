/**
 * Two of three nodes are lost with their disks. The commands of the runbook (docs/operations/runbook.md, "A lost majority") make a cluster from the
 * third one, add two new nodes, and give the topics their replicas back. Everything that the third node had is there.
 */
import { addressOf, type Member, RealCluster } from '../cluster/real-cluster.ts';
import { program } from '../lib/node-process.ts';
import { runToEnd, waitUntil } from '../lib/processes.ts';

const records = 2_000;
const processedRecords = 500;
const syncMsMax = 60_000;
const joinMsMax = 60_000;
/** The time since the first unprocessed record grows. */
const timeBehind = /"lagMs":[\d.-]+/g;

/** The problems that were found. */
export async function runRecover(): Promise<string[]> {
  const cluster = await RealCluster.started();
  try {
    await fill(cluster);
    const before = await contentOf(cluster);
    const survivor = cluster.members[1] as Member;
    await Promise.all(cluster.members.filter((member) => member !== survivor).map((member) => cluster.kill(member)));
    const startedMs = performance.now();
    const code = await cluster.stop(survivor);
    console.log(`  without a majority, the last node stopped in ${(performance.now() - startedMs).toFixed(0)} ms`);
    cluster.loseAllBut(survivor);
    const problems = code === 0 ? [] : [`the last node stopped with the exit code ${code}`];
    problems.push(...(await recover(cluster.directoryOf(survivor))));
    await cluster.start(survivor);
    problems.push(...differences('after the recovery', before, await contentOf(cluster)));
    await addTwo(cluster);
    problems.push(...differences('with two new nodes', before, await contentOf(cluster)));
    problems.push(...(await replicaProblems(cluster)));
    return problems;
  } finally {
    await cluster.close();
  }
}

async function fill(cluster: RealCluster): Promise<void> {
  await cluster.mustCli('topic', 'create', 'orders', '--partitions', '6', '--config', 'retention.ms=-1');
  const lines = Array.from({ length: records }, (_, at) => `${at}:order ${at}`).join('\n');
  const produce = [process.execPath, program, 'produce', 'orders', '--key-pattern', '^(\\d+):', '--quiet'];
  const { code, stderr } = await runToEnd([...produce, '--bootstrap-server', cluster.bootstrap()], { input: lines });
  if (code !== 0) throw new Error(`ottla produce: ${stderr}`);
  const group = ['--group', 'billing', '--from-beginning', '--max-messages', String(processedRecords)];
  await cluster.mustCli('consume', 'orders', ...group);
  await cluster.mustCli('key', 'put', '/config/greeting', 'hello');
  await cluster.mustCli('quota', 'set', '--client', 'loader', 'producer_byte_rate=1000000');
}

/** The output of commands that show what users have stored. */
async function contentOf(cluster: RealCluster): Promise<ReadonlyMap<string, string>> {
  const commands = {
    records: ['consume', 'orders', '--from-beginning', '--exit-at-end', '--format', '%p %o %k %s %T\\n'],
    settings: ['config', 'describe', 'topic', 'orders'],
    keys: ['key', 'get', '/config/greeting'],
    quotas: ['quota', 'list'],
    offsets: ['group', 'describe', 'billing', '--json'],
  };
  const content = new Map<string, string>();
  for (const [name, command] of Object.entries(commands))
    content.set(name, (await cluster.mustCli(...command)).replace(timeBehind, '').split('\n').sort().join('\n'));
  return content;
}

function differences(
  when: string,
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): readonly string[] {
  return [...before]
    .filter(([name, content]) => after.get(name) !== content)
    .map(([name, content]) => `${when}, ${name} differ: ${content.slice(0, 300)} → ${after.get(name)?.slice(0, 300)}`);
}

/** The command first says what may be lost, and changes nothing. */
async function recover(dataDir: string): Promise<readonly string[]> {
  const command = [process.execPath, program, 'recover', '--data-dir', dataDir];
  const shown = await runToEnd(command);
  const done = await runToEnd([...command, '--execute']);
  console.log(done.stdout.trim().replaceAll(/^/gm, '  | '));
  const problems: string[] = [];
  if (shown.code !== 0 || !shown.stdout.includes('Nothing was changed.'))
    problems.push(`ottla recover ended with ${shown.code}: ${shown.stdout}${shown.stderr}`);
  if (done.code !== 0) problems.push(`ottla recover --execute ended with ${done.code}: ${done.stderr}`);
  return problems;
}

async function addTwo(cluster: RealCluster): Promise<void> {
  const added = [await cluster.addMember(4), await cluster.addMember(5)];
  const starting = Promise.all(added.map((member) => cluster.start(member)));
  await waitUntil('the new nodes wait for the command that adds them', joinMsMax, async () => {
    const reasons = await Promise.all(added.map(({ ports }) => textOf(`http://127.0.0.1:${ports.http}/readyz`)));
    return reasons.every((reason) => reason.includes('ottla cluster members add'));
  });
  await cluster.mustCli('cluster', 'members', 'add', ...added.map((member) => `${member.id}@${addressOf(member)}`));
  await starting;
  await cluster.mustCli('topic', 'alter', 'orders', '--replication-factor', '3');
}

async function textOf(url: string): Promise<string> {
  try {
    return await (await fetch(url)).text();
  } catch {
    return ''; // the listener is not open yet
  }
}

/** Also the offsets of the groups have three replicas again. */
async function replicaProblems(cluster: RealCluster): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const topic of ['orders', '__consumer_offsets']) {
    let factors = '';
    await waitUntil(`${topic} has three replicas`, syncMsMax, async () => {
      // A client that looks for its coordinator causes the next step.
      await cluster.mustCli('consume', 'orders', '--group', 'shipping', '--from-beginning', '--max-messages', '1');
      const [described] = JSON.parse(await cluster.mustCli('topic', 'describe', topic, '--json')) as [Described];
      factors = described.partitions.map(({ inSyncReplicaIds }) => inSyncReplicaIds.length).join();
      return described.partitions.every(({ inSyncReplicaIds }) => inSyncReplicaIds.length === 3);
    }).catch(() => problems.push(`${topic} has ${factors} in-sync replicas`));
  }
  return problems;
}

interface Described {
  readonly partitions: readonly { readonly inSyncReplicaIds: readonly number[] }[];
}
