/** Plans additional partitions for existing topics. */
import { ErrorCode, type LeaderEpoch, outcome, type PartitionIndex, type ProtocolOutcome, success } from '@ottla/base';
import { keyIndexGrowthProblem } from '../configs/key-index-config.ts';
import { type MetadataImage, topicByName } from '../image.ts';
import { itemsPerCommandMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { replayAll } from '../replay.ts';
import { whyReadOnly } from '../state/mirror.ts';
import { leadership } from '../state/partition.ts';
import type { TopicState } from '../state/topic.ts';
import { isInternalTopic, repeatedNames } from '../state/topic-name.ts';
import { type Assigned, assignByHand, assignByPlacement } from './assign.ts';
import type { CreatePartitions, CreatePartitionsReply, PartitionGrowth } from './commands.ts';
import { clusterSizeProblem, replicasOf, topicSizeProblem } from './quantity.ts';

export function planCreatePartitions(
  image: MetadataImage,
  command: CreatePartitions,
  context: PlanContext,
): Plan<CreatePartitionsReply> {
  const records: MetadataRecord[] = [];
  const replies: { name: string; outcome: ProtocolOutcome }[] = [];
  const repeated = repeatedNames(command.topics);
  let working = image;
  for (const [index, growth] of command.topics.entries()) {
    const topic = topicByName(working, growth.name);
    const grown = grow(
      working,
      { growth, topic, index, twice: repeated.has(growth.name), link: command.link },
      context,
    );
    const tooMany = grown.ok
      ? clusterSizeProblem(working, {
          added: grown.partitions.length,
          inCommand: working.partitionCount - image.partitionCount,
          addedReplicas: replicasOf(grown.partitions),
          heapBytesMax: context.heapBytesMax,
        })
      : undefined;
    if (!grown.ok || tooMany !== undefined || topic === undefined) {
      replies.push({ name: growth.name, outcome: tooMany ?? (grown.ok ? success : grown.outcome) });
      continue;
    }
    const added = recordsOf(topic, grown, (image.standby?.leaderEpoch ?? 0) as LeaderEpoch);
    working = replayAll(working, added);
    if (!command.validateOnly) records.push(...added);
    replies.push({ name: growth.name, outcome: success });
  }
  return { records, reply: { topics: replies } };
}

interface GrowthItem {
  readonly growth: PartitionGrowth;
  readonly topic: TopicState | undefined;
  readonly index: number;
  readonly twice: boolean;
  readonly link: string | undefined;
}

function grow(image: MetadataImage, item: GrowthItem, context: PlanContext): Assigned {
  const { growth, topic } = item;
  if (item.index >= itemsPerCommandMax)
    return refused(ErrorCode.POLICY_VIOLATION, `One request grows at most ${itemsPerCommandMax} topics.`);
  if (item.twice) return refused(ErrorCode.INVALID_REQUEST, `The request names the topic ${growth.name} twice.`);
  if (topic === undefined)
    return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${growth.name.slice(0, 249)}.`);
  if (isInternalTopic(topic.name))
    return refused(
      ErrorCode.INVALID_PARTITIONS,
      `The topic ${topic.name} can get no more partitions: their number determines where the state of each group is stored.`,
    );
  const notOwned = ownerProblem(topic, item.link);
  if (notOwned !== undefined) return refused(ErrorCode.POLICY_VIOLATION, notOwned);
  const present = topic.partitions.length;
  const added = growth.count - present;
  if (!(added > 0))
    return refused(
      ErrorCode.INVALID_PARTITIONS,
      `The topic ${topic.name} has ${present} partitions; it can only get more, not ${growth.count}.`,
    );
  const problem = keyIndexGrowthProblem(image, topic.name) ?? topicSizeProblem(growth.count);
  if (problem !== undefined) return { ok: false, outcome: problem };
  const replicationFactor = replicationFactorOf(topic);
  if (growth.assignments === undefined)
    return assignByPlacement(image, { count: added, replicationFactor, firstPartition: present }, context);
  if (growth.assignments.length !== added)
    return refused(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Replicas are given for ${growth.assignments.length} new partitions, but there are ${added}.`,
    );
  return assignByHand(image, { lists: growth.assignments, replicationFactor });
}

function ownerProblem(topic: TopicState, link: string | undefined): string | undefined {
  if (link === undefined) return whyReadOnly(topic);
  const isCopied = topic.mirror?.link === link && topic.mirror.phase === 'copying';
  return isCopied ? undefined : `Mirror ${link} does not copy the topic ${topic.name}.`;
}

/** The number of replicas of the first partition, without those that a reassignment removes. */
function replicationFactorOf({ partitions: [first] }: TopicState): number {
  return first === undefined ? 1 : first.replicas.length - (first.reassignment?.removing.length ?? 0);
}

/** The records of the new partitions. They start at this site's leader epoch, because two sites may each add the same partition. */
function recordsOf(
  topic: TopicState,
  grown: Extract<Assigned, { ok: true }>,
  leaderEpoch: LeaderEpoch,
): MetadataRecord[] {
  return grown.partitions.map((state, index) => ({
    kind: 'partitionSet',
    topicId: topic.id,
    index: (topic.partitions.length + index) as PartitionIndex,
    state: { ...state, ...leadership(state.leader, leaderEpoch) },
  }));
}

function refused(code: ErrorCode, sentence: string): Assigned {
  return { ok: false, outcome: outcome(code, sentence) };
}
