/** Texts for operators: the reason why a node waits, or why it is no member. Pure. */
import { type BrokerId, counted } from '@ottla/base';
import { hostOf, type LocalQuorum, type MetadataImage, type TopicState } from '@ottla/metadata-core';
import type { Removal } from '@ottla/metadata-service';
import { type Membership, membersOf, type NodeId } from '@ottla/raft-core';
import { type InitialVoter, initialVotersText, peerEndpointOf } from '@ottla/raft-node';
import { firstBrokerIdOf } from '../settings/host-settings.ts';

/** A node of a cluster with several nodes. */
export interface NodeAmongOthers {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The address of its peer port. */
  readonly address: string;
  /** The port on which it listens. Behind a proxy, that of `address` is another one. */
  readonly peerPort?: number;
  /** The first node of its host, if it is a further broker. */
  readonly hostId?: number | undefined;
  /** In the format of the setting `metadata.nodes`. */
  readonly initialVoters: readonly InitialVoter[];
  /** Whether it joins by itself, as a node with only the role `broker` does. Default: false. */
  readonly onlyBroker?: boolean;
}

/** The reason why a node has not joined its cluster yet. */
export function joiningText({ leaderId, role }: LocalQuorum, membership: Membership, node: NodeAmongOthers): string {
  if (leaderId >= 0) return `the metadata leader, node ${leaderId}, has not answered yet`;
  if (role === 'outsider' && membersOf(membership).length === 0)
    return node.onlyBroker === true ? 'the metadata leader has not sent the metadata yet' : newMemberText(node);
  return `the metadata has no leader yet; more than half of ${memberText(membership, membership.voters)} must run and reach each other; ${ownPortText(membership, node)}`;
}

/** A node that nobody reaches gets no message from the leader, so it cannot tell that there is one. */
function ownPortText({ labels }: Membership, { nodeId, address, peerPort }: NodeAmongOthers): string {
  const known = labels.get(nodeId as NodeId) ?? address;
  const advice =
    peerPort === undefined || peerPort === peerEndpointOf(known)?.port
      ? 'check firewalls and that address'
      : `its peer.port is ${peerPort}, so correct that, or forward the address to it`;
  return `if \`ottla cluster status\` shows a leader, it does not reach this node at ${known}: ${advice}`;
}

/** The node was never a member. */
function newMemberText({ nodeId, clusterId, address, initialVoters }: NodeAmongOthers): string {
  const known = initialVoters.length === 0 ? '' : ` (known nodes: ${initialVotersText(initialVoters)})`;
  return `node ${nodeId} is no member of cluster ${clusterId} yet, and waits until it is added${known}; run ${addCommand(nodeId, address)}; \`--remove ID\` lets it replace a lost node`;
}

function addCommand(nodeId: number, address: string): string {
  return `\`ottla cluster members add ${nodeId}@${address}\` (with the gRPC port of a node of that cluster in --bootstrap-server, unless that is 127.0.0.1:9093)`;
}

/** The node was removed. */
export function removedText(
  { members }: Removal,
  {
    nodeId,
    clusterId,
    onlyBroker = false,
    hostId = nodeId,
  }: Pick<NodeAmongOthers, 'nodeId' | 'clusterId' | 'onlyBroker' | 'hostId'>,
): string {
  const removed = `node ${nodeId} was removed from cluster ${clusterId} (its members are ${members.join(', ')})`;
  if (hostId !== nodeId)
    return `${removed}: if host ${hostId} stays, keep its data directory; at its next start, the supervisor replaces this broker by an empty one`;
  const how = onlyBroker
    ? 'start it with an empty data directory, and it joins again'
    : 'start it with an empty data directory and with --join, followed by the host of a member';
  return `${removed}: stop it; to use this machine again, ${how}`;
}

/** The node was added and removed again since its start, before it became a voter. */
export function takenOutText({ members }: Removal, { nodeId, clusterId, address }: NodeAmongOthers): string {
  return `node ${nodeId} was removed from cluster ${clusterId} before it became a voter (its members are ${members.join(', ')}), and waits; run ${addCommand(nodeId, address)}`;
}

/**
 * Why the replicas of a broker count as not in sync. Undefined if all are. Partitions without a leader do not count,
 * because a follower cannot catch up there. Neither does the new replica of a move: a throttled one can take days, and Kubernetes sends no
 * client to a restarted pod until then. A host needs only one of its replicas in sync.
 */
export function outOfSyncText(
  topics: Iterable<Pick<TopicState, 'partitions'>>,
  nodeId: number,
  hostOf: (id: BrokerId) => BrokerId = (id) => id,
): string | undefined {
  const id = nodeId as BrokerId;
  let behind = 0;
  for (const { partitions } of topics)
    for (const { leader, replicas, isr, reassignment } of partitions) {
      if (leader < 0 || !replicas.includes(id) || reassignment?.adding.includes(id) === true) continue;
      if (!isr.some((other) => hostOf(other) === hostOf(id))) behind += 1;
    }
  return behind === 0 ? undefined : `${behind} replicas on this broker are not in sync with their leaders`;
}

/** Members in the format of the setting `metadata.nodes`. */
export function memberText({ labels }: Membership, members: readonly NodeId[]): string {
  return members.map((member) => `${member}@${labels.get(member) ?? '<host>:<peer port>'}`).join();
}

/**
 * Why the host of this first broker is not in sync; undefined if it is. A wiped host may return with fewer brokers. No process then speaks for
 * the absent ones, and a rolling restart would go on to the next host.
 */
export function absentReplicasText(image: MetadataImage, firstId: number): string | undefined {
  const isOnHost = (id: BrokerId): boolean =>
    (image.brokers.has(id) ? hostOf(image, id) : firstBrokerIdOf(id)) === firstId;
  const isAbsent = (id: BrokerId): boolean => id !== firstId && image.brokers.get(id)?.fenced !== false;
  const counts = new Map<BrokerId, number>();
  for (const { partitions } of image.topics.values())
    for (const { replicas, isr } of partitions) {
      const absent = replicas.find((id) => isAbsent(id) && isOnHost(id));
      if (absent === undefined || isr.some((id) => isOnHost(id) && !isAbsent(id))) continue;
      counts.set(absent, (counts.get(absent) ?? 0) + 1);
    }
  const texts = [...counts].map(
    ([id, count]) =>
      `broker ${id} of this host has ${counted(count, 'replica')} and is out of service; if the host has lost it, start with the earlier --brokers, or run \`ottla cluster remove ${id} --execute\``,
  );
  return texts.join('; ') || undefined;
}
