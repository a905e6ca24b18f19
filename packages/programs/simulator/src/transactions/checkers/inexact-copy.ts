import { indexOf, partitionKey } from '../../history/history.ts';
import type { TransactionHistory } from '../history.ts';
import { copiesTopic, keysOf, ledgerTopic } from '../topics.ts';

/** The copies are the records of the ledger before the offsets of the copiers: each once, in their order. */
export function* inexactCopies({ finalStates }: TransactionHistory): Generator<string> {
  for (const { records, copied } of finalStates) {
    for (const key of keysOf(ledgerTopic)) {
      const endOffset = copied[indexOf(key)] ?? -1;
      const input = (records.get(key) ?? []).filter(({ offset }) => offset < endOffset);
      const output = records.get(partitionKey(copiesTopic, indexOf(key))) ?? [];
      const longer = input.length > output.length ? input : output;
      const at = longer.findIndex((_, index) => input[index]?.value !== output[index]?.value);
      if (at >= 0)
        yield `record ${at} of ${key} before offset ${endOffset} is ${input[at]?.value}, and its copy is ${output[at]?.value}`;
    }
  }
}
