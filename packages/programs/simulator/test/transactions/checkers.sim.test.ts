/** The rules for transactions, on small histories. Whole runs: `npm run simulate -- --scenario transactions`. */
import { expect, test } from 'vitest';
import type { PolledRecord } from '../../src/history/operations.ts';
import { blockedMsMax } from '../../src/limits.ts';
import { checkTransactions } from '../../src/transactions/checkers.ts';
import { TransactionHistory } from '../../src/transactions/history.ts';

const a = { offset: 0, value: 'a' };
const b = { offset: 0, value: 'b' };

/** One committed transaction with two records and an offset. Its first record is copied. */
function correctRun() {
  const history = new TransactionHistory();
  const transaction = Object.assign(history.begin(), { group: 'g', commitAskedAt: 2, committedAt: 4 });
  transaction.writes.push({ key: 'ledger/0', value: 'a' }, { key: 'ledger/1', value: 'b' });
  const records = new Map<string, PolledRecord[]>([
    ['ledger/0', [a]],
    ['ledger/1', [b]],
    ['copies/0', [a]],
  ]);
  history.finalStates.push({ records, copied: [1, -1, -1] });
  history.reads.push({ reader: 'r', key: 'ledger/0', records: [a], endedAt: 3 });
  history.offsetReads.push({ group: 'g', offset: 1, startedAt: 7, endedAt: 8 });
  history.healedMs = 1000;
  history.blocked('ledger/0@0', 0);
  history.blocked('ledger/0@0', 1000 + blockedMsMax);
  return { history, records };
}

const cases: readonly (readonly [string, (run: ReturnType<typeof correctRun>) => unknown, readonly string[]])[] = [
  ['a correct run', () => undefined, []],
  [
    'a read before the commit',
    ({ history }) => history.reads.push({ reader: 'r', key: 'ledger/1', records: [b], endedAt: 1 }),
    ['aborted-read'],
  ],
  [
    'a read of a refused commit',
    ({ history }) => history.transactions.map((transaction) => Object.assign(transaction, { isRefused: true })),
    ['aborted-read'],
  ],
  ['a missing record', ({ records }) => records.delete('ledger/1'), ['torn-transaction', 'lost-transaction']],
  ['a doubled record', ({ records }) => records.set('ledger/1', [b, { ...b, offset: 1 }]), ['torn-transaction']],
  [
    'a record at another offset',
    ({ history }) => history.reads.push({ reader: 'r', key: 'ledger/1', records: [{ ...b, offset: 5 }], endedAt: 5 }),
    ['different-reads'],
  ],
  [
    'an old offset after the commit',
    ({ history }) => history.offsetReads.unshift({ group: 'g', offset: -1, startedAt: 5, endedAt: 6 }),
    ['wrong-offset'],
  ],
  ['a missing copy', ({ records }) => records.delete('copies/0'), ['inexact-copy']],
  ['a copy without its offset', ({ records }) => records.set('copies/1', [b]), ['inexact-copy']],
  ['a long blockage', ({ history }) => history.blocked('ledger/0@0', 1001 + blockedMsMax), ['blocked-readers']],
];

test.each(cases)('%s', (_, change, invariants) => {
  const run = correctRun();
  change(run);

  expect(checkTransactions(run.history).map(({ invariant }) => invariant)).toEqual(invariants);
});
