/** Plans the deletion of topics, named by name or by id. */
import { ErrorCode, noTopicId, outcome, success, type TopicId } from '@ottla/base';
import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { brokerConfigValue } from '../configs/effective-config.ts';
import { hasCapability } from '../features/levels.ts';
import { type MetadataImage, topicByName } from '../image.ts';
import { itemsPerCommandMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import type { TopicState } from '../state/topic.ts';
import {
  type DeletedTopic,
  type DeleteTopics,
  type DeleteTopicsReply,
  type TopicReference,
  undeleted,
} from './commands.ts';

export function planDeleteTopics(
  image: MetadataImage,
  command: DeleteTopics,
  context: PlanContext,
): Plan<DeleteTopicsReply> {
  const allowed = brokerConfigValue(image, context.node, clusterConfigDeclarations.deleteTopicEnable);
  const deletedIds = new Set<TopicId>();
  const repeated = repeatedKeys(command.topics, (reference) => keyOf(image, reference));
  const repeatedAsGiven = repeatedKeys(command.topics, keyAsGiven);
  const topics = command.topics.map((reference, index): DeletedTopic => {
    if (index >= itemsPerCommandMax)
      return undeleted(
        reference,
        outcome(ErrorCode.POLICY_VIOLATION, `One request deletes at most ${itemsPerCommandMax} topics.`),
      );
    if (!allowed) return undeleted(reference, outcome(ErrorCode.TOPIC_DELETION_DISABLED));
    if (!isNamedOnce(reference)) return undeleted(reference, namedWrongly);
    if (repeated.has(keyOf(image, reference))) {
      // As in Kafka, the reply has the name and the id if the request gives one topic by its name and by its id.
      const topic = repeatedAsGiven.has(keyAsGiven(reference)) ? undefined : topicOf(image, reference);
      return undeleted(topic === undefined ? reference : { name: topic.name, topicId: topic.id }, namedTwice);
    }
    return deleteOne(image, reference, deletedIds);
  });
  const records = [...deletedIds].map((topicId): MetadataRecord => {
    const name = hasCapability(image, 'topicLives') ? image.topics.get(topicId)?.name : undefined;
    return { kind: 'topicDeleted', topicId, ...(name !== undefined && { name }) };
  });
  return { records, reply: { topics } };
}

const namedWrongly = outcome(
  ErrorCode.INVALID_REQUEST,
  'A topic to delete is named by its name or by its id, not both.',
);
const namedTwice = outcome(
  ErrorCode.INVALID_REQUEST,
  'The request names this topic more than once. It was not deleted.',
);

/** Whether the topic is given by exactly one of name and id. */
function isNamedOnce({ name, topicId }: TopicReference): boolean {
  return (name === undefined) !== (topicId === undefined);
}

/** The keys that a command has more than once. None of these topics is deleted. */
function repeatedKeys(
  references: readonly TopicReference[],
  keyFor: (reference: TopicReference) => string,
): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const reference of references.filter(isNamedOnce)) {
    const key = keyFor(reference);
    if (seen.has(key)) repeated.add(key);
    seen.add(key);
  }
  return repeated;
}

/** The name or the id, as the request gives it. Names have no colons. */
function keyAsGiven({ name, topicId }: TopicReference): string {
  return name ?? `id:${topicId ?? noTopicId}`;
}

/** The id of an existing topic, otherwise the name or id in the request. */
function keyOf(image: MetadataImage, reference: TopicReference): string {
  const known = reference.name === undefined ? undefined : image.topicIds.get(reference.name);
  return known === undefined ? keyAsGiven(reference) : `id:${known}`;
}

function topicOf(image: MetadataImage, { name, topicId }: TopicReference): TopicState | undefined {
  return name !== undefined ? topicByName(image, name) : image.topics.get(topicId ?? noTopicId);
}

function deleteOne(image: MetadataImage, reference: TopicReference, deletedIds: Set<TopicId>): DeletedTopic {
  const { name, topicId } = reference;
  const topic = topicOf(image, reference);
  if (topic === undefined)
    return undeleted(
      reference,
      name === undefined
        ? outcome(ErrorCode.UNKNOWN_TOPIC_ID, `There is no topic with id ${topicId ?? noTopicId}.`)
        : outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${name}.`),
    );
  deletedIds.add(topic.id);
  return { name: topic.name, topicId: topic.id, outcome: success };
}
