/** Topics. */
import type { NewTopic } from '@ottla/admin';
import { type ConfigValue, configValues } from './configs.ts';
import { flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';

const summary = { name: text(), topicId: text(), partitions: integer(), replicationFactor: integer() };
const nodeIds = list(integer());

const listTopics: Operation<{ readonly internal?: boolean }> = {
  id: 'listTopics',
  method: 'get',
  path: '/topics',
  summary: 'Lists the topics.',
  query: { 'internal?': flag('Include those of the cluster itself.') },
  answer: members({ topics: list(members({ ...summary, internal: flag() })) }),
  run: async ({ c, input }) => ({
    topics: await c.var.clients.admin.listTopics({ includeInternal: input.internal ?? false }),
  }),
};

const createTopic: Operation<Omit<NewTopic, 'configs'> & { readonly configs?: Record<string, ConfigValue> }> = {
  id: 'createTopic',
  method: 'post',
  path: '/topics',
  summary: 'Creates a topic.',
  body: members({
    name: text(),
    'partitions?': integer('Default: `num.partitions`.', 1, 2 ** 31 - 1),
    'replicationFactor?': integer('Default: 3 with three or more brokers, otherwise 1.', 1, 2 ** 15 - 1),
    'configs?': configValues,
  }),
  answer: members(summary),
  status: 201,
  run: async ({ c, input }) => {
    const configs = Object.entries(input.configs ?? {}).flatMap(([name, value]) =>
      value === null ? [] : [[name, c.var.node.storedConfig('topic', name, String(value))] as const],
    );
    const [created] = await c.var.clients.admin.createTopics([{ ...input, configs: Object.fromEntries(configs) }]);
    return created;
  },
};

const describeTopic: Operation = {
  id: 'describeTopic',
  method: 'get',
  path: '/topics/{topic}',
  summary: 'Describes the partitions of a topic. Unknown numbers are -1.',
  answer: members({
    name: text(),
    topicId: text(),
    internal: flag(),
    configs: { type: 'object', additionalProperties: text(), description: 'Those set on the topic itself.' },
    partitions: list(
      members({
        partition: partitionNumber,
        leaderId: integer(),
        leaderEpoch: integer(),
        replicaIds: nodeIds,
        inSyncReplicaIds: nodeIds,
        eligibleLeaderReplicaIds: nodeIds,
        logStartOffset: integer(),
        highWatermark: integer(),
        sizeBytes: integer(),
        'unknownBecause?': text(),
      }),
    ),
  }),
  run: async ({ c, param }) => {
    const [topic] = await c.var.clients.admin.describeTopics([param('topic')]);
    return { ...topic, configs: Object.fromEntries(topic?.configs ?? []) };
  },
};

const growTopic: Operation<{ readonly partitions: number }> = {
  id: 'growTopic',
  method: 'patch',
  path: '/topics/{topic}',
  summary: 'Adds partitions. Records with a key may go to another partition afterwards.',
  body: members({ partitions: integer('The new total.', 1, 2 ** 31 - 1) }),
  run: ({ c, param, input }) => c.var.clients.admin.createPartitions(param('topic'), input.partitions),
};

const deleteTopic: Operation = {
  id: 'deleteTopic',
  method: 'delete',
  path: '/topics/{topic}',
  summary: 'Deletes a topic with all its records.',
  run: ({ c, param }) => c.var.clients.admin.deleteTopics([param('topic')]),
};

export const topicOperations: readonly Operation[] = [listTopics, createTopic, describeTopic, growTopic, deleteTopic];
