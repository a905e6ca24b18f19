/** Topics. */
import type { Admin, CreatedTopic, TopicDescription } from '@ottla/admin';
import { routeRefusalOf } from '../refusal.ts';
import { configValues } from './configs.ts';
import { flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';
import { needsConfigs, owner, ownersOf } from './topic-owners.ts';
import { useOperations } from './topic-uses.ts';

const summary = { name: text(), topicId: text(), partitions: integer(), replicationFactor: integer() };
const nodeIds = list(integer());

/** Describes these topics with their configs. Returns an empty list if one of them has just been deleted. */
async function withConfigs(admin: Admin, names: readonly string[]): Promise<readonly TopicDescription[]> {
  if (names.length === 0) return [];
  return admin.describeTopics(names, { sizes: false }).catch((error: unknown) => {
    if (routeRefusalOf(error)?.status !== 404) throw error;
    return [];
  });
}

export const topicOperations: readonly Operation[] = [
  {
    id: 'listTopics',
    method: 'get',
    path: '/topics',
    rights: ['describe topic'],
    isListing: true,
    summary: 'Lists the topics.',
    query: { 'internal?': flag('Include those of the cluster itself.') },
    response: members({ topics: list(members({ ...summary, internal: flag(), 'usedBy?': owner })) }),
    run: async ({ c, input }) => {
      const { admin } = c.var.clients;
      const topics = await admin.listTopics({ includeInternal: input.internal ?? false });
      const names = topics.map(({ name }) => name);
      const owners = ownersOf([...topics, ...(await withConfigs(admin, names.filter(needsConfigs)))]);
      return { topics: topics.map((topic) => ({ ...topic, usedBy: owners.get(topic.name) })) };
    },
  },
  {
    id: 'createTopic',
    method: 'post',
    path: '/topics',
    rights: ['create topic'],
    summary: 'Creates a topic.',
    body: members({
      name: text(),
      'partitions?': integer('Default: `num.partitions`.', 1, 2 ** 31 - 1),
      'replicationFactor?': integer('Default: 3 with brokers on three or more hosts, otherwise 1.', 1, 2 ** 15 - 1),
      'configs?': configValues,
    }),
    response: members(summary),
    status: 201,
    run: async ({ c, input }) => {
      const configs = Object.entries(input.configs ?? {}).flatMap(([name, value]) =>
        value === null ? [] : [[name, c.var.node.storedConfig('topic', name, String(value))] as const],
      );
      const [created] = await c.var.clients.admin.createTopics([{ ...input, configs: Object.fromEntries(configs) }]);
      return created as CreatedTopic;
    },
  },
  {
    id: 'describeTopic',
    method: 'get',
    path: '/topics/{topic}',
    rights: ['describe topic'],
    summary: 'Describes the partitions of a topic. Unknown numbers are -1.',
    response: members({
      name: text(),
      topicId: text(),
      'replicationSource?': text(
        '`default` if the topic gets more replicas when the cluster grows, otherwise `chosen`. Missing if unknown.',
      ),
      life: members({
        id: text('A restore or a new creation uses offsets again, and begins another life.'),
        originId: text(),
        continues: list(
          members({
            id: text(),
            endOffsets: list(integer(), 'Both lives have the records below them.'),
            'replacedAt?': members({
              endOffsets: list(integer(), 'The ends of that life when a restore replaced it.'),
            }),
          }),
        ),
      }),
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
          'awaitedReplicaIds?': nodeIds,
          logStartOffset: integer(),
          highWatermark: integer(),
          sizeBytes: integer(),
          'unknownBecause?': text(),
        }),
      ),
    }),
    run: async ({ c, param }) => {
      const [topic] = await c.var.clients.admin.describeTopics([param('topic')]);
      return { ...(topic as TopicDescription), configs: Object.fromEntries(topic?.configs ?? []) };
    },
  },
  {
    id: 'growTopic',
    method: 'patch',
    path: '/topics/{topic}',
    rights: ['alter topic'],
    summary: 'Adds partitions. Records with a key may go to another partition afterwards.',
    body: members({ partitions: integer('The new total.', 1, 2 ** 31 - 1) }),
    run: ({ c, param, input }) => c.var.clients.admin.createPartitions(param('topic'), input.partitions),
  },
  {
    id: 'deleteTopic',
    method: 'delete',
    path: '/topics/{topic}',
    rights: ['delete topic'],
    summary: 'Deletes a topic with all its records.',
    run: ({ c, param }) => c.var.clients.admin.deleteTopics([param('topic')]),
  },
  ...useOperations,
];
