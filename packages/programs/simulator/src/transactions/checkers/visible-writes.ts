import type { FinalState, TransactionOperation } from '../history.ts';

/** The number of records of a transaction in the final state. One that is doubled counts twice. */
export function visibleWrites({ writes }: TransactionOperation, { records }: FinalState): number {
  return writes.flatMap(({ key, value }) => records.get(key)?.filter((record) => record.value === value) ?? []).length;
}
