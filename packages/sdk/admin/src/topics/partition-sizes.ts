/** Adds offsets and sizes to descriptions of topics. The leader of each partition knows its own. */
import { messageOf } from '@ottla/base';
import { type LeaderResult, RequestFailedError } from '@ottla/client-core';
import { adminService, type PartitionDescription as WirePartition } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import { sizesTimeoutMsMax } from '../limits.ts';
import type { PartitionDescription, TopicDescription, TopicPartition } from '../types.ts';

type Sizes = Pick<PartitionDescription, 'logStartOffset' | 'highWatermark' | 'sizeBytes'>;

const about = 'offsets and size';

/** Completes the descriptions with offsets and sizes, or with the reason why they are unknown. */
export async function addSizes(
  context: AdminContext,
  topics: readonly TopicDescription[],
): Promise<readonly TopicDescription[]> {
  const missing = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ highWatermark, leaderId }) => highWatermark < 0 && leaderId >= 0)
      .map(({ partition }) => ({ topic: name, partition })),
  );
  const asking = context.leaders.each<TopicPartition, Sizes>(missing, {
    about,
    timeoutMs: sizesTimeoutMsMax,
    ask: async (leader, requested) => {
      const names = [...new Set(requested.map(({ topic }) => topic))];
      const request = { topics: names.map((value) => ({ topic: { kind: 'name' as const, value } })) };
      const response = await context.connection.callAt(
        leader,
        adminService.describeTopics,
        request,
        about,
        sizesTimeoutMsMax,
      );
      const known = new Map(response.topics.map(({ name, partitions }) => [name, partitions]));
      return requested.map(({ topic, partition }) => sizesOf(known.get(topic)?.[partition], `${topic}-${partition}`));
    },
  });
  const sizes = await Promise.all(asking.map((one) => one.catch(messageOf)));
  const reported = new Map(missing.map(({ topic, partition }, index) => [`${topic}/${partition}`, sizes[index]]));
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((one) =>
      completed(topic.name, one, reported.get(`${topic.name}/${one.partition}`)),
    ),
  }));
}

function sizesOf(found: WirePartition | undefined, name: string): LeaderResult<Sizes> {
  if (found !== undefined && found.highWatermark >= 0) {
    const { logStartOffset, highWatermark, sizeBytes } = found;
    return { ok: true, result: { logStartOffset, highWatermark, sizeBytes } };
  }
  const message = `${about} of ${name}: its leader does not have the partition yet`;
  return { ok: false, error: new RequestFailedError(message, { kafkaError: 'LEADER_NOT_AVAILABLE', retriable: true }) };
}

function completed(topic: string, partition: PartitionDescription, reported: Sizes | string | undefined) {
  if (partition.highWatermark >= 0) return partition;
  if (typeof reported === 'object') return { ...partition, ...reported };
  const { replicaIds } = partition;
  const leaderless = `${topic}-${partition.partition} has no leader; it is on broker${replicaIds.length === 1 ? '' : 's'} ${replicaIds.join(', ')}`;
  return { ...partition, unknownBecause: reported ?? leaderless };
}
