/** Builds the result of a fetch for one partition, and decides which error a client gets if the partition cannot be read. */
import { type BrokerId, type BufferRef, ErrorCode, type Offset } from '@ottla/base';
import type { ReadBatches } from '@ottla/log';
import type { Caller } from '@ottla/login';
import {
  type BrokerRegistration,
  hasCapability,
  isActive,
  type MetadataAccess,
  type MetadataImage,
} from '@ottla/metadata-core';
import { type CurrentLeader, endpointFor, findPartition, type Partition } from '@ottla/partitions';
import type { FetchedAbort, FetchPartition, FetchRequest, FetchResult } from './fetch-types.ts';

/** What to read from a partition, with known bounds. */
export interface Reading {
  readonly startOffset: Offset;
  readonly endOffsetMax: Offset;
  /** From before the read, as in Kafka. A read at 175 may end after a deletion up to 322, and must not report that start (FAULT-923). */
  readonly logStartOffset: Offset;
}

const none: readonly Uint8Array[] = Object.freeze([]);
const noBufferRefs: readonly BufferRef[] = Object.freeze([]);

export interface Reader extends Pick<FetchRequest, 'isolation'> {
  readonly rack: string | undefined;
  readonly caller: Caller;
}

/** The parts of the broker that decide where a client reads. */
export interface ReplicaSelection {
  readonly metadata: MetadataAccess;
  /** Whether clients are sent to a replica on their rack. */
  readonly readsFromNearest: boolean;
}

/**
 * Where to read, or a result that needs no read: a wrong epoch, a nearer replica, or a log that diverged from the reader's. Followers serve
 * only clients that name their rack. All others would miss recent records if their metadata is old.
 */
export function readingAt(
  partition: Partition,
  item: FetchPartition,
  { isolation, rack = '', caller }: Reader,
  { metadata, readsFromNearest }: ReplicaSelection,
): Reading | FetchResult {
  const error = partition.checkEpoch(item.currentLeaderEpoch, rack !== '');
  if (error !== ErrorCode.NONE) return failedFetch(error, partition.currentLeader, partition);
  const reading = {
    startOffset: item.fetchOffset as Offset,
    endOffsetMax: partition.readEnd(isolation),
    logStartOffset: partition.records.startOffset,
  };
  if (readsFromNearest && rack !== '') {
    const preferredReplica = nearestReplica(partition, metadata.image(), { rack, caller, offset: reading.startOffset });
    if (preferredReplica !== undefined) return { ...foundFetch(partition, undefined, undefined), preferredReplica };
  }
  if (item.lastFetchedEpoch < 0) return reading;
  const end = partition.log.endOffsetForEpoch(item.lastFetchedEpoch as typeof partition.leaderEpoch);
  if (end.leaderEpoch < 0 || end.endOffset < 0) return failedFetch(ErrorCode.OFFSET_OUT_OF_RANGE, undefined, partition);
  if (end.leaderEpoch >= item.lastFetchedEpoch && end.endOffset >= item.fetchOffset) return reading;
  // A connected follower has the same records as its leader, but maybe not all of them.
  if (!partition.isLeader) return unreadFetch(partition, ErrorCode.OFFSET_OUT_OF_RANGE);
  const divergingEpoch = { epoch: end.leaderEpoch, endOffset: end.endOffset };
  return { ...foundFetch(partition, undefined, undefined), divergingEpoch };
}

export function foundFetch(
  partition: Partition,
  found: ReadBatches | undefined,
  abortedTransactions: readonly FetchedAbort[] | undefined,
  reading?: Reading,
): FetchResult {
  const isRead = found !== undefined && reading !== undefined;
  const logStartOffset = reading?.logStartOffset ?? partition.records.startOffset;
  return {
    error: ErrorCode.NONE,
    highWatermark: reportedEnd(partition, 'readUncommitted', logStartOffset),
    lastStableOffset: reportedEnd(partition, 'readCommitted', logStartOffset),
    logStartOffset,
    chunks: found?.chunks ?? none,
    range: found?.range,
    bufferRefs: found?.bufferRefs ?? noBufferRefs,
    bytes: found?.bytes ?? 0,
    messages: isRead ? found.nextOffset - reading.startOffset : 0,
    hasMore: isRead && found.nextOffset < reading.endOffsetMax,
    traffic: partition.traffic,
    abortedTransactions,
    currentLeader: undefined,
    divergingEpoch: undefined,
  };
}

/**
 * The result if the log could not be read. Only the leader may respond that an offset is out of range, because clients then reset their
 * position. If a follower does not have the offset, the client returns to the leader, which must not send it here again. If a batch is
 * damaged, the client asks again if another replica can take over.
 */
function unreadFetch(partition: Partition, error: ErrorCode, repairsReplicas = false): FetchResult {
  if (error === ErrorCode.CORRUPT_MESSAGE) {
    const { isr, replicas, leader } = partition.state;
    const mayHandOver =
      isr.length > 1 &&
      (repairsReplicas || partition.replicas?.areEnough(replicas.filter((id) => id !== leader)) === true);
    const isRetriable = mayHandOver || !partition.isLeader;
    return failedFetch(isRetriable ? ErrorCode.KAFKA_STORAGE_ERROR : error, undefined, partition);
  }
  if (error !== ErrorCode.OFFSET_OUT_OF_RANGE || partition.isLeader) return failedFetch(error, undefined, partition);
  partition.following.reportRange();
  return failedFetch(ErrorCode.OFFSET_NOT_AVAILABLE, undefined, partition);
}

/**
 * The result of a failed read. If the offset is beyond the log's end, a new leader may have just taken over and have that offset. So this
 * broker reports OFFSET_OUT_OF_RANGE only after it has confirmed with current metadata that it still leads.
 */
export function unreadAt(
  partition: Partition,
  { startOffset }: Reading,
  error: ErrorCode,
  { metadata }: Pick<ReplicaSelection, 'metadata'>,
): FetchResult | Promise<FetchResult> {
  const isBeyondLog = error === ErrorCode.OFFSET_OUT_OF_RANGE && startOffset > partition.log.endOffset;
  if (!isBeyondLog || !partition.isLeader || partition.state.replicas.length === 1)
    return unreadFetch(partition, error, hasCapability(metadata.image(), 'replicaRepairs'));
  return metadata.caughtUp().then((isCurrent) => {
    if (isCurrent && partition.isLeader) return unreadFetch(partition, error);
    return failedFetch(ErrorCode.NOT_LEADER_OR_FOLLOWER, undefined, partition);
  });
}

/**
 * Adjusts the results while this broker is cut off from the metadata leader. Another broker may lead its partitions already, so readers at
 * or beyond the end get NOT_LEADER_OR_FOLLOWER; they would otherwise reset a position that only the new leader has. Other readers get their
 * records, because without a metadata leader no other broker may be serving them.
 */
export function withoutLeader(
  where: Parameters<typeof findPartition>[0],
  { partitions, isolation }: Pick<FetchRequest, 'partitions' | 'isolation'>,
  results: readonly FetchResult[],
): FetchResult[] {
  return results.map((result, slot) => {
    const item = partitions[slot];
    const isEmpty = result.error === ErrorCode.NONE && result.bytes === 0 && result.preferredReplica === undefined;
    const isUnread = isEmpty || result.error === ErrorCode.OFFSET_OUT_OF_RANGE;
    if (!isUnread || result.divergingEpoch !== undefined || item === undefined) return result;
    const { partition } = findPartition(where, item.topic, item.partition);
    const isAtEnd = partition !== undefined && item.fetchOffset >= partition.readEnd(isolation);
    if (!isAtEnd || partition.state.replicas.length === 1) return result;
    return failedFetch(ErrorCode.NOT_LEADER_OR_FOLLOWER, undefined, partition);
  });
}

/** The result of a failed read. It contains the partition's offsets if this broker has the partition. */
export function failedFetch(error: ErrorCode, currentLeader?: CurrentLeader, partition?: Partition): FetchResult {
  const logStartOffset = partition?.records.startOffset ?? -1;
  return {
    error,
    highWatermark: reportedEnd(partition, 'readUncommitted', logStartOffset),
    lastStableOffset: reportedEnd(partition, 'readCommitted', logStartOffset),
    logStartOffset,
    chunks: none,
    range: undefined,
    bufferRefs: noBufferRefs,
    bytes: 0,
    messages: 0,
    hasMore: false,
    traffic: undefined,
    abortedTransactions: undefined,
    currentLeader,
    divergingEpoch: undefined,
  };
}

/**
 * The high watermark or last stable offset to report, at least the start offset. A new leader of a tiered partition learns the start from
 * the metadata, possibly before its high watermark has reached it.
 */
function reportedEnd(partition: Partition | undefined, isolation: Reader['isolation'], logStartOffset: number): number {
  return Math.max(partition?.readEnd(isolation) ?? -1, logStartOffset);
}

/**
 * The follower from which a client of this rack should read, as Kafka's `RackAwareReplicaSelector` selects it (KIP-392). Undefined: the
 * leader, because it is on the same rack, or because no follower there has the offset and the client's listener.
 */
function nearestReplica(
  { state, replicas }: Partition,
  { brokers }: MetadataImage,
  reader: { readonly rack: string; readonly caller: Caller; readonly offset: Offset },
): BrokerId | undefined {
  if (replicas === undefined || brokers.get(state.leader)?.rack === reader.rack) return undefined;
  const onRack = replicas.holders(reader.offset).filter(({ follower }) => {
    const broker = brokers.get(follower);
    return isActive(broker) && broker.rack === reader.rack && isReachable(broker, reader.caller);
  });
  return onRack.sort((one, other) => other.endOffset - one.endOffset)[0]?.follower;
}

/** Whether the metadata response of this client contains an address of the broker. */
function isReachable({ endpoints }: BrokerRegistration, { listener, through }: Caller): boolean {
  if (listener === 'internal' || listener === 'http') return true;
  return endpointFor(endpoints, listener, through) !== undefined;
}
