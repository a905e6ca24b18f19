/** Facts of a history about each partition, which several rules use. It checks nothing. */
import type { History } from '../history/history.ts';
import type { PartitionKey, PolledRecord, SendOperation } from '../history/operations.ts';

/** A value at an offset, and the client that reported it. */
export interface LocatedRecord {
  readonly offset: number;
  readonly value: string;
  readonly source: string;
}

/** All values of the history with a known offset: polled records and acknowledged sends. */
export function* locatedRecordsOf(history: History): Generator<readonly [key: PartitionKey, located: LocatedRecord]> {
  for (const poll of history.polls) {
    const source = `${poll.consumer} polled it`;
    for (const { offset, value } of poll.records) yield [poll.key, { offset, value, source }];
  }
  for (const send of history.sends) {
    const { baseOffset } = send;
    if (!isPromised(history, send) || baseOffset === undefined) continue;
    const source = `${send.producer} was told so`;
    for (const [index, value] of send.values.entries()) yield [send.key, { offset: baseOffset + index, value, source }];
  }
}

/** Whether the send was acknowledged, and the acknowledgement is still valid. */
export function isPromised(history: History, send: SendOperation): boolean {
  if (send.outcome !== 'ok' || send.acks === 'none') return false;
  return send.acks === 'all' || !history.disturbed;
}

/** The acknowledged records that must still exist: neither their topic nor they themselves were deleted. */
export function* promisedRecords(history: History): Generator<PolledRecord & { readonly key: PartitionKey }> {
  const starts = logStarts(history);
  for (const send of history.sends) {
    const { key, baseOffset, values } = send;
    if (!isPromised(history, send) || baseOffset === undefined || !history.isAlive(key)) continue;
    for (const [index, value] of values.entries())
      if (baseOffset + index >= (starts.get(key) ?? 0)) yield { key, offset: baseOffset + index, value };
  }
}

/** The highest log start in all responses about a partition. */
export function logStarts(history: History): ReadonlyMap<PartitionKey, number> {
  const starts = new Map<PartitionKey, number>();
  for (const { key, logStart } of history.polls) starts.set(key, Math.max(starts.get(key) ?? 0, logStart));
  return starts;
}

/** The values of one final read, by partition and offset. */
export function finalRecords(history: History, finalRead: number): Map<PartitionKey, Map<number, string>> {
  const found = new Map<PartitionKey, Map<number, string>>();
  for (const poll of history.polls) {
    if (poll.finalRead !== finalRead) continue;
    const records = found.getOrInsertComputed(poll.key, () => new Map());
    for (const { offset, value } of poll.records) records.set(offset, value);
  }
  return found;
}
