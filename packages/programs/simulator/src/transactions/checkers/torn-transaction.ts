import type { TransactionHistory } from '../history.ts';
import { visibleWrites } from './visible-writes.ts';

/** If a record or the offset of a transaction is visible, each of its records is visible once. */
export function* tornTransactions({ transactions, finalStates, offsetReads }: TransactionHistory): Generator<string> {
  const offsets = new Set(offsetReads.map(({ offset }) => offset));
  for (const state of finalStates) {
    for (const transaction of transactions) {
      const { number, writes } = transaction;
      const visible = visibleWrites(transaction, state);
      if (visible !== writes.length && (visible > 0 || offsets.has(number)))
        yield `t${number} has written ${writes.length} records, and ${visible} are visible${offsets.has(number) ? ' with its offset' : ''}`;
    }
  }
}
