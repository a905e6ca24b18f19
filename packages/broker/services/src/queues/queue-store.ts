/**
 * Loads and lists the state of share groups, which their coordinators store, and serves those calls at a coordinator. The state of a
 * partition consists of pages and a head (`ShareHead`), which has its offsets and its owner: the leader that loaded it last.
 */
import { nodeCaller } from '@ottla/admission';
import { type BrokerId, ErrorCode, type RpcMethod, type TopicId } from '@ottla/base';
import { type GroupReplies, partitionOfGroup, type ShareGroupDescription } from '@ottla/coordinators';
import type { StoredPage } from '@ottla/queue-core';
import {
  type ListedShare,
  type ListSharesResponse,
  type LoadShareResponse,
  type ShareAddress,
  type ShareOffsets,
  peerSharesService as service,
} from '@ottla/rpc';
import { type GroupRequest, type GroupRequestKind, resultOf } from '../groups/groups-types.ts';
import type { QueuesContext } from './context.ts';

/** What is stored for a partition. */
export interface LoadedState {
  readonly progress: ShareOffsets;
  readonly writtenEpoch: number;
  readonly beginsAtStart: boolean;
  readonly pages: readonly StoredPage[];
}

const noProgress: ShareOffsets = {
  nextOffset: -1,
  startOffset: -1,
  keptOffset: 0,
  lostRecords: 0,
  lostAtMs: 0,
  isBusy: false,
};
const noState = { writtenEpoch: -1, beginsAtStart: false, pages: [], hasMore: false };

/** Calls the group's coordinator. Undefined if there is none, or if it does not respond in time. */
export async function callCoordinator<Request, Response>(
  { groups, peers }: QueuesContext,
  groupId: string,
  method: RpcMethod<Request, Response>,
  request: Request,
): Promise<Response | undefined> {
  const { coordinators } = groups;
  const leader = coordinators[partitionOfGroup(groupId, coordinators.length)];
  return leader === undefined || leader < 0 ? undefined : peers.call(leader, method, request);
}

/** Loads the state of a partition from the group's coordinator, in as many calls as its pages need. */
export async function loadState(
  context: QueuesContext,
  address: ShareAddress,
  leaderEpoch: number,
): Promise<LoadedState | ErrorCode> {
  const pages: StoredPage[] = [];
  for (;;) {
    const fromPage = (pages.at(-1)?.index ?? -1) + 1;
    const part = await callCoordinator(context, address.groupId, service.loadShare, { address, leaderEpoch, fromPage });
    if (part?.progress === undefined) return (part?.code ?? ErrorCode.COORDINATOR_NOT_AVAILABLE) as ErrorCode;
    for (const page of part.pages) pages.push(page);
    if (!part.hasMore) return { ...part, progress: part.progress, pages };
  }
}

/** The share groups of the whole cluster, or the one with this id. An error if a coordinator does not respond. */
export async function listShares(
  context: Pick<QueuesContext, 'groups' | 'peers'>,
  groupId = '',
): Promise<ListedShare[] | ErrorCode> {
  const responses = await requestShares(context, groupId === '' ? undefined : [groupId], groupId);
  if (responses.some((response) => response?.code !== ErrorCode.NONE)) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  return responses.flatMap((response) => response?.shares ?? []);
}

/** The share groups with these ids, without those whose coordinator does not respond. */
export async function listAvailableShares(context: QueuesContext, groupIds: readonly string[]): Promise<ListedShare[]> {
  const wanted = new Set(groupIds);
  const responses = await requestShares(context, groupIds, '');
  return responses.flatMap((response) => response?.shares ?? []).filter(({ groupId }) => wanted.has(groupId));
}

/** Sends one request to each node that coordinates one of the groups; without ids, to all. A node lists all groups if `only` is empty. */
function requestShares(
  { groups, peers }: Pick<QueuesContext, 'groups' | 'peers'>,
  groupIds: readonly string[] | undefined,
  only: string,
): Promise<(ListSharesResponse | undefined)[]> {
  const leaders = groups.coordinators;
  const wanted = groupIds && new Set(groupIds.map((groupId) => partitionOfGroup(groupId, leaders.length)));
  const byLeader = new Map<BrokerId, number[]>();
  for (const [index, leader] of leaders.entries())
    if (wanted?.has(index) !== false) byLeader.getOrInsert(leader, []).push(index);
  return Promise.all(
    [...byLeader].map(([leader, coordinators]) =>
      peers.call(leader, service.listShares, { coordinators, groupId: only }),
    ),
  );
}

export function listedShares({ groupId, members, topics }: ShareGroupDescription): ListedShare[] {
  return topics.map(({ topicId, partitions, heads }) => {
    const all = Array.from({ length: partitions }, (_, index) => heads.get(index));
    const [owners, keptOffsets] = [all.map((head) => head?.owner ?? ''), all.map((head) => head?.keptOffset ?? 0)];
    const busyPartitions = all.flatMap((head, index) => (head?.isBusy === true ? [index] : []));
    return { groupId, topicId, members: members.length, owners, keptOffsets, busyPartitions };
  });
}

/** Passes the calls of brokers to the coordinators of this node. */
export function serveStore({ server, groups }: QueuesContext): void {
  const ask = async <Kind extends GroupRequestKind>(
    kind: Kind,
    request: GroupRequest<Kind>,
  ): Promise<GroupReplies[Kind] | ErrorCode> => {
    const result = await resultOf<GroupReplies[Kind]>((respond) => groups.ask(nodeCaller, kind, request, respond));
    return result.ok ? result.reply : result.outcome.code;
  };
  server.handle(service.loadShare, async ({ address, leaderEpoch, fromPage }): Promise<LoadShareResponse> => {
    const reply = await ask('loadShare', { ...addressOf(address), leaderEpoch, fromPage });
    if (typeof reply === 'number') return { ...noState, code: reply };
    return { ...reply, code: ErrorCode.NONE, progress: reply.head, writtenEpoch: reply.head.writtenEpoch };
  });
  server.handle(service.writeShare, async ({ address, sequence, progress = noProgress, pages }) => ({
    code: await ask('writeShare', { ...addressOf(address), sequence, progress, pages }),
  }));
  server.handle(service.reportWorker, async ({ topic, leaves, ...member }) => {
    const reply = await ask('shareHeartbeat', {
      ...member,
      memberEpoch: leaves ? -1 : 0,
      rackId: null,
      topics: [topic],
    });
    return typeof reply === 'number'
      ? { code: reply, message: '' }
      : { code: reply.error, message: reply.message ?? '' };
  });
  server.handle(service.listShares, async ({ coordinators, groupId }) => {
    const results = await Promise.all(coordinators.map((index) => groups.listShares(index)));
    const described = results.flatMap((result) => (result.ok ? result.reply : []));
    return {
      code: results.every(({ ok }) => ok) ? ErrorCode.NONE : ErrorCode.COORDINATOR_NOT_AVAILABLE,
      shares: described.filter((group) => groupId === '' || group.groupId === groupId).flatMap(listedShares),
    };
  });
}

export function addressOf(address: ShareAddress | undefined): ShareAddress & { readonly topicId: TopicId } {
  const { groupId = '', topicId = '', partition = -1, owner = '' } = address ?? {};
  return { groupId, topicId: topicId as TopicId, partition, owner };
}
