/** Applies one partition's part of a fetch response to its state, and tells the fetcher what else to do. */
import { ErrorCode, errorByCode } from '@ottla/base';
import { CorruptBatchError, errorOfItem, OffsetOutOfRangeError } from '@ottla/client-core';
import type { EpochEndOffset, FetchPartitionResult } from '@ottla/rpc';
import type { ConsumerSettings } from '../options.ts';
import type { TopicPartition } from '../record.ts';
import type { FailureMoment, PartitionState } from './partition-state.ts';

/** Records that the application has received are no longer in the log. */
export interface Truncation extends TopicPartition {
  /** The consumer's position before the truncation was noticed. */
  readonly position: number;
  /** The first offset at which the log differs from what was read. The consumer continues there. */
  readonly continuesAt: number;
}

/** What the fetcher must do after the response. */
export interface ResponseEffect {
  readonly refreshMetadata: boolean;
  readonly truncation?: Truncation | undefined;
  /** The node knows no leader, so it may be cut off from the cluster. The client should ask another node for metadata. */
  readonly isCutOff?: boolean;
}

const noEffect: ResponseEffect = { refreshMetadata: false };

export function applyResponse(
  state: PartitionState,
  result: FetchPartitionResult,
  context: FailureMoment & {
    readonly settings: ConsumerSettings;
    /** Whether the metadata has an address of this node. */
    readonly hasAddress?: (nodeId: number) => boolean;
  },
): ResponseEffect {
  if (result.error === undefined) {
    state.responded();
    if (result.preferredReplica !== undefined) {
      if (context.hasAddress?.(result.preferredReplica) === false) {
        // Our metadata has no address for the preferred replica, for example because it was offline at the last refresh.
        state.notBeforeMs = context.nowMs + context.settings.retryBackoffMs;
        return { refreshMetadata: true };
      }
      state.nearest = { nodeId: result.preferredReplica, untilMs: context.nowMs + context.settings.metadataMaxAgeMs };
      return noEffect;
    }
    if (result.divergingEpoch !== undefined) {
      state.notBeforeMs = context.nowMs + context.settings.retryBackoffMs;
      return {
        ...noEffect,
        truncation: handleDivergence(state, result.divergingEpoch, context.settings.autoOffsetReset),
      };
    }
    state.readableEndOffset = context.settings.readCommitted ? result.lastStableOffset : result.highWatermark;
    state.reader.push(result.batches, result.abortedTransactions);
    return noEffect;
  }
  if (result.error.code === ErrorCode.OFFSET_OUT_OF_RANGE) {
    state.notBeforeMs = context.nowMs + context.settings.retryBackoffMs;
    handleOutOfRange(state, context.settings.autoOffsetReset);
    return noEffect;
  }
  if (result.error.code === ErrorCode.CORRUPT_MESSAGE) {
    state.notBeforeMs = context.nowMs + context.settings.retryBackoffMs;
    reportCorruption(state, result.error.message);
    return noEffect;
  }
  if (result.error.code === ErrorCode.NOT_LEADER_OR_FOLLOWER && result.currentLeader === undefined) {
    // This node cannot serve the partition and knows no leader. Ask another node for metadata, and fetch from the leader it reports.
    state.nearest = undefined;
    state.notBeforeMs = context.nowMs + context.settings.retryBackoffMs;
    return { refreshMetadata: true, isCutOff: true };
  }
  if (result.error.code === ErrorCode.UNKNOWN_TOPIC_ID) state.isTopicGone = true;
  const error = errorOfItem(result.error, `reading ${state.topic}-${state.partition}`);
  state.failed(error.message, context);
  if (error.retriable) return { refreshMetadata: errorByCode(result.error.code)?.refreshMetadata ?? false };
  state.problem = error;
  return noEffect;
}

/** The node cannot read the records in its log. A retry does not help. */
function reportCorruption(state: PartitionState, reason: string): void {
  // Buffered records before the damage are returned first.
  if (state.reader.position < state.reader.endOffset) return;
  const { topic, partition, reader } = state;
  const unreadable = { topic, partition, offset: reader.position, endOffset: reader.position + 1 };
  state.problem = new CorruptBatchError(
    `the batch of ${topic}-${partition} at offset ${reader.position} is damaged where it is stored: ${reason}; seek behind it to continue, and check the disk of its leader`,
    unreadable,
  );
}

/**
 * The log and the fetched records are equal only up to `endOffset` (KIP-320). A replica without the later records became the leader in
 * an unclean election. Its new records from `endOffset` on must not be skipped, so that is the new position.
 */
function handleDivergence(
  state: PartitionState,
  { epoch, endOffset }: EpochEndOffset,
  policy: ConsumerSettings['autoOffsetReset'],
): Truncation | undefined {
  const { topic, partition, topicId, reader } = state;
  const { position } = reader;
  if (endOffset >= position) {
    // The application has not received any of the lost records. Drop the buffer, and fetch again from the position.
    state.setPosition(position, topicId, epoch);
    return undefined;
  }
  if (policy !== 'none') {
    state.setPosition(endOffset, topicId, epoch);
    return { topic, partition, position, continuesAt: endOffset };
  }
  reader.seek(position, reader.endEpoch);
  state.problem = new OffsetOutOfRangeError(
    `the log of ${topic}-${partition} was truncated: the records from offset ${endOffset} to ${position - 1} that were read are lost, and autoOffsetReset is none; seek to ${endOffset} to read the new ones`,
    { topic, partition, offset: position },
  );
  return undefined;
}

/** The position is outside the log, as after retention. Remembers it, so that the skipped offsets can be reported. */
function handleOutOfRange(state: PartitionState, policy: ConsumerSettings['autoOffsetReset']): void {
  const { position } = state.reader;
  reset(state, policy, `${state.topic}-${state.partition} has no offset ${position}`);
  if (state.startAt === 'policy') state.missedFrom = position;
}

/**
 * The topic was deleted and created again. The position belongs to the old topic and is meaningless in the new one.
 */
export function applyNewTopic(state: PartitionState, policy: ConsumerSettings['autoOffsetReset']): void {
  const { topic, partition, reader } = state;
  const location = `offset ${reader.position} of ${topic}-${partition}`;
  reset(state, policy, `the topic ${topic} was deleted and created again, so ${location} is another record`);
}

/** Discards an invalid position, so that the fetcher looks up a new one by `autoOffsetReset`. With `none`, `poll` fails instead. */
function reset(state: PartitionState, policy: ConsumerSettings['autoOffsetReset'], why: string): void {
  const { topic, partition, reader } = state;
  // Buffered records before the gap are returned first.
  if (reader.position < reader.endOffset) return;
  if (policy !== 'none') {
    state.lose('policy');
    return;
  }
  state.problem = new OffsetOutOfRangeError(
    `${why}, and autoOffsetReset is none; seek to an offset from beginningOffsets() to endOffsets()`,
    { topic, partition, offset: reader.position },
  );
}
