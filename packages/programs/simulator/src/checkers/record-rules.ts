/** The rules for which records exist, and where. Each yields a sentence for each violation. */
import type { History } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { finalRecords, type LocatedRecord, locatedRecordsOf, logStarts, promisedRecords } from './known-records.ts';

/** An offset of a partition has the same value for all clients. */
export function* inconsistentOffsets(history: History): Generator<string> {
  const first = new Map<string, LocatedRecord>();
  for (const [key, located] of locatedRecordsOf(history)) {
    const at = `${key}@${located.offset}`;
    const before = first.getOrInsert(at, located);
    if (before.value !== located.value)
      yield `${at} holds ${before.value} (${before.source}) and ${located.value} (${located.source})`;
  }
}

/** A value of an idempotent producer is at only one offset, even if it was sent several times. */
export function* duplicates(history: History): Generator<string> {
  const once = new Set(history.sends.filter((send) => send.idempotent).flatMap((send) => send.values));
  const locations = new Map<string, string>();
  for (const [key, { offset, value, source }] of locatedRecordsOf(history)) {
    if (!once.has(value)) continue;
    const at = `${key}@${offset}`;
    const before = locations.getOrInsert(value, at);
    if (before !== at) yield `${value} lies at ${before} and at ${at} (${source})`;
  }
}

/** No acknowledged record is skipped. If a client has read a later offset, some client has read this record, unless it was deleted. */
export function* lostWrites(history: History): Generator<string> {
  const highest = new Map<string, number>();
  const read = new Set<string>();
  for (const { key, records } of history.polls) {
    for (const { offset, value } of records) {
      read.add(value);
      if (offset > (highest.get(key) ?? -1)) highest.set(key, offset);
    }
  }
  for (const { key, offset, value } of promisedRecords(history))
    if (!read.has(value) && offset <= (highest.get(key) ?? -1))
      yield `${value} was acknowledged at ${key}@${offset} and never read, but offset ${highest.get(key)} was`;
}

/** Every acknowledged value is found by each final read, in which a new client reads everything after the last fault. */
export function* unseenWrites(history: History): Generator<string> {
  for (let finalRead = 1; finalRead <= history.finalReads; finalRead += 1) {
    const found = finalRecords(history, finalRead);
    for (const { key, offset, value } of promisedRecords(history)) {
      const there = found.get(key)?.get(offset);
      if (there !== value)
        yield `${value} was acknowledged at ${key}@${offset}; final read ${finalRead} found ${there ?? 'nothing'} there`;
    }
  }
}

/** A record that one reader has received exists for every later reader, unless it was deleted. */
export function* vanishedRecords(history: History): Generator<string> {
  const starts = logStarts(history);
  for (let finalRead = 1; finalRead <= history.finalReads; finalRead += 1) {
    const found = finalRecords(history, finalRead);
    for (const poll of history.polls) {
      const isEarlier = poll.finalRead < finalRead;
      if (!isEarlier || !history.isAlive(poll.key)) continue;
      for (const { offset, value } of poll.records) {
        const there = found.get(poll.key)?.get(offset);
        if (offset >= (starts.get(poll.key) ?? 0) && there !== value)
          yield `${poll.consumer} read ${value} at ${poll.key}@${offset}; final read ${finalRead} found ${there ?? 'nothing'}`;
      }
    }
  }
}

/** Every value that is read was sent to that partition, byte for byte. */
export function* inventedRecords(history: History): Generator<string> {
  const sentTo = new Map<string, string>();
  for (const { key, values } of history.sends) for (const value of values) sentTo.set(value, key);
  for (const { key, records, consumer } of history.polls)
    for (const { offset, value } of records)
      if (sentTo.get(value) !== key)
        yield `${consumer} read ${value} at ${key}@${offset}, which was sent to ${sentTo.get(value) ?? 'no partition'}`;
}

/** A value whose send has certainly failed is never read. */
export function* failedWrites(history: History): Generator<string> {
  const refused = new Set(history.sends.filter((send) => send.outcome === 'failed').flatMap((send) => send.values));
  for (const { key, records } of history.polls)
    for (const { offset, value } of records)
      if (refused.has(value)) yield `${value} was refused and read at ${key}@${offset}`;
}

/**
 * A consumer group processes every record at least once. Its members commit only what was returned to them, so a record
 * below a committed offset that no member got was skipped.
 */
export function* skippedByGroup(history: History): Generator<string> {
  const returned = new Map<PartitionKey, Set<number>>();
  for (const { group, key, records } of history.polls) {
    if (group === undefined) continue;
    const offsets = returned.getOrInsertComputed(key, () => new Set());
    for (const { offset } of records) offsets.add(offset);
  }
  const committed = new Map<PartitionKey, number>();
  // Include the offsets that members have fetched, because automatic commits appear in the history only that way.
  for (const { key, offset } of history.offsets) committed.set(key, Math.max(committed.get(key) ?? 0, offset));
  for (const { key, offset, value } of promisedRecords(history)) {
    const end = committed.get(key) ?? 0;
    if (offset < end && returned.get(key)?.has(offset) === false)
      yield `${value} at ${key}@${offset} was returned to no member, and ${end} is committed`;
  }
}

/** A topic begins at offset 0 and contains exactly its own records, also if an earlier one had the same name (FAULT-135). */
export function* recreatedTopics({ topicLives }: History): Generator<string> {
  for (const { name, topicId, sent, acknowledged, found } of topicLives) {
    const topic = `${name} ${topicId}`;
    for (const [index, { offset, value }] of found.entries()) {
      if (offset !== index) yield `${topic}: record ${index} has the offset ${offset}`;
      if (!sent.includes(value)) yield `${topic}: ${value} at offset ${offset} was not sent to it`;
      const expected = acknowledged.get(offset) ?? value;
      if (expected !== value) yield `${topic}: ${expected} was acknowledged at offset ${offset}, which has ${value}`;
    }
  }
}
