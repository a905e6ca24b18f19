import type { TransactionHistory } from '../history.ts';

/** Each record that was read is in each final state at the same offset, and a reader from the beginning skips none. */
export function* differentReads({ reads, sequentialReaders, finalStates }: TransactionHistory): Generator<string> {
  for (const state of finalStates) {
    const counts = new Map<string, number>();
    for (const { reader, key, records } of reads) {
      const all = state.records.get(key) ?? [];
      const before = counts.get(`${reader} ${key}`) ?? 0;
      counts.set(`${reader} ${key}`, before + records.length);
      for (const [index, { offset, value }] of records.entries()) {
        const final = sequentialReaders.has(reader) ? all[before + index] : all.find((one) => one.offset === offset);
        if (final?.offset !== offset || final.value !== value)
          yield `${reader} has read ${value} at ${key}@${offset}, and a final read has ${final?.value} at ${final?.offset}`;
      }
    }
  }
}
