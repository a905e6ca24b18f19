import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for topics, leader elections and reassignments. `../notation.ts` explains the lines of their fields. */
export const topicsApis: readonly ApiSchema[] = [
  {
    key: 19,
    name: 'CreateTopics',
    versions: '2-7',
    flexible: '5+',
    request: `
      topics []CreatableTopic 0+
        name string 0+
        numPartitions int32 0+
        replicationFactor int16 0+
        assignments []CreatableReplicaAssignment 0+
          partitionIndex int32 0+
          brokerIds []int32 0+
        configs []CreatableTopicConfig 0+
          name string 0+
          value string? 0+
      timeoutMs int32 0+ = 60000
      validateOnly bool 1+ = false
    `,
    response: `
      throttleTimeMs int32 2+ ignorable
      topics []CreatableTopicResult 0+
        name string 0+
        topicId uuid 7+ ignorable
        errorCode int16 0+
        errorMessage string?0+ 1+ ignorable
        topicConfigErrorCode int16 5+ tag 0 ignorable
        numPartitions int32 5+ = -1 ignorable
        replicationFactor int16 5+ = -1 ignorable
        configs []CreatableTopicConfigs? 5+ ignorable
          name string 5+
          value string? 5+
          readOnly bool 5+
          configSource int8 5+ = -1 ignorable
          isSensitive bool 5+
    `,
  },
  {
    key: 20,
    name: 'DeleteTopics',
    versions: '1-6',
    flexible: '4+',
    request: `
      topics []DeleteTopicState 6+
        name string? 6+ = null
        topicId uuid 6+
      topicNames []string 0-5 ignorable
      timeoutMs int32 0+
    `,
    response: `
      throttleTimeMs int32 1+ ignorable
      responses []DeletableTopicResult 0+
        name string?6+ 0+
        topicId uuid 6+ ignorable
        errorCode int16 0+
        errorMessage string? 5+ = null ignorable
    `,
  },
  {
    key: 37,
    name: 'CreatePartitions',
    versions: '0-3',
    flexible: '2+',
    request: `
      topics []CreatePartitionsTopic 0+
        name string 0+
        count int32 0+
        assignments []CreatePartitionsAssignment? 0+
          brokerIds []int32 0+
      timeoutMs int32 0+
      validateOnly bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      results []CreatePartitionsTopicResult 0+
        name string 0+
        errorCode int16 0+
        errorMessage string? 0+ = null
    `,
  },
  {
    key: 43,
    name: 'ElectLeaders',
    versions: '0-2',
    flexible: '2+',
    request: `
      electionType int8 1+
      topicPartitions []TopicPartitions? 0+
        topic string 0+
        partitions []int32 0+
      timeoutMs int32 0+ = 60000
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 1+
      replicaElectionResults []ReplicaElectionResult 0+
        topic string 0+
        partitionResult []PartitionResult 0+
          partitionId int32 0+
          errorCode int16 0+
          errorMessage string? 0+
    `,
  },
  {
    key: 45,
    name: 'AlterPartitionReassignments',
    versions: '0-1',
    flexible: '0+',
    request: `
      timeoutMs int32 0+ = 60000
      allowReplicationFactorChange bool 1+ = true
      topics []ReassignableTopic 0+
        name string 0+
        partitions []ReassignablePartition 0+
          partitionIndex int32 0+
          replicas []int32? 0+ = null
    `,
    response: `
      throttleTimeMs int32 0+
      allowReplicationFactorChange bool 1+ = true ignorable
      errorCode int16 0+
      errorMessage string? 0+
      responses []ReassignableTopicResponse 0+
        name string 0+
        partitions []ReassignablePartitionResponse 0+
          partitionIndex int32 0+
          errorCode int16 0+
          errorMessage string? 0+
    `,
  },
  {
    key: 46,
    name: 'ListPartitionReassignments',
    versions: '0',
    flexible: '0+',
    request: `
      timeoutMs int32 0+ = 60000
      topics []ListPartitionReassignmentsTopics? 0+ = null
        name string 0+
        partitionIndexes []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+
      topics []OngoingTopicReassignment 0+
        name string 0+
        partitions []OngoingPartitionReassignment 0+
          partitionIndex int32 0+
          replicas []int32 0+
          addingReplicas []int32 0+
          removingReplicas []int32 0+
    `,
  },
];
