import { blockedMsMax } from '../../limits.ts';
import type { TransactionHistory } from '../history.ts';

/** Without faults, the last stable offset moves on within the transaction timeout and a margin. */
export function* blockedReaders({ blockages, healedMs }: TransactionHistory): Generator<string> {
  for (const [location, { sinceMs, untilMs }] of blockages) {
    const blockedMs = Math.round(untilMs - Math.max(sinceMs, healedMs));
    if (blockedMs > blockedMsMax) yield `a transaction has blocked ${location} for ${blockedMs} ms without faults`;
  }
}
