/** The journals that one `Queue` uses: its own, and those of the parents of its jobs. */
import { wait } from '@ottla/base';
import { InvalidStateError, reasonOf } from '@ottla/client-core';
import { type Transaction, TransactionPool } from '@ottla/producer';
import type { HeldJob } from '../delivery/held-job.ts';
import { isLocked } from '../delivery/job-phase.ts';
import { stepPostponementMs } from '../limits.ts';
import { jobHeaders } from '../records/job-headers.ts';
import { type EncodedMessage, isChildSubject, withValue } from '../records/step-values.ts';
import type { ParentHeader } from './entries.ts';
import { isTransient, Journal, type JournalParts } from './journal.ts';
import { type KeptResult, keepResult, unreadablePart } from './kept-results.ts';
import { writeLongString } from './long-strings.ts';

type Transactions = Pick<TransactionPool, 'transaction'>;

export class Journals {
  readonly parts: JournalParts;
  readonly #byQueue = new Map<string, Journal>();
  readonly #open: (queue: string) => Journal;
  #pool: TransactionPool | undefined;

  constructor(parts: JournalParts, open = (queue: string): Journal => new Journal(parts, queue)) {
    this.parts = parts;
    this.#open = open;
  }

  of(queue: string): Journal {
    return this.#byQueue.getOrInsertComputed(queue, this.#open);
  }

  /** In the pool of the `Client` if there is one, because that has the prefix for which the user has rights. */
  transaction<Result>(work: (transaction: Transaction) => Promise<Result>): Promise<Result> {
    const { client } = this.parts;
    const pool = (client.client as Transactions | undefined) ?? (this.#pool ??= new TransactionPool(client));
    return pool.transaction(work);
  }

  /** Outlasts an outage while the child is locked, because nothing else may have its result. */
  async tellParent(
    queue: { readonly name: string; readonly group: string },
    job: HeldJob,
    failure: string | undefined,
  ): Promise<void> {
    const [parent, runId, subject, group] = parentOf(job) ?? [];
    if (parent === undefined || runId === undefined || subject === undefined || group !== queue.group) return;
    // Anyone who may add a job can set the header, and must not send signals with the rights of this worker.
    if (!isChildSubject(subject)) return;
    const result = keepResult(job.lock.result, this.parts.platform.randomness);
    const message = childMessageOf(subject, failure, result);
    while (isLocked(job)) {
      try {
        await writeLongString(this.of(parent), runId, result);
        await this.of(parent).post(runId, message);
        return;
      } catch (cause) {
        if (!isTransient(cause))
          throw new InvalidStateError(
            `job ${job.id} of ${queue.name} cannot tell its outcome to its parent ${runId} in ${parent}, which finds it within an hour if ${queue.name} has keep.completed: ${reasonOf(cause)}`,
            { cause },
          );
      }
      await wait(this.parts.platform.timers, stepPostponementMs.journal);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#pool?.close(0), ...[...this.#byQueue.values()].map((journal) => journal.close())]);
  }
}

export function childMessageOf(
  subject: string,
  failure: string | undefined,
  { json, lost }: KeptResult,
  sentMs?: number,
): EncodedMessage {
  if (failure !== undefined) return { subject, json: JSON.stringify({ subject, sentMs, error: failure }) };
  const part = unreadablePart(lost);
  const error = part && `its result cannot be stored: ${part.reason}`;
  return { subject, json: withValue({ subject, sentMs, lost, error }, json) };
}

/** Undefined for a dead letter, and for a header of another producer that has another form. */
function parentOf(job: HeldJob): ParentHeader | undefined {
  try {
    const header: unknown = JSON.parse(job.options[jobHeaders.parent] ?? 'null');
    const isValid = Array.isArray(header) && header.every((part) => typeof part === 'string');
    return isValid ? (header as unknown as ParentHeader) : undefined;
  } catch {
    // The header is no JSON, so no job waits for this one.
    return undefined;
  }
}
