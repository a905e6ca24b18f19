/** Compares the results of the transfers with what a consumer reads of the accounts and the receipts. */
import type { Violation } from '../checkers/violation.ts';
import { type ConnectionOptions, committedRecords } from '../keys/operations.ts';
import { accountsTopic, type Booking, openingBalance, receiptsTopic, type TransferResult } from './bank.ts';

export class TransferAudit {
  readonly violations: Violation[] = [];
  /** The attempts of each transfer. One is `unknown` until it has ended. */
  readonly #attempts = new Map<number, { result: TransferResult }[]>();

  /** Records a new attempt of a transfer. Call the returned function with its result. */
  begin(serial: number): (result: TransferResult) => void {
    const attempt = { result: 'unknown' as TransferResult };
    this.#attempts.getOrInsert(serial, []).push(attempt);
    return (result) => void (attempt.result = result);
  }

  /** A new transfer, or with a `chance` below 0.25 one of the last five, which may still be running. */
  nextSerial(chance: number): number {
    const { size } = this.#attempts;
    return chance < 0.25 ? Math.max(0, size - 1 - Math.floor(chance * 20)) : size;
  }

  report(invariant: string, message: string): void {
    this.violations.push({ invariant, message });
  }

  /** Checks the balances and each transfer, and resolves with the committed serial numbers. No transfer may be running. */
  async check(connection: ConnectionOptions): Promise<number[]> {
    const events = await committedRecords<Booking>(connection, accountsTopic);
    const jobs = await committedRecords<Booking>(connection, receiptsTopic);
    const balances = new Map<string, number>();
    for (const { key, position, value } of events) {
      const balance = (balances.get(key) ?? openingBalance) + value.amount;
      balances.set(key, balance);
      if (balance < 0) this.report('overdrawn', `account ${key} has ${balance} at position ${position}`);
    }
    const sum = events.reduce((total, { value }) => total + value.amount, 0);
    if (sum !== 0) this.report('transfer-sum', `the sum of all accounts has changed by ${sum}`);
    for (const [serial, attempts] of this.#attempts) {
      const amounts = events.filter(({ value }) => value.serial === serial).map(({ value }) => value.amount);
      const jobCount = jobs.filter(({ value }) => value.serial === serial).length;
      this.#checkTransfer(
        serial,
        attempts.map(({ result }) => result),
        amounts,
        jobCount,
      );
    }
    return [...new Set(events.map(({ value }) => value.serial))];
  }

  #checkTransfer(
    serial: number,
    results: readonly TransferResult[],
    amounts: readonly number[],
    jobCount: number,
  ): void {
    const facts = `transfer ${serial} (${results.join(', ')}) has the amounts [${amounts.join(', ')}] and ${jobCount} jobs`;
    const isStored = amounts.length > 0;
    const booked = results.filter((result) => result === 'booked').length;
    // A stored transfer has exactly three records: a debit, a note with the amount 0, and a credit.
    if (isStored && (amounts.length !== 3 || new Set(amounts.map(Math.sign)).size !== 3))
      this.report('transfer-once', facts);
    if (jobCount !== Number(isStored)) this.report('transfer-job', facts);
    const isExplained = isStored
      ? booked === 1 || (booked === 0 && results.includes('unknown'))
      : booked === 0 && !results.includes('repeated');
    if (!isExplained) this.report('transfer-result', facts);
  }
}
