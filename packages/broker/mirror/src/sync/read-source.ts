/** Reads topics, offsets and groups of the source. The functions reject if the source cannot be reached at all. */
import { ErrorCode, errorByCode, forEachParallel, messageOf } from '@ottla/base';
import type { MetadataResponseTopic } from '@ottla/kafka-protocol';
import type { SourceClient } from '@ottla/kafka-source';
import { ConfigResourceType } from '@ottla/metadata-core';
import { matching } from '../plans/choice.ts';
import { syncRequestsMax } from '../plans/limits.ts';
import { blocker, MirrorError, type Notice, remark } from '../plans/notices.ts';
import { type PartitionOffsets, partitionKey, type SourceGroup } from '../plans/plan-offsets.ts';
import type { SourceTopic } from '../plans/plan-topics.ts';
import { chunksOf } from './sync-context.ts';

export type ListedTopic = MetadataResponseTopic & { readonly name: string };

export function responseText(errorCode: number): string {
  return `the source responds with ${errorByCode(errorCode)?.name ?? `error ${errorCode}`}`;
}

/** Default: all that the link's user may describe. */
export async function listTopics(source: SourceClient, names?: readonly string[]): Promise<ListedTopic[]> {
  const { topics } = await source.metadata(names);
  const listed = topics.filter((topic): topic is ListedTopic => topic.name !== null && !topic.isInternal);
  return listed.sort((one, other) => (one.name < other.name ? -1 : 1));
}

export async function withConfigs(source: SourceClient, topics: readonly ListedTopic[]): Promise<SourceTopic[]> {
  const configs = new Map<string, SourceTopic['configs']>();
  for (const chunk of chunksOf(topics)) {
    const resources = chunk.map(({ name }) => ({
      resourceType: ConfigResourceType.topic,
      resourceName: name,
      configurationKeys: null,
    }));
    for (const result of (await source.request('any', 'DescribeConfigs', { resources })).results) {
      const problem =
        result.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
          ? "the link's user needs the right DescribeConfigs on it at the source"
          : responseText(result.errorCode);
      configs.set(result.resourceName, result.errorCode === ErrorCode.NONE ? result.configs : problem);
    }
  }
  return topics.map(({ name, topicId, partitions, errorCode }) => ({
    name,
    topicId,
    partitions: partitions.length,
    configs:
      errorCode === ErrorCode.NONE ? (configs.get(name) ?? 'the source does not describe it') : responseText(errorCode),
  }));
}

/** The log start offsets or the high watermarks. Those of a leader that does not respond are missing. */
export async function readOffsets(
  source: SourceClient,
  topics: readonly ListedTopic[],
  at: 'start' | 'end',
): Promise<PartitionOffsets> {
  const timestamp = at === 'start' ? -2 : -1;
  const offsets = new Map<string, number>();
  const leaders = new Set(topics.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId)));
  leaders.delete(-1);
  await Promise.allSettled(
    [...leaders].map(async (leader) => {
      const asked = topics
        .map(({ name, partitions }) => ({
          name,
          partitions: partitions
            .filter(({ leaderId }) => leaderId === leader)
            .map(({ partitionIndex, leaderEpoch }) => ({ partitionIndex, currentLeaderEpoch: leaderEpoch, timestamp })),
        }))
        .filter(({ partitions }) => partitions.length > 0);
      const response = await source.request(leader, 'ListOffsets', { replicaId: -1, isolationLevel: 0, topics: asked });
      for (const { name, partitions } of response.topics)
        for (const { partitionIndex, errorCode, offset } of partitions)
          if (errorCode === ErrorCode.NONE && offset >= 0) offsets.set(partitionKey(name, partitionIndex), offset);
    }),
  );
  return offsets;
}

interface GroupsQuery {
  readonly pattern: string;
  readonly topics: { has(name: string): boolean };
  /** Whether an offset counts as unreadable while a transaction may still change it. */
  readonly requireStable: boolean;
}

/**
 * The groups that have offsets in these topics. The state of a group is read before its offsets, so those of a group without members
 * include the last commits of its members.
 */
export async function readGroups(
  source: SourceClient,
  query: GroupsQuery,
): Promise<{ groups: SourceGroup[]; notices: Notice[] }> {
  const groups: SourceGroup[] = [];
  const notices: Notice[] = [];
  if (query.pattern === '') return { groups, notices };
  const { brokers, topics } = await source.metadata();
  // No broker lists the groups of such a partition.
  if (
    topics.find(({ name }) => name === '__consumer_offsets')?.partitions.some(({ leaderId }) => leaderId < 0) === true
  )
    notices.push(blocker('group', '', 'a partition of __consumer_offsets has no leader at the source'));
  const readBroker = async (nodeId: number): Promise<void> => {
    const listing = await source.request(nodeId, 'ListGroups', {});
    if (listing.errorCode !== ErrorCode.NONE) throw new MirrorError(responseText(listing.errorCode));
    const chosen = matching(
      query.pattern,
      listing.groups.map(({ groupId }) => groupId),
    );
    await forEachParallel(listing.groups, syncRequestsMax, async ({ groupId, protocolType, groupState }) => {
      if (!chosen.has(groupId) || groupId === '') return;
      if (protocolType === 'share') {
        notices.push(
          remark(
            'group',
            groupId,
            `the progress of the share group ${groupId} is not copied; let it finish its records at the source`,
          ),
        );
        return;
      }
      const offsets = await readGroupOffsets(source, nodeId, groupId, query);
      if (typeof offsets === 'string')
        notices.push(blocker('group', groupId, `the offsets of group ${groupId} cannot be read: ${offsets}`));
      else if (offsets.length > 0) groups.push({ groupId, hasMembers: !/^(empty|dead)$/i.test(groupState), offsets });
    });
  };
  await forEachParallel(brokers, syncRequestsMax, ({ nodeId }) =>
    readBroker(nodeId).catch((error: unknown) => {
      notices.push(
        blocker('group', '', `the groups of the source's broker ${nodeId} cannot be read: ${messageOf(error)}`),
      );
    }),
  );
  return { groups: groups.sort((one, other) => (one.groupId < other.groupId ? -1 : 1)), notices };
}

async function readGroupOffsets(
  source: SourceClient,
  nodeId: number,
  groupId: string,
  { topics, requireStable }: GroupsQuery,
): Promise<SourceGroup['offsets'] | string> {
  const response = await source.request(nodeId, 'OffsetFetch', { groupId, topics: null, requireStable });
  const partitions = response.topics
    .filter(({ name }) => topics.has(name))
    .flatMap((topic) => topic.partitions.map((partition) => ({ ...partition, topic: topic.name })));
  const failed = [response, ...partitions].find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed?.errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED)
    return "give the link's user the right Describe on it at the source, or leave it out with --groups";
  if (failed !== undefined) return responseText(failed.errorCode);
  return partitions.map(({ topic, partitionIndex, committedOffset, metadata }) => ({
    topic,
    partition: partitionIndex,
    offset: committedOffset,
    metadata: metadata ?? '',
  }));
}
