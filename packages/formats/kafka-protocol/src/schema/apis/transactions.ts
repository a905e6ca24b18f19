import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for producer ids and transactions. `../notation.ts` explains the lines of their fields. */
export const transactionsApis: readonly ApiSchema[] = [
  {
    key: 22,
    name: 'InitProducerId',
    versions: '0-6',
    flexible: '2+',
    unstableFrom: 6,
    request: `
      transactionalId string? 0+
      transactionTimeoutMs int32 0+
      producerId int64 3+ = -1
      producerEpoch int16 3+ = -1
      enable2Pc bool 6+ = false
      keepPreparedTxn bool 6+ = false
    `,
    response: `
      throttleTimeMs int32 0+ ignorable
      errorCode int16 0+
      producerId int64 0+ = -1
      producerEpoch int16 0+
      ongoingTxnProducerId int64 6+ = -1
      ongoingTxnProducerEpoch int16 6+ = -1
    `,
  },
  {
    key: 24,
    name: 'AddPartitionsToTxn',
    versions: '0-5',
    flexible: '3+',
    request: `
      transactions []AddPartitionsToTxnTransaction 4+
        transactionalId string 4+
        producerId int64 4+
        producerEpoch int16 4+
        verifyOnly bool 4+ = false
        topics []AddPartitionsToTxnTopic 4+
      v3AndBelowTransactionalId string 0-3
      v3AndBelowProducerId int64 0-3
      v3AndBelowProducerEpoch int16 0-3
      v3AndBelowTopics []AddPartitionsToTxnTopic 0-3
      struct AddPartitionsToTxnTopic 0+
        name string 0+
        partitions []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 4+ ignorable
      resultsByTransaction []AddPartitionsToTxnResult 4+
        transactionalId string 4+
        topicResults []AddPartitionsToTxnTopicResult 4+
      resultsByTopicV3AndBelow []AddPartitionsToTxnTopicResult 0-3
      struct AddPartitionsToTxnTopicResult 0+
        name string 0+
        resultsByPartition []AddPartitionsToTxnPartitionResult 0+
      struct AddPartitionsToTxnPartitionResult 0+
        partitionIndex int32 0+
        partitionErrorCode int16 0+
    `,
  },
  {
    key: 25,
    name: 'AddOffsetsToTxn',
    versions: '0-4',
    flexible: '3+',
    request: `
      transactionalId string 0+
      producerId int64 0+
      producerEpoch int16 0+
      groupId string 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
    `,
  },
  {
    key: 26,
    name: 'EndTxn',
    versions: '0-5',
    flexible: '3+',
    request: `
      transactionalId string 0+
      producerId int64 0+
      producerEpoch int16 0+
      committed bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      producerId int64 5+ = -1 ignorable
      producerEpoch int16 5+ = -1 ignorable
    `,
  },
  {
    key: 27,
    name: 'WriteTxnMarkers',
    versions: '1-2',
    flexible: '1+',
    request: `
      markers []WritableTxnMarker 0+
        producerId int64 0+
        producerEpoch int16 0+
        transactionResult bool 0+
        topics []WritableTxnMarkerTopic 0+
          name string 0+
          partitionIndexes []int32 0+
        coordinatorEpoch int32 0+
        transactionVersion int8 2+ = 0 ignorable
    `,
    response: `
      markers []WritableTxnMarkerResult 0+
        producerId int64 0+
        topics []WritableTxnMarkerTopicResult 0+
          name string 0+
          partitions []WritableTxnMarkerPartitionResult 0+
            partitionIndex int32 0+
            errorCode int16 0+
    `,
  },
  {
    key: 28,
    name: 'TxnOffsetCommit',
    versions: '0-5',
    flexible: '3+',
    request: `
      transactionalId string 0+
      groupId string 0+
      producerId int64 0+
      producerEpoch int16 0+
      generationId int32 3+ = -1
      memberId string 3+ = ''
      groupInstanceId string? 3+ = null
      topics []TxnOffsetCommitRequestTopic 0+
        name string 0+ ignorable
        partitions []TxnOffsetCommitRequestPartition 0+
          partitionIndex int32 0+
          committedOffset int64 0+ clamp
          committedLeaderEpoch int32 2+ = -1 ignorable
          committedMetadata string? 0+
    `,
    response: `
      throttleTimeMs int32 0+
      topics []TxnOffsetCommitResponseTopic 0+
        name string 0+ ignorable
        partitions []TxnOffsetCommitResponsePartition 0+
          partitionIndex int32 0+
          errorCode int16 0+
    `,
  },
  {
    key: 61,
    name: 'DescribeProducers',
    versions: '0',
    flexible: '0+',
    request: `
      topics []TopicRequest 0+
        name string 0+
        partitionIndexes []int32 0+
    `,
    response: `
      throttleTimeMs int32 0+
      topics []TopicResponse 0+
        name string 0+
        partitions []PartitionResponse 0+
          partitionIndex int32 0+
          errorCode int16 0+
          errorMessage string? 0+ = null
          activeProducers []ProducerState 0+
            producerId int64 0+
            producerEpoch int32 0+
            lastSequence int32 0+ = -1
            lastTimestamp int64 0+ = -1 clamp
            coordinatorEpoch int32 0+
            currentTxnStartOffset int64 0+ = -1
    `,
  },
  {
    key: 65,
    name: 'DescribeTransactions',
    versions: '0',
    flexible: '0+',
    request: `
      transactionalIds []string 0+
    `,
    response: `
      throttleTimeMs int32 0+
      transactionStates []TransactionState 0+
        errorCode int16 0+
        transactionalId string 0+
        transactionState string 0+
        transactionTimeoutMs int32 0+
        transactionStartTimeMs int64 0+
        producerId int64 0+
        producerEpoch int16 0+
        topics []TopicData 0+
          topic string 0+
          partitions []int32 0+
    `,
  },
  {
    key: 66,
    name: 'ListTransactions',
    versions: '0-2',
    flexible: '0+',
    request: `
      stateFilters []string 0+
      producerIdFilters []int64 0+
      durationFilter int64 1+ = -1 clamp
      transactionalIdPattern string? 2+ = null
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      unknownStateFilters []string 0+
      transactionStates []TransactionState 0+
        transactionalId string 0+
        producerId int64 0+
        transactionState string 0+
    `,
  },
];
