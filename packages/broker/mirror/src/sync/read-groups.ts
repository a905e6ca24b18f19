/** Reads the groups of the source with their committed offsets. */
import { ErrorCode, forEachParallel, messageOf } from '@ottla/base';
import type { SourceClient } from '@ottla/kafka-source';
import type { MetadataImage } from '@ottla/metadata-core';
import { matching } from '../plans/choice.ts';
import { streamsGroupNotice } from '../plans/left-behind.ts';
import { syncRequestsMax } from '../plans/limits.ts';
import { blocker, type Notice, namesText, remark } from '../plans/notices.ts';
import type { SourceGroup } from '../plans/plan-offsets.ts';
import { readShare } from './read-share.ts';
import { groupFailureOf, responseText } from './read-source.ts';

interface GroupsQuery {
  readonly pattern: string;
  readonly topics: ReadonlySet<string>;
  /** Whether an offset counts as unreadable while a transaction may still change it. */
  readonly requireStable: boolean;
  /** Of this cluster. */
  readonly image: MetadataImage;
  /** Groups that had offsets before. They are in the result without offsets if their coordinator confirms that they have none. */
  readonly expected?: ReadonlySet<string>;
}

interface ListedGroup {
  readonly nodeId: number;
  readonly protocolType: string;
  readonly groupState: string;
}

/**
 * The groups that have offsets in these topics. The state of a group is read before its offsets, so those of a group without members
 * include the last commits of its members. Rejects if the source cannot be reached at all.
 */
export async function readGroups(
  source: SourceClient,
  query: GroupsQuery,
): Promise<{ groups: SourceGroup[]; notices: Notice[] }> {
  const { pattern, expected = new Set<string>() } = query;
  const groups: SourceGroup[] = [];
  if (pattern === '') return { groups, notices: [] };
  const { listings, notices } = await listGroups(source);
  const chosen = matching(pattern, [...listings.keys(), ...(notices.length === 0 ? expected : [])]);
  chosen.delete('');
  const others = [...listings.keys()].filter((groupId) => groupId !== '' && !chosen.has(groupId));
  if (others.length > 0)
    notices.push(remark('group', '', `--groups leaves out the offsets of ${namesText(others.sort())}`));
  // The first failure of each source broker, so that the other groups of a dead broker do not each wait for a timeout.
  const failures = new Map<number | undefined, string>();
  await forEachParallel(chosen, syncRequestsMax, async (groupId) => {
    const listed = listings.get(groupId) ?? [];
    const group =
      failures.get(listed[0]?.nodeId) ??
      (await readGroup(source, groupId, listed, query).catch((error: unknown) => {
        failures.set(listed[0]?.nodeId, messageOf(error));
        return messageOf(error);
      }));
    if (typeof group === 'string')
      notices.push(blocker('group', groupId, `the offsets of group ${groupId} cannot be read: ${group}`));
    else {
      notices.push(...group.notices);
      if (group.offsets.length > 0 || expected.has(groupId)) groups.push(group);
    }
  });
  return { groups: groups.sort((one, other) => (one.groupId < other.groupId ? -1 : 1)), notices };
}

/** Asks each broker of the source for its groups. The notices tell why groups may be missing. */
async function listGroups(source: SourceClient): Promise<{ listings: Map<string, ListedGroup[]>; notices: Notice[] }> {
  const listings = new Map<string, ListedGroup[]>();
  const problems: string[] = [];
  const { brokers, topics } = await source.metadata();
  if (brokers.length === 0) problems.push('the source lists no brokers');
  if (
    topics.find(({ name }) => name === '__consumer_offsets')?.partitions.some(({ leaderId }) => leaderId < 0) === true
  )
    problems.push('a partition of __consumer_offsets has no leader at the source');
  await forEachParallel(brokers, syncRequestsMax, async ({ nodeId }) => {
    const response = await source.request(nodeId, 'ListGroups', {}).catch(messageOf);
    if (typeof response === 'string' || response.errorCode !== ErrorCode.NONE) {
      const reason = typeof response === 'string' ? response : responseText(response.errorCode);
      problems.push(`the groups of the source's broker ${nodeId} cannot be read: ${reason}`);
      return;
    }
    for (const { groupId, protocolType, groupState } of response.groups)
      listings.getOrInsert(groupId, []).push({ nodeId, protocolType, groupState });
  });
  return { listings, notices: problems.map((problem) => blocker('group', '', problem)) };
}

/**
 * Reads one group's state and offsets from its coordinator, or returns the reason of a failure. While a group moves between brokers, none
 * may list it, or two. The source is then asked for the coordinator.
 */
async function readGroup(
  source: SourceClient,
  groupId: string,
  listings: readonly ListedGroup[],
  query: GroupsQuery,
): Promise<(SourceGroup & { readonly notices: readonly Notice[] }) | string> {
  const nodeId = (listings.length === 1 ? listings[0]?.nodeId : undefined) ?? (await source.coordinator(groupId));
  const listed = listings.find((one) => one.nodeId === nodeId);
  // Before version 4, ListGroups has no states.
  const state = listed?.groupState === '' ? await readState(source, nodeId, groupId) : listed?.groupState;
  const isShare = listings[0]?.protocolType === 'share';
  const read = await (isShare ? readShare : readGroupOffsets)(source, nodeId, groupId, query);
  if (typeof read === 'string') return read;
  const { offsets } = read;
  const topics = [...new Set(offsets.map(({ topic }) => topic))];
  const about = listed?.protocolType === 'streams' ? [streamsGroupNotice(groupId)] : (read.notices ?? []);
  // The topics of a share group are unknown if its positions are not read.
  const notices = about.map((notice) => (isShare && topics.length === 0 ? notice : { ...notice, topics }));
  if (listed === undefined && offsets.length > 0) return 'its coordinator at the source is changing';
  return { groupId, hasMembers: !/^(empty|dead)$/i.test(state ?? 'dead'), offsets, isShare, notices };
}

async function readState(source: SourceClient, nodeId: number, groupId: string): Promise<string> {
  return (await source.request(nodeId, 'DescribeGroups', { groups: [groupId] })).groups[0]?.groupState ?? '';
}

async function readGroupOffsets(
  source: SourceClient,
  nodeId: number,
  groupId: string,
  { topics, requireStable }: GroupsQuery,
): Promise<{ offsets: SourceGroup['offsets']; notices?: Notice[] } | string> {
  const response = await source.request(nodeId, 'OffsetFetch', { groupId, topics: null, requireStable });
  if (response.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return { offsets: [] };
  const partitions = response.topics
    .filter(({ name }) => topics.has(name))
    .flatMap((topic) => topic.partitions.map((partition) => ({ ...partition, topic: topic.name })));
  const failure = groupFailureOf([response, ...partitions]);
  if (failure !== undefined) return failure;
  const offsets = partitions.map(({ topic, partitionIndex, committedOffset, metadata }) => ({
    topic,
    partition: partitionIndex,
    offset: committedOffset,
    metadata: metadata ?? '',
  }));
  return { offsets };
}
