import type { TransactionHistory } from '../history.ts';

/** A reader gets a record only after its producer has asked for the commit, and never if that commit is refused. */
export function* abortedReads({ transactions, reads }: TransactionHistory): Generator<string> {
  const byValue = new Map(transactions.flatMap((one) => one.writes.map(({ value }) => [value, one] as const)));
  for (const { reader, key, records, endedAt } of reads)
    for (const { value, offset } of records) {
      const { commitAskedAt = Number.POSITIVE_INFINITY, isRefused = false } = byValue.get(value) ?? {};
      const reason = isRefused ? 'its commit was refused' : 'nobody had asked for its commit';
      if (isRefused || commitAskedAt > endedAt) yield `${reader} has read ${value} at ${key}@${offset}, and ${reason}`;
    }
}
