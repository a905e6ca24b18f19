/** All rules for transactions. Each yields a sentence for each violation. */
import type { Violation } from '../../checkers/violation.ts';
import type { TransactionHistory } from '../history.ts';
import { abortedReads } from './aborted-read.ts';
import { blockedReaders } from './blocked-readers.ts';
import { differentReads } from './different-reads.ts';
import { inexactCopies } from './inexact-copy.ts';
import { lostTransactions } from './lost-transaction.ts';
import { tornTransactions } from './torn-transaction.ts';
import { wrongOffsets } from './wrong-offset.ts';

const checkers: Readonly<Record<string, (history: TransactionHistory) => Iterable<string>>> = {
  'aborted-read': abortedReads,
  'torn-transaction': tornTransactions,
  'lost-transaction': lostTransactions,
  'different-reads': differentReads,
  'wrong-offset': wrongOffsets,
  'inexact-copy': inexactCopies,
  'blocked-readers': blockedReaders,
};

/** The first violation of each rule. */
export function checkTransactions(history: TransactionHistory): readonly Violation[] {
  return Object.entries(checkers).flatMap(([invariant, check]) => {
    const [message] = check(history);
    return message === undefined ? [] : [{ invariant, message }];
  });
}
