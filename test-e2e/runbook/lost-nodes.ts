/** The procedures for one node that is lost, or whose disk is wiped, damaged or full. */
import { cpSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Member } from '../cluster/real-cluster.ts';
import { NodeDidNotStart } from '../lib/node-process.ts';
import { mustEqual, read, untilNone, withAdmin, write } from './healthy.ts';
import { mustContain, type Procedure, type Stage, untilStatus } from './stage.ts';

export const lostNodes: readonly Procedure[] = [
  ['a wiped disk: the metadata leader is readmitted', async (stage) => readmit(stage, await stage.cluster.leader())],
  ['a damaged metadata store: the node is replaced', replaceDamaged],
  ['a wiped disk: a voter that was added later is readmitted', (stage) => readmit(stage, stage.member(-1))],
  ['one node is restored from a copy', restoreNode],
  ['a lost node without a spare machine', shrink],
  ['a partition without a leader', restorePartition],
  ['a full disk', fillDisk],
];

async function readmit(stage: Stage, member: Member): Promise<void> {
  const { cluster } = stage;
  await stage.wipe(member);
  mustContain(await refusalOf(stage, member), 'ottla cluster members readmit');
  const readmission = cluster.mustCli('cluster', 'members', 'readmit', String(member.id));
  // A supervisor starts the node again until it is accepted.
  const starts = untilNone(() =>
    cluster.start(member).then(
      () => [],
      (error: unknown) => [String(error)],
    ),
  );
  await Promise.all([readmission, starts]);
}

/** The output of a node that must not start. */
async function refusalOf({ cluster }: Stage, member: Member): Promise<string> {
  try {
    await cluster.start(member);
  } catch (error) {
    if (error instanceof NodeDidNotStart) return error.output;
    throw error;
  }
  throw new Error(`node ${member.id} has started`);
}

/** The steps after the refusal are those for a lost node. */
async function replaceDamaged(stage: Stage): Promise<void> {
  const damaged = stage.member(1);
  await stage.cluster.kill(damaged);
  const store = join(stage.cluster.directoryOf(damaged), 'metadata');
  for (const name of readdirSync(store)) writeFileSync(join(store, name), 'damaged');
  mustContain(await refusalOf(stage, damaged), 'The metadata log at');
  await stage.addVoters(1, '--remove', String(damaged.id));
  await stage.unregister(damaged);
}

/** The node gets the topic and the records that are newer than its copy, and then leads with them. */
async function restoreNode(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const member = stage.member(1);
  const directory = cluster.directoryOf(member);
  const startInSync = async (): Promise<void> => {
    await cluster.start(member);
    await untilStatus(member, '/readyz/replicas', '"status":"ready"');
  };
  await cluster.stop(member);
  cpSync(directory, `${directory}.copy`, { recursive: true });
  await startInSync();
  await cluster.mustCli('topic', 'create', 'later', '--partitions', '3');
  await write(cluster, 'later', ['a', 'b', 'c']);
  await stage.wipe(member);
  renameSync(`${directory}.copy`, directory);
  await startInSync();
  await cluster.mustCli('topic', 'elect-leaders', '--all');
  mustEqual('the records that are newer than the copy', await read(cluster, 'later'), ['a', 'b', 'c']);
  await cluster.mustCli('topic', 'delete', 'later');
}

/** The cluster goes on with two nodes, and later gets a third one. */
async function shrink(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const lost = stage.member(1);
  const setReplicas = async (count: string): Promise<void> => {
    for (const topic of ['orders', '__consumer_offsets'])
      await cluster.mustCli('topic', 'alter', topic, '--replication-factor', count);
  };
  await cluster.kill(lost);
  await untilNone(async () => ((await cluster.cli('cluster', 'status')).stdout.includes('FENCED') ? [] : ['no fence']));
  await setReplicas('2');
  await cluster.mustCli('cluster', 'members', 'remove', String(lost.id));
  await stage.unregister(lost);
  await stage.mustHaveOrders();
  await stage.addVoters(1);
  await setReplicas('3');
}

/** The node with the only replica is replaced. Its disk is intact, so the log is copied to the new replica. */
async function restorePartition(stage: Stage): Promise<void> {
  const { cluster } = stage;
  await cluster.mustCli('topic', 'create', 'single', '--partitions', '1', '--replication-factor', '1');
  await write(cluster, 'single', ['kept']);
  const {
    topicId,
    holders: [lost],
  } = await singleTopic(stage);
  if (lost === undefined) throw new Error('the partition has no replica');
  await cluster.kill(lost);
  await stage.addVoters(1, '--remove', String(lost.id), '--force', '--no-copy');
  mustContain((await cluster.cli('cluster', 'decommission', String(lost.id), '--execute')).stderr, 'single');
  const heir = (await singleTopic(stage)).holders.find((member) => member !== lost);
  if (heir === undefined) throw new Error('the partition has got no other replica');
  await cluster.stop(heir);
  const [from, to] = [lost, heir].map((member) => join(cluster.directoryOf(member), 'logs', topicId, '0')) as [
    string,
    string,
  ];
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true });
  await cluster.start(heir);
  await cluster.mustCli('topic', 'elect-leaders', 'single', '--unclean');
  mustEqual('the records of the restored partition', await read(cluster, 'single'), ['kept']);
  await stage.unregister(lost);
  await cluster.mustCli('topic', 'alter', 'single', '--replication-factor', '3');
}

async function singleTopic({
  cluster,
}: Stage): Promise<{ readonly topicId: string; readonly holders: readonly Member[] }> {
  const [topic] = await withAdmin(cluster, (admin) => admin.describeTopics(['single'], { sizes: false }));
  const holders = cluster.members.filter(({ id }) => topic?.partitions[0]?.replicaIds.includes(id));
  return { topicId: topic?.topicId ?? '', holders };
}

/** One node needs more free space than its volume has. The suite `chaos` fills a real volume. */
async function fillDisk(stage: Stage): Promise<void> {
  const { cluster, settings } = stage;
  const full = stage.member(0);
  const restartWith = async (freeBytesMin: number): Promise<void> => {
    settings['OTTLA_LOG_MIN_FREE_BYTES'] = String(freeBytesMin);
    await cluster.stop(full);
    await cluster.start(full);
  };
  await restartWith(Number.MAX_SAFE_INTEGER);
  await cluster.mustCli('topic', 'create', 'meanwhile', '--partitions', '3');
  await write(cluster, 'meanwhile', ['a', 'b', 'c']);
  await restartWith(1);
  mustEqual('the records that were written meanwhile', await read(cluster, 'meanwhile'), ['a', 'b', 'c']);
}
