/**
 * `ottla cluster remove`: takes a node, or all nodes of a host, out of the cluster for good, whether it runs or not. Each step checks what is left to do, so
 * an interrupted command can be repeated.
 *
 *     cordon ─▶ reduce or move the replicas ─▶ remove from the quorum ─▶ wait until it is fenced ─▶ unregister
 */

import type { Admin, ClusterHealth, MoveAim, MoveOptions, ProposedMove } from '@ottla/admin';
import { counted, joinCommand, messageOf, nodesText, pollUntil } from '@ottla/base';
import { defaultClientPlatform, OttlaClientError } from '@ottla/client-core';
import type { Command } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { promotionMsMax, removalMsMax, removalPollMs, voterSilenceMsMin } from '../limits.ts';
import { notice, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { clientCommand, printOutcome, withAdmin } from './client-options.ts';
import { type Reduction, reduceReplicas, reductionSteps, reductionsWithout } from './fewer-replicas.ts';
import { changeUntilDone } from './member-change.ts';
import { addThrottle, type HostFlags, type MoveFlags, withProgress } from './moves.ts';
import { queryServers, serversBut } from './query-servers.ts';
import { unregisterWhenFenced } from './whole-host.ts';

interface RemoveFlags extends HostFlags {
  readonly reduceReplicas?: boolean;
}

type Decommission = Extract<MoveAim, { kind: 'decommission' }>;

interface Plan {
  /** Empty if there are reductions, because the cluster proposes moves only after those. */
  readonly moves: readonly ProposedMove[];
  readonly reductions: readonly Reduction[];
}

/** What still ties the leaving nodes to their cluster: replicas, quorum membership and broker registration. */
interface Ties {
  /** The node named in the command comes last and is unregistered last, so a repeated command still finds its host. */
  readonly nodeIds: readonly number[];
  readonly partitions: number;
  readonly memberIds: readonly number[];
  readonly isRegistered: boolean;
  /** The host of an additional broker that leaves without it. */
  readonly stayingHost: number | undefined;
  /** The voters without these nodes. */
  readonly voters: readonly number[];
  /** Whether a member without a vote stays. Only that node knows whether it may get one. */
  readonly hasLearner: boolean;
}

export function addRemoveCommand(cluster: Command): void {
  const removing = clientCommand(cluster, 'remove')
    .description(
      'show a plan for permanently removing a node, including its replicas, its vote and its registration, and carry it out with --execute',
    )
    .argument('<id>', 'the id of the node, which may be running or lost', wholeNumber(0))
    .option('--host', "remove all brokers on the node's host")
    .option('--reduce-replicas', 'lower the replication factor of topics that have more replicas than hosts remain');
  addThrottle(
    removing.option('--execute', 'remove the node, and wait until its replicas are copied to other nodes'),
  ).action(remove);
}

async function remove(nodeId: number, given: RemoveFlags): Promise<void> {
  const { server, health, result } = await queryServers(given, async (admin) => {
    const onHost = given.host === true ? await admin.moves.nodesOnHostOf(nodeId) : [];
    const leaving = [...onHost.filter((id) => id !== nodeId), nodeId];
    return [leaving, await admin.describeCluster(), await admin.moves.replicasOn(leaving)] as const;
  });
  const [nodeIds, cluster, held] = result;
  if (given.host !== true) mustBeRemovableAlone(nodeId, health);
  const ties = tiesOf(
    nodeIds,
    health,
    held.reduce((sum, { partitions }) => sum + partitions, 0),
  );
  if (ties.memberIds.length === 0 && !ties.isRegistered && ties.partitions === 0) {
    const members = health.quorum?.members.map(({ id }) => id).join(', ');
    printOutcome(
      given,
      `nothing was removed: node ${nodeId} is no part of this cluster, whose members are ${members}`,
      {
        nodeId,
        removed: false,
      },
    );
    return;
  }
  // A removed node does not learn what happens afterwards.
  const others = [...(nodeIds.includes(health.asked.nodeId) ? [] : [server]), ...serversBut(nodeIds, cluster)];
  if (others.length === 0) throw new UsageError(`name another node than ${nodeIds.join(', ')} in --bootstrap-server`);
  const flags = { ...given, bootstrapServer: [...new Set(others)].join(',') };
  suggestReadmission(nodeId, health, flags);
  const aim = { kind: 'decommission', nodeId, wholeHost: nodeIds.length > 1 } as const;
  await withAdmin(flags, (admin) => (flags.execute === true ? execute : preview)(admin, aim, ties, flags));
}

function mustBeRemovableAlone(nodeId: number, { brokers }: ClusterHealth): void {
  const own = brokers.find(({ id }) => id === nodeId);
  // Its supervisor would go on running it, and the host would not be ready.
  if (own?.hostId !== undefined && !own.fenced)
    throw new Error(
      `node ${nodeId} runs as an additional broker of host ${own.hostId}; restart that host with a lower --brokers, or add --host to remove all of it. If the broker has no supervisor, decommission and stop it first. Nothing was changed`,
    );
  // The data directory of the first node contains those of the others, and this command ends with the advice to delete it.
  const further = brokers.filter(({ hostId }) => hostId === nodeId).map(({ id }) => id);
  if (further.length > 0)
    throw new Error(
      `the host of node ${nodeId} also has ${nodesText(further)}; add --host to remove all of them. Nothing was changed`,
    );
}

/** Suggests `readmit` for a voter that is down. Call it before planning, which fails if too few brokers would remain. */
function suggestReadmission(nodeId: number, { quorum, brokers }: ClusterHealth, flags: MoveFlags): void {
  const voter = quorum?.members.find(({ id, role }) => id === nodeId && role === 'voter');
  if (voter === undefined || flags.json === true) return;
  const isFenced = brokers.some(({ id, fenced }) => id === nodeId && fenced);
  if (isFenced || (voter.silentMs ?? 0) >= voterSilenceMsMin)
    notice(
      `if node ${nodeId} has only lost its disk, you need not remove it: "ottla cluster members readmit ${nodeId}" brings it back under its id`,
    );
}

function tiesOf(
  nodeIds: readonly number[],
  { quorum, noQuorumBecause, brokers }: ClusterHealth,
  partitions: number,
): Ties {
  if (quorum === undefined) throw new Error(`no leader of the metadata: ${noQuorumBecause ?? ''}`);
  const voters = quorum.members.filter(({ id, role }) => role === 'voter' && !nodeIds.includes(id)).map(({ id }) => id);
  if (voters.length === 0)
    throw new Error(
      `node ${quorum.leaderId} is the last voter of the metadata quorum; add another one first. Nothing was changed`,
    );
  const memberIds = quorum.members.map(({ id }) => id).filter((id) => nodeIds.includes(id));
  const registered = brokers.find(({ id }) => nodeIds.includes(id));
  const stayingHost = nodeIds.length === 1 ? registered?.hostId : undefined;
  const hasLearner = quorum.members.length > voters.length + memberIds.length;
  return { nodeIds, partitions, memberIds, isRegistered: registered !== undefined, stayingHost, voters, hasLearner };
}

/** Throws if the replicas do not fit on the other brokers. If fewer replicas would fit, the error follows the plan for that. */
async function planOf(admin: Admin, aim: Decommission, ties: Ties, flags: RemoveFlags): Promise<Plan> {
  try {
    return { moves: await admin.moves.plan(aim), reductions: [] };
  } catch (error) {
    if (!(error instanceof OttlaClientError) || error.kafkaError !== 'INVALID_REPLICATION_FACTOR') throw error;
    if (flags.json === true && flags.reduceReplicas !== true) throw error;
    const tooFew = `too few brokers would remain without ${subjectOf(ties)}`;
    const reductions = await reductionsWithout(admin, ties.nodeIds).catch((cause: unknown) => {
      throw new Error(`${tooFew}; ${messageOf(cause)}. Nothing was changed`, { cause });
    });
    if (reductions.length === 0) throw error;
    if (flags.reduceReplicas === true) return { moves: [], reductions };
    printLines(...planLines(ties, reductions));
    throw new Error(
      `${tooFew} for the replicas of ${counted(reductions.length, 'topic')}, so nothing was changed. Add a broker first, or carry out this plan with --execute --reduce-replicas`,
      { cause: error },
    );
  }
}

function planLines(ties: Ties, reductions: readonly Reduction[]): readonly string[] {
  const copied = reductions.reduce((left, { partitions }) => left - partitions, ties.partitions);
  const successor = ties.hasLearner && ties.voters.length % 2 === 0 ? ', and a standby voter if there is one' : '';
  const steps = [
    ...reductionSteps(reductions),
    ...(copied > 0 ? [`copy its replicas of ${counted(copied, 'partition')} to other nodes`] : []),
    ...(ties.memberIds.length > 0
      ? [`remove it from the metadata quorum, whose voters are then ${ties.voters.join(', ')}${successor}`]
      : []),
    ...(ties.isRegistered ? ['remove it from the list of brokers'] : []),
  ];
  const advice =
    ties.isRegistered && ties.stayingHost === undefined
      ? 'Its data directory cannot be used again afterwards.'
      : `Afterwards, ${adviceOf(ties)}.`;
  const flags = reductions.length > 0 ? '--execute --reduce-replicas' : '--execute';
  return [`to remove ${subjectOf(ties)}, ${flags} would`, ...steps.map((step) => `- ${step}`), advice];
}

async function preview(admin: Admin, aim: Decommission, ties: Ties, flags: RemoveFlags): Promise<void> {
  const { moves, reductions } = await planOf(admin, aim, ties, flags);
  const result = { nodeId: aim.nodeId, removed: false, moves, ...(reductions.length > 0 && { reductions }) };
  printOutcome(flags, planLines(ties, reductions), result);
  if (flags.json !== true && !ties.hasLearner) await warnOfEvenVoters(admin, ties.voters.length);
}

async function execute(admin: Admin, aim: Decommission, ties: Ties, flags: RemoveFlags): Promise<void> {
  const { reductions } = await planOf(admin, aim, ties, flags);
  if (reductions.length > 0) await reduceReplicas(admin, ties.nodeIds, reductions, flags);
  const isBroker = ties.isRegistered || ties.partitions > 0;
  const { moved } = isBroker
    ? await withProgress(flags, (options) => admin.moves.run(aim, withoutCordonAdvice(options)))
    : { moved: 0 };
  if (ties.memberIds.length > 0)
    await changeUntilDone(
      admin,
      { add: [], remove: ties.memberIds },
      { timeoutMs: removalMsMax, showsProgress: false },
    );
  for (const id of ties.nodeIds) await unregisterWhenFenced(admin, id);
  const result = { nodeId: aim.nodeId, removed: true, moved, ...(reductions.length > 0 && { reductions }) };
  printOutcome(flags, `${subjectOf(ties)} is removed; ${adviceOf(ties)}`, result);
  if (flags.json !== true && reductions.some(({ to }) => to < 3))
    notice('when the cluster has three nodes again, "ottla topic replicate --all" gives each topic three replicas');
  if (flags.json !== true && ties.voters.length % 2 === 0) await reportVoters(admin, ties);
}

/** A node that is being removed has no use for the command that ends its cordon. */
function withoutCordonAdvice(options: MoveOptions): MoveOptions {
  return {
    ...options,
    onEvent: (event) => {
      if (event.kind !== 'cordon' || event.outcome !== 'cordoned') options.onEvent?.(event);
    },
  };
}

function adviceOf({ stayingHost, isRegistered }: Ties): string {
  // Only the registration of a broker names its host.
  const exception = isRegistered ? '' : ', unless that is the directory of a host whose other brokers stay';
  if (stayingHost === undefined) return `stop it if it runs, and delete its data directory${exception}`;
  return `keep the data directory of host ${stayingHost}, which has the records of its other brokers. Its supervisor starts an empty broker in place of this one, unless you lower --brokers`;
}

function subjectOf({ nodeIds }: Ties): string {
  const nodes = nodesText(nodeIds.toSorted((one, other) => one - other));
  return nodeIds.length === 1 ? nodes : `the host with ${nodes}`;
}

/** The leader gives the missing vote to a node that was started with `--join`, but only a moment after the removal. */
async function reportVoters(admin: Admin, { voters, hasLearner }: Ties): Promise<void> {
  const options = { intervalMs: removalPollMs, timeoutMs: hasLearner ? promotionMsMax : 0 };
  const successor = await pollUntil(defaultClientPlatform(), options, async () => {
    // The node is removed, so a failure of this request must not fail the command.
    const health = await admin.describeQuorum().catch(() => undefined);
    return health?.quorum?.members.find(({ id, role }) => role === 'voter' && !voters.includes(id));
  });
  if (successor === undefined) await warnOfEvenVoters(admin, voters.length);
  else notice(`node ${successor.id} has taken over its vote`);
}

async function warnOfEvenVoters(admin: Admin, voters: number): Promise<void> {
  if (voters % 2 === 1) return;
  // The advice must not fail the command, as for a user who may not read configs.
  const configs = await configsOfAnyBroker(admin).catch(() => new Map<string, string>());
  const tolerated = voters === 2 ? 'no failure' : `only ${counted(voters / 2 - 1, 'failure')}`;
  notice(
    `the ${voters} remaining voters of the metadata quorum tolerate ${tolerated}; to add one, run "${joinCommand(configs)}" on a new machine`,
  );
}

async function configsOfAnyBroker(admin: Admin): Promise<ReadonlyMap<string, string>> {
  const broker = (await admin.describeQuorum()).brokers.find(({ fenced }) => !fenced);
  const configs = broker === undefined ? [] : await admin.describeConfigs({ type: 'broker', name: String(broker.id) });
  return new Map(configs.map(({ name, value = '' }) => [name, value]));
}
