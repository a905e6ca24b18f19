import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for share groups. `../notation.ts` explains the lines of their fields. */
export const shareApis: readonly ApiSchema[] = [
  {
    key: 76,
    name: 'ShareGroupHeartbeat',
    versions: '1',
    flexible: '0+',
    request: `
      groupId string 0+
      memberId string 0+
      memberEpoch int32 0+
      rackId string? 0+ = null
      subscribedTopicNames []string? 0+ = null
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      memberId string? 0+ = null
      memberEpoch int32 0+
      heartbeatIntervalMs int32 0+
      assignment Assignment? 0+ = null
        topicPartitions []TopicPartitions 0+
      struct TopicPartitions 0+
        topicId uuid 0+
        partitions []int32 0+
    `,
  },
  {
    key: 77,
    name: 'ShareGroupDescribe',
    versions: '1',
    flexible: '0+',
    request: `
      groupIds []string 0+
      includeAuthorizedOperations bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      groups []DescribedGroup 0+
        errorCode int16 0+
        errorMessage string? 0+ = null
        groupId string 0+
        groupState string 0+
        groupEpoch int32 0+
        assignmentEpoch int32 0+
        assignorName string 0+
        members []Member 0+
          memberId string 0+
          rackId string? 0+ = null
          memberEpoch int32 0+
          clientId string 0+
          clientHost string 0+
          subscribedTopicNames []string 0+
          assignment Assignment 0+
        authorizedOperations int32 0+ = -2147483648
      struct TopicPartitions 0+
        topicId uuid 0+
        topicName string 0+
        partitions []int32 0+
      struct Assignment 0+
        topicPartitions []TopicPartitions 0+
    `,
  },
  {
    key: 78,
    name: 'ShareFetch',
    versions: '1-2',
    flexible: '0+',
    request: `
      groupId string? 0+ = null
      memberId string? 0+
      shareSessionEpoch int32 0+
      maxWaitMs int32 0+
      minBytes int32 0+
      maxBytes int32 0+ = 2147483647
      maxRecords int32 1+
      batchSize int32 1+
      shareAcquireMode int8 2+ = 0 ignorable
      isRenewAck bool 2+ = false
      topics []FetchTopic 0+
        topicId uuid 0+
        partitions []FetchPartition 0+
          partitionIndex int32 0+
          partitionMaxBytes int32 0
          acknowledgementBatches []AcknowledgementBatch 0+
            firstOffset int64 0+
            lastOffset int64 0+
            acknowledgeTypes []int8 0+
      forgottenTopicsData []ForgottenTopic 0+
        topicId uuid 0+
        partitions []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      acquisitionLockTimeoutMs int32 1+
      responses []ShareFetchableTopicResponse 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partitionIndex int32 0+
          errorCode int16 0+
          errorMessage string? 0+ = null
          acknowledgeErrorCode int16 0+
          acknowledgeErrorMessage string? 0+ = null
          currentLeader LeaderIdAndEpoch 0+
            leaderId int32 0+
            leaderEpoch int32 0+
          records records?0 0+
          acquiredRecords []AcquiredRecords 0+
            firstOffset int64 0+
            lastOffset int64 0+
            deliveryCount int16 0+
      nodeEndpoints []NodeEndpoint 0+
        nodeId int32 0+
        host string 0+
        port int32 0+
        rack string? 0+ = null
    `,
  },
  {
    key: 79,
    name: 'ShareAcknowledge',
    versions: '1-2',
    flexible: '0+',
    request: `
      groupId string? 0+ = null
      memberId string? 0+
      shareSessionEpoch int32 0+
      isRenewAck bool 2+ = false
      topics []AcknowledgeTopic 0+
        topicId uuid 0+
        partitions []AcknowledgePartition 0+
          partitionIndex int32 0+
          acknowledgementBatches []AcknowledgementBatch 0+
            firstOffset int64 0+
            lastOffset int64 0+
            acknowledgeTypes []int8 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      acquisitionLockTimeoutMs int32 2+ ignorable
      responses []ShareAcknowledgeTopicResponse 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partitionIndex int32 0+
          errorCode int16 0+
          errorMessage string? 0+ = null
          currentLeader LeaderIdAndEpoch 0+
            leaderId int32 0+
            leaderEpoch int32 0+
      nodeEndpoints []NodeEndpoint 0+
        nodeId int32 0+
        host string 0+
        port int32 0+
        rack string? 0+ = null
    `,
  },
  {
    key: 83,
    name: 'InitializeShareGroupState',
    versions: '0',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []InitializeStateData 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partition int32 0+
          stateEpoch int32 0+
          startOffset int64 0+
    `,
    response: stateResults('InitializeStateResult'),
  },
  {
    key: 84,
    name: 'ReadShareGroupState',
    versions: '0',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []ReadStateData 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partition int32 0+
          leaderEpoch int32 0+
    `,
    response: `${stateResults('ReadStateResult')}
          stateEpoch int32 0+
          startOffset int64 0+
          stateBatches []StateBatch 0+
            firstOffset int64 0+
            lastOffset int64 0+
            deliveryState int8 0+
            deliveryCount int16 0+
    `,
  },
  {
    key: 85,
    name: 'WriteShareGroupState',
    versions: '0-1',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []WriteStateData 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partition int32 0+
          stateEpoch int32 0+
          leaderEpoch int32 0+
          startOffset int64 0+
          deliveryCompleteCount int32 1+ = -1 ignorable
          stateBatches []StateBatch 0+
            firstOffset int64 0+
            lastOffset int64 0+
            deliveryState int8 0+
            deliveryCount int16 0+
    `,
    response: stateResults('WriteStateResult'),
  },
  {
    key: 86,
    name: 'DeleteShareGroupState',
    versions: '0',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []DeleteStateData 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partition int32 0+
    `,
    response: stateResults('DeleteStateResult'),
  },
  {
    key: 87,
    name: 'ReadShareGroupStateSummary',
    versions: '0-1',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []ReadStateSummaryData 0+
        topicId uuid 0+
        partitions []PartitionData 0+
          partition int32 0+
          leaderEpoch int32 0+
    `,
    response: `${stateResults('ReadStateSummaryResult')}
          stateEpoch int32 0+
          leaderEpoch int32 0+
          startOffset int64 0+
          deliveryCompleteCount int32 1+ = -1 ignorable
    `,
  },
  {
    key: 90,
    name: 'DescribeShareGroupOffsets',
    versions: '0-1',
    flexible: '0+',
    request: `
      groups []DescribeShareGroupOffsetsRequestGroup 0+
        groupId string 0+
        topics []DescribeShareGroupOffsetsRequestTopic? 0+
          topicName string 0+
          partitions []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      groups []DescribeShareGroupOffsetsResponseGroup 0+
        groupId string 0+
        topics []DescribeShareGroupOffsetsResponseTopic 0+
          topicName string 0+
          topicId uuid 0+
          partitions []DescribeShareGroupOffsetsResponsePartition 0+
            partitionIndex int32 0+
            startOffset int64 0+
            leaderEpoch int32 0+
            lag int64 1+ = -1 ignorable
            errorCode int16 0+
            errorMessage string? 0+ = null
        errorCode int16 0+
        errorMessage string? 0+ = null
    `,
  },
  {
    key: 91,
    name: 'AlterShareGroupOffsets',
    versions: '0',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []AlterShareGroupOffsetsRequestTopic 0+
        topicName string 0+
        partitions []AlterShareGroupOffsetsRequestPartition 0+
          partitionIndex int32 0+
          startOffset int64 0+ clamp
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      responses []AlterShareGroupOffsetsResponseTopic 0+
        topicName string 0+
        topicId uuid 0+
        partitions []AlterShareGroupOffsetsResponsePartition 0+
          partitionIndex int32 0+
          errorCode int16 0+
          errorMessage string? 0+ = null
    `,
  },
  {
    key: 92,
    name: 'DeleteShareGroupOffsets',
    versions: '0',
    flexible: '0+',
    request: `
      groupId string 0+
      topics []DeleteShareGroupOffsetsRequestTopic 0+
        topicName string 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      responses []DeleteShareGroupOffsetsResponseTopic 0+
        topicName string 0+
        topicId uuid 0+
        errorCode int16 0+
        errorMessage string? 0+ = null
    `,
  },
];

/** The beginning of each response about the state of a share group. Further fields of a partition may follow it. */
function stateResults(name: string): string {
  return `
      results []${name} 0+
        topicId uuid 0+
        partitions []PartitionResult 0+
          partition int32 0+
          errorCode int16 0+
          errorMessage string? 0+ = null`;
}
