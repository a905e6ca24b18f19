/** An offset of a partition has the same value for all clients. */
import type { LocatedRecord } from './known-records.ts';
import { locatedRecordsOf } from './known-records.ts';
import type { HistoryChecker, Violation } from './violation.ts';

export const inconsistentOffsets: HistoryChecker = {
  invariant: 'inconsistent-offsets',
  rule: 'one offset of a partition holds one value',
  check: (history) => {
    const first = new Map<string, LocatedRecord>();
    const violations: Violation[] = [];
    for (const [key, located] of locatedRecordsOf(history)) {
      const at = `${key}@${located.offset}`;
      const before = first.get(at);
      if (before === undefined) first.set(at, located);
      else if (before.value !== located.value)
        violations.push({
          invariant: 'inconsistent-offsets',
          message: `${at} holds ${before.value} (${before.source}) and ${located.value} (${located.source})`,
        });
    }
    return violations;
  },
};
