import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for classic groups, consumer groups and their offsets. `../notation.ts` explains the lines of their fields. */
export const groupsApis: readonly ApiSchema[] = [
  {
    key: 8,
    name: 'OffsetCommit',
    versions: '2-10',
    flexible: '8+',
    request: `
      groupId string 0+
      generationIdOrMemberEpoch int32 1+ = -1 ignorable
      memberId string 1+ ignorable
      groupInstanceId string? 7+ = null
      retentionTimeMs int64 2-4 = -1 ignorable clamp
      topics []OffsetCommitRequestTopic 0+
        name string 0-9 ignorable
        topicId uuid 10+ ignorable
        partitions []OffsetCommitRequestPartition 0+
          partitionIndex int32 0+
          committedOffset int64 0+ clamp
          committedLeaderEpoch int32 6+ = -1 ignorable
          committedMetadata string? 0+
    `,
    response: `
      throttleTimeMs int32 3+ ignorable
      topics []OffsetCommitResponseTopic 0+
        name string 0-9 ignorable
        topicId uuid 10+ ignorable
        partitions []OffsetCommitResponsePartition 0+
          partitionIndex int32 0+
          errorCode int16 0+
    `,
  },
  {
    key: 9,
    name: 'OffsetFetch',
    versions: '1-10',
    flexible: '6+',
    request: `
      groupId string 0-7
      topics []OffsetFetchRequestTopic?2-7 0-7
        name string 0-7
        partitionIndexes []int32 0-7
      groups []OffsetFetchRequestGroup 8+
        groupId string 8+
        memberId string? 9+ = null ignorable
        memberEpoch int32 9+ = -1 ignorable
        topics []OffsetFetchRequestTopics? 8+
          name string 8-9 ignorable
          topicId uuid 10+ ignorable
          partitionIndexes []int32 8+
      requireStable bool 7+ = false
    `,
    response: `
      throttleTimeMs int32 3+ ignorable
      topics []OffsetFetchResponseTopic 0-7
        name string 0-7
        partitions []OffsetFetchResponsePartition 0-7
          partitionIndex int32 0-7
          committedOffset int64 0-7 clamp
          committedLeaderEpoch int32 5-7 = -1 ignorable
          metadata string? 0-7
          errorCode int16 0-7
      errorCode int16 2-7 = 0 ignorable
      groups []OffsetFetchResponseGroup 8+
        groupId string 8+
        topics []OffsetFetchResponseTopics 8+
          name string 8-9 ignorable
          topicId uuid 10+ ignorable
          partitions []OffsetFetchResponsePartitions 8+
            partitionIndex int32 8+
            committedOffset int64 8+ clamp
            committedLeaderEpoch int32 8+ = -1 ignorable
            metadata string? 8+
            errorCode int16 8+
        errorCode int16 8+ = 0
    `,
  },
  {
    key: 10,
    name: 'FindCoordinator',
    versions: '0-6',
    flexible: '3+',
    request: `
      key string 0-3
      keyType int8 1+ = 0
      coordinatorKeys []string 4+
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      errorCode int16 0-3
      errorMessage string? 1-3 ignorable
      nodeId int32 0-3
      host string 0-3
      port int32 0-3
      coordinators []Coordinator 4+
        key string 4+
        nodeId int32 4+
        host string 4+
        port int32 4+
        errorCode int16 4+
        errorMessage string? 4+ ignorable
    `,
  },
  {
    key: 11,
    name: 'JoinGroup',
    versions: '0-9',
    flexible: '6+',
    request: `
      groupId string 0+
      sessionTimeoutMs int32 0+
      rebalanceTimeoutMs int32 1+ = -1 ignorable
      memberId string 0+
      groupInstanceId string? 5+ = null
      protocolType string 0+
      protocols []JoinGroupRequestProtocol 0+
        name string 0+
        metadata bytes 0+
      reason string? 8+ = null ignorable
    `,
    response: `
      throttleTimeMs int32 2+ ignorable
      errorCode int16 0+
      generationId int32 0+ = -1
      protocolType string? 7+ = null ignorable
      protocolName string?7+ 0+
      leader string 0+
      skipAssignment bool 9+ = false
      memberId string 0+
      members []JoinGroupResponseMember 0+
        memberId string 0+
        groupInstanceId string? 5+ = null ignorable
        metadata bytes 0+
    `,
  },
  {
    key: 12,
    name: 'Heartbeat',
    versions: '0-4',
    flexible: '4+',
    request: `
      groupId string 0+
      generationId int32 0+
      memberId string 0+
      groupInstanceId string? 3+ = null
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      errorCode int16 0+
    `,
  },
  {
    key: 13,
    name: 'LeaveGroup',
    versions: '0-5',
    flexible: '4+',
    request: `
      groupId string 0+
      memberId string 0-2
      members []MemberIdentity 3+
        memberId string 3+
        groupInstanceId string? 3+ = null
        reason string? 5+ = null ignorable
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      errorCode int16 0+
      members []MemberResponse 3+
        memberId string 3+
        groupInstanceId string? 3+
        errorCode int16 3+
    `,
  },
  {
    key: 14,
    name: 'SyncGroup',
    versions: '0-5',
    flexible: '4+',
    request: `
      groupId string 0+
      generationId int32 0+
      memberId string 0+
      groupInstanceId string? 3+ = null
      protocolType string? 5+ = null ignorable
      protocolName string? 5+ = null ignorable
      assignments []SyncGroupRequestAssignment 0+
        memberId string 0+
        assignment bytes 0+
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      errorCode int16 0+
      protocolType string? 5+ = null ignorable
      protocolName string? 5+ = null ignorable
      assignment bytes 0+
    `,
  },
  {
    key: 15,
    name: 'DescribeGroups',
    versions: '0-6',
    flexible: '5+',
    request: `
      groups []string 0+
      includeAuthorizedOperations bool 3+
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      groups []DescribedGroup 0+
        errorCode int16 0+
        errorMessage string? 6+ = null
        groupId string 0+
        groupState string 0+
        protocolType string 0+
        protocolData string 0+
        members []DescribedGroupMember 0+
          memberId string 0+
          groupInstanceId string? 4+ = null ignorable
          clientId string 0+
          clientHost string 0+
          memberMetadata bytes 0+
          memberAssignment bytes 0+
        authorizedOperations int32 3+ = -2147483648
    `,
  },
  {
    key: 16,
    name: 'ListGroups',
    versions: '0-5',
    flexible: '3+',
    request: `
      statesFilter []string 4+
      typesFilter []string 5+
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      errorCode int16 0+
      groups []ListedGroup 0+
        groupId string 0+
        protocolType string 0+
        groupState string 4+ ignorable
        groupType string 5+ ignorable
    `,
  },
  {
    key: 42,
    name: 'DeleteGroups',
    versions: '0-2',
    flexible: '2+',
    request: `
      groupsNames []string 0+
    `,
    response: `
      throttleTimeMs int32 0+
      results []DeletableGroupResult 0+
        groupId string 0+
        errorCode int16 0+
    `,
  },
  {
    key: 47,
    name: 'OffsetDelete',
    versions: '0',
    flexible: 'none',
    request: `
      groupId string 0+
      topics []OffsetDeleteRequestTopic 0+
        name string 0+
        partitions []OffsetDeleteRequestPartition 0+
          partitionIndex int32 0+
    `,
    response: `
      errorCode int16 0+
      throttleTimeMs int32 0+ ignorable
      topics []OffsetDeleteResponseTopic 0+
        name string 0+
        partitions []OffsetDeleteResponsePartition 0+
          partitionIndex int32 0+
          errorCode int16 0+
    `,
  },
  {
    key: 68,
    name: 'ConsumerGroupHeartbeat',
    versions: '0-1',
    flexible: '0+',
    request: `
      groupId string 0+
      memberId string 0+
      memberEpoch int32 0+
      instanceId string? 0+ = null
      rackId string? 0+ = null
      rebalanceTimeoutMs int32 0+ = -1
      subscribedTopicNames []string? 0+ = null
      subscribedTopicRegex string? 1+ = null
      serverAssignor string? 0+ = null
      topicPartitions []TopicPartitions? 0+ = null
        topicId uuid 0+
        partitions []int32 0+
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
    key: 69,
    name: 'ConsumerGroupDescribe',
    versions: '0-1',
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
          instanceId string? 0+ = null
          rackId string? 0+ = null
          memberEpoch int32 0+
          clientId string 0+
          clientHost string 0+
          subscribedTopicNames []string 0+
          subscribedTopicRegex string? 0+ = null
          assignment Assignment 0+
          targetAssignment Assignment 0+
          memberType int8 1+ = -1 ignorable
        authorizedOperations int32 0+ = -2147483648
      struct TopicPartitions 0+
        topicId uuid 0+
        topicName string 0+
        partitions []int32 0+
      struct Assignment 0+
        topicPartitions []TopicPartitions 0+
    `,
  },
];
