/** CreateTopics (19), versions 2 to 7. The response is sent when the topics accept writes, or at the timeout. */
import { type BrokerId, ErrorCode, noTopicId, outcome, type PartitionIndex } from '@ottla/base';
import { type CreateTopicsRequest, type CreateTopicsResponseInput, createTopicsApi } from '@ottla/kafka-protocol';
import { type CreatedTopic, type NewTopic, repeatedNames } from '@ottla/metadata-core';
import { type ApiHandler, defineHandler, errorFields, type KafkaCall } from './handler.ts';

export const createTopicsHandler: ApiHandler = defineHandler(createTopicsApi, {
  versions: [2, 7],
  exclusive: true,
  async respond(call, request) {
    const { validateOnly, timeoutMs } = request;
    const twice = repeatedNames(request.topics);
    const topics = request.topics.filter(({ name }) => !twice.has(name)).map(newTopic);
    const created = await call.listener.services.topics.create(call.caller, { topics, validateOnly, timeoutMs });
    return {
      topics: [
        ...created.map((topic, index) => result(call, topic, topics[index]?.configs)),
        ...[...twice].map((name) => result(call, namedTwice(name), undefined)),
      ],
    };
  },
});

function newTopic(topic: CreateTopicsRequest['topics'][number]): NewTopic {
  return {
    name: topic.name,
    partitions: topic.numPartitions,
    replicationFactor: topic.replicationFactor,
    assignments: topic.assignments.map(({ partitionIndex, brokerIds }) => ({
      partition: partitionIndex as PartitionIndex,
      replicas: brokerIds as readonly BrokerId[],
    })),
    configs: configsOf(topic),
  };
}

/** If a config is given several times, the last value applies, unless one of the values is null. */
function configsOf({ configs }: CreateTopicsRequest['topics'][number]): NewTopic['configs'] {
  const values = new Map<string, string | null>();
  for (const { name, value } of configs) values.set(name, values.get(name) === null ? null : value);
  return values;
}

function namedTwice(name: string): CreatedTopic {
  const why = outcome(ErrorCode.INVALID_REQUEST, `The request names the topic "${name}" more than once.`);
  return { name, outcome: why, topicId: noTopicId, partitions: -1, replicationFactor: -1 };
}

/** From version 5 on, the result contains the effective configs. */
function result(
  call: KafkaCall,
  topic: CreatedTopic,
  own: NewTopic['configs'] | undefined,
): CreateTopicsResponseInput['topics'][number] {
  const { version, caller, listener } = call;
  const { name, outcome: what, topicId, partitions, replicationFactor } = topic;
  const base = { name, ...errorFields(what) };
  if (version < 5) return base;
  const isCreated = what.code === ErrorCode.NONE && own !== undefined;
  const described = isCreated ? listener.services.configs.ofNewTopic(caller, name, own) : [];
  if (described === undefined) {
    const hidden = { ...base, topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED };
    return version < 7 ? hidden : { ...hidden, topicId };
  }
  const configs = described.map(({ name: config, value, readOnly, source, sensitive }) => ({
    name: config,
    value: value ?? null,
    readOnly,
    configSource: source,
    isSensitive: sensitive,
  }));
  const sizes = { ...base, numPartitions: partitions, replicationFactor, configs };
  return version < 7 ? sizes : { ...sizes, topicId };
}
