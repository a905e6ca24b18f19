/** Describes the cluster and its metadata quorum, changes their members, and takes snapshots of the metadata. */
import { integerOption, listArgument, responsesOf, textArgument } from '@ottla/client-core';
import {
  clusterService,
  type DescribeQuorumResponse,
  quorumService,
  type QuorumMember as WireMember,
  QuorumMemberRole as WireMemberRole,
  type QuorumNode as WireNode,
  QuorumRole as WireRole,
} from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import type {
  ClusterDescription,
  ClusterHealth,
  MemberChange,
  QuorumMember,
  QuorumMemberRole,
  QuorumNode,
  QuorumRole,
  SnapshotPart,
} from '../types.ts';

/** The nodes that can be called, as any one of them knows them. */
export async function describeCluster(context: AdminContext): Promise<ClusterDescription> {
  const response = await context.call(clusterService.describeCluster, {}, 'describe the cluster');
  const nodes = response.nodes.map(({ id, host, port, rack }) => ({ id, host, port, rack: rack || undefined }));
  const { clusterId, controllerId, version, originClusterId, inDrill } = response;
  return {
    clusterId,
    controllerId,
    nodes,
    version,
    ...(originClusterId !== undefined && { originClusterId }),
    ...(inDrill === true && { inDrill }),
  };
}

export async function describeQuorum(context: AdminContext): Promise<ClusterHealth> {
  const response = await context.call(quorumService.describeQuorum, {}, 'describe the quorum', isFromNonMember);
  const { asked, quorum, error, brokers } = response;
  return {
    asked: nodeOf(asked),
    quorum: quorum && { ...quorum, members: quorum.members.map(memberOf) },
    noQuorumBecause: quorum === undefined ? (error?.message ?? 'the node gave no reason') : undefined,
    brokers: brokers.map(({ rack, hostId, ...broker }) => ({
      ...broker,
      rack: rack === '' ? undefined : rack,
      ...(hostId === undefined ? {} : { hostId }),
    })),
  };
}

export async function changeMembers(context: AdminContext, change: MemberChange): Promise<void> {
  const { add: added = [], remove: removed = [] } = change;
  const add = listArgument('add', added).map(({ id, address }) => ({
    id: integerOption('the id of a node', id, 0),
    address: textArgument('the address of a node', address),
  }));
  const remove = nodeIdsArgument('remove', removed);
  const names = [...add.map(({ id }) => `add node ${id}`), ...remove.map((id) => `remove node ${id}`)];
  await context.call(quorumService.changeMembers, { add, remove }, names.join(', '));
}

/** Yields all metadata of the cluster in parts, as they arrive. Throws if the snapshot is incomplete. */
export async function* saveSnapshot({ connection }: AdminContext): AsyncGenerator<SnapshotPart, void, undefined> {
  const call = {
    method: quorumService.saveSnapshot,
    request: {},
    about: 'save a snapshot',
    isLast: ({ last }: { readonly last: boolean }) => last,
  };
  for await (const { clusterId, position, records, recordCount } of responsesOf(connection, call))
    yield { clusterId, position, records, recordCount };
}

/** Returns a copy of the list, or throws an `InvalidOptionError`. */
export function nodeIdsArgument(name: string, ids: readonly number[]): readonly number[] {
  return listArgument(name, ids).map((id) => integerOption('the id of a node', id, 0));
}

/** A node that is not a member knows nothing about the quorum. */
function isFromNonMember({ asked, quorum }: DescribeQuorumResponse): boolean {
  return quorum === undefined && asked?.role === WireRole.outsider;
}

function nodeOf(node: WireNode | undefined): QuorumNode {
  const { role = WireRole.unspecified, ...rest } = node ?? unknownNode;
  return { ...rest, role: nodeRoles.get(role) ?? 'unknown' };
}

/** The values for a node that reports nothing about itself. */
const unknownNode = {
  nodeId: -1,
  term: 0,
  leaderId: -1,
  committedPosition: 0,
  appliedPosition: 0,
  lastPosition: 0,
  firstPosition: 0,
  snapshotPosition: 0,
  role: undefined,
};

function memberOf({ id, address, role, lastPosition, silentMs }: WireMember): QuorumMember {
  const known = { address: address === '' ? undefined : address, role: memberRoles.get(role) ?? ('unknown' as const) };
  return { id, ...known, lastPosition, silentMs };
}

const nodeRoles = new Map<WireRole, QuorumRole>([
  [WireRole.leader, 'leader'],
  [WireRole.follower, 'follower'],
  [WireRole.candidate, 'candidate'],
  [WireRole.preCandidate, 'candidate'],
  [WireRole.learner, 'learner'],
  [WireRole.outsider, 'outsider'],
]);

const memberRoles = new Map<WireMemberRole, QuorumMemberRole>([
  [WireMemberRole.voter, 'voter'],
  [WireMemberRole.outgoing, 'outgoing'],
  [WireMemberRole.learner, 'learner'],
]);
