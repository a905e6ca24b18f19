/**
 * A consumer group processes every record at least once. Its members commit only what was returned to them, so a record
 * below a committed offset that no member got was skipped.
 */
import type { PartitionKey } from '../history/operations.ts';
import { isPromised, logStarts } from './known-records.ts';
import type { HistoryChecker, Violation } from './violation.ts';

export const skippedByGroup: HistoryChecker = {
  invariant: 'skipped-by-group',
  rule: 'every acknowledged record below a committed offset was returned to a member of the group',
  check: (history) => {
    const returned = new Map<PartitionKey, Set<number>>();
    for (const { group, key, records } of history.polls) {
      if (group === undefined) continue;
      const offsets = returned.getOrInsertComputed(key, () => new Set());
      for (const { offset } of records) offsets.add(offset);
    }
    const committed = new Map<PartitionKey, number>();
    // Include the offsets that members have fetched, because automatic commits appear in the history only that way.
    for (const { key, offset } of history.offsets) committed.set(key, Math.max(committed.get(key) ?? 0, offset));
    const starts = logStarts(history);
    const violations: Violation[] = [];
    for (const send of history.sends) {
      const { key, baseOffset, values } = send;
      const offsets = returned.get(key);
      if (offsets === undefined || baseOffset === undefined) continue;
      if (!isPromised(history, send) || !history.isAlive(key)) continue;
      for (const [index, value] of values.entries()) {
        const offset = baseOffset + index;
        const end = committed.get(key) ?? 0;
        if (offset >= end || offset < (starts.get(key) ?? 0) || offsets.has(offset)) continue;
        const message = `${value} at ${key}@${offset} was returned to no member, and ${end} is committed`;
        violations.push({ invariant: 'skipped-by-group', message });
      }
    }
    return violations;
  },
};
