/** A request for each Kafka API in each version. They name the topic `t`, the group `g` and the transactional id `id`. */
import { ApiKey, noUuid } from '@ottla/kafka-protocol';
import { batchOf } from './batches.ts';

type Make = (version: number, topic: { readonly name: string; readonly id: string }) => unknown;

const partitions = (fields: object, name = 'partition'): object[] =>
  [0, 9].map((index) => ({ [name]: index, ...fields }));
const resources = (fields: object): object[] => [
  { resourceType: 2, resourceName: 't', ...fields },
  { resourceType: 2, resourceName: 'missing', ...fields },
  { resourceType: 4, resourceName: '1', ...fields },
  { resourceType: 4, resourceName: '', ...fields },
  { resourceType: 8, resourceName: 'x', ...fields },
];

const aclFilter = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: 'User:other',
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

const shareMember = { groupId: 's', memberId: 'm' };
const producer = { transactionalId: 'id', producerId: 1, producerEpoch: 0 };

export const sampleRequests: ReadonlyMap<number, Make> = new Map<number, Make>([
  [
    ApiKey.Produce,
    (version, { name, id }) => ({
      acks: -1,
      timeoutMs: 100,
      transactionalId: null,
      topicData: [
        {
          ...(version >= 13 ? { topicId: id } : { name }),
          partitionData: [0, 9].map((index) => ({ index, records: batchOf(['x']) })),
        },
      ],
    }),
  ],
  [
    ApiKey.Fetch,
    (version, { name, id }) => ({
      maxWaitMs: 0,
      minBytes: 0,
      ...(version >= 7 ? { sessionId: 0, sessionEpoch: 0 } : {}),
      topics: [
        {
          ...(version >= 13 ? { topicId: id } : { topic: name }),
          partitions: partitions({ fetchOffset: 0, partitionMaxBytes: 100 }),
        },
      ],
    }),
  ],
  [
    ApiKey.ListOffsets,
    (version, { name }) => ({
      replicaId: -1,
      topics: [
        {
          name,
          partitions: [
            { partitionIndex: 0, timestamp: [-1, -2, -3, -4, -5, -6, -7, 0, 1e15][version % 9] },
            ...[-1, -2].map((timestamp) => ({ partitionIndex: 9, timestamp })),
          ],
        },
      ],
    }),
  ],
  [
    ApiKey.Metadata,
    (version, { name, id }) => ({ topics: version >= 12 ? [{ name: null, topicId: id }, { name }] : [{ name }] }),
  ],
  [
    ApiKey.OffsetCommit,
    (version, { name, id }) => ({
      groupId: 'g',
      ...(version >= 7 ? { groupInstanceId: null } : {}),
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [
        {
          ...(version >= 10 ? { topicId: id } : { name }),
          partitions: partitions({ committedOffset: 1, committedMetadata: 'm' }, 'partitionIndex'),
        },
      ],
    }),
  ],
  [
    ApiKey.OffsetFetch,
    (version, { name, id }) => {
      const topics = [{ ...(version >= 10 ? { topicId: id } : { name }), partitionIndexes: [0, 9] }];
      if (version < 8) return { groupId: 'g', topics };
      return {
        groups: [
          { groupId: 'g', topics },
          { groupId: 'missing', topics: null },
        ],
      };
    },
  ],
  [
    ApiKey.FindCoordinator,
    (version) => {
      const keyType = version >= 1 ? { keyType: version % 2 } : {};
      return version >= 4 ? { coordinatorKeys: ['g', ''], ...keyType } : { key: 'g', ...keyType };
    },
  ],
  [
    ApiKey.JoinGroup,
    () => ({
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      memberId: '',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: new Uint8Array(3) }],
    }),
  ],
  [ApiKey.SyncGroup, () => ({ groupId: 'g', generationId: 1, memberId: 'x', assignments: [] })],
  [ApiKey.Heartbeat, () => ({ groupId: 'g', generationId: 1, memberId: 'x' })],
  [
    ApiKey.LeaveGroup,
    (version) => ({ groupId: 'g', ...(version >= 3 ? { members: [{ memberId: 'x' }] } : { memberId: 'x' }) }),
  ],
  [
    ApiKey.ConsumerGroupHeartbeat,
    () => ({
      groupId: 'consumers',
      memberId: 'm',
      memberEpoch: 0,
      rebalanceTimeoutMs: 10_000,
      subscribedTopicNames: ['t'],
      topicPartitions: [],
    }),
  ],
  [ApiKey.ConsumerGroupDescribe, () => ({ groupIds: ['consumers', 'missing'] })],
  [ApiKey.DescribeGroups, () => ({ groups: ['g', 'missing', ''] })],
  [ApiKey.ListGroups, () => ({ statesFilter: [], typesFilter: [] })],
  [ApiKey.DeleteGroups, () => ({ groupsNames: ['g', 'missing'] })],
  [
    ApiKey.OffsetDelete,
    (_, { name }) => ({ groupId: 'g', topics: [{ name, partitions: partitions({}, 'partitionIndex') }] }),
  ],
  [ApiKey.ApiVersions, () => ({ clientSoftwareName: 'x', clientSoftwareVersion: '1' })],
  [
    ApiKey.CreateTopics,
    () => ({
      topics: [
        { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
        { name: '..', numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] },
        {
          name: 'c',
          numPartitions: 1,
          replicationFactor: 1,
          assignments: [],
          configs: [{ name: 'nonsense', value: '1' }],
        },
        {
          name: 'd',
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [1] }],
          configs: [],
        },
      ],
      timeoutMs: 100,
    }),
  ],
  [
    ApiKey.DeleteTopics,
    (version) =>
      version >= 6
        ? {
            topics: [
              { name: 'missing', topicId: noUuid },
              { name: null, topicId: 'a'.repeat(32) },
            ],
            timeoutMs: 100,
          }
        : { topicNames: ['missing', '__proto__'], timeoutMs: 100 },
  ],
  [
    ApiKey.DeleteRecords,
    (_, { name }) => ({ topics: [{ name, partitions: partitions({ offset: 1 }, 'partitionIndex') }], timeoutMs: 100 }),
  ],
  [ApiKey.InitProducerId, () => ({ transactionalId: null, transactionTimeoutMs: 100 })],
  [
    ApiKey.OffsetForLeaderEpoch,
    (_, { name }) => ({ topics: [{ topic: name, partitions: partitions({ leaderEpoch: 0 }) }] }),
  ],
  [ApiKey.DescribeConfigs, (_) => ({ resources: resources({ configurationKeys: null }), includeSynonyms: true })],
  [
    ApiKey.AlterConfigs,
    () => ({ resources: resources({ configs: [{ name: 'retention.ms', value: '1000' }] }), validateOnly: true }),
  ],
  [
    ApiKey.ElectLeaders,
    (version, { name }) => ({
      ...(version >= 1 ? { electionType: version % 2 } : {}),
      topicPartitions: version === 0 ? null : [{ topic: name, partitions: [0, 9] }],
    }),
  ],
  [
    ApiKey.AlterPartitionReassignments,
    (_, { name }) => ({ topics: [{ name, partitions: partitions({ replicas: [1] }, 'partitionIndex') }] }),
  ],
  [ApiKey.ListPartitionReassignments, (_, { name }) => ({ topics: [{ name, partitionIndexes: [0, 9] }] })],
  [ApiKey.ListConfigResources, (version) => (version === 0 ? {} : { resourceTypes: [2, 4] })],
  [
    ApiKey.IncrementalAlterConfigs,
    () => ({
      resources: [
        ...resources({ configs: [{ name: 'retention.ms', configOperation: 0, value: '1000' }] }),
        { resourceType: 2, resourceName: 't', configs: [{ name: 'retention.ms', configOperation: 9, value: '1' }] },
      ],
      validateOnly: true,
    }),
  ],
  [
    ApiKey.DescribeClientQuotas,
    () => ({ components: [{ entityType: 'user', matchType: 1, match: null }], strict: false }),
  ],
  [
    ApiKey.AlterClientQuotas,
    () => ({
      entries: [
        {
          entity: [{ entityType: 'user', entityName: null }],
          ops: [{ key: 'producer_byte_rate', value: 1e9, remove: false }],
        },
        { entity: [{ entityType: 'ip', entityName: '1.2.3.4' }], ops: [] },
      ],
      validateOnly: true,
    }),
  ],
  [ApiKey.AlterReplicaLogDirs, () => ({ dirs: [{ path: '/data/logs', topics: [{ name: 't', partitions: [0] }] }] })],
  [ApiKey.DescribeLogDirs, (version) => ({ topics: version === 1 ? [{ topic: 't', partitions: [0, 9] }] : null })],
  [
    ApiKey.CreatePartitions,
    () => ({
      topics: [
        { name: 't', count: 1, assignments: null },
        { name: 'missing', count: 2, assignments: null },
      ],
      timeoutMs: 100,
      validateOnly: false,
    }),
  ],
  [
    ApiKey.DescribeQuorum,
    () => ({ topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }),
  ],
  [ApiKey.DescribeCluster, () => ({ includeClusterAuthorizedOperations: true })],
  [
    ApiKey.AddPartitionsToTxn,
    (version, { name }) => {
      const topics = [{ name, partitions: [0, 9] }];
      if (version >= 4) return { transactions: [{ ...producer, verifyOnly: version > 4, topics }] };
      return {
        v3AndBelowTransactionalId: 'id',
        v3AndBelowProducerId: 1,
        v3AndBelowProducerEpoch: 0,
        v3AndBelowTopics: topics,
      };
    },
  ],
  [ApiKey.AddOffsetsToTxn, () => ({ ...producer, groupId: 'g' })],
  [ApiKey.EndTxn, () => ({ ...producer, committed: true })],
  [
    ApiKey.WriteTxnMarkers,
    (_, { name }) => ({
      markers: [
        { ...producer, transactionResult: false, coordinatorEpoch: 0, topics: [{ name, partitionIndexes: [0, 9] }] },
      ],
    }),
  ],
  [
    ApiKey.TxnOffsetCommit,
    (_, { name }) => ({
      ...{ ...producer, groupId: 'g' },
      topics: [{ name, partitions: partitions({ committedOffset: 1, committedMetadata: 'm' }, 'partitionIndex') }],
    }),
  ],
  [ApiKey.DescribeTransactions, () => ({ transactionalIds: ['id', ''] })],
  [ApiKey.ListTransactions, () => ({ stateFilters: ['Ongoing', 'x'], producerIdFilters: [1] })],
  [ApiKey.CreateDelegationToken, () => ({ renewers: [], maxLifetimeMs: -1 })],
  [ApiKey.RenewDelegationToken, () => ({ hmac: Buffer.alloc(8), renewPeriodMs: 1 })],
  [ApiKey.ExpireDelegationToken, () => ({ hmac: Buffer.alloc(8), expiryTimePeriodMs: 1 })],
  [ApiKey.DescribeDelegationToken, () => ({ owners: null })],
  [ApiKey.SaslHandshake, () => ({ mechanism: 'PLAIN' })],
  [ApiKey.SaslAuthenticate, () => ({ authBytes: Buffer.from('\0user\0password') })],
  [ApiKey.DescribeUserScramCredentials, (_, { name }) => ({ users: [{ name }, { name: 'twice' }, { name: 'twice' }] })],
  [
    ApiKey.AlterUserScramCredentials,
    (_, { name }) => ({
      deletions: [{ name: 'nobody', mechanism: 1 }],
      upsertions: [{ name, mechanism: 2, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(64) }],
    }),
  ],
  [ApiKey.DescribeAcls, () => aclFilter],
  [ApiKey.DeleteAcls, () => ({ filters: [aclFilter] })],
  [
    ApiKey.CreateAcls,
    (_, { name }) => ({
      creations: [
        {
          resourceType: 2,
          resourceName: name,
          resourcePatternType: 3,
          principal: 'User:new',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    }),
  ],
  [ApiKey.ShareGroupHeartbeat, (_, { name }) => ({ ...shareMember, memberEpoch: 0, subscribedTopicNames: [name] })],
  [ApiKey.ShareGroupDescribe, () => ({ groupIds: ['s', ''], includeAuthorizedOperations: true })],
  [
    ApiKey.ShareFetch,
    (_, { id }) => ({
      ...{ ...shareMember, shareSessionEpoch: 0, maxWaitMs: 0, minBytes: 0, maxRecords: 1, batchSize: 1 },
      topics: [{ topicId: id, partitions: partitions({ acknowledgementBatches: [] }, 'partitionIndex') }],
      forgottenTopicsData: [],
    }),
  ],
  [
    ApiKey.ShareAcknowledge,
    (_, { id }) => ({
      ...{ ...shareMember, shareSessionEpoch: 1 },
      topics: [
        {
          topicId: id,
          partitions: partitions(
            { acknowledgementBatches: [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }] },
            'partitionIndex',
          ),
        },
      ],
    }),
  ],
  [
    ApiKey.DescribeShareGroupOffsets,
    (_, { name }) => ({ groups: [{ groupId: 's', topics: [{ topicName: name, partitions: [0, 9] }] }] }),
  ],
  [
    ApiKey.AlterShareGroupOffsets,
    (_, { name }) => ({
      groupId: 'r',
      topics: [{ topicName: name, partitions: partitions({ startOffset: 0 }, 'partitionIndex') }],
    }),
  ],
  [ApiKey.DeleteShareGroupOffsets, (_, { name }) => ({ groupId: 'r', topics: [{ topicName: name }] })],
  [ApiKey.UnregisterBroker, () => ({ brokerId: 9 })],
  [ApiKey.DescribeProducers, (_, { name }) => ({ topics: [{ name, partitionIndexes: [0, 9] }] })],
  [
    ApiKey.DescribeTopicPartitions,
    (_, { name }) => ({ topics: [{ name }, { name: 'missing' }], responsePartitionLimit: 1 }),
  ],
]);
