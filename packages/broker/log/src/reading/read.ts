/**
 * Reads complete batches: from the tail cache immediately, otherwise from a segment file. For batches from a file, the
 * position, the epoch and the CRC are checked. A damaged batch is never returned, but the others can still be read.
 */
import { assert, ErrorCode, FileSystemError, fileNameOf, messageOf, type Offset, releaseAll } from '@ottla/base';
import { isGone } from '../files/file-pool.ts';
import { READ_ATTEMPTS_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { FoundDamage } from '../outcomes/log-damage.ts';
import type { ReadDamaged, ReadOutcome, ReadRequest } from '../outcomes/read-outcome.ts';
import { withoutEmptyBatches } from './empty-batches.ts';
import { readRange, seemsTrusted } from './read-range.ts';
import { readSegment } from './read-segment.ts';

/** Implements `PartitionLog.read`. */
export function readLog(core: LogCore, request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
  core.tail.noteReader();
  const outcome = readStored(core, request);
  if (request.hidesEmptyBatches !== true) return outcome;
  const tailStart = core.tail.startOffset ?? Number.POSITIVE_INFINITY;
  if (request.startOffset >= Math.max(tailStart, core.marks.appendedEmptyEnd)) return outcome;
  const hide = (found: ReadOutcome): ReadOutcome | Promise<ReadOutcome> =>
    withoutEmptyBatches(found, request, (next) => readStored(core, next));
  return outcome instanceof Promise ? outcome.then(hide) : hide(outcome);
}

/** Reads written batches: as a range of a file if the request allows it, else from the tail in memory, else from the files. */
function readStored(core: LogCore, request: ReadRequest, hasOpened = false): ReadOutcome | Promise<ReadOutcome> {
  const outOfRange = checkRange(core, request.startOffset);
  if (outOfRange !== undefined) return outOfRange;
  const endOffsetMax = Math.min(request.endOffsetMax, core.offsets.writtenEnd) as Offset;
  if (request.startOffset >= endOffsetMax) return nothing(request.startOffset);
  const bounded = endOffsetMax === request.endOffsetMax ? request : { ...request, endOffsetMax };
  const { range } = request;
  // Taking what was read ahead starts the next such read, which verifies the following batches in the background.
  const ranged = range && core.ahead?.has(request.startOffset) !== true ? readRange(core, bounded, range) : undefined;
  if (ranged instanceof Promise) {
    if (!hasOpened) return ranged.then(() => readStored(core, request, true));
  } else if (ranged !== undefined) {
    core.shared.metrics.readsFromFiles.add(1);
    return ranged;
  }
  const tail = core.tail.read(bounded);
  if (tail !== undefined) {
    core.shared.metrics.readsFromTail.add(1);
    return {
      kind: 'batches',
      chunks: tail.chunks,
      bufferRefs: tail.bufferRefs,
      bytes: tail.bytes,
      nextOffset: tail.nextOffset as Offset,
    };
  }
  core.shared.metrics.readsFromFiles.add(1);
  const read = readInOrder(core, bounded);
  if (range === undefined) return read;
  return read instanceof Promise ? read.then((found) => asRange(core, bounded, found)) : asRange(core, bounded, read);
}

/** The batches are verified and in the page cache now. As a range they need no memory while they wait for the reader. */
function asRange(core: LogCore, request: ReadRequest, outcome: ReadOutcome): ReadOutcome {
  if (outcome.kind !== 'batches' || request.range === undefined || checkRange(core, request.startOffset) !== undefined)
    return outcome;
  const bounds = { ...request, endOffsetMax: outcome.nextOffset, minOneBatch: false };
  const ranged = readRange(core, bounds, { ...request.range, bytesMax: outcome.bytes });
  if (ranged === undefined || ranged instanceof Promise) return outcome;
  releaseAll(outcome.bufferRefs);
  return ranged;
}

/** Reads from files, and reads ahead if the request continues an earlier one. */
function readInOrder(core: LogCore, request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
  if (request.readAhead === false) return readFiles(core, request);
  const ahead = core.ahead ?? core.beginReadAhead((wanted) => readFiles(core, wanted));
  const read = ahead.take(request) ?? readFiles(core, request);
  if (!(read instanceof Promise)) return readOn(core, request, read);
  return read.then((outcome) => readOn(core, request, outcome));
}

function readOn(core: LogCore, request: ReadRequest, outcome: ReadOutcome): ReadOutcome {
  if (request.range !== undefined && outcome.kind === 'batches' && seemsTrusted(core, outcome.nextOffset))
    return outcome;
  const filesEnd = Math.min(core.offsets.writtenEnd, core.tail.startOffset ?? core.offsets.writtenEnd);
  core.ahead?.readOn(request, outcome, filesEnd);
  return outcome;
}

function checkRange(core: LogCore, offset: number): ReadOutcome | undefined {
  if (offset >= core.offsets.start && offset <= core.offsets.end) return undefined;
  return {
    kind: 'outOfRange',
    errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
    startOffset: core.offsets.start as Offset,
    endOffset: core.offsets.end as Offset,
  };
}

function nothing(nextOffset: Offset): ReadOutcome {
  return { kind: 'batches', chunks: [], bufferRefs: [], bytes: 0, nextOffset };
}

/**
 * A segment may be deleted or compacted between the lookup and the read. The lookup is then repeated. A disk error may pass, so the
 * read is repeated too. If the file stays missing or unreadable, another replica should serve the records.
 */
async function readFiles(core: LogCore, request: ReadRequest): Promise<ReadOutcome> {
  const { rewindsEnded } = core.status;
  for (let attempt = 1; ; attempt += 1) {
    const outOfRange = checkRange(core, request.startOffset);
    if (outOfRange !== undefined) return outOfRange;
    try {
      return await readSegments(core, request);
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      const isLost = error.code === 'io' || error.code === 'notFound';
      if ((isLost || isGone(error)) && attempt < READ_ATTEMPTS_MAX) continue;
      const wasTruncated = core.status.rewindsBegun > rewindsEnded;
      if (isLost && !wasTruncated && core.status.state !== 'closed')
        core.listener.onDamaged?.(unreadable(core, request, error));
      return storageError(core, request, error);
    }
  }
}

async function readSegments(core: LogCore, request: ReadRequest): Promise<ReadOutcome> {
  assert(request.startOffset >= core.offsets.localStart, 'the local files have every offset that can be read');
  for (const segment of core.segments.from(request.startOffset)) {
    if (segment.baseOffset >= request.endOffsetMax) break;
    if (segment.writtenBytes === 0 || segment.writtenEndOffset <= request.startOffset) continue;
    const found = await readSegment(core, segment, request);
    if (found !== undefined) return found;
  }
  return nothing(request.startOffset);
}

function unreadable(core: LogCore, { startOffset }: ReadRequest, error: FileSystemError): FoundDamage {
  const { endOffset } = core.segments.at(startOffset);
  return { file: fileNameOf(error.path), reason: messageOf(error), endOffset };
}

function storageError(core: LogCore, request: ReadRequest, error: FileSystemError): ReadDamaged {
  const message = `offset ${request.startOffset} of ${core.location.topicId}-${core.location.partition} cannot be read: ${messageOf(error)}`;
  core.shared.ports.logger.error('log.read_failed', {
    topicId: core.location.topicId,
    partition: core.location.partition,
    offset: request.startOffset,
    reason: messageOf(error),
  });
  return { kind: 'damaged', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message };
}
