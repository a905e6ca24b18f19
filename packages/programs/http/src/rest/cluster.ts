/** The cluster. */
import { integer, list, members, type Operation, text } from './operation.ts';

const describeCluster: Operation = {
  id: 'describeCluster',
  method: 'get',
  path: '/cluster',
  summary: 'Lists the brokers that are in service, with their gRPC addresses.',
  answer: members({
    clusterId: text(),
    controllerId: integer(),
    version: text('Of the node that answers.'),
    nodes: list(members({ id: integer(), host: text(), port: integer(), 'rack?': text() })),
  }),
  run: ({ c }) => c.var.clients.admin.describeCluster(),
};

const describeQuorum: Operation = {
  id: 'describeQuorum',
  method: 'get',
  path: '/cluster/quorum',
  summary: 'Describes the metadata quorum and all registered brokers, as `describeQuorum` of the admin SDK does.',
  answer: { type: 'object' },
  run: ({ c }) => c.var.clients.admin.describeQuorum(),
};

export const clusterOperations: readonly Operation[] = [describeCluster, describeQuorum];
