/** Keeps the `RunState` of one job in step with its journal and its inbox. */
import { readJson } from '@ottla/base';
import { RejectJobError } from '@ottla/client-core';
import type { Transaction } from '@ottla/producer';
import type { Entry, Message, NewEntry } from '../journal/entries.ts';
import { inboxOf, type Journal, type Position } from '../journal/journal.ts';
import type { Journals } from '../journal/journals.ts';
import { inboxCharsMax, stepValueBytesMax } from '../limits.ts';
import { withValue } from '../records/step-values.ts';
import { RunState } from './run-state.ts';

/** Entries that share an append. */
interface Batch {
  readonly values: string[];
  chars: number;
}

/** A character has up to three bytes, and each record some overhead. */
const batchCharsMax = stepValueBytesMax / 4;

export class RunLog {
  /** It includes the entries that are not stored yet. */
  readonly state: RunState = new RunState();
  readonly runId: string;
  readonly journal: Journal;
  readonly #version: number;
  #lastEntry: Position | undefined;
  #lastMessages: Position | undefined;
  #inboxChars = 0;
  /** After a failed write, all later ones fail too. */
  #writing: Promise<void> = Promise.resolve();
  #batch: Batch | undefined;
  #reading: Promise<void> = Promise.resolve();
  /** The read of the inbox that has not begun yet. */
  #nextRead: Promise<void> | undefined;

  /** `version` goes into the entries that this object writes. */
  constructor(journal: Journal, runId: string, version: number) {
    this.journal = journal;
    this.runId = runId;
    this.#version = version;
  }

  async readJournal(each?: (entry: Entry) => void): Promise<void> {
    for await (const record of this.journal.read(this.runId)) {
      const entry = readJson(record.value) as Entry;
      this.state.apply(entry, record.value.length);
      this.#lastEntry = record;
      each?.(entry);
    }
  }

  /** Resolves when the state has all messages that were stored before this call. */
  readInbox(): Promise<void> {
    this.#nextRead ??= this.#reading.then(async () => {
      this.#nextRead = undefined;
      for await (const record of this.journal.read(inboxOf(this.runId), this.#lastMessages)) {
        this.#lastMessages = record;
        this.#inboxChars += record.value.length;
        if (this.#inboxChars > inboxCharsMax)
          throw new RejectJobError(
            `the signals of the job and the results of its children exceed ${inboxCharsMax} characters; store large values elsewhere`,
          );
        for (const message of readJson(record.value) as Message[]) this.state.receive(message);
      }
    });
    this.#reading = this.#nextRead;
    return this.#reading;
  }

  /** Resolves when all entries so far are stored. */
  get stored(): Promise<void> {
    return this.#writing;
  }

  /**
   * Applies the entry at once, so that two waits do not take the same signal. `json` is its value. The state gets the decoded copy, so the
   * first run of a handler sees the same as a replay.
   */
  write(entry: NewEntry, json?: string): void {
    const value = withValue({ ...entry, version: this.#version }, json);
    this.state.apply(readJson(value) as Entry, value.length);
    if (this.#batch === undefined || this.#batch.chars + value.length > batchCharsMax) {
      const values: string[] = [];
      this.#inOrder(() => {
        if (this.#batch?.values === values) this.#batch = undefined;
        return this.journal.append(this.runId, values, this.#lastEntry);
      });
      this.#batch = { values, chars: 0 };
    }
    this.#batch.values.push(value);
    this.#batch.chars += value.length;
  }

  /** Stores the entry that `work` returns together with the records that it writes, or neither. */
  async writeWith(journals: Journals, work: (transaction: Transaction) => Promise<NewEntry>): Promise<void> {
    let value = '';
    let refusal = undefined as Error | undefined;
    const append = async (transaction: Transaction): Promise<Position> => {
      value = JSON.stringify({ ...(await work(transaction)), version: this.#version });
      return this.journal.append(this.runId, [value], this.#lastEntry, transaction);
    };
    this.#batch = undefined;
    this.#inOrder(() =>
      journals.transaction(append).catch((error: unknown) => {
        if (value !== '') throw error;
        // The journal is untouched, so the steps that still run can store their results.
        refusal = error as Error;
        return this.#lastEntry;
      }),
    );
    await this.stored;
    if (refusal !== undefined) throw refusal;
    this.state.apply(readJson(value) as Entry, value.length);
  }

  #inOrder(append: () => Promise<Position | undefined>): void {
    this.#writing = this.#writing.then(async () => {
      this.#lastEntry = await append();
    });
    // The turn learns of a failure when it awaits `stored`.
    this.#writing.catch(() => undefined);
  }
}
