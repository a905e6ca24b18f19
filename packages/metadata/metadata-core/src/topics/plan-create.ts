/** Plans the creation of topics. Each topic is checked against an image that already contains the earlier ones. */
import {
  assert,
  type BrokerId,
  ErrorCode,
  noTopicId,
  outcome,
  type PartitionIndex,
  type ProtocolOutcome,
  success,
  type TopicId,
} from '@ottla/base';
import { batchValidationProblem } from '../configs/batch-validation-config.ts';
import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { configConflict, configValueProblem } from '../configs/check-config.ts';
import { storageConfigProblem } from '../configs/check-storage.ts';
import { brokerConfigValue } from '../configs/effective-config.ts';
import { keyIndexConfigProblem, withKeptHistories } from '../configs/key-index-config.ts';
import { schemaConfigProblem } from '../configs/schema-configs.ts';
import { shareConfigProblem } from '../configs/share-configs.ts';
import type { MetadataImage } from '../image.ts';
import { itemsPerCommandMax } from '../limits.ts';
import { unknownMirror } from '../mirrors/read.ts';
import { type Assigned, assignByHand, assignByPlacement } from '../partitions/assign.ts';
import { clusterSizeProblem, replicasOf, topicSizeProblem } from '../partitions/quantity.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { replayAll } from '../replay.ts';
import { ConfigResourceType } from '../state/config-resource.ts';
import { wasNameUsed } from '../state/deleted-topics.ts';
import type { PartitionState } from '../state/partition.ts';
import type { ReplicationSource } from '../state/topic.ts';
import { recreatedLife } from '../state/topic-life.ts';
import { foldTopicName, isInternalTopic, repeatedNames, topicNameProblem } from '../state/topic-name.ts';
import { weighConfig, weighTopic } from '../state/weights.ts';
import { type CreatedTopic, type CreateTopics, type CreateTopicsReply, type NewTopic, uncreated } from './commands.ts';
import { sourceOfNewTopic, withReplication } from './default-replication.ts';

/** Checks each topic, assigns its replicas, and returns its records. A refused topic does not affect the others. */
export function planTopicsAsGiven(
  image: MetadataImage,
  command: CreateTopics,
  context: PlanContext,
): Plan<CreateTopicsReply> {
  const records: MetadataRecord[] = [];
  const replies: CreatedTopic[] = [];
  const repeated = repeatedNames(command.topics);
  let working = image;
  for (const [index, given] of command.topics.entries()) {
    const problem = itemProblem(given, index, repeated);
    const topic = problem === undefined ? withReplication(working, given, context) : given;
    const planned =
      problem === undefined ? planTopic(working, topic, context) : { ok: false as const, outcome: problem };
    const tooMany = planned.ok
      ? clusterSizeProblem(working, {
          added: planned.partitions.length,
          inCommand: working.partitionCount - image.partitionCount,
          addedReplicas: replicasOf(planned.partitions),
          topicBytes: weighTopic(topic.name) + weighConfig(topic.name, topic.configs),
          heapBytesMax: context.heapBytesMax,
        })
      : undefined;
    if (!planned.ok || tooMany !== undefined) {
      replies.push(uncreated(topic.name, tooMany ?? (planned.ok ? success : planned.outcome)));
      continue;
    }
    const topicId = context.randomTopicId();
    assert(!working.topics.has(topicId), 'a random topic id was never used before');
    const topicRecords = recordsOf(topic, topicId, planned.partitions, sourceOfNewTopic(image, given, context.node));
    // A mirror has the offsets of its source, whatever had its name before.
    if (topic.mirror === undefined && wasNameUsed(image.deletedTopics, topic.name))
      topicRecords.push({ kind: 'topicLifeSet', topicId, life: recreatedLife(topicId) });
    working = replayAll(working, topicRecords);
    if (!command.validateOnly) records.push(...topicRecords);
    replies.push(reply(working, topic.name, command.validateOnly));
  }
  return { records, reply: { topics: replies } };
}

/** Like `planTopicsAsGiven`, with the defaults of topics that begin empty. A mirror or a restored topic keeps the retention of its source. */
export function planCreateTopics(
  image: MetadataImage,
  command: CreateTopics,
  context: PlanContext,
): Plan<CreateTopicsReply> {
  const topics = command.topics.map((topic) =>
    topic.mirror === undefined ? { ...topic, configs: withKeptHistories(topic.configs) } : topic,
  );
  return planTopicsAsGiven(image, { ...command, topics }, context);
}

/** The name of the metadata log in Kafka. */
const metadataTopic = '__cluster_metadata';

function itemProblem(topic: NewTopic, index: number, repeated: ReadonlySet<string>): ProtocolOutcome | undefined {
  if (index >= itemsPerCommandMax)
    return outcome(ErrorCode.POLICY_VIOLATION, `One request creates at most ${itemsPerCommandMax} topics.`);
  const problem = topicNameProblem(topic.name);
  if (problem !== undefined) return outcome(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
  if (topic.name === metadataTopic)
    return outcome(ErrorCode.INVALID_REQUEST, `${metadataTopic} is the log of the metadata; choose another name.`);
  if (repeated.has(topic.name))
    return outcome(ErrorCode.INVALID_REQUEST, `The request names the topic ${topic.name} more than once.`);
  return undefined;
}

function planTopic(image: MetadataImage, topic: NewTopic, context: PlanContext): Assigned {
  const problem =
    nameTaken(image, topic.name) ??
    mirrorProblem(image, topic) ??
    configsProblem(topic.configs) ??
    storageConfigProblem(image, { type: ConfigResourceType.topic, name: topic.name }, topic.configs, context.node) ??
    batchValidationProblem(image, topic.configs) ??
    keyIndexConfigProblem(image, topic.configs) ??
    schemaConfigProblem(image, topic.configs) ??
    shareConfigProblem(image, topic.configs);
  if (problem !== undefined) return { ok: false, outcome: problem };
  return topic.assignments.length > 0 ? byHand(image, topic) : byPlacement(image, topic, context);
}

function nameTaken(image: MetadataImage, name: string): ProtocolOutcome | undefined {
  if (image.topicIds.has(name)) return outcome(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic ${name} already exists.`);
  const other = image.topicNamesFolded.get(foldTopicName(name));
  if (other === undefined) return undefined;
  return outcome(
    ErrorCode.INVALID_TOPIC_EXCEPTION,
    `The topic ${name} differs from the topic ${other} only in "." and "_", which metrics do not distinguish.`,
  );
}

function mirrorProblem(image: MetadataImage, { name, mirror }: NewTopic): ProtocolOutcome | undefined {
  if (mirror === undefined) return undefined;
  if (isInternalTopic(name))
    return outcome(ErrorCode.INVALID_TOPIC_EXCEPTION, `The internal topic ${name} cannot be a mirror.`);
  return image.links.has(mirror.link) ? undefined : unknownMirror(mirror.link);
}

function configsProblem(configs: NewTopic['configs']): ProtocolOutcome | undefined {
  const values = new Map<string, string>();
  for (const [name, value] of configs) {
    const problem = configValueProblem(ConfigResourceType.topic, name, value);
    if (problem !== undefined) return problem;
    if (value !== null) values.set(name, value);
  }
  return configConflict(ConfigResourceType.topic, values);
}

function byPlacement(image: MetadataImage, topic: NewTopic, context: PlanContext): Assigned {
  const { numPartitions } = clusterConfigDeclarations;
  const count = topic.partitions === -1 ? brokerConfigValue(image, context.node, numPartitions) : topic.partitions;
  const { replicationFactor } = topic;
  const problem = topicSizeProblem(count);
  // If both numbers are invalid, the error is about the replication factor, as in Kafka.
  if (problem !== undefined && replicationFactor >= 1) return { ok: false, outcome: problem };
  return assignByPlacement(image, { count, replicationFactor, firstPartition: 0 }, context);
}

function byHand(image: MetadataImage, topic: NewTopic): Assigned {
  if (topic.partitions !== -1 || topic.replicationFactor !== -1)
    return {
      ok: false,
      outcome: outcome(
        ErrorCode.INVALID_REQUEST,
        'A manual replica assignment determines the numbers of partitions and replicas; leave both at -1.',
      ),
    };
  const byPartition = new Map<number, readonly BrokerId[]>();
  for (const { partition, replicas } of topic.assignments) byPartition.set(partition, replicas);
  const ordered = Array.from({ length: topic.assignments.length }, (_, index) => byPartition.get(index));
  if (ordered.includes(undefined))
    return {
      ok: false,
      outcome: outcome(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        'A manual replica assignment must name each partition once, from 0 on and without a gap.',
      ),
    };
  const problem = topicSizeProblem(ordered.length);
  if (problem !== undefined) return { ok: false, outcome: problem };
  const lists = ordered.filter((replicas) => replicas !== undefined);
  return assignByHand(image, { lists, replicationFactor: lists[0]?.length ?? 0 });
}

function recordsOf(
  topic: NewTopic,
  topicId: TopicId,
  partitions: readonly PartitionState[],
  replicationSource: ReplicationSource | undefined,
): MetadataRecord[] {
  const resource = { type: ConfigResourceType.topic, name: topic.name };
  const configs = [...topic.configs].flatMap(([name, value]): MetadataRecord[] =>
    value === null ? [] : [{ kind: 'configSet', resource, name, value: value.trim() }],
  );
  const mirror: MetadataRecord[] =
    topic.mirror === undefined
      ? []
      : [{ kind: 'topicMirrorSet', topicId, ...topic.mirror, phase: 'copying', reason: '' }];
  return [
    { kind: 'topicCreated', topicId, name: topic.name, ...(replicationSource && { replicationSource }) },
    ...mirror,
    ...partitions.map(
      (state, index): MetadataRecord => ({ kind: 'partitionSet', topicId, index: index as PartitionIndex, state }),
    ),
    ...configs,
  ];
}

function reply(image: MetadataImage, name: string, validateOnly: boolean): CreatedTopic {
  const id = image.topicIds.get(name) ?? noTopicId;
  const partitions = image.topics.get(id)?.partitions ?? [];
  return {
    name,
    outcome: success,
    topicId: validateOnly ? noTopicId : id,
    partitions: partitions.length,
    replicationFactor: partitions[0]?.replicas.length ?? -1,
  };
}
