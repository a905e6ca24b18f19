/** DescribeProducers (61), version 0: the idempotent producers that a partition has state of. */

import { describeError, ErrorCode } from '@ottla/base';
import { type DescribeProducersResponseInput, describeProducersApi } from '@ottla/kafka-protocol';
import { topicNameProblem } from '@ottla/metadata-core';
import { topicNamed } from '@ottla/partitions';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const describeProducersHandler: ApiHandler = defineHandler(describeProducersApi, {
  versions: [0, 0],
  respond: (call, request) => ({
    topics: request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((index) => partitionResponse(call, name, index)),
    })),
  }),
});

function partitionResponse(
  call: KafkaCall,
  topic: string,
  partitionIndex: number,
): DescribeProducersResponseInput['topics'][number]['partitions'][number] {
  const { producers } = call.listener.services;
  const { error, producers: found } = producers.describeProducers(call.caller, topicNamed(topic), partitionIndex);
  const errorCode = topicNameProblem(topic) === undefined ? error : ErrorCode.INVALID_TOPIC_EXCEPTION;
  const errorMessage = errorCode === 0 ? null : describeError(errorCode).sentence;
  const activeProducers = found.map(({ lastTimestampMs, transactionStartOffset, ...producer }) => ({
    ...producer,
    lastTimestamp: lastTimestampMs,
    currentTxnStartOffset: transactionStartOffset,
  }));
  return { partitionIndex, errorCode, errorMessage, activeProducers };
}
