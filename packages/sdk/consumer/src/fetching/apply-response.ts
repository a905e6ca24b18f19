/** Applies a node's response to the state of a partition, and returns what else must be done. */
import { ErrorCode, errorByCode } from '@ottla/base';
import { CorruptBatchError, errorOfItem, OffsetOutOfRangeError } from '@ottla/client-core';
import type { EpochEndOffset, FetchPartitionResult } from '@ottla/rpc';
import type { ConsumerSettings } from '../options.ts';
import type { TopicPartition } from '../record.ts';
import type { FailureMoment, PartitionState } from './partition-state.ts';

/** Records that the application has received are no longer in the log. */
export interface Truncation extends TopicPartition {
  /** The position before. */
  readonly position: number;
  /** The first offset with another record, where the consumer continues. */
  readonly continuesAt: number;
}

/** The necessary next steps. */
export interface ResponseEffect {
  readonly refreshMetadata: boolean;
  readonly truncation?: Truncation | undefined;
  /** The node does not know the current leader, so its metadata may be old. */
  readonly isCutOff?: boolean;
}

const nothing: ResponseEffect = { refreshMetadata: false };

export function applyResponse(
  state: PartitionState,
  result: FetchPartitionResult,
  known: FailureMoment & {
    readonly settings: ConsumerSettings;
    /** Whether the metadata has an address of this node. */
    readonly hasAddress?: (nodeId: number) => boolean;
  },
): ResponseEffect {
  if (result.error === undefined) {
    state.responded();
    if (result.preferredReplica !== undefined) {
      if (known.hasAddress?.(result.preferredReplica) === false) {
        // The node has returned since the last refresh.
        state.notBeforeMs = known.nowMs + known.settings.retryBackoffMs;
        return { refreshMetadata: true };
      }
      state.nearest = { nodeId: result.preferredReplica, untilMs: known.nowMs + known.settings.metadataMaxAgeMs };
      return nothing;
    }
    if (result.divergingEpoch !== undefined) {
      state.notBeforeMs = known.nowMs + known.settings.retryBackoffMs;
      return { ...nothing, truncation: diverged(state, result.divergingEpoch, known.settings.autoOffsetReset) };
    }
    state.highWatermark = result.highWatermark;
    state.readableEndOffset = known.settings.readCommitted ? result.lastStableOffset : result.highWatermark;
    state.reader.push(result.batches, result.abortedTransactions);
    return nothing;
  }
  if (result.error.code === ErrorCode.OFFSET_OUT_OF_RANGE) {
    state.notBeforeMs = known.nowMs + known.settings.retryBackoffMs;
    outOfRange(state, known.settings.autoOffsetReset);
    return nothing;
  }
  if (result.error.code === ErrorCode.CORRUPT_MESSAGE) {
    state.notBeforeMs = known.nowMs + known.settings.retryBackoffMs;
    damaged(state, result.error.message);
    return nothing;
  }
  if (result.error.code === ErrorCode.NOT_LEADER_OR_FOLLOWER && result.currentLeader === undefined) {
    // There are no new records at this node. The consumer stays there if the other nodes know no other leader.
    state.nearest = undefined;
    state.notBeforeMs = known.nowMs + known.settings.retryBackoffMs;
    return { refreshMetadata: true, isCutOff: true };
  }
  if (result.error.code === ErrorCode.UNKNOWN_TOPIC_ID) state.isTopicGone = true;
  const error = errorOfItem(result.error, `reading ${state.topic}-${state.partition}`);
  state.failed(error.message, known);
  if (error.retriable) return { refreshMetadata: errorByCode(result.error.code)?.refreshMetadata ?? false };
  state.problem = error;
  return nothing;
}

/** The node cannot read the records in its log. A retry does not help. */
function damaged(state: PartitionState, reason: string): void {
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
function diverged(
  state: PartitionState,
  { epoch, endOffset }: EpochEndOffset,
  policy: ConsumerSettings['autoOffsetReset'],
): Truncation | undefined {
  const { topic, partition, topicId, reader } = state;
  const { position } = reader;
  if (endOffset >= position) {
    // Only buffered records are concerned. They are fetched again.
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

/** The log does not contain the position (any more). A change of the leader never changes the position. */
function outOfRange(state: PartitionState, policy: ConsumerSettings['autoOffsetReset']): void {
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

/** Only this function changes a position without a call of the application. */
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
