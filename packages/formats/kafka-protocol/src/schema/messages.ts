/** The list of all messages in the schema. The generator and the tests use it; it is not needed at run time. */
import { clusterApis } from './apis/cluster.ts';
import { configsApis } from './apis/configs.ts';
import { connectionApis } from './apis/connection.ts';
import { dataApis } from './apis/data.ts';
import { groupsApis } from './apis/groups.ts';
import { securityApis } from './apis/security.ts';
import { shareApis } from './apis/share.ts';
import { streamsApis } from './apis/streams.ts';
import { topicsApis } from './apis/topics.ts';
import { transactionsApis } from './apis/transactions.ts';
import { consumerProtocolAssignment, consumerProtocolSubscription } from './consumer-protocol.ts';
import { requestHeader, responseHeader } from './headers.ts';
import type { ApiSchema, MessageSchema } from './notation.ts';

export { recordSchemas } from './records.ts';

/**
 * A group of related APIs. They share a generated file, because programs load all of them, and each file has a cost of
 * its own.
 */
export interface ApiFamily {
  readonly name: string;
  readonly apis: readonly ApiSchema[];
}

/** All APIs of a broker's listener, by family. */
export const apiFamilies: readonly ApiFamily[] = [
  { name: 'connection', apis: connectionApis },
  { name: 'data', apis: dataApis },
  { name: 'groups', apis: groupsApis },
  { name: 'transactions', apis: transactionsApis },
  { name: 'topics', apis: topicsApis },
  { name: 'configs', apis: configsApis },
  { name: 'security', apis: securityApis },
  { name: 'cluster', apis: clusterApis },
  { name: 'share', apis: shareApis },
  { name: 'streams', apis: streamsApis },
];

/** Every API, by key. */
export const apiSchemas: readonly ApiSchema[] = apiFamilies
  .flatMap((family) => family.apis)
  .sort((one, other) => one.key - other.key);

/** The headers of requests and responses. */
export const headerSchemas: readonly MessageSchema[] = [requestHeader, responseHeader];

/** The messages that members of a classic consumer group exchange through the coordinator. */
export const consumerProtocolSchemas: readonly MessageSchema[] = [
  consumerProtocolSubscription,
  consumerProtocolAssignment,
];
