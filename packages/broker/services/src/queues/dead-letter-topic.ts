/** Maintains the topic for the dead letters of a queue. The role of a worker has no right to change that topic, so the node does it. */
import { deadLetterTopicOf, succeeded } from '@ottla/base';
import {
  ConfigResourceType,
  ConfigSource,
  configOf,
  effectiveConfigOf,
  topicConfigDeclarations,
  wasNameUsed,
} from '@ottla/metadata-core';
import type { ShareRules } from '../groups/share-rules.ts';
import { deadLetterBytesMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';

const deadLettersEnabledConfig = topicConfigDeclarations.errorsDeadletterqueueGroupEnable.name;
const retentionConfigs = ['retention.ms', 'retention.bytes'];
/** The `max.message.bytes` that the SDK's `Queue` sets on this topic. A dead letter is larger than its job. */
const messageBytesMax = 2 * 1024 * 1024;

/** Ends the built-in retention of a topic that takes dead letters. A retention that somebody has chosen stays. */
export async function keepDeadLetters({ metadata, defaults, logger }: QueuesContext, name: string): Promise<void> {
  const resource = { type: ConfigResourceType.topic, name };
  const configs = effectiveConfigOf(metadata.image(), configOf(metadata.image(), resource), defaults);
  // `retention.bytes=-1` asks for no limit, so it does not choose the seven days of `retention.ms`.
  const isChosen =
    configs.get('retention.ms')?.source !== ConfigSource.default || configs.get('retention.bytes')?.text !== '-1';
  if (isChosen || configs.get(deadLettersEnabledConfig)?.value !== true) return;
  const changes = retentionConfigs.map((config) => ({ name: config, operation: 'set' as const, value: '-1' }));
  const result = await metadata.submit({
    kind: 'incrementalAlterConfigs',
    resources: [{ ...resource, changes }],
    validateOnly: false,
  });
  // After a failure the next worker tries again, and `ottla doctor` warns until then.
  if (result.kind === 'committed' && result.reply.resources.every(({ outcome }) => succeeded(outcome)))
    logger.info('queue.retention.set', { topic: name, config: 'retention.ms=-1' });
}

/**
 * Raises the size limit of a topic for a letter that exceeds it, if it is the limit that `Queue` has set. Any other limit was chosen
 * by somebody, and stays. Resolves with the limit afterwards.
 */
export async function allowLargeLetters(
  { metadata, logger }: QueuesContext,
  name: string,
  allowedBytes: number,
): Promise<number> {
  if (allowedBytes !== messageBytesMax) return allowedBytes;
  const changes = [{ name: 'max.message.bytes', operation: 'set' as const, value: String(deadLetterBytesMax) }];
  const resources = [{ type: ConfigResourceType.topic, name, changes }];
  const result = await metadata.submit({ kind: 'incrementalAlterConfigs', resources, validateOnly: false });
  if (result.kind !== 'committed' || !result.reply.resources.every(({ outcome }) => succeeded(outcome)))
    throw new Error(`max.message.bytes of topic ${name} cannot be raised for a large job`);
  logger.info('queue.dead_letters.size_raised', { topic: name, config: `max.message.bytes=${deadLetterBytesMax}` });
  return deadLetterBytesMax;
}

/**
 * Creates a deleted topic again, because a job without its letter holds up its key. Only for the name that `Queue` gives it, so that
 * the right to configure a group creates no other topic. Kafka's share groups have no delays, and get no topic, as in Kafka.
 */
export async function replaceDeletedLetterTopic(
  { metadata, logger }: QueuesContext,
  groupId: string,
  { deadLetterTopic: name, readsDelays }: ShareRules,
): Promise<void> {
  const { topicIds, deletedTopics } = metadata.image();
  if (topicIds.has(name) || !readsDelays || name !== deadLetterTopicOf(groupId) || !wasNameUsed(deletedTopics, name))
    return;
  const configs = new Map([
    [deadLettersEnabledConfig, 'true'],
    ['max.message.bytes', String(messageBytesMax)],
    ...retentionConfigs.map((config) => [config, '-1'] as const),
  ]);
  const topic = { name, partitions: 1, replicationFactor: -1, assignments: [], configs, wantsSafeMinimum: true };
  const result = await metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false });
  if (result.kind === 'committed' && result.reply.topics.every(({ outcome }) => succeeded(outcome)))
    logger.warn('queue.dead_letters.topic_created', {
      group: groupId,
      topic: name,
      reason: 'it was deleted with its letters, and another job has died',
    });
}
