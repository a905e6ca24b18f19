/** The rules for the order of offsets, sequence numbers and producer ids. Each yields a sentence for each violation. */
import type { History } from '../history/history.ts';
import type { PartitionKey, PolledRecord, PollOperation } from '../history/operations.ts';
import { isPromised } from './known-records.ts';

/** The offsets of one producer's sends to a partition increase in the order of sending. */
export function* nonmonotonicSends(history: History): Generator<string> {
  const last = new Map<string, PolledRecord>();
  for (const send of history.sends) {
    if (!isPromised(history, send) || send.baseOffset === undefined) continue;
    const stream = `${send.producer} to ${send.key}`;
    const before = last.get(stream);
    const [value = ''] = send.values;
    if (before !== undefined && send.baseOffset <= before.offset)
      yield `${stream}: ${value} got offset ${send.baseOffset} after ${before.value} had got ${before.offset}`;
    last.set(stream, { offset: send.baseOffset + send.values.length - 1, value });
  }
}

/**
 * A reader with assigned partitions continues at its position, and skips no offset. There are no compacted topics and no
 * transactions here, so offsets have no gaps, and a gap is a skipped record.
 */
export function* pollSkips({ polls }: History): Generator<string> {
  for (const { consumer, key, position, records } of polls) {
    let expected = position;
    for (const { offset, value } of records) {
      if (offset > expected) {
        yield `${consumer} stood at ${key}@${expected} and got ${value} of offset ${offset}`;
        break;
      }
      expected = offset + 1;
    }
  }
}

/** A reader never gets a record in front of its position, so it reads none twice. */
export function* nonmonotonicPolls({ polls }: History): Generator<string> {
  const positions = new Map<string, number>();
  for (const poll of polls) {
    const stream = `${poll.consumer}#${poll.assignment} ${poll.key}`;
    const position = Math.max(poll.position, positions.get(stream) ?? 0);
    const early = poll.records.find(({ offset }) => offset < position);
    if (early !== undefined) yield `${stream} stood at ${position} and got ${early.value} of offset ${early.offset}`;
    positions.set(stream, (poll.records.at(-1)?.offset ?? position - 1) + 1);
  }
}

/** The log start in fetch responses never decreases. A new leader may not know a deletion that was not acknowledged. */
export function logStartsBack(history: History): Iterable<string> {
  const mayHaveMissedDeletion = ({ key, logStart }: PollOperation, index: number): boolean =>
    history.leadersChange &&
    history.recordDeletions.every((one) => one.key !== key || one.polls > index || one.logStart <= logStart);
  return backSteps(history, 'logStart', mayHaveMissedDeletion);
}

/** The high watermark in fetch responses never decreases while the leader is the same. */
export function highWatermarksBack(history: History): Iterable<string> {
  return backSteps(history, 'highWatermark', () => history.leadersChange);
}

function* backSteps(
  { polls }: History,
  bound: 'logStart' | 'highWatermark',
  mayDecrease: (poll: PollOperation, index: number) => boolean,
): Generator<string> {
  const last = new Map<string, number>();
  for (const [index, poll] of polls.entries()) {
    const stream = `${poll.consumer} ${poll.key}`;
    const now = poll[bound];
    // Old versions of Fetch do not return the log start.
    if (now < 0) continue;
    const before = last.get(stream) ?? 0;
    if (now < before && !mayDecrease(poll, index)) yield `${stream} got ${before} and then ${now}`;
    last.set(stream, now);
  }
}

/** INV-HW-1 as readers see it: log start <= offset < high watermark. */
export function* outsideOfLog({ polls }: History): Generator<string> {
  for (const { consumer, key, records, logStart, highWatermark } of polls) {
    const outside = records.find(({ offset }) => offset < logStart || offset >= highWatermark);
    const areBoundsReversed = logStart > highWatermark;
    if (outside === undefined && !areBoundsReversed) continue;
    const what = outside === undefined ? 'nothing' : `offset ${outside.offset}`;
    yield `${consumer} got ${what} of ${key}, whose bounds were ${logStart} and ${highWatermark}`;
  }
}

/** An idempotent producer that sends its batches in order, and repeats them in order, is never refused for its sequence. */
export function* refusedSequences(history: History): Generator<string> {
  for (const { producer, key, error, value } of history.refusals)
    if (history.isAlive(key)) yield `${producer} to ${key}: ${value} was refused with ${error}`;
}

/** A producer id and epoch is handed out once. */
export function* repeatedProducerIds({ grants }: History): Generator<string> {
  const owners = new Map<string, string>();
  for (const { producer, producerId, producerEpoch } of grants) {
    const id = `${producerId}:${producerEpoch}`;
    if (owners.has(id)) yield `${id} was assigned to ${owners.get(id)} and to ${producer}`;
    owners.set(id, producer);
  }
}

/**
 * Committed offsets only grow, because each member continues where the last one has committed. So an offset that is lower
 * than an earlier one was lost, or was committed by a member that had lost the partition.
 */
export function* committedOffsetsBack({ offsets }: History): Generator<string> {
  const highestByPartition = new Map<PartitionKey, { endedAt: number; offset: number }[]>();
  for (const { kind, member, key, offset, startedAt, endedAt } of offsets) {
    const highest = highestByPartition.getOrInsert(key, []);
    // Compare only with the operations that had ended before this request began.
    const before = highest.findLast((one) => one.endedAt < startedAt)?.offset ?? 0;
    if (offset < before)
      yield `${member} ${kind === 'read' ? 'found' : 'has committed'} ${key}@${offset}, and ${before} was committed before`;
    highest.push({ endedAt, offset: Math.max(offset, highest.at(-1)?.offset ?? 0) });
  }
}
