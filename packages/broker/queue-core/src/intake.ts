import { rereadOffsets } from './limits.ts';
import { Flag, Phase } from './record-table.ts';
import type { Records } from './records.ts';
import type { FinishedRead, RecordRun, WantedRead } from './types.ts';

const isUnread = (state: number): boolean => (state & Flag.unread) !== 0;
const isBegun = (state: number, deliveries: number): boolean => deliveries > 0 && isUnread(state);

/**
 * Decides which part of the log is read next, and adds its records to the queue.
 *
 * After a load, keys and delays of the unfinished records are read again. Those reads alternate with reads of new
 * records, so millions of delayed records do not hold back a new one. Only a new record with a key waits for them,
 * because an earlier record may have that key.
 */
export class Intake {
  /** The offset behind the last known record. */
  nextOffset: number;
  readonly #records: Records;
  /** No unread record is below these offsets: none that was delivered before, and none at all. */
  readonly #from = { begun: Infinity, again: Infinity };
  #prefersNew = false;

  constructor(records: Records, nextOffset: number) {
    this.#records = records;
    this.nextOffset = nextOffset;
  }

  /** Whether keys or delays must be read again. */
  get isRereading(): boolean {
    return this.#reread() !== undefined;
  }

  /** The record is not delivered before its key and delay are read. */
  markUnread(offset: number): void {
    const { table } = this.#records;
    table.setState(offset, table.state(offset) | Flag.unread);
    const pass = table.deliveries(offset) > 0 ? 'begun' : 'again';
    this.#from[pass] = Math.min(this.#from[pass], offset);
  }

  nextRead(wantsNew: boolean): WantedRead | undefined {
    const reread = this.#reread();
    return wantsNew && (this.#prefersNew || reread === undefined)
      ? { pass: 'new', startOffset: this.nextOffset, length: Infinity }
      : reread;
  }

  /** A read that the queue does not need any more has no effect. */
  admit(read: FinishedRead, wallMs: number): void {
    this.#prefersNew = read.pass !== 'new';
    if (read.pass === 'new') this.#admitNew(read, wallMs);
    else this.#admitAgain(read, read.pass, wallMs);
  }

  /** A record that was delivered before is the first of its key, also if an earlier one was redriven. So these come first. */
  #reread(): WantedRead | undefined {
    const { table } = this.#records;
    const from = this.#from;
    from.begun = table.first(from.begun, isBegun);
    if (from.begun < Infinity) return this.#near('begun');
    from.again = table.first(from.again, isUnread);
    return from.again < Infinity ? this.#near('again') : undefined;
  }

  /** The finished records between distant unfinished ones are not read. */
  #near(pass: 'begun' | 'again'): WantedRead {
    const { table } = this.#records;
    const { gap, length } = rereadOffsets;
    const startOffset = this.#from[pass];
    let endOffset = startOffset + 1;
    const test = pass === 'begun' ? isBegun : isUnread;
    while (endOffset - startOffset < length && table.first(endOffset, test, endOffset + gap) < endOffset + gap)
      endOffset += gap;
    return { pass, startOffset, length: endOffset - startOffset };
  }

  #admitNew({ startOffset, endOffset, runs }: FinishedRead, wallMs: number): void {
    if (startOffset > this.nextOffset) return;
    const { table, rules } = this.#records;
    const defersKeys = rules.ordersByKey && this.isRereading;
    for (const run of runs) {
      for (let offset = Math.max(run.startOffset, this.nextOffset); offset < run.endOffset; offset += 1) {
        table.setState(offset, Phase.available);
        if (defersKeys && run.key !== undefined) this.markUnread(offset);
        else this.#place(offset, run, wallMs);
      }
    }
    this.nextOffset = Math.max(this.nextOffset, endOffset);
  }

  #admitAgain({ startOffset, endOffset, runs }: FinishedRead, pass: 'begun' | 'again', wallMs: number): void {
    if (this.#from[pass] < startOffset) return;
    const records = this.#records;
    const { table } = records;
    const test = pass === 'begun' ? isBegun : isUnread;
    let place = 0;
    let offset = table.first(startOffset, test);
    for (; offset < endOffset; offset = table.first(offset + 1, test)) {
      while ((runs[place]?.endOffset ?? Infinity) <= offset) place += 1;
      const run = runs[place];
      table.setState(offset, table.state(offset) & ~Flag.unread);
      if (run !== undefined && run.startOffset <= offset) this.#place(offset, run, wallMs);
      // Compaction has removed the record.
      else if (table.phase(offset) <= Phase.waiting) records.lose(offset);
    }
    this.#from[pass] = offset;
  }

  #place(offset: number, { key, dueMs }: RecordRun, wallMs: number): void {
    const records = this.#records;
    const { table, rules } = records;
    if (rules.ordersByKey && key !== undefined) records.chains.append(offset, key);
    const isEarly = rules.readsDelays && dueMs !== undefined && dueMs > wallMs && table.deliveries(offset) === 0;
    if (isEarly) records.wait(offset, dueMs);
    else records.offer(offset);
  }
}
