import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for streams groups. `../notation.ts` explains the lines of their fields. */
export const streamsApis: readonly ApiSchema[] = [
  {
    key: 88,
    name: 'StreamsGroupHeartbeat',
    versions: '0',
    flexible: '0+',
    request: `
      groupId string 0+
      memberId string 0+
      memberEpoch int32 0+
      endpointInformationEpoch int32 0+
      instanceId string? 0+ = null
      rackId string? 0+ = null
      rebalanceTimeoutMs int32 0+ = -1
      topology Topology? 0+ = null
        epoch int32 0+
        subtopologies []Subtopology 0+
          subtopologyId string 0+
          sourceTopics []string 0+
          sourceTopicRegex []string 0+
          stateChangelogTopics []TopicInfo 0+
          repartitionSinkTopics []string 0+
          repartitionSourceTopics []TopicInfo 0+
          copartitionGroups []CopartitionGroup 0+
            sourceTopics []int16 0+
            sourceTopicRegex []int16 0+
            repartitionSourceTopics []int16 0+
      activeTasks []TaskIds? 0+ = null
      standbyTasks []TaskIds? 0+ = null
      warmupTasks []TaskIds? 0+ = null
      processId string? 0+ = null
      userEndpoint Endpoint? 0+ = null
      clientTags []KeyValue? 0+ = null
      taskOffsets []TaskOffset? 0+ = null
      taskEndOffsets []TaskOffset? 0+ = null
      shutdownApplication bool 0+ = false
      struct KeyValue 0+
        key string 0+
        value string 0+
      struct TopicInfo 0+
        name string 0+
        partitions int32 0+
        replicationFactor int16 0+
        topicConfigs []KeyValue 0+
      struct Endpoint 0+
        host string 0+
        port uint16 0+
      struct TaskOffset 0+
        subtopologyId string 0+
        partition int32 0+
        offset int64 0+
      struct TaskIds 0+
        subtopologyId string 0+
        partitions []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+ = null
      memberId string 0+
      memberEpoch int32 0+
      heartbeatIntervalMs int32 0+
      acceptableRecoveryLag int32 0+
      taskOffsetIntervalMs int32 0+
      status []Status? 0+
      activeTasks []TaskIds? 0+ = null
      standbyTasks []TaskIds? 0+ = null
      warmupTasks []TaskIds? 0+ = null
      endpointInformationEpoch int32 0+
      partitionsByUserEndpoint []EndpointToPartitions? 0+ = null
        userEndpoint Endpoint 0+
        activePartitions []TopicPartition 0+
        standbyPartitions []TopicPartition 0+
      struct Status 0+
        statusCode int8 0+
        statusDetail string 0+
      struct TopicPartition 0+
        topic string 0+
        partitions []int32 0+
      struct TaskIds 0+
        subtopologyId string 0+
        partitions []int32 0+
      struct Endpoint 0+
        host string 0+
        port uint16 0+
    `,
  },
  {
    key: 89,
    name: 'StreamsGroupDescribe',
    versions: '0',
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
        topology Topology? 0+ = null
          epoch int32 0+
          subtopologies []Subtopology? 0+ = null
            subtopologyId string 0+
            sourceTopics []string 0+
            repartitionSinkTopics []string 0+
            stateChangelogTopics []TopicInfo 0+
            repartitionSourceTopics []TopicInfo 0+
        members []Member 0+
          memberId string 0+
          memberEpoch int32 0+
          instanceId string? 0+ = null
          rackId string? 0+ = null
          clientId string 0+
          clientHost string 0+
          topologyEpoch int32 0+
          processId string 0+
          userEndpoint Endpoint? 0+ = null
          clientTags []KeyValue 0+
          taskOffsets []TaskOffset 0+
          taskEndOffsets []TaskOffset 0+
          assignment Assignment 0+
          targetAssignment Assignment 0+
          isClassic bool 0+
        authorizedOperations int32 0+ = -2147483648
      struct Endpoint 0+
        host string 0+
        port uint16 0+
      struct TaskOffset 0+
        subtopologyId string 0+
        partition int32 0+
        offset int64 0+
      struct Assignment 0+
        activeTasks []TaskIds 0+
        standbyTasks []TaskIds 0+
        warmupTasks []TaskIds 0+
      struct TaskIds 0+
        subtopologyId string 0+
        partitions []int32 0+
      struct KeyValue 0+
        key string 0+
        value string 0+
      struct TopicInfo 0+
        name string 0+
        partitions int32 0+
        replicationFactor int16 0+
        topicConfigs []KeyValue 0+
    `,
  },
];
