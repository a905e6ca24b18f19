import { type BrokerId, ErrorCode, type TopicId } from '@ottla/base';
import {
  type ListedShare,
  peerSharesService,
  type QueueDescription,
  type QueuePartition,
  type ShareAddress,
} from '@ottla/rpc';
import { shareRulesOf } from '../groups/share-rules.ts';
import { queuesMeasuredMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { unmeasured } from './measure-queue.ts';
import { deadLettersExpire } from './queue-topics.ts';

const tooMany = `One description measures at most ${queuesMeasuredMax} partitions; describe a single group.`;

/**
 * Collects the job counts of queues from their partitions' leaders. A share is a share group with one topic; deleted topics are skipped.
 */
export async function describeQueues(
  context: QueuesContext,
  shares: readonly ListedShare[],
): Promise<QueueDescription[]> {
  const { topics } = context.metadata.image();
  const byLeader = new Map<BrokerId, { address: ShareAddress; results: QueuePartition[] }[]>();
  let count = 0;
  const described = shares.flatMap(({ groupId, topicId, members, owners }) => {
    const topic = topics.get(topicId as TopicId);
    if (topic === undefined) return [];
    const results: QueuePartition[] = [];
    for (const [partition, { leader }] of topic.partitions.entries()) {
      count += 1;
      const isAsked = count <= queuesMeasuredMax;
      results.push(
        isAsked
          ? unmeasured(partition, ErrorCode.LEADER_NOT_AVAILABLE)
          : unmeasured(partition, ErrorCode.POLICY_VIOLATION, tooMany),
      );
      if (!isAsked) continue;
      const address = { groupId, topicId, partition, owner: owners[partition] ?? '' };
      byLeader.getOrInsert(leader, []).push({ address, results });
    }
    const { isPaused: paused, deadLetterTopic, ordersByKey, hasSteps } = shareRulesOf(context, groupId);
    return [
      {
        groupId,
        topic: topic.name,
        workers: members,
        ordersByKey,
        hasSteps: hasSteps && topic.name === groupId ? true : undefined,
        paused,
        deadLetterTopic,
        deadLettersExpire: deadLettersExpire(context, deadLetterTopic),
        partitions: results,
      },
    ];
  });
  await Promise.all(
    [...byLeader].map(async ([leader, asked]) => {
      const addresses = asked.map(({ address }) => address);
      const response = await context.peers.call(leader, peerSharesService.measureShares, { addresses });
      for (const [index, measured] of response?.partitions.entries() ?? [])
        asked[index]?.results.splice(measured.partition, 1, measured);
    }),
  );
  return described;
}
