/** `ottla cluster members [add | remove | readmit]`: the members of the metadata quorum. */

import type { MemberChange, QuorumView } from '@ottla/admin';
import { nodesText, partitionsByTopicText, pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import type { Command } from 'commander';
import { duration } from '../input/typed-values.ts';
import { completeOf } from '../output/partition-list.ts';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, print, printOutcome, repeated, withAdmin } from './client-options.ts';
import { changeUntilDone, isNoMember } from './member-change.ts';
import { type LeftToDo, lagOf, leftToDo } from './member-progress.ts';
import { type ReadmitFlags, readmit } from './member-readmission.ts';
import { addThrottle } from './moves.ts';
import { healthOf, queryServers, quorumOf, serversBut } from './query-servers.ts';
import { type ReplaceFlags, replaceReplicas } from './replace-replicas.ts';
import { furtherBrokersOf } from './whole-host.ts';

interface ChangeFlags extends ReplaceFlags {
  readonly remove?: readonly string[];
  readonly timeout: number;
  readonly force?: boolean;
}

const timeoutSecondsDefault = 300;
/** Kubernetes waits up to five minutes before it starts a failed container again. */
const readmissionSecondsDefault = 600;
/** How often to check whether another membership change has ended, before this one is requested anyway. */
const settledChecksMax = 10;
const settledCheckMs = 300;

export function addMemberCommands(cluster: Command): void {
  const members = cluster.command('members').description('show, add and remove members of the metadata quorum');
  clientCommand(members, 'list', { isDefault: true })
    .description('list the members of the metadata quorum (the default command)')
    .action(list);
  const adding = changing(members, 'add <id@host:port...>')
    .description('add nodes to the metadata quorum as voters; give the id and peer port address of each')
    .option(
      '--remove <id>',
      'a node to replace; it is removed in the same change, and its replicas are copied to other nodes',
      repeated,
      [],
    )
    .option('--no-copy', 'do not copy the replicas of removed nodes');
  addThrottle(adding).action(add);
  changing(members, 'remove <id...>').description('remove nodes from the metadata quorum').action(remove);
  changing(members, 'readmit <id[@host:port]>', readmissionSecondsDefault)
    .description('let a voter that has lost its data rejoin with the same id and an empty data directory')
    .action(readmitMember);
}

export function printMembers(flags: ClientFlags, { leaderId, committedPosition, members }: QuorumView): void {
  print(flags, members, {
    node: ({ id }) => id,
    role: ({ id, role }) => (id === leaderId ? 'leader' : role),
    address: ({ address }) => address ?? '-',
    lag: (member) => lagOf(member, committedPosition) ?? 'unknown',
    'last contact': ({ silentMs }) => (silentMs === undefined ? 'unknown' : `${silentMs} ms`),
  });
}

function changing(members: Command, usage: string, timeoutSeconds: number = timeoutSecondsDefault): Command {
  return clientCommand(members, usage)
    .option('--timeout <seconds>', 'how long to wait for the change to complete', duration(1, 1000), timeoutSeconds)
    .option('--force', 'continue even if a removed node has the only replica of a partition');
}

async function list(flags: ClientFlags): Promise<void> {
  const quorum = await quorumOf(flags);
  if (flags.json === true) printOutcome(flags, '', quorum);
  else printMembers(flags, quorum);
}

async function add(texts: readonly string[], flags: ChangeFlags): Promise<void> {
  await change(flags, { add: texts.map(memberOf), remove: (flags.remove ?? []).map(idOf) });
}

async function remove(texts: readonly string[], flags: ChangeFlags): Promise<void> {
  await change(flags, { add: [], remove: texts.map(idOf) });
}

async function readmitMember(text: string, flags: ReadmitFlags): Promise<void> {
  const { id, address } = text.includes('@') ? memberOf(text) : { id: idOf(text), address: undefined };
  const outcome = await readmit(flags, id, address);
  printOutcome(flags, outcome, await quorumOf(flags));
}

async function change(given: ChangeFlags, named: Required<MemberChange>): Promise<void> {
  const wanted = await withWholeHosts(given, named);
  const flags = await withOtherServers(given, wanted.remove);
  const { left, done } = await remainingChange(flags, wanted);
  if (left.add.length + left.remove.length === 0) await cancelPendingAddition(flags, wanted.remove);
  else {
    if (left.add.length > 0) await refuseUnknownNodes(flags, wanted.remove);
    if (flags.force !== true) await refuseLoss(flags, left.remove);
    await untilDone(flags, left);
  }
  const quorum = await quorumOf(flags);
  const voters = quorum.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  printOutcome(flags, [...done, `the voters of the metadata quorum are now ${voters.join(', ')}`], quorum);
  if (voters.length % 2 === 0 && flags.json !== true)
    notice(
      `${voters.length} voters tolerate the failure of ${voters.length / 2 - 1}, as many as ${voters.length - 1} would; an odd number is better`,
    );
  await replaceReplicas(flags, wanted);
}

async function withWholeHosts(flags: ChangeFlags, named: Required<MemberChange>): Promise<Required<MemberChange>> {
  if (named.remove.length === 0) return named;
  const further = furtherBrokersOf(await healthOf(flags), named.remove).filter((id) => !named.remove.includes(id));
  if (further.length > 0) notice(`a host leaves as a whole, so this change also covers ${nodesText(further)}`);
  return { ...named, remove: [...named.remove, ...further] };
}

function untilDone(flags: ChangeFlags, change: Required<MemberChange>): Promise<void> {
  const options = { timeoutMs: flags.timeout * 1000, showsProgress: flags.json !== true };
  return withAdmin(flags, (admin) => changeUntilDone(admin, change, options));
}

/**
 * A removed node does not learn the outcome of the change. So the remaining brokers are asked after the given servers.
 */
async function withOtherServers(flags: ChangeFlags, leaving: readonly number[]): Promise<ChangeFlags> {
  if (leaving.length === 0) return flags;
  const { result: cluster } = await queryServers(flags, (admin) => admin.describeCluster());
  const servers = [flags.bootstrapServer, ...serversBut(leaving, cluster)];
  return { ...flags, bootstrapServer: [...new Set(servers.join(',').split(','))].join(',') };
}

/** Requests the removal of nodes that are not members. This cancels their addition, if the leader is still probing them. */
async function cancelPendingAddition(flags: ChangeFlags, remove: readonly number[]): Promise<void> {
  if (remove.length === 0) return;
  try {
    await untilDone(flags, { add: [], remove });
  } catch (error) {
    if (!isNoMember(error)) throw error;
  }
}

/**
 * Returns the part of the change that is not in effect yet, after the current change has ended. Without a known leader,
 * returns the whole change.
 */
function remainingChange(flags: ChangeFlags, wanted: Required<MemberChange>): Promise<LeftToDo> {
  return pollUntil(defaultClientPlatform(), { intervalMs: settledCheckMs }, async (attempt) => {
    const { quorum } = await healthOf(flags);
    if (quorum?.changing === false) return leftToDo(wanted, quorum);
    return (quorum === undefined || attempt === settledChecksMax) && { left: wanted, done: [] };
  });
}

/**
 * Throws if a node to replace is neither a member nor a broker: with a mistyped id, the new node would only be added. A node that an
 * earlier command has removed passes, because it is still registered as a broker.
 */
async function refuseUnknownNodes(flags: ChangeFlags, remove: readonly number[]): Promise<void> {
  const { quorum, brokers } = await healthOf(flags);
  if (quorum === undefined) return;
  const known = [...quorum.members, ...brokers].map(({ id }) => id);
  const strangers = remove.filter((id) => !known.includes(id));
  if (strangers.length === 0) return;
  const members = quorum.members.map(({ id }) => id).join(', ');
  throw new UsageError(
    `${nodesText(strangers)} cannot be replaced, because the members are ${members}; correct or leave out --remove. Nothing was changed`,
  );
}

/**
 * A removed node also stops as a broker, so partitions without another complete replica become unavailable. This applies to a
 * stopped node too: its disk may be intact, but a removed voter cannot start again.
 */
async function refuseLoss(flags: ChangeFlags, leaving: readonly number[]): Promise<void> {
  if (leaving.length === 0) return;
  const { health, result: topics } = await queryServers(flags, (admin) => admin.describeTopics([], { sizes: false }));
  const lost = topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .map((one) => ({ topic, partition: one.partition, complete: completeOf(one) }))
      .filter(({ complete }) => complete.every((id) => leaving.includes(id))),
  );
  if (lost.length === 0) return;
  const holders = leaving.filter((id) => lost.some(({ complete }) => complete.includes(id)));
  const isActive = (id: number): boolean => health.brokers.some((broker) => broker.id === id && !broker.fenced);
  const stopped = holders.filter((id) => !isActive(id));
  const start = stopped.length === 0 ? '' : `start ${nodesText(stopped)} first and `;
  throw new Error(
    `${nodesText(holders)} ${holders.length === 1 ? 'has' : 'have'} the only complete replica of ${partitionsByTopicText(lost)}, which would become unavailable; ${start}copy or delete their topics, or add --force to accept the loss. Nothing was changed`,
  );
}

function memberOf(text: string): { readonly id: number; readonly address: string } {
  const [, id, address] = /^(\d+)@(.+:\d+)$/.exec(text) ?? [];
  if (id === undefined || address === undefined)
    throw new UsageError(`"${text}" is no member; write <node id>@<host>:<peer port>, for example 4@host:9094`);
  return { id: idOf(id), address };
}

function idOf(text: string): number {
  const id = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(id)) return id;
  throw new UsageError(`"${text}" is no node id; node ids are whole numbers`);
}
