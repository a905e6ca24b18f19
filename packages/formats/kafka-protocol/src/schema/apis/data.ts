import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for records, their offsets, and the leaders of partitions. `../notation.ts` explains the lines of their fields. */
export const dataApis: readonly ApiSchema[] = [
  {
    key: 0,
    name: 'Produce',
    versions: '3-13',
    flexible: '9+',
    request: `
      transactionalId string? 3+ = null
      acks int16 0+
      timeoutMs int32 0+
      topicData []TopicProduceData 0+
        name string 0-12 ignorable
        topicId uuid 13+ ignorable
        partitionData []PartitionProduceData 0+
          index int32 0+
          records records? 0+
    `,
    response: `
      responses []TopicProduceResponse 0+
        name string 0-12 ignorable
        topicId uuid 13+ ignorable
        partitionResponses []PartitionProduceResponse 0+
          index int32 0+
          errorCode int16 0+
          baseOffset int64 0+
          logAppendTimeMs int64 2+ = -1 ignorable
          logStartOffset int64 5+ = -1 ignorable
          recordErrors []BatchIndexAndErrorMessage 8+ ignorable
            batchIndex int32 8+
            batchIndexErrorMessage string? 8+ = null
          errorMessage string? 8+ = null ignorable
          currentLeader LeaderIdAndEpoch 10+ tag 0
            leaderId int32 10+ = -1
            leaderEpoch int32 10+ = -1
      throttleTimeMs int32 1+ = 0 ignorable
      nodeEndpoints []NodeEndpoint 10+ tag 0
        nodeId int32 10+
        host string 10+
        port int32 10+
        rack string? 10+ = null
    `,
  },
  {
    key: 1,
    name: 'Fetch',
    versions: '4-18',
    flexible: '12+',
    request: `
      clusterId string? 12+ = null tag 0 ignorable
      replicaId int32 0-14 = -1
      replicaState ReplicaState 15+ tag 1
        replicaId int32 15+ = -1
        replicaEpoch int64 15+ = -1
      maxWaitMs int32 0+
      minBytes int32 0+
      maxBytes int32 3+ = 2147483647 ignorable
      isolationLevel int8 4+ = 0 ignorable
      sessionId int32 7+ = 0 ignorable
      sessionEpoch int32 7+ = -1 ignorable
      topics []FetchTopic 0+
        topic string 0-12 ignorable
        topicId uuid 13+ ignorable
        partitions []FetchPartition 0+
          partition int32 0+
          currentLeaderEpoch int32 9+ = -1 ignorable
          fetchOffset int64 0+ clamp
          lastFetchedEpoch int32 12+ = -1
          logStartOffset int64 5+ = -1 ignorable
          partitionMaxBytes int32 0+
          replicaDirectoryId uuid 17+ tag 0 ignorable
          highWatermark int64 18+ = 9223372036854775807 tag 1 ignorable clamp
      forgottenTopicsData []ForgottenTopic 7+
        topic string 7-12 ignorable
        topicId uuid 13+ ignorable
        partitions []int32 7+
      rackId string 11+ = '' ignorable
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      errorCode int16 7+ ignorable
      sessionId int32 7+ = 0
      responses []FetchableTopicResponse 0+
        topic string 0-12 ignorable
        topicId uuid 13+ ignorable
        partitions []PartitionData 0+
          partitionIndex int32 0+
          errorCode int16 0+
          highWatermark int64 0+
          lastStableOffset int64 4+ = -1 ignorable
          logStartOffset int64 5+ = -1 ignorable
          divergingEpoch EpochEndOffset 12+ tag 0
            epoch int32 12+ = -1
            endOffset int64 12+ = -1
          currentLeader LeaderIdAndEpoch 12+ tag 1
            leaderId int32 12+ = -1
            leaderEpoch int32 12+ = -1
          snapshotId SnapshotId 12+ tag 2
            endOffset int64 0+ = -1
            epoch int32 0+ = -1
          abortedTransactions []AbortedTransaction? 4+ ignorable
            producerId int64 4+
            firstOffset int64 4+
          preferredReadReplica int32 11+ = -1
          records records? 0+
      nodeEndpoints []NodeEndpoint 16+ tag 0
        nodeId int32 16+
        host string 16+
        port int32 16+
        rack string? 16+ = null
    `,
  },
  {
    key: 2,
    name: 'ListOffsets',
    versions: '1-11',
    flexible: '6+',
    request: `
      replicaId int32 0+
      isolationLevel int8 2+
      topics []ListOffsetsTopic 0+
        name string 0+
        partitions []ListOffsetsPartition 0+
          partitionIndex int32 0+
          currentLeaderEpoch int32 4+ = -1 ignorable
          timestamp int64 0+ clamp
      timeoutMs int32 10+ ignorable
    `,
    response: `
      throttleTimeMs int32 2+ ignorable
      topics []ListOffsetsTopicResponse 0+
        name string 0+
        partitions []ListOffsetsPartitionResponse 0+
          partitionIndex int32 0+
          errorCode int16 0+
          timestamp int64 1+ = -1 clamp
          offset int64 1+ = -1
          leaderEpoch int32 4+ = -1
    `,
  },
  {
    key: 3,
    name: 'Metadata',
    versions: '0-13',
    flexible: '9+',
    request: `
      topics []MetadataRequestTopic?1+ 0+
        topicId uuid 10+ ignorable
        name string?10+ 0+
      allowAutoTopicCreation bool 4+ = true
      includeClusterAuthorizedOperations bool 8-10
      includeTopicAuthorizedOperations bool 8+
    `,
    response: `
      throttleTimeMs int32 3+ ignorable
      brokers []MetadataResponseBroker 0+
        nodeId int32 0+
        host string 0+
        port int32 0+
        rack string? 1+ = null ignorable
      clusterId string? 2+ = null ignorable
      controllerId int32 1+ = -1 ignorable
      topics []MetadataResponseTopic 0+
        errorCode int16 0+
        name string?12+ 0+
        topicId uuid 10+ ignorable
        isInternal bool 1+ = false ignorable
        partitions []MetadataResponsePartition 0+
          errorCode int16 0+
          partitionIndex int32 0+
          leaderId int32 0+
          leaderEpoch int32 7+ = -1 ignorable
          replicaNodes []int32 0+
          isrNodes []int32 0+
          offlineReplicas []int32 5+ ignorable
        topicAuthorizedOperations int32 8+ = -2147483648
      clusterAuthorizedOperations int32 8-10 = -2147483648
      errorCode int16 13+ ignorable
    `,
  },
  {
    key: 21,
    name: 'DeleteRecords',
    versions: '0-2',
    flexible: '2+',
    request: `
      topics []DeleteRecordsTopic 0+
        name string 0+
        partitions []DeleteRecordsPartition 0+
          partitionIndex int32 0+
          offset int64 0+ clamp
      timeoutMs int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      topics []DeleteRecordsTopicResult 0+
        name string 0+
        partitions []DeleteRecordsPartitionResult 0+
          partitionIndex int32 0+
          lowWatermark int64 0+
          errorCode int16 0+
    `,
  },
  {
    key: 23,
    name: 'OffsetForLeaderEpoch',
    versions: '2-4',
    flexible: '4+',
    request: `
      replicaId int32 3+ = -2 ignorable
      topics []OffsetForLeaderTopic 0+
        topic string 0+
        partitions []OffsetForLeaderPartition 0+
          partition int32 0+
          currentLeaderEpoch int32 2+ = -1 ignorable
          leaderEpoch int32 0+
    `,
    response: `
      throttleTimeMs int32 2+ ignorable
      topics []OffsetForLeaderTopicResult 0+
        topic string 0+
        partitions []EpochEndOffset 0+
          errorCode int16 0+
          partition int32 0+
          leaderEpoch int32 1+ = -1 ignorable
          endOffset int64 0+ = -1
    `,
  },
  {
    key: 75,
    name: 'DescribeTopicPartitions',
    versions: '0',
    flexible: '0+',
    request: `
      topics []TopicRequest 0+
        name string 0+
      responsePartitionLimit int32 0+ = 2000
      cursor Cursor? 0+ = null
        topicName string 0+
        partitionIndex int32 0+
    `,
    response: `
      throttleTimeMs int32 0+ ignorable
      topics []DescribeTopicPartitionsResponseTopic 0+
        errorCode int16 0+
        name string? 0+
        topicId uuid 0+ ignorable
        isInternal bool 0+ = false ignorable
        partitions []DescribeTopicPartitionsResponsePartition 0+
          errorCode int16 0+
          partitionIndex int32 0+
          leaderId int32 0+
          leaderEpoch int32 0+ = -1 ignorable
          replicaNodes []int32 0+
          isrNodes []int32 0+
          eligibleLeaderReplicas []int32? 0+ = null
          lastKnownElr []int32? 0+ = null
          offlineReplicas []int32 0+ ignorable
        topicAuthorizedOperations int32 0+ = -2147483648
      nextCursor Cursor? 0+ = null
        topicName string 0+
        partitionIndex int32 0+
    `,
  },
];
