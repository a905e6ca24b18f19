import type { MessageSchema } from './notation.ts';

/** Keys and values of the records of the group and transaction coordinators. `notation.ts` explains their fields. */
export const recordSchemas: readonly MessageSchema[] = [
  // Record type 2.
  {
    name: 'GroupMetadataKey',
    versions: '0',
    flexible: 'none',
    fields: `
      group string 0
    `,
  },
  {
    name: 'GroupMetadataValue',
    versions: '0-4',
    flexible: '4+',
    fields: `
      protocolType string 0+
      generation int32 0+
      protocol string? 0+
      leader string? 0+
      currentStateTimestamp int64 2+ = -1 ignorable
      members []MemberMetadata 0+
      struct MemberMetadata 0+
        memberId string 0+
        groupInstanceId string? 3+ = null ignorable
        clientId string 0+
        clientHost string 0+
        rebalanceTimeout int32 1+ = -1 ignorable
        sessionTimeout int32 0+
        subscription bytes 0+
        assignment bytes 0+
    `,
  },
  // Record type 1.
  {
    name: 'OffsetCommitKey',
    versions: '0',
    flexible: 'none',
    fields: `
      group string 0
      topic string 0
      partition int32 0
    `,
  },
  {
    name: 'OffsetCommitValue',
    versions: '0-4',
    flexible: '4+',
    fields: `
      offset int64 0+ clamp
      leaderEpoch int32 3+ = -1 ignorable
      metadata string 0+
      commitTimestamp int64 0+
      expireTimestamp int64 1 = -1 ignorable clamp
      topicId uuid 4+ tag 0 ignorable
    `,
  },
  // Record type 0.
  {
    name: 'TransactionLogKey',
    versions: '0',
    flexible: 'none',
    fields: `
      transactionalId string 0
    `,
  },
  {
    name: 'TransactionLogValue',
    versions: '0-1',
    flexible: '1+',
    fields: `
      producerId int64 0+
      previousProducerId int64 1+ = -1 tag 0
      nextProducerId int64 1+ = -1 tag 1
      producerEpoch int16 0+
      nextProducerEpoch int16 1+ = -1 tag 3
      transactionTimeoutMs int32 0+
      transactionStatus int8 0+
      transactionPartitions []PartitionsSchema? 0+
        topic string 0+
        partitionIds []int32 0+
      transactionLastUpdateTimestampMs int64 0+
      transactionStartTimestampMs int64 0+
      clientTransactionVersion int16 1+ = 0 tag 2
    `,
  },
  // Record type 8.
  {
    name: 'ConsumerGroupCurrentMemberAssignmentKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
      memberId string 0
    `,
  },
  {
    name: 'ConsumerGroupCurrentMemberAssignmentValue',
    versions: '0',
    flexible: '0+',
    fields: `
      memberEpoch int32 0+
      previousMemberEpoch int32 0+
      state int8 0+
      assignedPartitions []TopicPartitions 0+
      partitionsPendingRevocation []TopicPartitions 0+
      struct TopicPartitions 0+
        topicId uuid 0+
        partitions []int32 0+
        assignmentEpochs []int32? 0+ = null tag 0
    `,
  },
  // Record type 5.
  {
    name: 'ConsumerGroupMemberMetadataKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
      memberId string 0
    `,
  },
  {
    name: 'ConsumerGroupMemberMetadataValue',
    versions: '0',
    flexible: '0+',
    fields: `
      instanceId string? 0+
      rackId string? 0+
      clientId string 0+
      clientHost string 0+
      subscribedTopicNames []string 0+
      subscribedTopicRegex string? 0+
      rebalanceTimeoutMs int32 0+ = -1
      serverAssignor string? 0+
      classicMemberMetadata ClassicMemberMetadata? 0+ = null tag 0
        sessionTimeoutMs int32 0+
        supportedProtocols []ClassicProtocol 0+
          name string 0+
          metadata bytes 0+
    `,
  },
  // Record type 3.
  {
    name: 'ConsumerGroupMetadataKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
    `,
  },
  {
    name: 'ConsumerGroupMetadataValue',
    versions: '0',
    flexible: '0+',
    fields: `
      epoch int32 0+
      metadataHash int64 0+ = 0 tag 0 clamp
    `,
  },
  // Record type 4.
  {
    name: 'ConsumerGroupPartitionMetadataKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
    `,
  },
  {
    name: 'ConsumerGroupPartitionMetadataValue',
    versions: '0',
    flexible: '0+',
    fields: `
      topics []TopicMetadata 0+
        topicId uuid 0+
        topicName string 0+
        numPartitions int32 0+
        partitionMetadata []PartitionMetadata 0+
          partition int32 0+
          racks []string 0+
    `,
  },
  // Record type 16.
  {
    name: 'ConsumerGroupRegularExpressionKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
      regularExpression string 0
    `,
  },
  {
    name: 'ConsumerGroupRegularExpressionValue',
    versions: '0',
    flexible: '0+',
    fields: `
      topics []string 0+
      version int64 0+
      timestamp int64 0+
    `,
  },
  // Record type 7.
  {
    name: 'ConsumerGroupTargetAssignmentMemberKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
      memberId string 0
    `,
  },
  {
    name: 'ConsumerGroupTargetAssignmentMemberValue',
    versions: '0',
    flexible: '0+',
    fields: `
      topicPartitions []TopicPartition 0+
        topicId uuid 0+
        partitions []int32 0+
    `,
  },
  // Record type 6.
  {
    name: 'ConsumerGroupTargetAssignmentMetadataKey',
    versions: '0',
    flexible: 'none',
    fields: `
      groupId string 0
    `,
  },
  {
    name: 'ConsumerGroupTargetAssignmentMetadataValue',
    versions: '0',
    flexible: '0+',
    fields: `
      assignmentEpoch int32 0+
      assignmentTimestamp int64 0+ = 0 tag 0 ignorable
    `,
  },
];
