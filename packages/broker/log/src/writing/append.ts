/**
 * Appends batches. All checks come first and all changes afterwards, in one synchronous step. It reads the bytes once
 * for the CRC and once for the timestamps of a client's records, and looks up the producer once. The bytes stay in the
 * pooled buffer into which their request was read, which the writer, the journal and the tail cache share.
 */
import { assert, type BufferRef, ErrorCode, type Offset } from '@ottla/base';
import {
  type BatchRules,
  batchBaseOffset,
  batchEndOffset,
  batchHeaderBytes,
  batchIsControl,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
  clientBatchRules,
  coordinatorBatchRules,
  RecordBatchError,
  type RecordTimes,
  readRecordTimes,
  setBatchBaseOffset,
  setBatchLeaderEpoch,
  setBatchLogAppendTime,
  setBatchMaxTimestamp,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';
import { RELATIVE_OFFSET_MAX, STORED_BATCH_BYTES_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { AppendOptions, AppendOutcome, DuplicateBatch, RefusedAppend } from '../outcomes/append-outcome.ts';
import { resetProducerId } from '../producers/producer-states.ts';
import { producerFields } from '../producers/sequence-check.ts';
import { readTransactionMarker } from '../producers/transaction-marker.ts';
import { largestTimestamp, noteBatch } from '../segments/batch-facts.ts';
import type { GroupWriter } from './group-writer.ts';
import { refusal, refused } from './refusal.ts';
import { mustRoll, rollSegment } from './roll.ts';

const noTime = -1;

/** Checks and queues complete batches. */
export function appendBatches(
  core: LogCore,
  writer: GroupWriter,
  batches: Uint8Array,
  options: AppendOptions,
): AppendOutcome {
  if (options.origin === 'replica') core.epochs.follow();
  const latest: number[] = [];
  const verdict = refusal(core, batches.length) ?? refuseEpoch(core, options) ?? check(core, batches, options, latest);
  if (verdict !== undefined) {
    if (verdict.kind === 'refused' && options.origin === 'client') core.producers.noteRefused(batches);
    return verdict;
  }
  const { bytes, bufferRef } = ownBytes(core, batches, options);
  return take(core, writer, { bytes, bufferRef, latest }, options);
}

function check(
  core: LogCore,
  batches: Uint8Array,
  options: AppendOptions,
  latest: number[],
): RefusedAppend | DuplicateBatch | undefined {
  return options.origin === 'replica' ? checkReplica(core, batches) : checkNew(core, batches, options, latest);
}

function refuseEpoch(core: LogCore, options: AppendOptions): RefusedAppend | undefined {
  assert(options.leaderEpoch >= 0 || options.origin === 'replica', 'a leader that appends has an epoch');
  if (options.origin === 'replica' || options.leaderEpoch >= core.epochs.last) return undefined;
  const message = `leader epoch ${options.leaderEpoch} is behind epoch ${core.epochs.last} of this log; if that lasts, see "ottla doctor"`;
  return refused('invalid', ErrorCode.NOT_LEADER_OR_FOLLOWER, message);
}

/**
 * Checks batches without offsets, from a client or a coordinator. Adds the latest timestamp of each client batch to
 * `latest`.
 */
function checkNew(
  core: LogCore,
  bytes: Uint8Array,
  options: AppendOptions,
  latest: number[],
): RefusedAppend | DuplicateBatch | undefined {
  const rules = rulesFor(core, options);
  let offsets = 0;
  let at = 0;
  do {
    const fault = validateBatch(bytes, at, bytes.length, rules);
    if (fault !== undefined) return refused('invalid', fault.code, fault.text);
    const size = batchSizeBytes(bytes, at);
    const verdict = checkTimes(core, bytes, at, options, latest) ?? checkProducer(core, bytes, at, options);
    if (verdict !== undefined) return verdict;
    if (size < bytes.length && options.origin === 'client' && batchProducerId(bytes, at) >= 0)
      return invalidRecord('an idempotent producer appends one batch at a time');
    offsets += batchLastOffsetDelta(bytes, at) + 1;
    at += size;
  } while (at < bytes.length);
  if (bytes.length > core.settings.segmentBytes)
    return refused('invalid', ErrorCode.RECORD_LIST_TOO_LARGE, 'the batches are larger than segment.bytes; send fewer');
  if (!Number.isSafeInteger(core.offsets.end + offsets)) return invalidRecord('this log has no offsets left');
  return undefined;
}

function invalidRecord(message: string): RefusedAppend {
  return refused('invalid', ErrorCode.INVALID_RECORD, message);
}

function rulesFor(core: LogCore, options: AppendOptions): BatchRules {
  const { crc32c } = core.shared.ports;
  if (options.origin === 'coordinator') return coordinatorBatchRules(crc32c);
  return clientBatchRules(crc32c, { batchBytesMax: core.settings.maxMessageBytes });
}

/**
 * Checks that a client's timestamps are within the limits of the topic. Records without a timestamp are accepted. With
 * `LogAppendTime` the timestamps are replaced, but they are still read, which finds malformed records.
 */
function checkTimes(
  core: LogCore,
  bytes: Uint8Array,
  at: number,
  options: AppendOptions,
  latest: number[],
): RefusedAppend | undefined {
  const { messageTimestampType, messageTimestampBeforeMaxMs, messageTimestampAfterMaxMs } = core.settings;
  if (options.origin !== 'client') return undefined;
  const times = options.recordTimes ?? timesIn(core, bytes, at);
  if ('kind' in times) return times;
  if (messageTimestampType === 'LogAppendTime') return undefined;
  const { earliestMs, latestMs } = times;
  latest.push(latestMs);
  const early = earliestMs >= 0 && options.nowMs - earliestMs > messageTimestampBeforeMaxMs;
  const late = latestMs - options.nowMs > messageTimestampAfterMaxMs;
  if (!early && !late) return undefined;
  const bound = early
    ? `${messageTimestampBeforeMaxMs} ms before (message.timestamp.before.max.ms)`
    : `${messageTimestampAfterMaxMs} ms after (message.timestamp.after.max.ms)`;
  const message = `timestamp ${early ? earliestMs : latestMs} is more than ${bound} the broker's time ${options.nowMs}`;
  return refused('invalid', ErrorCode.INVALID_TIMESTAMP, message);
}

function timesIn(core: LogCore, bytes: Uint8Array, at: number): RecordTimes | RefusedAppend {
  try {
    return readRecordTimes(bytes, at, core.shared.ports);
  } catch (error) {
    if (!(error instanceof RecordBatchError)) throw error;
    return invalidRecord(error.message);
  }
}

/** Checks a batch against the state of its producer. Returns a refusal, the offsets of a duplicate, or undefined if it may be appended. */
function checkProducer(
  core: LogCore,
  bytes: Uint8Array,
  at: number,
  options: AppendOptions,
): RefusedAppend | DuplicateBatch | undefined {
  const producerId = batchProducerId(bytes, at);
  if (producerId < 0) return undefined;
  // Its marker would end the states of all producers, and without one its transaction would stay open.
  if (producerId === resetProducerId) return invalidRecord('this producer id is reserved');
  if (batchIsControl(bytes, at)) {
    const marker = readTransactionMarker(bytes, at);
    if (marker === undefined) return invalidRecord('the control batch holds no end of a transaction');
    const evaluated = core.producers.checkMarker(marker);
    return evaluated.kind === 'refused' ? refused('invalid', evaluated.errorCode, evaluated.message) : undefined;
  }
  if (options.origin !== 'client') return undefined;
  const verdict = core.producers.check(producerFields(bytes, at), options.keepsSequence);
  if (verdict.kind === 'next') return undefined;
  if (verdict.kind === 'refused') return refused('invalid', verdict.errorCode, verdict.message);
  return {
    kind: 'duplicate',
    startOffset: verdict.startOffset as Offset,
    endOffset: verdict.endOffset as Offset,
    logAppendTimeMs: core.settings.messageTimestampType === 'LogAppendTime' ? verdict.timestampMs : noTime,
    logStartOffset: core.offsets.start as Offset,
  };
}

/**
 * Checks batches from a leader. Their offsets must continue the end of this log. There may be gaps, because the leader's
 * log may be compacted. The first batch of an empty log may begin before the start offset: the leader's log starts inside
 * that batch if some of its records were deleted.
 */
function checkReplica(core: LogCore, bytes: Uint8Array): RefusedAppend | undefined {
  const rules = storedBatchRules(core.shared.ports.crc32c, { batchBytesMax: STORED_BATCH_BYTES_MAX });
  let expected = beginsBeforeStart(core, bytes) ? 0 : core.offsets.end;
  let epoch = core.epochs.epochAt(core.offsets.end - 1);
  let at = 0;
  do {
    const fault = validateBatch(bytes, at, bytes.length, rules);
    if (fault !== undefined) return refused('invalid', fault.code, fault.text);
    const baseOffset = batchBaseOffset(bytes, at);
    if (baseOffset < expected) return outOfRange(`a batch starts at ${baseOffset}, this log has all below ${expected}`);
    if (batchLeaderEpoch(bytes, at) < epoch)
      return outOfRange(`the epoch of a batch is behind epoch ${epoch} of this log`);
    epoch = batchLeaderEpoch(bytes, at);
    expected = batchEndOffset(bytes, at);
    at += batchSizeBytes(bytes, at);
  } while (at < bytes.length);
  return undefined;
}

function beginsBeforeStart(core: LogCore, bytes: Uint8Array): boolean {
  if (!core.isUnwritten || bytes.length < batchHeaderBytes) return false;
  const { baseOffset, nameIsDurable } = core.segments.active;
  const fitsSegment = !nameIsDurable || batchBaseOffset(bytes, 0) >= baseOffset;
  return fitsSegment && batchEndOffset(bytes, 0) > core.offsets.end;
}

function outOfRange(message: string): RefusedAppend {
  return refused('invalid', ErrorCode.OFFSET_OUT_OF_RANGE, message);
}

/**
 * Bytes that the writer keeps until they are written, and the tail cache as long as it contains them. Each of them holds
 * a reference to the buffer.
 */
interface KeptBytes {
  readonly bytes: Uint8Array;
  readonly bufferRef: BufferRef;
}

/** The appended bytes with the latest timestamp of each batch, because the batch header may contain another one. */
interface NewBytes extends KeptBytes {
  readonly latest: readonly number[];
}

/**
 * A small batch keeps a much larger buffer alive, so it borrows that, and is copied at the limit of the loans. Memory that is not pooled is
 * always copied. Otherwise it would stay in the tail cache so long that the garbage collector moves it to the old generation.
 */
function ownBytes(core: LogCore, batches: Uint8Array, { bufferRef }: AppendOptions): KeptBytes {
  const isSmallPart = bufferRef !== undefined && batches.length * 2 < bufferRef.memoryBytes;
  const loan = isSmallPart ? core.shared.borrowed.borrow(bufferRef) : undefined;
  if (loan !== undefined) {
    loan.retain();
    return { bytes: batches, bufferRef: loan };
  }
  if (bufferRef === undefined || isSmallPart) {
    const copy = core.shared.ports.buffers.take(batches.length);
    copy.bytes.set(batches);
    copy.retain();
    return { bytes: copy.bytes, bufferRef: copy };
  }
  // The writer and the tail cache each hold a reference.
  bufferRef.retain();
  bufferRef.retain();
  return { bytes: batches, bufferRef };
}

/** Appends checked batches: rolls the segment if needed, assigns the offsets, and passes the bytes to the tail and the writer. */
function take(core: LogCore, writer: GroupWriter, kept: NewBytes, options: AppendOptions): AppendOutcome {
  const { bytes, bufferRef } = kept;
  const isReplica = options.origin === 'replica';
  const startOffset = isReplica ? batchBaseOffset(bytes, 0) : core.offsets.end;
  const offsetsEnd = isReplica ? lastEndOffset(bytes) : startOffset + countOffsets(bytes);
  if (startOffset < core.segments.active.baseOffset) core.segments.beginAt(startOffset);
  // Epochs in which this log led without writing a record may be later than those of its leader's batches.
  if (isReplica) core.epochs.truncateAt(core.offsets.end);
  if (mustRoll(core, { startOffset, endOffset: offsetsEnd, bytes: bytes.length, nowMs: options.nowMs }))
    rollSegment(core, writer, baseOffsetFor(core, startOffset, offsetsEnd));
  const logAppendTimeMs = !isReplica && core.settings.messageTimestampType === 'LogAppendTime' ? options.nowMs : noTime;
  const endOffset = assign(core, kept, options, logAppendTimeMs);
  const { active } = core.segments;
  active.noteAppended(active.sizeBytes + bytes.length, endOffset, options.nowMs, options.arrivedMs);
  core.offsets.noteAppended(endOffset);
  if (isReplica) core.marks.noteReplicated(endOffset);
  const appended = { bytes, bufferRef, startOffset, endOffset };
  core.tail.add(appended, core.offsets.highWatermark);
  writer.enqueue(active, appended, options.bufferRef?.memoryBytes ?? bytes.length, options.gatherBytes ?? 0);
  return {
    kind: 'appended',
    startOffset: startOffset as Offset,
    endOffset: endOffset as Offset,
    logAppendTimeMs,
    logStartOffset: core.offsets.start as Offset,
  };
}

/**
 * A new segment starts at the end of the log, even if the leader's next batch has a higher offset. So recovery knows that
 * a gap between two segments is lost data. Only an offset that is too far away for one segment makes an exception.
 */
function baseOffsetFor(core: LogCore, startOffset: number, endOffset: number): number {
  return endOffset - 1 - core.offsets.end > RELATIVE_OFFSET_MAX ? startOffset : core.offsets.end;
}

function countOffsets(bytes: Uint8Array): number {
  let offsets = 0;
  for (let at = 0; at < bytes.length; at += batchSizeBytes(bytes, at)) offsets += batchLastOffsetDelta(bytes, at) + 1;
  return offsets;
}

function lastEndOffset(bytes: Uint8Array): number {
  let end = 0;
  for (let at = 0; at < bytes.length; at += batchSizeBytes(bytes, at)) end = batchEndOffset(bytes, at);
  return end;
}

/**
 * Writes offsets, epoch and timestamp into the batches, and updates index, epochs and producer states. Returns the new
 * end offset.
 */
function assign(core: LogCore, { bytes, latest }: NewBytes, options: AppendOptions, logAppendTimeMs: number): number {
  const { active } = core.segments;
  let end = core.offsets.end;
  for (let at = 0, size = 0, index = 0; at < bytes.length; at += size, index += 1) {
    size = batchSizeBytes(bytes, at);
    if (options.origin === 'replica') {
      const expected = active.sizeBytes + at === 0 ? active.baseOffset : end;
      if (batchBaseOffset(bytes, at) > expected || lacksRecords(bytes, at)) active.hasGaps = true;
      if (batchRecordCount(bytes, at) === 0) core.marks.noteEmptyBatch(batchEndOffset(bytes, at));
    } else {
      setBatchBaseOffset(bytes, at, end as Offset);
      setBatchLeaderEpoch(bytes, at, options.leaderEpoch);
      const { crc32c } = core.shared.ports;
      const latestMs = latest[index] ?? batchMaxTimestamp(bytes, at);
      if (logAppendTimeMs >= 0) setBatchLogAppendTime(bytes, at, logAppendTimeMs, crc32c);
      else if (latestMs !== batchMaxTimestamp(bytes, at)) setBatchMaxTimestamp(bytes, at, latestMs, crc32c);
    }
    noteInSegment(core, bytes, at, active.sizeBytes + at);
    const aborted = noteBatch(core, bytes, at, { previousEnd: end, nowMs: options.nowMs });
    end = batchEndOffset(bytes, at);
    if (aborted !== undefined) {
      active.aborted?.push(aborted);
      active.abortedCount += 1;
    }
  }
  return end;
}

/** Whether compaction has removed records from the batch. */
function lacksRecords(bytes: Uint8Array, at: number): boolean {
  return batchRecordCount(bytes, at) <= batchLastOffsetDelta(bytes, at);
}

function noteInSegment(core: LogCore, bytes: Uint8Array, at: number, position: number): void {
  const { active } = core.segments;
  const maxTimestampMs = largestTimestamp(bytes, at);
  const batch = {
    baseOffset: batchBaseOffset(bytes, at),
    position,
    sizeBytes: batchSizeBytes(bytes, at),
    maxTimestampMs,
  };
  active.index?.note(batch, core.settings.indexIntervalBytes);
  if (maxTimestampMs > active.maxTimestampMs) active.maxTimestampMs = maxTimestampMs;
}
