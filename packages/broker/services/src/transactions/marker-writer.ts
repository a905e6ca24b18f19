/** Appends the markers that end a transaction to partitions that this broker leads. */
import { ErrorCode, type ProducerId } from '@ottla/base';
import type { TransactionEnd } from '@ottla/coordinators';
import { type AppendWaiter, findPartition, type Partition, topicNamed, type WriteOutcome } from '@ottla/partitions';
import { buildEndTransactionBatch } from '@ottla/record-batch';
import type { MarkedPartition, WriteMarkersRequest } from '@ottla/rpc';
import { offsetsTopicName } from '../groups/groups-service.ts';
import type { ServiceContext } from '../service-context.ts';
import type { WriteGate } from './write-gate.ts';

export interface MarkerWriterContext extends ServiceContext<'metadata' | 'partitions' | 'clock' | 'crc32c'> {
  readonly gate: WriteGate;
  /** Appends a marker to `__consumer_offsets` through its coordinator. Undefined if that is not loaded. */
  readonly endOffsets: (partition: number, batch: Uint8Array, end: TransactionEnd) => WriteOutcome | undefined;
}

/** Appends all markers before it returns. Resolves with a code for each partition when they are committed. */
export function writeMarkers(context: MarkerWriterContext, request: WriteMarkersRequest): Promise<ErrorCode[]> {
  return Promise.all(
    request.partitions.map(
      (marked) =>
        new Promise<ErrorCode>((resolve) => {
          const waiter: AppendWaiter = {
            acknowledged: () => resolve(ErrorCode.NONE),
            rejected: (_, code) => resolve(code),
          };
          const error = writeMarker(context, request, marked, waiter);
          if (error !== ErrorCode.NONE) resolve(error);
        }),
    ),
  );
}

/** Appends the commit or abort marker to one partition. If this returns NONE, `waiter` gets the result. */
function writeMarker(
  context: MarkerWriterContext,
  marker: WriteMarkersRequest,
  marked: MarkedPartition,
  waiter: AppendWaiter,
): ErrorCode {
  // The transaction has no records in a mirror or in a topic that is being restored, and must not wait until that is writable.
  const local = context.partitions.topicNamed(marked.topic)?.partitions[marked.partition];
  // A site that closes for a switch does have its records, so the coordinator must not count the marker as written.
  if (local?.mode.kind === 'standby') return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const isReadOnly = local !== undefined && local.mode.kind !== 'open';
  if (isReadOnly && local.checkEpoch(marked.leaderEpoch) === ErrorCode.NONE) {
    waiter.acknowledged(0);
    return ErrorCode.NONE;
  }
  const { partition, error } = findPartition(context, topicNamed(marked.topic), marked.partition);
  if (partition === undefined) return error;
  const reason = reasonAgainst(partition, marker, marked);
  if (reason !== ErrorCode.NONE) return reason;
  const { producerEpoch, coordinatorEpoch, commit } = marker;
  const producerId = marker.producerId as ProducerId;
  const timestampMs = context.clock.wallMs();
  const record = { kind: commit ? 'commit' : 'abort', coordinatorEpoch } as const;
  const batch = buildEndTransactionBatch(
    record,
    { producerId, producerEpoch },
    { timestampMs, crc32c: context.crc32c },
  );
  const isOffsets = partition.topicName === offsetsTopicName;
  const outcome = isOffsets
    ? context.endOffsets(partition.index, batch, { producerId, commit })
    : partition.append(batch, timestampMs, { writer: 'transactionMarker', acks: 'all', waiter });
  if (outcome === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (outcome.kind === 'refused') return outcome.errorCode as ErrorCode;
  context.gate.markerWritten(partition, marker);
  if (isOffsets) partition.whenCommitted(outcome.endOffset, waiter, 0);
  return ErrorCode.NONE;
}

/** The log itself refuses earlier epochs of the producer and of the coordinator. */
function reasonAgainst(partition: Partition, marker: WriteMarkersRequest, { leaderEpoch }: MarkedPartition): ErrorCode {
  // A marker that was delayed during two changes of the leader may have been written by the leader between them.
  const error = partition.checkEpoch(leaderEpoch);
  if (error !== ErrorCode.NONE) return error;
  const known = partition.log.producers.describeOne(marker.producerId);
  const isOpenInEpoch = known?.producerEpoch === marker.producerEpoch && known.transactionStartOffset >= 0;
  return marker.hasNextEpoch && isOpenInEpoch ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.NONE;
}
