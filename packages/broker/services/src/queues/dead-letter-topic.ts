/**
 * Maintains the dead-letter topic of a queue. A letter is the record that a failed job leaves there. The node makes these changes, because
 * the ACLs of a worker do not allow them.
 */
import { deadLetterTopicOf, ErrorCode, succeeded } from '@ottla/base';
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

/** Turns off the default retention of a dead-letter topic, so that no letter expires unnoticed. A configured retention stays. */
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
 * Recreates a deleted dead-letter topic, because a failed job blocks the later jobs of its key until its letter is written. It creates only
 * the name that the SDK's `Queue` uses, or the permission to configure a group could create any topic. Plain share groups (without
 * `readsDelays`) get no topic, as in Kafka.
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
  const created = result.kind === 'committed' ? result.reply.topics[0]?.outcome : undefined;
  if (created?.code === ErrorCode.INVALID_REPLICATION_FACTOR)
    throw new Error(`topic ${name} was deleted, and cannot be created again: ${created.message}`);
  if (created !== undefined && succeeded(created))
    logger.warn('queue.dead_letters.topic_created', {
      group: groupId,
      topic: name,
      reason: 'it was deleted with its letters, and another job has died',
    });
}
