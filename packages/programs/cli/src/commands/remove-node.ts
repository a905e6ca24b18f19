/**
 * `ottla cluster remove`: takes a node out of the cluster for good, whether it runs or not. Each step looks at what is left to do, so
 * an interrupted command can be repeated.
 *
 *     cordon ─▶ move the replicas ─▶ remove from the quorum ─▶ wait until it is fenced ─▶ unregister
 */
import type { Admin, ClusterHealth } from '@ottla/admin';
import type { Command } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { removalMsMax, removalPollMs } from '../limits.ts';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { clientCommand, counted, say, withAdmin } from './client-options.ts';
import { changeUntilDone } from './member-change.ts';
import { addThrottle, type MoveFlags, withProgress } from './moves.ts';
import { queryServers, serversBut } from './query-servers.ts';

/** What a node still is in its cluster. */
interface Ties {
  readonly partitions: number;
  readonly isMember: boolean;
  readonly isRegistered: boolean;
  /** The voters without this node. */
  readonly voters: readonly number[];
}

/** Adds the command. */
export function addRemoveCommand(cluster: Command): void {
  const removing = clientCommand(
    cluster
      .command('remove')
      .description('show how to remove a node for good: its replicas, its vote and its registration'),
  ).argument('<id>', 'a node that runs or is lost', wholeNumber(0));
  addThrottle(removing.option('--execute', 'remove it, and wait until its replicas are copied')).action(remove);
}

async function remove(nodeId: number, given: MoveFlags): Promise<void> {
  const { server, health, result } = await queryServers(given, (admin) =>
    Promise.all([admin.describeCluster(), admin.moves.replicasOn([nodeId])]),
  );
  const [cluster, [held]] = result;
  const ties = tiesOf(nodeId, health, held?.partitions ?? 0);
  if (!ties.isMember && !ties.isRegistered && ties.partitions === 0) {
    const members = health.quorum?.members.map(({ id }) => id).join(', ');
    say(given, `nothing was removed: node ${nodeId} is no part of this cluster, whose members are ${members}`, {
      nodeId,
      removed: false,
    });
    return;
  }
  // A removed node does not learn what happens afterwards.
  const others = [...(health.asked.nodeId === nodeId ? [] : [server]), ...serversBut([nodeId], cluster)];
  if (others.length === 0) throw new UsageError(`name another node than ${nodeId} in --bootstrap-server`);
  const flags = { ...given, bootstrapServer: [...new Set(others)].join(',') };
  await withAdmin(flags, (admin) => (flags.execute === true ? execute : preview)(admin, nodeId, ties, flags));
}

function tiesOf(nodeId: number, { quorum, noQuorumBecause, brokers }: ClusterHealth, partitions: number): Ties {
  if (quorum === undefined) throw new Error(`no leader of the metadata: ${noQuorumBecause ?? ''}`);
  const voters = quorum.members.filter(({ id, role }) => role === 'voter' && id !== nodeId).map(({ id }) => id);
  if (voters.length === 0)
    throw new Error(
      `node ${nodeId} is the last voter of the metadata quorum; add another one first. Nothing was changed`,
    );
  const isMember = quorum.members.some(({ id }) => id === nodeId);
  return { partitions, isMember, isRegistered: brokers.some(({ id }) => id === nodeId), voters };
}

async function preview(admin: Admin, nodeId: number, ties: Ties, flags: MoveFlags): Promise<void> {
  const moves = await admin.moves.plan({ kind: 'decommission', nodeId });
  const steps = [
    ...(ties.partitions > 0 ? [`copy its replicas of ${counted(ties.partitions, 'partition')} to other nodes`] : []),
    ...(ties.isMember ? [`remove it from the metadata quorum, whose voters are then ${ties.voters.join(', ')}`] : []),
    ...(ties.isRegistered ? ['remove it from the list of brokers'] : []),
  ];
  const lines = [`to remove node ${nodeId}, --execute would`, ...steps.map((step) => `- ${step}`)];
  say(flags, [...lines, 'Its data directory cannot be used again afterwards.'], { nodeId, removed: false, moves });
  warnOfEvenVoters(ties, flags);
}

async function execute(admin: Admin, nodeId: number, ties: Ties, flags: MoveFlags): Promise<void> {
  const isBroker = ties.isRegistered || ties.partitions > 0;
  const aim = { kind: 'decommission', nodeId } as const;
  const { moved } = isBroker ? await withProgress(flags, (options) => admin.moves.run(aim, options)) : { moved: 0 };
  if (ties.isMember)
    await changeUntilDone(admin, { add: [], remove: [nodeId] }, { timeoutMs: removalMsMax, showsProgress: false });
  if (await isRegisteredWhenFenced(admin, nodeId)) await admin.unregisterBroker(nodeId);
  say(flags, `node ${nodeId} is removed; stop it if it runs, and delete its data directory`, {
    nodeId,
    removed: true,
    moved,
  });
  warnOfEvenVoters(ties, flags);
}

function warnOfEvenVoters({ voters: { length } }: Ties, flags: MoveFlags): void {
  if (length % 2 === 1 || flags.json === true) return;
  const tolerated = length === 2 ? 'no failure' : `only ${counted(length / 2 - 1, 'failure')}`;
  notice(
    `the ${length} remaining voters of the metadata quorum tolerate ${tolerated}; add a voter with "ottla cluster members add"`,
  );
}

/** The metadata leader fences a broker a moment after its removal from the quorum. */
async function isRegisteredWhenFenced(admin: Admin, nodeId: number): Promise<boolean> {
  for (const endMs = performance.now() + removalMsMax; ; ) {
    const broker = (await admin.describeQuorum()).brokers.find(({ id }) => id === nodeId);
    if (broker === undefined || broker.fenced || performance.now() >= endMs) return broker !== undefined;
    await new Promise((resolve) => setTimeout(resolve, removalPollMs));
  }
}
