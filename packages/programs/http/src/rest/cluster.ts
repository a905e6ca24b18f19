/** The cluster and its nodes. */
import { HttpError } from '@ottla/http-guards';
import {
  type Call,
  flag,
  integer,
  list,
  members,
  type Operation,
  partitionNumber,
  sdkObject,
  text,
} from './operation.ts';

function nodeIdOf({ param }: Call<unknown>): number {
  if (/^\d{1,9}$/.test(param('node'))) return Number(param('node'));
  throw new HttpError(404, `there is no node ${param('node').slice(0, 100)}; nodes are named by their number`);
}

export const clusterOperations: readonly Operation[] = [
  {
    id: 'describeCluster',
    method: 'get',
    path: '/cluster',
    rights: [],
    summary: 'Lists the brokers that are in service, with their gRPC addresses.',
    response: members({
      clusterId: text(),
      'originClusterId?': text(
        'The id under which clients store their positions, if this cluster continues the data of another one.',
      ),
      'inDrill?': flag('Set if the cluster is a standby in a drill.'),
      controllerId: integer(),
      version: text('Of the node that responds.'),
      nodes: list(members({ id: integer(), host: text(), port: integer(), 'rack?': text() })),
    }),
    run: ({ c }) => c.var.clients.admin.describeCluster(),
  },
  {
    id: 'describeQuorum',
    method: 'get',
    path: '/cluster/quorum',
    rights: ['describe cluster'],
    summary: 'Describes the metadata quorum and all registered brokers, as `describeQuorum` of the admin SDK does.',
    response: sdkObject('ClusterHealth'),
    run: ({ c }) => c.var.clients.admin.describeQuorum(),
  },
  {
    id: 'describeNode',
    method: 'get',
    path: '/nodes/{node}',
    rights: ['describe cluster'],
    summary: 'Describes a node. A broker in service examines itself for that, which syncs its disk a few times.',
    response: members({
      id: integer(),
      'broker?': sdkObject('BrokerHealth', 'Its registration, as in `/cluster/quorum`.'),
      'member?': sdkObject('QuorumMember', 'Its place in the quorum, with its peer address, as in `/cluster/quorum`.'),
      isMetadataLeader: flag(),
      'address?': text('Of its gRPC listener.'),
      'examination?': sdkObject(
        'NodeExamination',
        'Version, disk and Kafka address, as from `examineNodes` of the admin SDK.',
      ),
      'unreachableBecause?': text(),
    }),
    run: async (call) => {
      const [{ admin }, id] = [call.c.var.clients, nodeIdOf(call)];
      const { brokers, quorum } = await admin.describeQuorum();
      const [broker, member] = [brokers.find((one) => one.id === id), quorum?.members.find((one) => one.id === id)];
      if (broker === undefined && member === undefined) throw new HttpError(404, `there is no node ${id}`);
      return { id, broker, member, isMetadataLeader: quorum?.leaderId === id, ...(await admin.nodes.examine(id)) };
    },
  },
  {
    id: 'listNodePartitions',
    method: 'get',
    path: '/nodes/{node}/partitions',
    rights: ['describe topic'],
    isListing: true,
    summary: 'Lists the partitions that have a replica on a node.',
    response: members({
      partitions: list(
        members({
          topic: text(),
          partition: partitionNumber,
          isLeader: flag(),
          isInSync: flag(),
          sizeBytes: integer('On its leader; -1 if unknown.'),
        }),
      ),
    }),
    run: async (call) => {
      const id = nodeIdOf(call);
      const partitions = (await call.c.var.clients.admin.describeTopics([])).flatMap(
        ({ name: topic, partitions: all }) =>
          all
            .filter(({ replicaIds }) => replicaIds.includes(id))
            .map(({ partition, leaderId, inSyncReplicaIds, sizeBytes }) => ({
              ...{ topic, partition, sizeBytes },
              ...{ isLeader: leaderId === id, isInSync: inSyncReplicaIds.includes(id) },
            })),
      );
      return { partitions };
    },
  },
];
