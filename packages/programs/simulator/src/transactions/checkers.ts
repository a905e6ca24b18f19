/** All rules for transactions. Each yields a sentence for each violation. */

import type { Violation } from '../checkers/violation.ts';
import { indexOf, partitionKey } from '../history/history.ts';
import { blockedMsMax } from '../limits.ts';
import type { FinalState, TransactionHistory, TransactionOperation } from './history.ts';
import { copiesTopic, keysOf, ledgerTopic } from './topics.ts';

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

/** A reader gets a record only after its producer has asked for the commit, and never if that commit is refused. */
function* abortedReads({ transactions, reads }: TransactionHistory): Generator<string> {
  const byValue = new Map(transactions.flatMap((one) => one.writes.map(({ value }) => [value, one] as const)));
  for (const { reader, key, records, endedAt } of reads)
    for (const { value, offset } of records) {
      const { commitAskedAt = Number.POSITIVE_INFINITY, isRefused = false } = byValue.get(value) ?? {};
      const reason = isRefused ? 'its commit was refused' : 'nobody had asked for its commit';
      if (isRefused || commitAskedAt > endedAt) yield `${reader} has read ${value} at ${key}@${offset}, and ${reason}`;
    }
}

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

/** The records of an acknowledged commit are visible. */
function* lostTransactions({ transactions, finalStates }: TransactionHistory): Generator<string> {
  for (const state of finalStates)
    for (const transaction of transactions)
      if (transaction.committedAt !== undefined && visibleWrites(transaction, state) < transaction.writes.length)
        yield `the commit of t${transaction.number} was acknowledged, and records of it are missing`;
}

/** Each record that was read is in each final state at the same offset, and a reader from the beginning skips none. */
function* differentReads({ reads, sequentialReaders, finalStates }: TransactionHistory): Generator<string> {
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

/** A stable offset is from a transaction that may commit, and not older than one that has committed. */
function* wrongOffsets({ transactions, offsetReads, finalStates }: TransactionHistory): Generator<string> {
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

/** Without faults, the last stable offset moves on within the transaction timeout and a margin. */
function* blockedReaders({ blockages, healedMs }: TransactionHistory): Generator<string> {
  for (const [location, { sinceMs, untilMs }] of blockages) {
    const blockedMs = Math.round(untilMs - Math.max(sinceMs, healedMs));
    if (blockedMs > blockedMsMax) yield `a transaction has blocked ${location} for ${blockedMs} ms without faults`;
  }
}

/** The number of records of a transaction in the final state. One that is doubled counts twice. */
function visibleWrites({ writes }: TransactionOperation, { records }: FinalState): number {
  return writes.flatMap(({ key, value }) => records.get(key)?.filter((record) => record.value === value) ?? []).length;
}
