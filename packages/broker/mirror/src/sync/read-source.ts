/** Reads the topics of the source, with their configs and offsets. The functions reject if the source cannot be reached at all. */
import { ErrorCode, errorByCode } from '@ottla/base';
import type { MetadataResponseTopic } from '@ottla/kafka-protocol';
import { type SourceClient, SourceError } from '@ottla/kafka-source';
import { ConfigResourceType } from '@ottla/metadata-core';
import { type PartitionOffsets, partitionKey } from '../plans/plan-offsets.ts';
import type { SourceTopic } from '../plans/plan-topics.ts';
import { chunksOf } from './sync-context.ts';

export type ListedTopic = MetadataResponseTopic & { readonly name: string };

export function responseText(errorCode: number): string {
  return `the source responds with ${errorByCode(errorCode)?.name ?? `error ${errorCode}`}`;
}

/** The sentence for the first error in a response about a group. */
export function groupFailureOf(results: readonly { readonly errorCode: number }[]): string | undefined {
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed?.errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED)
    return "give the mirror's user the Describe permission on it at the source, or leave it out with --groups";
  return failed && responseText(failed.errorCode);
}

export function ifUnsupported(error: unknown): undefined {
  if (error instanceof SourceError && error.code === 'unsupported') return undefined;
  throw error;
}

/** Lists these topics, or all that the mirror's user may describe. Internal topics are left out. */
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
          ? "the mirror's user needs the DescribeConfigs permission on it at the source"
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
