/** What a node tells the operator when it waits or refuses. Each text names the cause and the ways out. Pure. */
import { oldestPeer, ottlaVersion } from '@ottla/base';
import { initialVotersText } from '@ottla/raft-node';
import { PeerStanding } from '@ottla/rpc';
import { type ClusterIds, isSameCluster } from '../probes/same-cluster.ts';
import type { Call, FoundMember, Handshake, IdentityFacts, MemberAhead, NodeFacts, Probe, Refusal } from './facts.ts';

const runbook = 'see "ottla manual a-cloned-or-reverted-directory"';

export const listening = 'the only voter listens for nodes that know it from an earlier cluster';

export function missingInitialVoters(facts: IdentityFacts): string {
  const names = silentVoters(facts).map(({ voter, fault }) => `${initialVotersText([voter])} (${fault})`);
  if (names.length === 0) return 'another initial voter has refused this node';
  return `the first start of a cluster needs all initial voters; waiting for ${names.join(', ')}; if the cluster has run before, this is not the data directory that the node had: start it with that one, or with --join and the address of a node that runs`;
}

export function noMemberFound({ node, probes }: IdentityFacts): string {
  const others = probes.filter(({ found }) => found?.processId !== node.processId);
  const faults = others.map((probe) => faultOf(probe, node)).join('; ') || 'no response yet';
  if (node.joinsAs !== undefined) return notJoined(node, faults);
  return `a member of cluster ${node.clusterId} that knows its leader must confirm that node ${node.nodeId} is new: ${faults}`;
}

export function notJoined({ nodeId, clusterId }: NodeFacts, fault: string): string {
  return `node ${nodeId} has not joined cluster ${clusterId} yet: ${fault}`;
}

/** Why a response is of no use to a node that wants to join. */
function faultOf({ address, found, fault = '' }: Probe, own: ClusterIds | undefined): string {
  if (found === undefined) return fault;
  const who = `node ${found.nodeId} at ${address}`;
  if (own !== undefined && !isSameCluster(found, own))
    return `the node at ${address} belongs to another cluster (to join that one, start this node with --join ${address}, an empty data directory and no cluster.id)`;
  if (found.standing === PeerStanding.alone)
    return `${who} is a cluster of its own, because ${found.closedBecause ?? 'it was started without metadata.nodes'}`;
  if (found.standing !== PeerStanding.member) return `${who} is no member itself`;
  return found.leaderId < 0 ? `${who} knows no leader now` : `${who} may not know the latest members yet`;
}

const checkNetwork = 'check the address, and the firewalls between the machines';
const checkSecurity = 'both need the same security settings: see "ottla manual in-a-secured-cluster"';

const stepsAfterFault: Readonly<Record<NonNullable<Probe['faultReason']>, string>> = {
  refused: 'start that node, with a --host that this machine reaches',
  otherProtocol: 'give --join the peer port of that node (9094 unless set otherwise)',
  unresolved: 'correct the name in --join, or add it to DNS',
  noRoute: checkNetwork,
  timedOut: checkNetwork,
  tlsRequired: checkSecurity,
  tlsFailed: checkSecurity,
};

/** What the operator should do about a failed probe. Undefined if the text of `faultOf` has its own advice. */
function nextStepOf({ found, faultReason }: Probe, own: ClusterIds | undefined): string | undefined {
  if (found === undefined) return faultReason && stepsAfterFault[faultReason];
  if ((own !== undefined && !isSameCluster(found, own)) || found.standing === PeerStanding.alone) return undefined;
  if (found.standing !== PeerStanding.member) return 'name a member of the cluster in --join';
  return found.leaderId < 0 ? 'start the other voters of its cluster' : undefined;
}

/** Why none of the nodes in `join` admits a new one. Advice that applies to several of them is given once. */
export function withNextStep(probes: readonly Probe[], own?: ClusterIds): string {
  const steps = new Set(probes.flatMap((probe) => nextStepOf(probe, own) ?? []));
  return [...probes.map((probe) => faultOf(probe, own)), ...steps].join('; ');
}

export function amongOtherCluster({ nodeId, address }: FoundMember): string {
  return `the metadata has no leader, and node ${nodeId} at ${address} belongs to another cluster. If that node lacks its data directory, restart it with the right one. If the cluster was restored or recovered there, move the data directory of this node away, and start it with --join ${address}`;
}

export function awaitingReadmission({ nodeId, address }: NodeFacts, member: FoundMember): string {
  return `node ${member.nodeId} knows node ${nodeId} as a voter, but this data directory is empty. If its volume is not mounted, stop this node and start it with that volume. If the data is lost, run \`ottla cluster members readmit ${nodeId}@${address}\` against another node; this one then joins by itself`;
}

export function behind({ nodeId }: NodeFacts, { member, isOlderCopy }: MemberAhead): string {
  if (!isOlderCopy)
    return `node ${member.nodeId} had newer metadata at the start of this node, which votes only for a node that has it. If no such node can return, restart this one; ${runbook}`;
  return `node ${nodeId} is the only voter in its own metadata, but node ${member.nodeId} at ${member.address} has newer metadata, whose voters are ${member.voters.join(', ')}; so this directory is an older copy, and the node does not lead by itself. To keep the newer metadata, let most of these voters run; this node then follows them. To return to the copy, stop all other nodes, and start this one again with --cluster-generation; ${runbook}`;
}

export function wiped(node: NodeFacts, member: FoundMember): Refusal {
  const evidence = `node ${member.nodeId} knows this node as a member, but this data directory has no log`;
  return refusal('otherDirectory', otherDirectoryText(node, evidence));
}

export function replaced({ nodeId }: NodeFacts, leader: FoundMember): Refusal {
  return refusal(
    'otherDirectory',
    `node ${nodeId} votes with another data directory (${leader.callerDirectoryId}), which has replaced this one. Start the node with that directory. If it is lost, move this one away, start the node with --join ${leader.address}, and run \`ottla cluster members readmit ${nodeId}\``,
  );
}

export function called(call: Call): Refusal {
  const { text, address, to } = shown(call);
  const ids = call.isUnverified ? 'with its --node-id' : 'without node.id and cluster.id';
  const reason = `${text}, so this node creates no cluster of its own. Start it with its previous data directory. If that is lost, start it with --join ${address}, and ${ids}. To create a new cluster here, first stop that one, or run \`ottla cluster remove ${to} --execute\` in it`;
  return refusal('called', reason);
}

export function claimed(call: Call, isNewer: boolean): Refusal {
  const { text, address, to } = shown(call);
  const reason = [
    `${text}, but this data directory has a ${isNewer ? 'newer, ' : ''}separate cluster.`,
    'If a volume is missing, mount it and start the node again.',
    `If that volume is lost, move this directory away, and start the node with --join ${address}.`,
    `If this is the right directory, the calls end when you give this node another --peer-port, shut the other cluster down, or run \`ottla cluster remove ${to} --execute\` in it`,
  ].join(' ');
  return refusal('claimed', reason);
}

export function addressOfOther({ nodeId }: NodeFacts, address: string): Refusal {
  return refusal(
    'stranger',
    `metadata.nodes lists only this node, ${nodeId}, but another process runs at ${address}. To join its cluster, start this node with --join ${address}, and without node.id. To create a new cluster, correct the address`,
  );
}

export function ownCluster({ nodeId, clusterId, address, hints, joinsAs }: NodeFacts): Refusal {
  const [setting, alone] =
    joinsAs === 'voter' ? ['join', 'without --join'] : ['metadata.nodes', `with --metadata-nodes ${nodeId}@${address}`];
  return refusal(
    'ownCluster',
    `the data directory has a cluster of its own, ${clusterId}, whose only member is node ${nodeId}, but ${setting} names others: ${hints.join()}; nothing was changed. To continue this cluster and let other nodes join, start ${alone}; to join the other nodes, start with an empty data directory`,
  );
}

export function olderPeer({ nodeId, address }: FoundMember): Refusal {
  const { version } = oldestPeer;
  return refusal(
    'olderPeer',
    `node ${nodeId} at ${address} runs a version before ${version}, and ${ottlaVersion} cannot run beside it. Either stop all nodes and start them with ${ottlaVersion}, or upgrade them one by one to ${version} first`,
  );
}

export function duplicate({ nodeId }: NodeFacts, address: string): Refusal {
  return refusal(
    'duplicate',
    `another process already runs as node ${nodeId} at ${address}, so one of the two data directories is a copy, or belongs to another cluster with the same id; this node stops and keeps its records. If the other process is the right one, leave this one stopped; an additional node needs a new id and an empty directory. If this one is the right one, stop the other and start this one again; ${runbook}`,
  );
}

export function forked({ nodeId }: NodeFacts, member: FoundMember): Refusal {
  return refusal(
    'forked',
    `node ${nodeId} has run or was recovered as a cluster of its own, but the earlier cluster with the same id still runs (its voters are ${member.voters.join(', ')}, and node ${member.nodeId} responds at ${member.address}); this node stops and keeps its data. To keep that cluster, move this data directory away, and let the node return as after a wiped disk. To keep this directory, stop all other nodes, and start this one again; ${runbook}`,
  );
}

const repairs: Readonly<Partial<Record<Handshake['verdict'], string>>> = {
  otherFounders:
    'All initial voters need the same metadata.nodes, including the addresses: correct the setting. If the cluster already runs, start this node with --join and the address of one of its nodes.',
  otherLog:
    'The settings agree, but that node has kept the data directory of an earlier cluster. For a new cluster, start all initial voters with empty directories. To keep the data, start this node with an empty directory and only the members in metadata.nodes, and add it with `ottla cluster members add`.',
  noMemory:
    'Restore founders.json on that node from a backup, or add this node as a new member: start it under an id that was never used, with an empty directory, and run `ottla cluster members add`. If the cluster never ran, empty the data directories of all initial voters and start them again.',
  stranger: 'Correct cluster.id, node.id or the address in metadata.nodes, on this node or the other one.',
};

/** Has all refusals, the initial voters that have not responded, and the possible repairs. */
export function refusedByInitialVoters(facts: IdentityFacts): Refusal {
  const refusals = facts.node.initialVoters.flatMap(({ id, address }) => {
    const { verdict = 'remembered', reason } = facts.handshakes.get(id) ?? {};
    const sentence = `initial voter ${id} at ${address} refuses this node: ${reason}`;
    return verdict === 'remembered' ? [] : [{ verdict, sentence }];
  });
  const silent = silentVoters(facts).map(
    ({ voter, fault }) => `initial voter ${voter.id} at ${voter.address} has not answered (${fault})`,
  );
  const evidence = [...refusals.map(({ sentence }) => sentence), ...silent].join('; ');
  const verdicts = new Set(refusals.map(({ verdict }) => verdict));
  const wasHere = verdicts.has('otherDirectory');
  // In a cluster that has grown from one voter, that voter has another log, which is the right one.
  if (wasHere) verdicts.delete('otherLog');
  const advice = [...verdicts].flatMap((verdict) => repairs[verdict] ?? []);
  if (wasHere) return refusal('otherDirectory', [otherDirectoryText(facts.node, evidence), ...advice].join(' '));
  const [first = 'otherLog'] = verdicts;
  return refusal(first === 'otherLog' ? 'otherFounders' : first, [`${evidence}.`, ...advice].join(' '));
}

function silentVoters({ node, handshakes, probes }: IdentityFacts) {
  return node.initialVoters
    .filter(({ id }) => id !== node.nodeId && !handshakes.has(id))
    .map((voter) => ({
      voter,
      fault: probes.find(({ address }) => address === voter.address)?.fault ?? 'no response yet',
    }));
}

/** The usual repair comes first, because the message is long. */
function otherDirectoryText({ nodeId }: NodeFacts, evidence: string): string {
  return [
    `node ${nodeId} had another data directory. If that is lost, run \`ottla cluster members readmit ${nodeId}\`, and start the node again while that command waits.`,
    'Otherwise start the node with its previous directory.',
    `With this one it could vote twice: ${evidence}.`,
    `The machine can also replace the node, under a new id with an empty directory: start it with --node-id NEW and --join, and run \`ottla cluster members add NEW@HOST:PORT --remove ${nodeId}\`.`,
    'If the cluster never ran, empty the data directories of all initial voters and start them again.',
  ].join(' ');
}

/** Describes a caller for a message. An unverified one gets placeholders, so that it cannot choose the address that an operator joins. */
function shown({ from, address, clusterId, to, isUnverified }: Call): {
  text: string;
  address: string;
  to: number | string;
} {
  if (isUnverified)
    return {
      text: 'a node without a certificate calls this address as a member of its cluster',
      address: 'HOST',
      to: 'ID',
    };
  return {
    text: `node ${from} of cluster ${clusterId}, at ${address}, calls this address as its node ${to}`,
    address,
    to,
  };
}

function refusal(code: Refusal['code'], reason: string): Refusal {
  return { kind: 'refuse', code, reason };
}
