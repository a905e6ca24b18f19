import type { TransactionHistory } from '../history.ts';
import { visibleWrites } from './visible-writes.ts';

/** The records of an acknowledged commit are visible. */
export function* lostTransactions({ transactions, finalStates }: TransactionHistory): Generator<string> {
  for (const state of finalStates)
    for (const transaction of transactions)
      if (transaction.committedAt !== undefined && visibleWrites(transaction, state) < transaction.writes.length)
        yield `the commit of t${transaction.number} was acknowledged, and records of it are missing`;
}
