import { nodeCaller } from '@ottla/admission';
import { ErrorCode, FileSystemError, nextTurn, ObjectStoreError, type Offset, WorkerError } from '@ottla/base';
import type { TimestampedOffset } from '@ottla/log';
import { type Caller, clusterResource, type Operation } from '@ottla/login';
import { isInternalTopic, resolveTopicConfig } from '@ottla/metadata-core';
import { findPermitted, type IsolationLevel, type Partition } from '@ottla/partitions';
import { deletionWaitMs, deletionWaitMsMax, partitionsReadPerTurnMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import { deletedEverywhere } from './delayed-deletion.ts';
import type {
  DeletedRecords,
  DeleteRecordsPartition,
  EpochEndQuery,
  EpochEndResult,
  ListOffsetResult,
  OffsetsPartition,
  PartitionQuery,
} from './offsets-types.ts';

export interface OffsetsContext
  extends ServiceContext<'metadata' | 'partitions' | 'admission' | 'waiting' | 'defaults'> {
  /** Runs a task after other work had its turn. */
  readonly soon: (task: () => void) => void;
}

/** Looks up offsets and deletes records. The results have the order of the request. */
export class OffsetsService {
  readonly #context: OffsetsContext;

  constructor(context: OffsetsContext) {
    this.#context = context;
  }

  /**
   * Looks up offsets: earliest, latest, by timestamp, or that of the greatest timestamp. Only records that readers may
   * see count.
   */
  async listOffsets(
    caller: Caller,
    isolation: IsolationLevel,
    requested: readonly OffsetsPartition[],
  ): Promise<ListOffsetResult[]> {
    const results: ListOffsetResult[] = [];
    for (const item of requested) {
      if (results.length % partitionsReadPerTurnMax === partitionsReadPerTurnMax - 1) await nextTurn(this.#context);
      const found = this.#findLedPartition(caller, 'describe', item);
      results.push(
        'error' in found
          ? { ...noOffset, error: found.error }
          : await offsetOf(found.partition, isolation, item).catch(failedLookup),
      );
    }
    return results;
  }

  /** Returns the end offsets of leader epochs (KIP-320). With these a reader detects that the log was truncated. */
  epochEnds(caller: Caller, requested: readonly EpochEndQuery[]): EpochEndResult[] {
    // As in Kafka, where followers send this request.
    const asker = this.#context.admission.permits(caller, 'clusterAction', clusterResource) ? nodeCaller : caller;
    return requested.map((item) => {
      const found = this.#findLedPartition(asker, 'describe', item);
      if ('error' in found) return { error: found.error, leaderEpoch: -1, endOffset: -1 };
      const { log, leaderEpoch, topicId } = found.partition;
      // A consumer that comes from the source of a mirror has an epoch of that cluster. Java's resets its position if the epoch is unknown.
      if (item.leaderEpoch > leaderEpoch && this.#context.metadata.image().topics.get(topicId)?.mirror !== undefined)
        return { error: ErrorCode.NONE, leaderEpoch, endOffset: log.endOffset };
      const end = log.endOffsetForEpoch(item.leaderEpoch as Partition['leaderEpoch']);
      return { error: ErrorCode.NONE, leaderEpoch: end.leaderEpoch, endOffset: end.endOffset };
    });
  }

  /** Deletes the records before an offset, durably, on every replica that can lead the partition. */
  async deleteRecords(
    caller: Caller,
    requested: readonly DeleteRecordsPartition[],
    timeoutMs: number = deletionWaitMs,
  ): Promise<DeletedRecords[]> {
    const waitMs = Math.min(Math.max(timeoutMs, 0), deletionWaitMsMax);
    return Promise.all(requested.map((item) => this.#deleteOne(caller, item, waitMs)));
  }

  /** Deletes the records of one partition below an offset, and waits for its replicas. Offset -1 means the high watermark. */
  async #deleteOne(caller: Caller, item: DeleteRecordsPartition, timeoutMs: number): Promise<DeletedRecords> {
    const found = this.#findLedPartition(caller, 'delete', { ...item, currentLeaderEpoch: -1 });
    if ('error' in found) return { error: found.error, logStartOffset: -1 };
    const { partition } = found;
    // Mirrors are read-only. A standby in a failover drill must keep the records of the recovery point to which it returns.
    const isCopy = partition.mode.kind === 'mirror' || partition.log.settings.pointEnds !== undefined;
    const refusal = isCopy ? ErrorCode.POLICY_VIOLATION : this.#reasonToKeep(partition.topicName);
    if (refusal !== ErrorCode.NONE) return { error: refusal, logStartOffset: -1 };
    const before = item.beforeOffset === -1 ? partition.highWatermark : (item.beforeOffset as Offset);
    // A new leader may not know yet that these records are committed, and the former one may have deleted them already.
    if (!partition.knowsCommitted && before > partition.highWatermark && before <= partition.log.endOffset)
      return { error: ErrorCode.LEADER_NOT_AVAILABLE, logStartOffset: -1 };
    if (before < 0 || before > partition.highWatermark)
      return { error: ErrorCode.OFFSET_OUT_OF_RANGE, logStartOffset: -1 };
    try {
      if (partition.tiers !== undefined) await partition.tiers.prepareDeletion(before);
      // If the leader has deleted these records before, this reminds the followers.
      await partition.deleteRecordsBefore(before);
    } catch {
      // The log has reported and logged the reason. The client can only retry.
      return { error: ErrorCode.KAFKA_STORAGE_ERROR, logStartOffset: -1 };
    }
    this.#context.admission.audit.changed(caller, 'records.delete', {
      topic: partition.topicName,
      partition: item.partition,
      before,
    });
    return deletedEverywhere(this.#context.waiting, { partition, before, timeoutMs });
  }

  /** Records can be deleted only from topics that also delete by age, and never from Kafka's internal topics. */
  #reasonToKeep(topic: string): ErrorCode {
    const { metadata, defaults } = this.#context;
    if (isInternalTopic(topic)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
    const { cleanupPolicy } = resolveTopicConfig(metadata.image(), topic, defaults);
    return cleanupPolicy.includes('delete') ? ErrorCode.NONE : ErrorCode.POLICY_VIOLATION;
  }

  /** The partition, if this broker leads it and the caller is authorized; otherwise the error. */
  #findLedPartition(
    caller: Caller,
    operation: Operation,
    item: PartitionQuery,
  ): { readonly partition: Partition } | { readonly error: ErrorCode } {
    const found = findPermitted(this.#context, caller, operation, item);
    if (found.partition === undefined) return { error: found.error };
    const error = found.partition.checkEpoch(item.currentLeaderEpoch);
    return error === ErrorCode.NONE ? { partition: found.partition } : { error };
  }
}

const noOffset: ListOffsetResult = Object.freeze({
  error: ErrorCode.NONE,
  offset: -1,
  timestampMs: -1,
  leaderEpoch: -1,
});

async function offsetOf(
  partition: Partition,
  isolation: IsolationLevel,
  item: OffsetsPartition,
): Promise<ListOffsetResult> {
  const { log, records } = partition;
  const uploadedEnd = partition.tiers?.uploadedEndOffset;
  const at = (offset: number): ListOffsetResult => ({
    ...noOffset,
    offset,
    leaderEpoch: log.epochOfOffset(offset as Offset),
  });
  const end = partition.readEnd(isolation);
  if (item.at.kind !== 'earliest' && item.at.kind !== 'earliestLocal' && !partition.knowsCommitted)
    return { ...noOffset, error: ErrorCode.OFFSET_NOT_AVAILABLE };
  switch (item.at.kind) {
    case 'earliest':
      return at(records.startOffset);
    case 'earliestLocal':
      return at(Math.max(log.startOffset, records.startOffset));
    case 'latest':
      return { ...noOffset, offset: end, leaderEpoch: partition.leaderEpoch };
    case 'timestamp':
      return recordAt(await records.offsetForTime(item.at.timestampMs, end));
    case 'maxTimestamp':
      return recordAt(await records.offsetOfMaxTimestamp(end));
    case 'offset':
      return recordAt(await records.recordFrom(item.at.offset as Offset, end));
    case 'removedTombstonesEnd':
      return log.settings.compacted ? { ...noOffset, offset: log.removedTombstonesEnd } : noOffset;
    case 'lastUploaded':
      return uploadedEnd === undefined ? noOffset : at(uploadedEnd - 1);
    case 'firstNotUploaded':
      return uploadedEnd === undefined ? noOffset : at(uploadedEnd);
  }
}

/** One partition that cannot be read, or a worker pool without room, must not fail the lookups of the others. */
function failedLookup(error: unknown): ListOffsetResult {
  if (!(error instanceof FileSystemError || error instanceof WorkerError || error instanceof ObjectStoreError))
    throw error;
  return { ...noOffset, error: ErrorCode.KAFKA_STORAGE_ERROR };
}

function recordAt(found: TimestampedOffset | undefined): ListOffsetResult {
  if (found === undefined) return noOffset;
  return {
    error: ErrorCode.NONE,
    offset: found.offset,
    timestampMs: found.timestampMs,
    leaderEpoch: found.leaderEpoch,
  };
}
