/** Checks of the whole cluster: its quorum, its brokers, and the clocks and versions of its nodes. */

import { plainJoinCommand } from '@ottla/base';
import type { BalancerStatus } from '../moves/balancer-admin.ts';
import type { ClusterHealth, ExaminedNode } from '../types.ts';
import { replacedBrokers, withRepairs } from './check-balancer.ts';
import { type Finding, fine, warning } from './finding.ts';

/** A member that is silent for longer counts as down. A shorter silence may be only a lost message. */
const silentMsMax = 5_000;
/** The lower limit for a node that is fenced, or that did not respond to the examination. */
const suspectSilentMsMax = 1_000;
/** Larger differences mix up the times of records and their retention. */
const clockDifferenceMsMax = 1_000;

/** `nodes` are the active brokers, and other nodes that were examined. */
export function checkCluster(
  health: ClusterHealth,
  nodes: readonly ExaminedNode[],
  balancer?: BalancerStatus,
): readonly Finding[] {
  return [
    checkQuorum(health, nodes, replacedBrokers(balancer)),
    ...checkBrokers(health, nodes, balancer),
    checkClocks(nodes),
    checkVersions(nodes),
    ...checkSharedAddresses(nodes),
  ];
}

/** The ids of the nodes that are silent, fenced, shutting down or unreachable. An id may occur several times. */
export function absentNodes({ quorum, brokers }: ClusterHealth, nodes: readonly ExaminedNode[]): readonly number[] {
  return [
    ...(quorum?.members ?? []).filter(({ silentMs = 0 }) => silentMs > silentMsMax),
    ...brokers.filter(({ fenced, shuttingDown }) => fenced || shuttingDown),
    ...nodes.filter(({ examination }) => examination === undefined),
  ].map(({ id }) => id);
}

/** `replaced` are lost brokers without replicas. */
function checkQuorum(
  { quorum, noQuorumBecause, brokers }: ClusterHealth,
  nodes: readonly ExaminedNode[],
  replaced: readonly number[],
): Finding {
  const check = 'metadata quorum';
  if (quorum === undefined) {
    const remedy = 'start the members that are down; if they cannot return, see "ottla manual a-lost-majority"';
    return { level: 'problem', check, node: undefined, found: `no leader: ${noQuorumBecause ?? ''}`, remedy };
  }
  const voters = quorum.members.filter(({ role }) => role === 'voter');
  const suspects = [
    ...brokers.filter(({ fenced }) => fenced),
    ...nodes.filter((node) => node.examination === undefined),
  ];
  const limitOf = (id: number): number => (suspects.some((node) => node.id === id) ? suspectSilentMsMax : silentMsMax);
  const silent = voters.filter(({ id, silentMs = 0 }) => silentMs > limitOf(id)).map(({ id }) => id);
  const found = `leader ${quorum.leaderId}, ${voters.length} voter${voters.length === 1 ? '' : 's'}`;
  const lost = silent.find((id) => replaced.includes(id));
  const advice =
    lost === undefined ? 'start them, or check the network between the peer ports' : replaceVoterAdvice(String(lost));
  if (silent.length > 0)
    return {
      level: 'warning',
      check,
      node: undefined,
      found: `${found}, ${voters.length - silent.length} with contact; no contact to ${silent.join(', ')}`,
      remedy: silent.every((id) => hasHungDisk(nodes, id)) ? seeDisks : advice,
    };
  if (voters.length % 2 === 1) return fine(check, undefined, found);
  const remedy = `${voters.length} voters tolerate ${voters.length === 2 ? 'no failure' : `no more failures than ${voters.length - 1}`}: add a voter with "${plainJoinCommand}" on a new machine`;
  return warning(check, found, remedy);
}

function checkBrokers(
  { brokers, quorum }: ClusterHealth,
  nodes: readonly ExaminedNode[],
  balancer: BalancerStatus | undefined,
): readonly Finding[] {
  const check = 'brokers';
  const replaced = replacedBrokers(balancer);
  const fenced = brokers.filter((broker) => broker.fenced).map(({ id }) => id);
  if (fenced.length === 0) return [fine(check, undefined, `${brokers.length} active`)];
  // Every node of the cluster is a member, also one that is only a broker.
  const isMember = (id: number): boolean => quorum === undefined || quorum.members.some((member) => member.id === id);
  const isVoter = (id: number): boolean =>
    quorum?.members.some((one) => one.id === id && one.role === 'voter') === true;
  const hung = fenced.filter((id) => isMember(id) && hasHungDisk(nodes, id));
  const stopped = fenced.filter((id) => isMember(id) && !hung.includes(id));
  const isSupervised = (id: number): boolean =>
    brokers.some((one) => one.id === id && one.hostId !== undefined && !fenced.includes(one.hostId));
  const supervised = stopped.filter((id) => !replaced.includes(id) && isSupervised(id));
  const down = stopped.filter((id) => !replaced.includes(id) && !isSupervised(id));
  const spare = stopped.filter((id) => replaced.includes(id));
  const removed = fenced.filter((id) => !isMember(id));
  const outOfService = (ids: readonly number[], remedy: Parameters<typeof problemOf>[2]): readonly Finding[] =>
    problemOf(`out of service: ${ids.join(', ')}`, ids, remedy).map((finding) => withRepairs(finding, balancer));
  return [
    ...outOfService(down, quorum === undefined || down.some(isVoter) ? startVotersAdvice : startLearnersAdvice),
    ...outOfService(supervised, seeSupervisor),
    ...outOfService(hung, () => seeDisks),
    ...problemOf(`registered, but no members of this cluster: ${removed.join(', ')}`, removed, unregisterAdvice),
    ...problemOf(
      `out of service, and without replicas: ${spare.join(', ')}`,
      spare,
      spare.some(isVoter) ? replaceVoterAdvice : removeAdvice,
    ).map((finding): Finding => ({ ...finding, level: 'warning' })),
  ];
}

function hasHungDisk(nodes: readonly ExaminedNode[], id: number): boolean {
  return nodes.some(({ examination }) => examination?.hungDisks?.some(({ nodeId }) => nodeId === id) === true);
}

const seeDisks = 'they run, and return by themselves when their disks work: see the row "disk"';
const seeSupervisor = (id: string): string =>
  `their host runs, and starts them again or removes them after a drain. If this lasts, the log of the host has the reason. If the host has lost its disk and has returned with fewer brokers, run "ottla cluster remove ${id} --execute"`;
const startVotersAdvice = (id: string): string =>
  `start them; /readyz on their HTTP ports has the reason. If one is lost, a new node replaces it: run "${plainJoinCommand}" on a new machine, then "ottla cluster remove ${id} --host --execute"`;
const startLearnersAdvice = (id: string): string =>
  `start them; /readyz on their HTTP ports has the reason. If one is gone for good, run "ottla cluster remove ${id} --execute"`;
const replaceVoterAdvice = (id: string): string =>
  `no standby has taken its vote (metadata.standby, metadata.voter.replacement.enable). Start node ${id}, or if it is gone for good, replace it by a new node: run "${plainJoinCommand}" on a new machine, then "ottla cluster remove ${id} --host --execute"`;
const removeAdvice = (id: string): string =>
  `no partition depends on them. Start them, or if one is gone for good, run "ottla cluster remove ${id} --execute"`;
const unregisterAdvice = (id: string): string =>
  `do not start them again. Run "ottla cluster decommission ${id} --execute" for each if partitions have replicas there, then "ottla cluster unregister ${id}"`;

function problemOf(found: string, ids: readonly number[], remedyFor: (id: string) => string): readonly Finding[] {
  const remedy = remedyFor(ids.length === 1 ? ids.join() : 'ID');
  return ids.length === 0 ? [] : [{ level: 'problem', check: 'brokers', node: undefined, found, remedy }];
}

function checkClocks(nodes: readonly ExaminedNode[]): Finding {
  const check = 'clocks';
  const examined = nodes.flatMap(({ id, examination }) => (examination === undefined ? [] : [{ id, ...examination }]));
  const wrong = examined.filter(
    ({ clockAheadMs, clockErrorMs }) => Math.abs(clockAheadMs) - clockErrorMs > clockDifferenceMsMax,
  );
  if (wrong.length === 0) return fine(check, undefined, 'equal to the clock of this machine');
  const found = wrong.map(({ id, clockAheadMs }) => `node ${id} ${differenceText(clockAheadMs)}`).join(', ');
  const remedy = 'synchronise the clocks of this machine and of the nodes, for example with chrony';
  return warning(check, `${found} of this machine`, remedy);
}

function differenceText(aheadMs: number): string {
  return `${(Math.abs(aheadMs) / 1000).toFixed(1)} s ${aheadMs > 0 ? 'ahead' : 'behind the clock'}`;
}

function checkVersions(nodes: readonly ExaminedNode[]): Finding {
  const check = 'versions';
  const versions = [...new Set(nodes.flatMap(({ examination }) => examination?.version ?? []))].sort((one, other) =>
    one.localeCompare(other, 'en', { numeric: true }),
  );
  if (versions.length < 2) return fine(check, undefined, versions[0] ?? 'unknown');
  const remedy = 'finish the update: new features need the same version on all nodes';
  return { level: 'warning', check, node: undefined, found: versions.join(' and '), remedy };
}

/** Kafka clients reach only one of several nodes with the same address. */
function checkSharedAddresses(nodes: readonly ExaminedNode[]): readonly Finding[] {
  const byAddress = Map.groupBy(nodes, ({ examination }) => examination?.kafkaAddress);
  const remedy = 'give each node its own address in advertised.listeners';
  return [...byAddress].flatMap(([address, sharing]): Finding | [] => {
    if (address === undefined || sharing.length < 2) return [];
    const found = `nodes ${sharing.map(({ id }) => id).join(', ')} have the same address: ${address}`;
    return { level: 'problem', check: 'Kafka addresses', node: undefined, found, remedy };
  });
}
