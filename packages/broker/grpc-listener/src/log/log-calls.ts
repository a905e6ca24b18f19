/** The unary calls of the `Log` service: offsets, producer ids, and deletion of records. */
import { ErrorCode } from '@ottla/base';
import type { Caller } from '@ottla/login';
import type {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
  InitProducerIdRequest,
  InitProducerIdResponse,
  ListOffsetsPartition,
  ListOffsetsRequest,
  ListOffsetsResponse,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '@ottla/rpc';
import type { OffsetQuestion } from '@ottla/services';
import { lacking } from '../lacking.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf, isolationOf, itemError, topicReference } from '../proto-values.ts';

export async function listOffsets(
  parts: GrpcListenerParts,
  caller: Caller,
  request: ListOffsetsRequest,
): Promise<ListOffsetsResponse> {
  const requested = request.partitions.map((item) => ({
    topic: topicReference(item.topic),
    partition: item.partition,
    currentLeaderEpoch: item.currentLeaderEpoch,
    at: questionOf(item),
  }));
  const results = await parts.services.offsets.listOffsets(caller, isolationOf(request.isolationLevel), requested);
  return {
    partitions: request.partitions.map(({ topic, partition }, slot) => ({
      topic,
      partition,
      error: itemError(
        ...lacking(parts, caller, results[slot]?.error ?? ErrorCode.NONE, { topic: ['describe', topic] }),
      ),
      offset: results[slot]?.offset ?? -1,
      timestampMs: results[slot]?.timestampMs ?? -1,
      leaderEpoch: results[slot]?.leaderEpoch ?? -1,
    })),
  };
}

function questionOf(item: ListOffsetsPartition): OffsetQuestion {
  switch (item.at?.kind) {
    case 'earliest':
      return { kind: 'earliest' };
    case 'timestampMs':
      return { kind: 'timestamp', timestampMs: item.at.value };
    case 'maxTimestamp':
      return { kind: 'maxTimestamp' };
    case 'latest':
      return { kind: 'latest' };
    case 'removedTombstonesEnd':
      return { kind: 'removedTombstonesEnd' };
    case 'fromOffset':
      return { kind: 'offset', offset: item.at.value };
    default:
      throw failureOf(
        ErrorCode.INVALID_REQUEST,
        `the question about ${item.topic}/${item.partition} names no position: set earliest, latest, timestamp_ms, max_timestamp, from_offset or removed_tombstones_end`,
      );
  }
}

export async function offsetForLeaderEpoch(
  parts: GrpcListenerParts,
  caller: Caller,
  request: OffsetForLeaderEpochRequest,
): Promise<OffsetForLeaderEpochResponse> {
  const requested = request.partitions.map((item) => ({
    topic: topicReference(item.topic),
    partition: item.partition,
    currentLeaderEpoch: item.currentLeaderEpoch,
    leaderEpoch: item.leaderEpoch,
  }));
  const results = parts.services.offsets.epochEnds(caller, requested);
  return {
    partitions: request.partitions.map(({ topic, partition }, slot) => ({
      topic,
      partition,
      error: itemError(
        ...lacking(parts, caller, results[slot]?.error ?? ErrorCode.NONE, { topic: ['describe', topic] }),
      ),
      leaderEpoch: results[slot]?.leaderEpoch ?? -1,
      endOffset: results[slot]?.endOffset ?? -1,
    })),
  };
}

export async function initProducerId(
  parts: GrpcListenerParts,
  caller: Caller,
  request: InitProducerIdRequest,
): Promise<InitProducerIdResponse> {
  if (request.transactionalId === '')
    throw failureOf(ErrorCode.INVALID_REQUEST, 'transactional.id is empty; leave it out.');
  if (request.transactionalId !== undefined)
    throw failureOf(ErrorCode.UNSUPPORTED_VERSION, 'This call serves no transactions; call Transactions.Transact.');
  const identity = await parts.services.producers.initProducerId(caller);
  if (identity.outcome.code !== ErrorCode.NONE) throw failureOf(identity.outcome.code, identity.outcome.message);
  return { producerId: identity.producerId, producerEpoch: identity.producerEpoch };
}

export async function deleteRecords(
  parts: GrpcListenerParts,
  caller: Caller,
  request: DeleteRecordsRequest,
): Promise<DeleteRecordsResponse> {
  const requested = request.partitions.map(({ topic, partition, beforeOffset }) => ({
    topic: topicReference(topic),
    partition,
    beforeOffset,
  }));
  const timeoutMs = request.timeoutMs > 0 ? request.timeoutMs : undefined;
  const results = await parts.services.offsets.deleteRecords(caller, requested, timeoutMs);
  return {
    partitions: request.partitions.map(({ topic, partition }, slot) => ({
      topic,
      partition,
      error: itemError(...lacking(parts, caller, results[slot]?.error ?? ErrorCode.NONE, { topic: ['delete', topic] })),
      logStartOffset: results[slot]?.logStartOffset ?? -1,
    })),
  };
}
