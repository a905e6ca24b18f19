import type { TransactionHistory, TransactionOperation } from '../history.ts';
import { visibleWrites } from './visible-writes.ts';

/** A stable offset is from a transaction that may commit, and not older than one that has committed. */
export function* wrongOffsets({ transactions, offsetReads, finalStates }: TransactionHistory): Generator<string> {
  for (const { group, offset, startedAt, endedAt } of offsetReads) {
    const own = transactions.filter((one) => one.group === group);
    const askedAt = own.find(({ number }) => number === offset)?.commitAskedAt ?? Number.POSITIVE_INFINITY;
    if (offset >= 0 && askedAt > endedAt)
      yield `${group} had the offset of t${offset}, and nobody had asked for its commit`;
    const newer = own.find(({ number, committedAt = startedAt }) => number > offset && committedAt < startedAt);
    if (newer !== undefined) yield `${group} had the offset ${offset} after the commit of t${newer.number}`;
  }
  const [state] = finalStates;
  const lastOffsets = new Map(offsetReads.map(({ group, offset }) => [group, offset]));
  const lacksOffset = ({ group, number }: TransactionOperation): boolean =>
    group !== undefined && (lastOffsets.get(group) ?? -1) < number;
  for (const transaction of transactions.filter(lacksOffset))
    if (state !== undefined && visibleWrites(transaction, state) > 0)
      yield `the records of t${transaction.number} are visible, and its offset is not`;
}
