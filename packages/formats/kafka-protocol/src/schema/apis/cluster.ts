import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for brokers, their directories and the quorum. `../notation.ts` explains the lines of their fields. */
export const clusterApis: readonly ApiSchema[] = [
  {
    key: 34,
    name: 'AlterReplicaLogDirs',
    versions: '1-2',
    flexible: '2+',
    request: `
      dirs []AlterReplicaLogDir 0+
        path string 0+
        topics []AlterReplicaLogDirTopic 0+
          name string 0+
          partitions []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      results []AlterReplicaLogDirTopicResult 0+
        topicName string 0+
        partitions []AlterReplicaLogDirPartitionResult 0+
          partitionIndex int32 0+
          errorCode int16 0+
    `,
  },
  {
    key: 35,
    name: 'DescribeLogDirs',
    versions: '1-5',
    flexible: '2+',
    request: `
      topics []DescribableLogDirTopic? 0+
        topic string 0+
        partitions []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 3+ ignorable
      results []DescribeLogDirsResult 0+
        errorCode int16 0+
        logDir string 0+
        topics []DescribeLogDirsTopic 0+
          name string 0+
          partitions []DescribeLogDirsPartition 0+
            partitionIndex int32 0+
            partitionSize int64 0+
            offsetLag int64 0+
            isFutureKey bool 0+
        totalBytes int64 4+ = -1 ignorable clamp
        usableBytes int64 4+ = -1 ignorable clamp
        isCordoned bool 5+ = false ignorable
    `,
  },
  {
    key: 55,
    name: 'DescribeQuorum',
    versions: '0-2',
    flexible: '0+',
    request: `
      topics []TopicData 0+
        topicName string 0+
        partitions []PartitionData 0+
          partitionIndex int32 0+
    `,
    response: `
      errorCode int16 0+
      errorMessage string? 2+ ignorable
      topics []TopicData 0+
        topicName string 0+
        partitions []PartitionData 0+
          partitionIndex int32 0+
          errorCode int16 0+
          errorMessage string? 2+ ignorable
          leaderId int32 0+
          leaderEpoch int32 0+
          highWatermark int64 0+
          currentVoters []ReplicaState 0+
          observers []ReplicaState 0+
      nodes []Node 2+
        nodeId int32 2+
        listeners []Listener 2+
          name string 2+
          host string 2+
          port uint16 2+
      struct ReplicaState 0+
        replicaId int32 0+
        replicaDirectoryId uuid 2+
        logEndOffset int64 0+
        lastFetchTimestamp int64 1+ = -1 ignorable
        lastCaughtUpTimestamp int64 1+ = -1 ignorable
    `,
  },
  {
    key: 57,
    name: 'UpdateFeatures',
    versions: '0-2',
    flexible: '0+',
    request: `
      timeoutMs int32 0+ = 60000
      featureUpdates []FeatureUpdateKey 0+
        feature string 0+
        maxVersionLevel int16 0+
        allowDowngrade bool 0
        upgradeType int8 1+ = 1
      validateOnly bool 1+ = false
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+
      results []UpdatableFeatureResult 0-1 ignorable
        feature string 0+
        errorCode int16 0+
        errorMessage string? 0+
    `,
  },
  {
    key: 60,
    name: 'DescribeCluster',
    versions: '0-2',
    flexible: '0+',
    request: `
      includeClusterAuthorizedOperations bool 0+
      endpointType int8 1+ = 1
      includeFencedBrokers bool 2+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      endpointType int8 1+ = 1
      clusterId string 0+
      controllerId int32 0+ = -1
      brokers []DescribeClusterBroker 0+
        brokerId int32 0+
        host string 0+
        port int32 0+
        rack string? 0+ = null
        isFenced bool 2+
      clusterAuthorizedOperations int32 0+ = -2147483648
    `,
  },
  {
    key: 64,
    name: 'UnregisterBroker',
    versions: '0',
    flexible: '0+',
    request: `
      brokerId int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+
    `,
  },
  {
    key: 80,
    name: 'AddRaftVoter',
    versions: '0-1',
    flexible: '0+',
    request: `
      clusterId string? 0+
      timeoutMs int32 0+
      voterId int32 0+
      voterDirectoryId uuid 0+
      listeners []Listener 0+
        name string 0+
        host string 0+
        port uint16 0+
      ackWhenCommitted bool 1+ = true
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ ignorable
    `,
  },
  {
    key: 81,
    name: 'RemoveRaftVoter',
    versions: '0',
    flexible: '0+',
    request: `
      clusterId string? 0+
      voterId int32 0+
      voterDirectoryId uuid 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ ignorable
    `,
  },
];
