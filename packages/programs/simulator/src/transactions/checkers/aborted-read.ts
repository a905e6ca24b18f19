import type { TransactionHistory } from '../history.ts';

/** A reader gets a record only after its producer has asked for the commit. */
export function* abortedReads({ transactions, reads }: TransactionHistory): Generator<string> {
  const askedAt = new Map(
    transactions.flatMap(({ writes, commitAskedAt }) => writes.map(({ value }) => [value, commitAskedAt] as const)),
  );
  for (const { reader, key, records, endedAt } of reads)
    for (const { value, offset } of records)
      if ((askedAt.get(value) ?? Number.POSITIVE_INFINITY) > endedAt)
        yield `${reader} has read ${value} at ${key}@${offset}, and nobody had asked for its commit`;
}
