import { expect, test } from 'vitest';
import { checkTransactions } from '../src/doctor/check-transactions.ts';

function open(partition: number, minutes: number, transactionalId?: string) {
  const producer = { producerId: 7, producerEpoch: 0, transactionalId };
  return { topic: 'orders', partition, startOffset: 40, blockingMs: minutes * 60_000, ...producer };
}

test('a young transaction is fine', () => {
  expect(checkTransactions({ transactions: [open(0, 1, 'a')], incompleteBecause: undefined })).toMatchObject([
    { level: 'ok' },
  ]);
});

test('an old transaction is reported once, with the command that aborts it', () => {
  const transactions = [open(0, 25), open(1, 3, 'copier'), open(2, 3, 'copier')];

  const findings = checkTransactions({ transactions, incompleteBecause: undefined });

  expect(findings.map(({ level }) => level)).toEqual(['problem', 'warning']);
  expect(findings[0]?.remedy).toContain('ottla transaction abort --topic orders --partition 0 --start-offset 40');
  expect(findings[1]?.found).toMatch(/^copier has blocked .* for 3 minutes$/);
  expect(findings[1]?.remedy).toContain('ottla transaction abort copier');
});
