/** Creates the topics that tasks write, and names those that belong to a connector. */
import type { Admin, TopicDescription } from '@ottla/admin';
import { murmur2, shellWord, type TopicLife } from '@ottla/base';
import { deadLetterTopicConfigs, kafkaErrorOf, unlessTopicMissing } from '@ottla/client-core';
import { ConnectConfigError, type OffsetScope, type RawConfig } from '@ottla/connect';
import type { Pipeline } from '../config/pipeline.ts';
import type { Runtime } from '../runtime.ts';

/** `settings` has `partitions`, `replication.factor` and topic configs. An existing topic stays as it is. */
export async function ensureTopic(admin: Admin, name: string, settings: RawConfig): Promise<void> {
  const { partitions = '-1', 'replication.factor': replicas = '-1', ...configs } = settings;
  const counts = {
    ...(partitions === '-1' ? {} : { partitions: Number(partitions) }),
    ...(replicas === '-1' ? {} : { replicationFactor: Number(replicas) }),
  };
  try {
    await admin.createTopics([{ name, configs, ...counts }]);
  } catch (error) {
    const refusal = kafkaErrorOf(error) ?? '';
    // A user who may not create topics may still write to existing ones.
    if (/ALREADY_EXISTS$|AUTHORIZATION_FAILED$/.test(refusal)) return;
    throw refusal.startsWith('INVALID_')
      ? new ConnectConfigError(`The topic ${name} cannot be created.`, { cause: error })
      : error;
  }
}

export async function ensureDeadLetterTopic(admin: Admin, name: string, { common }: Pipeline): Promise<void> {
  await ensureTopic(admin, name, {
    'replication.factor': String(common['errors.deadletterqueue.topic.replication.factor']),
    ...deadLetterTopicConfigs,
  });
}

/** The compacted topic with the positions of a source. */
export function positionsTopicOf(group: string, connector: string): string {
  const plain = connector.replace(/[^a-zA-Z\d-]/g, '-').slice(0, 150);
  const hash = plain === connector ? '' : `.${(murmur2(Buffer.from(connector)) >>> 0).toString(16)}`;
  return `${group}-offsets.${plain}${hash}`;
}

export function consumerGroupOf(group: string, { name, common }: Pipeline): string {
  return (common['consumer.override.group.id'] ?? '') || `${group}-${name}`;
}

export async function offsetScopeOf({ admin, group }: Runtime, pipeline: Pipeline): Promise<OffsetScope> {
  // On a promoted standby, a sink must find the offsets that it has stored while it read from the other site.
  const { clusterId, originClusterId = clusterId } = await admin.describeCluster();
  return {
    reader: `${originClusterId}/${consumerGroupOf(group, pipeline)}`,
    topicIdOf: async (topic) => (await lifeOf(admin, topic)).id,
    lifeOf: (topic) => lifeOf(admin, topic),
  };
}

/** The topic's life, or incarnation. A topic that is deleted and created again has another one, so its old offsets do not apply. */
export async function lifeOf(admin: Admin, topic: string): Promise<TopicLife> {
  return (await describeTopic(admin, topic)).life;
}

export async function describeTopic(admin: Admin, topic: string): Promise<TopicDescription> {
  const described = await findTopic(admin, topic);
  if (described === undefined) throw new Error(`The topic ${topic} does not exist.`);
  return described;
}

/** Undefined if the topic does not exist. */
export async function findTopic(admin: Admin, topic: string): Promise<TopicDescription | undefined> {
  return (await admin.describeTopics([topic], { sizes: false }).catch(unlessTopicMissing))?.[0];
}

/** Whether a sink subscribes to a topic. */
export function readsTopic({ common }: Pipeline, topic: string): boolean {
  return common.topics.includes(topic) || new RegExp(`^(?:${common['topics.regex'] ?? ''})$`).test(topic);
}

/** Tells the cluster all topics of a connector, so that a command which deletes or replaces one can name it. */
export async function declareUses(
  { admin, group }: Runtime,
  pipeline: Pipeline,
  names: readonly string[],
): Promise<void> {
  const isSource = pipeline.plugin.kind === 'source';
  const letters = pipeline.common['errors.deadletterqueue.topic.name'] ?? '';
  const roles = new Map<string, 'reads' | 'writes' | 'owns'>(
    names.map((name) => [name, isSource ? 'writes' : 'reads']),
  );
  if (letters !== '') roles.set(letters, 'writes');
  if (isSource) roles.set(positionsTopicOf(group, pipeline.name), 'owns');
  const topics = [...roles].map(([topic, role]) => ({ topic, role }));
  const groupId = (pipeline.common['consumer.override.group.id'] ?? '') || undefined;
  await admin.uses.declare({ kind: 'connector', name: `${group}/${pipeline.name}`, topics, groupId });
}

/** Undefined if the connector cannot rebuild a table. */
export function rebuildCommandOf({ group }: Runtime, { plugin, name }: Pipeline, topic: string): string | undefined {
  if (plugin.kind !== 'sink' || plugin.rebuild === undefined) return undefined;
  return `ottla connect rebuild ${shellWord(name)} ${topic}${group === 'connect' ? '' : ` --group ${group}`} --execute`;
}
