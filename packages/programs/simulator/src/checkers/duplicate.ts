/** A value of an idempotent producer is at only one offset, even if it was sent several times. */
import { locatedRecordsOf } from './known-records.ts';
import type { HistoryChecker, Violation } from './violation.ts';

export const duplicate: HistoryChecker = {
  invariant: 'duplicate',
  rule: 'a value of an idempotent producer lies at one offset',
  check: (history) => {
    const once = new Set(history.sends.filter((send) => send.idempotent).flatMap((send) => send.values));
    const locations = new Map<string, string>();
    const violations: Violation[] = [];
    for (const [key, { offset, value, source }] of locatedRecordsOf(history)) {
      if (!once.has(value)) continue;
      const at = `${key}@${offset}`;
      const before = locations.get(value);
      if (before === undefined) locations.set(value, at);
      else if (before !== at)
        violations.push({ invariant: 'duplicate', message: `${value} lies at ${before} and at ${at} (${source})` });
    }
    return violations;
  },
};
