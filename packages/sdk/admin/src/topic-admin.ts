/** The topics part of the admin client. */

import { firstLife } from '@ottla/base';
import { entriesOf, errorOfItem, integerOption, listArgument, objectArgument, textArgument } from '@ottla/client-core';
import type { adminService as AdminService, TopicReference, NewTopic as WireTopic } from '@ottla/rpc';
import type { Call } from './call.ts';
import { configText } from './config-admin.ts';
import { isNotHere } from './not-here.ts';
import type { PartitionSizes } from './partition-sizes.ts';
import type { CreatedTopic, NewTopic, TopicDescription, TopicListing } from './types.ts';

type Methods = Pick<
  typeof AdminService,
  'createTopics' | 'deleteTopics' | 'listTopics' | 'describeTopics' | 'createPartitions'
>;

export class TopicAdmin {
  readonly #call: Call;
  readonly #methods: Methods;

  readonly #sizes: PartitionSizes;

  constructor(call: Call, methods: Methods, sizes: PartitionSizes) {
    this.#call = call;
    this.#methods = methods;
    this.#sizes = sizes;
  }

  async create(topics: readonly NewTopic[], validateOnly: boolean): Promise<readonly CreatedTopic[]> {
    const request = {
      topics: listArgument('topics', topics).map(wireTopic),
      timeoutMs: 0,
      validateOnly,
    };
    const answer = await this.#call(this.#methods.createTopics, request, 'create topics', ({ topics: all }) =>
      isNotHere(all),
    );
    return answer.topics.map((topic) => {
      if (topic.error !== undefined) throw errorOfItem(topic.error, `create topic ${topic.name}`);
      return {
        name: topic.name,
        topicId: topic.topicId,
        partitions: topic.numPartitions,
        replicationFactor: topic.replicationFactor,
      };
    });
  }

  async delete(names: readonly string[]): Promise<void> {
    const request = { topics: listArgument('names', names).map(named), timeoutMs: 0 };
    const answer = await this.#call(this.#methods.deleteTopics, request, 'delete topics', ({ topics }) =>
      isNotHere(topics),
    );
    for (const topic of answer.topics) {
      if (topic.error !== undefined) throw errorOfItem(topic.error, `delete topic ${topic.name}`);
    }
  }

  async list(includeInternal: boolean): Promise<readonly TopicListing[]> {
    const answer = await this.#call(this.#methods.listTopics, { includeInternal }, 'list topics');
    return answer.topics.map(({ name, topicId, internal, numPartitions, replicationFactor }) => ({
      name,
      topicId,
      internal,
      partitions: numPartitions,
      replicationFactor,
    }));
  }

  async describe(names: readonly string[], withSizes: boolean): Promise<readonly TopicDescription[]> {
    const request = { topics: listArgument('names', names).map(named) };
    const answer = await this.#call(this.#methods.describeTopics, request, 'describe topics');
    const topics = answer.topics.map((topic) => {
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
    return withSizes ? this.#sizes.complete(topics) : topics;
  }

  async grow(topic: string, totalCount: number, validateOnly: boolean): Promise<void> {
    const grown = { topic: textArgument('topic', topic), totalCount: integerOption('totalCount', totalCount, 1) };
    const request = { topics: [{ ...grown, assignments: [] }], timeoutMs: 0, validateOnly };
    const answer = await this.#call(this.#methods.createPartitions, request, `grow topic ${topic}`, ({ topics }) =>
      isNotHere(topics),
    );
    for (const { error } of answer.topics) if (error !== undefined) throw errorOfItem(error, `grow topic ${topic}`);
  }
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
