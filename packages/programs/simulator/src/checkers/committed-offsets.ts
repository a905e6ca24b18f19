/**
 * Committed offsets only grow, because each member continues where the last one has committed. So an offset that is lower
 * than an earlier one was lost, or was committed by a member that had lost the partition.
 */
import type { PartitionKey } from '../history/operations.ts';
import type { HistoryChecker, Violation } from './violation.ts';

export const committedOffsetBack: HistoryChecker = {
  invariant: 'committed-offset-back',
  rule: 'a member finds and commits at least the offset that was acknowledged or read before',
  check: ({ offsets }) => {
    const violations: Violation[] = [];
    const highestByPartition = new Map<PartitionKey, { endedAt: number; offset: number }[]>();
    for (const { kind, member, key, offset, startedAt, endedAt } of offsets) {
      const highest = highestByPartition.getOrInsert(key, []);
      // Compare only with the operations that had ended before this request began.
      const before = highest.findLast((one) => one.endedAt < startedAt)?.offset ?? 0;
      if (offset < before)
        violations.push({
          invariant: 'committed-offset-back',
          message: `${member} ${kind === 'read' ? 'found' : 'has committed'} ${key}@${offset}, and ${before} was committed before`,
        });
      highest.push({ endedAt, offset: Math.max(offset, highest.at(-1)?.offset ?? 0) });
    }
    return violations;
  },
};
