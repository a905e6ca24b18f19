/** Creates, deletes, lists, describes and grows topics. */

import { ErrorCode, firstLife } from '@ottla/base';
import { entriesOf, errorOfItem, integerOption, listArgument, objectArgument, textArgument } from '@ottla/client-core';
import { adminService, type TopicReference, type NewTopic as WireTopic } from '@ottla/rpc';
import { configText } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { isNotHere } from '../error-kinds.ts';
import type { CreatedTopic, CreateTopicsOptions, NewTopic, TopicDescription, TopicListing } from '../types.ts';
import { addSizes } from './partition-sizes.ts';

export async function createTopics(
  context: AdminContext,
  topics: readonly NewTopic[],
  { validateOnly, ifNotExists }: Required<CreateTopicsOptions>,
): Promise<readonly CreatedTopic[]> {
  const request = {
    topics: listArgument('topics', topics).map(wireTopic),
    timeoutMs: 0,
    validateOnly,
  };
  const response = await context.call(adminService.createTopics, request, 'create topics', ({ topics: all }) =>
    isNotHere(all),
  );
  const others = response.topics.filter(
    ({ error }) => !(ifNotExists && error?.code === ErrorCode.TOPIC_ALREADY_EXISTS),
  );
  return others.map((topic) => {
    if (topic.error !== undefined) throw errorOfItem(topic.error, `create topic ${topic.name}`);
    return {
      name: topic.name,
      topicId: topic.topicId,
      partitions: topic.numPartitions,
      replicationFactor: topic.replicationFactor,
    };
  });
}

export async function deleteTopics(context: AdminContext, names: readonly string[]): Promise<void> {
  const request = { topics: listArgument('names', names).map(named), timeoutMs: 0 };
  const response = await context.call(adminService.deleteTopics, request, 'delete topics', ({ topics }) =>
    isNotHere(topics),
  );
  for (const topic of response.topics) {
    if (topic.error !== undefined) throw errorOfItem(topic.error, `delete topic ${topic.name}`);
  }
}

export async function listTopics(context: AdminContext, includeInternal: boolean): Promise<readonly TopicListing[]> {
  const response = await context.call(adminService.listTopics, { includeInternal }, 'list topics');
  return response.topics.map(({ name, topicId, internal, numPartitions, replicationFactor }) => ({
    name,
    topicId,
    internal,
    partitions: numPartitions,
    replicationFactor,
  }));
}

export async function describeTopics(
  context: AdminContext,
  names: readonly string[],
  withSizes: boolean,
): Promise<readonly TopicDescription[]> {
  const request = { topics: listArgument('names', names).map(named) };
  const response = await context.call(adminService.describeTopics, request, 'describe topics');
  const topics = response.topics.map((topic) => {
    if (topic.error !== undefined) throw errorOfItem(topic.error, `describe topic ${topic.name}`);
    const replicationSource: TopicDescription['replicationSource'] = topic.defaultReplication ? 'default' : 'chosen';
    return {
      name: topic.name,
      topicId: topic.topicId,
      life: topic.life ?? firstLife(topic.topicId),
      ...(topic.defaultReplication !== undefined && { replicationSource }),
      internal: topic.internal,
      partitions: topic.partitions.map(({ awaitedReplicaIds, ...partition }) =>
        awaitedReplicaIds.length === 0 ? partition : { ...partition, awaitedReplicaIds },
      ),
      configs: new Map(topic.configs.map(({ name, value }) => [name, value])),
    };
  });
  return withSizes ? addSizes(context, topics) : topics;
}

export async function createPartitions(
  context: AdminContext,
  topic: string,
  totalCount: number,
  validateOnly: boolean,
): Promise<void> {
  const grown = { topic: textArgument('topic', topic), totalCount: integerOption('totalCount', totalCount, 1) };
  const request = { topics: [{ ...grown, assignments: [] }], timeoutMs: 0, validateOnly };
  const response = await context.call(adminService.createPartitions, request, `grow topic ${topic}`, ({ topics }) =>
    isNotHere(topics),
  );
  for (const { error } of response.topics) if (error !== undefined) throw errorOfItem(error, `grow topic ${topic}`);
}

function named(name: string): TopicReference {
  return { topic: { kind: 'name', value: textArgument('the name of a topic', name) } };
}

function wireTopic(topic: NewTopic): WireTopic {
  const { name, partitions, replicationFactor, configs } = objectArgument('a topic', topic, 'an object with a name');
  return {
    name: textArgument('the name of a topic', name),
    numPartitions: partitions === undefined ? 0 : integerOption('partitions', partitions, 0),
    replicationFactor: replicationFactor === undefined ? 0 : integerOption('replicationFactor', replicationFactor, 0),
    assignments: [],
    configs: entriesOf(configs ?? {}).map(([config, value]) => ({
      name: config,
      value: configText(config, value),
    })),
  };
}
