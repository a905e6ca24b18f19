/** `ottla cluster status | members | transfer-leader | decommission | rebalance | moves | balancer | remove | upgrade | snapshot`. */

import type { BrokerHealth, ClusterDescription, ClusterHealth, Distribution } from '@ottla/admin';
import { counted, hostAndPort, nodesText, topicsText } from '@ottla/base';
import type { Command } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { notice, printLines } from '../output/print.ts';
import { addBalancerCommands } from './balancer.ts';
import { advise, type ClientFlags, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';
import { addMemberCommands, printMembers } from './cluster-members.ts';
import { addUpgradeCommand } from './cluster-upgrade.ts';
import { addThrottle, type HostFlags, type MoveFlags, planOrMove, showMoves, uncordonCommand } from './moves.ts';
import { queryServers } from './query-servers.ts';
import { addRemoveCommand } from './remove-node.ts';
import { unregister } from './unregister.ts';

export function addClusterCommands(program: Command): void {
  const cluster = program.command('cluster').description('manage the cluster, its nodes and its metadata quorum');
  addStatusCommand(cluster);
  addMemberCommands(cluster);
  clientCommand(cluster, 'transfer-leader')
    .description('transfer the metadata leadership to another member')
    .argument('<id>', 'the id of the voter that should become the leader', wholeNumber(0))
    .action(transferLeader);
  clientCommand(cluster, 'unregister')
    .description('remove the registration of a broker that is permanently out of service')
    .argument('<id>', 'the id of a fenced broker (one that the cluster considers offline)', wholeNumber(0))
    .option(
      '--force',
      'skip the confirmation prompt that a terminal shows if the broker has the last copy of a partition',
    )
    .action(unregister);
  const execute = ['--execute', 'move the replicas, and wait until they are copied'] as const;
  const decommissioning = clientCommand(cluster, 'decommission')
    .description('show a plan for moving all replicas off a node, and carry it out with --execute')
    .argument('<id>', 'the node whose replicas are moved', wholeNumber(0))
    .option('--host', "move the replicas of all brokers on this node's host");
  addThrottle(decommissioning.option(...execute)).action(decommission);
  const rebalancing = clientCommand(cluster, 'rebalance').description(
    'show a plan for spreading replicas and leaders evenly, and carry it out with --execute',
  );
  addThrottle(rebalancing.option(...execute)).action(rebalance);
  clientCommand(cluster, 'moves')
    .description('show which replicas are being moved')
    .option('--cancel', 'cancel all moves; the partitions keep their original replicas')
    .action(showMoves);
  addBalancerCommands(cluster);
  addRemoveCommand(cluster);
  addUpgradeCommand(cluster);
  clientCommand(cluster, 'snapshot')
    .description('make the connected node write a metadata snapshot now, which shortens its metadata log')
    .action(snapshot);
}

/** Adds `ottla cluster status`, or its short form `ottla status`. */
export function addStatusCommand(parent: Command): void {
  clientCommand(parent, 'status')
    .description('show the metadata quorum, and the brokers with their addresses')
    .action(status);
}

async function status(flags: ClientFlags): Promise<void> {
  const { health, result } = await queryServers(flags, (admin) =>
    Promise.all([admin.describeCluster(), admin.listTopics()]),
  );
  const [cluster, topics] = result;
  // Scripts can see from the exit code that the metadata cannot be changed.
  if (health.quorum === undefined) process.exitCode = 1;
  if (flags.json === true) {
    printOutcome(flags, '', { ...cluster, topics: topics.length, ...health });
    return;
  }
  printLines(`cluster ${cluster.clusterId}  version ${cluster.version}  topics ${topics.length}`, '');
  printLines(...quorumLines(health));
  if (health.quorum !== undefined) printMembers(flags, health.quorum);
  printLines('', 'brokers');
  printBrokers(flags, cluster, health.brokers);
}

function quorumLines({ asked, quorum, noQuorumBecause }: ClusterHealth): readonly string[] {
  if (quorum !== undefined) {
    const { leaderId, term, committedPosition, changing } = quorum;
    const change = changing ? '  members are being changed' : '';
    return [`metadata quorum  leader ${leaderId}  term ${term}  committed ${committedPosition}${change}`];
  }
  const { nodeId, role, term, lastPosition } = asked;
  return [
    `metadata quorum  NO LEADER: ${noQuorumBecause ?? ''}`,
    `Node ${nodeId}, which responded, is ${role} in term ${term} and has entries up to ${lastPosition}; the data below is from its metadata. ${role === 'outsider' ? outsiderAdvice : majorityAdvice}`,
  ];
}

const outsiderAdvice = 'It is not a member, or not yet: connect to a member.';
const majorityAdvice =
  'Without a majority of the members nothing can be changed: start them, or see "ottla manual a-lost-majority".';

function printBrokers(
  flags: ClientFlags,
  { nodes, controllerId }: ClusterDescription,
  brokers: readonly BrokerHealth[],
): void {
  const addresses = new Map(nodes.map(({ id, host, port }) => [id, port === 0 ? '-' : hostAndPort(host, port)]));
  print(flags, brokers, {
    node: ({ id }) => id,
    ...(brokers.some(({ hostId }) => hostId !== undefined) && { host: ({ id, hostId }: BrokerHealth) => hostId ?? id }),
    state: stateOf,
    grpc: ({ id }) => addresses.get(id) ?? '-',
    rack: ({ rack }) => rack ?? '-',
    epoch: ({ epoch }) => epoch,
    controller: ({ id }) => (id === controllerId ? 'yes' : 'no'),
  });
}

function stateOf({ fenced, shuttingDown }: BrokerHealth): string {
  if (fenced) return 'FENCED';
  return shuttingDown ? 'stopping' : 'active';
}

async function transferLeader(id: number, flags: ClientFlags): Promise<void> {
  await withAdmin(flags, (admin) => admin.transferLeader(id));
  printOutcome(flags, `node ${id} is now the metadata leader`, { leaderId: id });
}

async function decommission(nodeId: number, flags: HostFlags): Promise<void> {
  const wholeHost = flags.host === true;
  await planOrMove(flags, { kind: 'decommission', nodeId, wholeHost }, async ({ moves }) => {
    if (wholeHost) return `the host of node ${nodeId} has no replicas`;
    const others = (await moves.nodesOnHostOf(nodeId)).filter((id) => id !== nodeId);
    const rest = others.length === 0 ? '' : `; its host also runs ${nodesText(others)}, and --host empties all of it`;
    return `node ${nodeId} has no replicas${rest}`;
  });
}

async function rebalance(flags: MoveFlags): Promise<void> {
  // A node that was decommissioned stays empty.
  const cordoned = flags.json === true ? [] : await withAdmin(flags, (admin) => admin.moves.cordonedBrokers());
  for (const id of cordoned) notice(`node ${id} gets no replicas; to use it again, run "${uncordonCommand(id)}"`);
  await planOrMove(flags, { kind: 'rebalance' }, async (admin) => distributionText(await admin.moves.distribution()));
}

async function snapshot(flags: ClientFlags): Promise<void> {
  const taken = await withAdmin(flags, (admin) => admin.takeSnapshot());
  printOutcome(flags, `node ${taken.nodeId} has a snapshot of the metadata up to position ${taken.position}`, taken);
  advise(flags, 'this shortens the metadata log, and is not a backup; "ottla snapshot save FILE" saves the metadata');
}

/** Describes a distribution for which no move is left. */
function distributionText({ even, brokers, unevenTopics, notPreferred, outOfServiceIds }: Distribution): string {
  if (even) return 'replicas and leaders are distributed evenly';
  const replicas = rangeText(brokers.map((broker) => broker.replicas));
  const leaders = rangeText(brokers.map((broker) => broker.leaders));
  const parts = [`the distribution is uneven: replicas per broker ${replicas}, leaders ${leaders}`];
  if (unevenTopics.length > 0) parts.push(`uneven within ${topicsText(unevenTopics)}`);
  if (outOfServiceIds.length > 0) parts.push(`left out because out of service: ${nodesText(outOfServiceIds)}`);
  if (notPreferred > 0)
    parts.push(
      `not led by the first replica: ${counted(notPreferred, 'partition')}, which "ottla topic elect-leaders --all" changes when it is in sync`,
    );
  if (outOfServiceIds.length + notPreferred === 0)
    parts.push('the cause is racks, hosts, replicas on cordoned nodes, or topics with different replication factors');
  return parts.join('; ');
}

function rangeText(counts: readonly number[]): string {
  if (new Set(counts).size <= 1) return String(counts[0] ?? 0);
  return `${Math.min(...counts)} to ${Math.max(...counts)}`;
}
