import { replaceFailed } from './debounce.ts';
import { dropIfDuplicate } from './duplicates.ts';
import { rereadOffsets } from './limits.ts';
import { Flag, hasUnknownKey, Phase, Trait } from './record-table.ts';
import { limitsKeys } from './rules.ts';
import type { Records } from './state/records.ts';
import type { FinishedRead, RecordOptions, RecordRun, WantedRead } from './types.ts';

/** A group of known records whose keys and delays must be read from the log again; see `WantedRead`. */
type Pass = Exclude<WantedRead['pass'], 'new'>;

const isKeyless = (state: number): boolean => (state & Flag.keyless) !== 0;

/** The records of each pass. */
const belongsToPass: Readonly<Record<Pass, (state: number, deliveries: number) => boolean>> = {
  begun: (state, deliveries) => deliveries > 0 && hasUnknownKey(state),
  again: hasUnknownKey,
  recent: isKeyless,
  keyless: isKeyless,
};

/** A record that was delivered before is the first of its key, also if an earlier one was redriven. So these come first. */
const passes: readonly Pass[] = ['begun', 'again', 'recent', 'keyless'];

/**
 * Decides which part of the log is read next, and adds its records to the queue.
 *
 * After a load, keys and delays of the unfinished records are read again. Those reads alternate with reads of new
 * records, so millions of delayed records do not hold back a new one. Only a new record with a key or id waits for them,
 * because an earlier record may have the same. It does not wait for pages that are stored as having no keys.
 */
export class Intake {
  /** The offset behind the last known record. */
  nextOffset: number;
  readonly #records: Records;
  /** No record of a pass is below its offset. */
  readonly #firstOffsetOf: Record<Pass, number> = {
    begun: Infinity,
    again: Infinity,
    recent: Infinity,
    keyless: Infinity,
  };
  #prefersNew = false;

  constructor(records: Records, nextOffset: number) {
    this.#records = records;
    this.nextOffset = nextOffset;
  }

  /** Whether the keys and ids of all records below `nextOffset` are read. */
  get knowsKeys(): boolean {
    return belongsToPass[this.#currentPass() ?? 'keyless'] === isKeyless;
  }

  /** Whether the keys of all held records are read. */
  get knowsHeldKeys(): boolean {
    return this.#currentPass() !== 'begun';
  }

  /** The record is not delivered before its key and delay are read. */
  markUnread(offset: number, hasNoKey = false): void {
    const { table } = this.#records;
    table.setState(offset, table.state(offset) | Flag.unread | (hasNoKey ? Flag.keyless : 0));
    const byAge = offset >= this.nextOffset - rereadOffsets.length ? 'recent' : 'keyless';
    const pass = hasNoKey ? byAge : table.deliveries(offset) > 0 ? 'begun' : 'again';
    this.#firstOffsetOf[pass] = Math.min(this.#firstOffsetOf[pass], offset);
  }

  nextRead(wantsNew: boolean): WantedRead | undefined {
    const pass = this.#currentPass();
    return wantsNew && (this.#prefersNew || pass === undefined)
      ? { pass: 'new', startOffset: this.nextOffset, length: Infinity }
      : pass && this.#rereadOf(pass);
  }

  /** The other kind of read comes next, so that one damaged batch does not stop both. */
  failed({ pass }: WantedRead): void {
    this.#prefersNew = pass !== 'new';
  }

  /** A read that the queue does not need any more has no effect. */
  admit(read: FinishedRead, wallMs: number): void {
    this.#prefersNew = read.pass !== 'new';
    if (read.pass === 'new') this.#admitNew(read, wallMs);
    else this.#admitAgain(read, read.pass, wallMs);
  }

  /** The first pass that has records. */
  #currentPass(): Pass | undefined {
    return passes.find((pass) => {
      if (this.#firstOffsetOf[pass] === Infinity) return false;
      this.#firstOffsetOf[pass] = this.#records.table.first(this.#firstOffsetOf[pass], belongsToPass[pass]);
      return this.#firstOffsetOf[pass] < Infinity;
    });
  }

  /** The next read of a pass. The finished records between distant unfinished ones are not read. */
  #rereadOf(pass: Pass): WantedRead {
    const { table } = this.#records;
    const { gap, length } = rereadOffsets;
    const startOffset = this.#firstOffsetOf[pass];
    let endOffset = startOffset + 1;
    const test = belongsToPass[pass];
    while (endOffset - startOffset < length && table.first(endOffset, test, endOffset + gap) < endOffset + gap)
      endOffset += gap;
    return { pass, startOffset, length: endOffset - startOffset };
  }

  /** Adds the records behind `nextOffset`. One with a key or id is marked as unread while the keys of earlier records are unknown. */
  #admitNew({ startOffset, endOffset, runs, removed = 0 }: FinishedRead, wallMs: number): void {
    if (startOffset > this.nextOffset) return;
    const { table, totals } = this.#records;
    const defersKeys = !this.knowsKeys;
    if (startOffset === this.nextOffset) totals.lost += removed;
    if (removed > 0) this.#noteGaps(runs, endOffset);
    for (const run of runs) {
      for (let offset = Math.max(run.startOffset, this.nextOffset); offset < run.endOffset; offset += 1) {
        table.setState(offset, Phase.available);
        const mayBeDuplicate = (run.options?.customId ?? run.options?.copyOf) !== undefined;
        if (mayBeDuplicate) table.setTraits(offset, Trait.undecided);
        if (defersKeys && (run.key !== undefined || mayBeDuplicate)) this.markUnread(offset);
        else this.#admit(offset, run, wallMs);
      }
    }
    this.nextOffset = Math.max(this.nextOffset, endOffset);
  }

  /** Notes the offsets without a record as unseen. Compaction may have removed an original there in favour of its copy. */
  #noteGaps(runs: readonly RecordRun[], endOffset: number): void {
    const { unseen } = this.#records;
    let offset = this.nextOffset;
    for (const run of runs) {
      unseen.add(offset, run.startOffset);
      offset = Math.max(offset, run.endOffset);
    }
    unseen.add(offset, endOffset);
  }

  #admitAgain({ startOffset, endOffset, runs }: FinishedRead, pass: Pass, wallMs: number): void {
    if (this.#firstOffsetOf[pass] < startOffset) return;
    const records = this.#records;
    const { table } = records;
    const test = belongsToPass[pass];
    let index = 0;
    let offset = table.first(startOffset, test);
    for (; offset < endOffset; offset = table.first(offset + 1, test)) {
      while ((runs[index]?.endOffset ?? Infinity) <= offset) index += 1;
      const run = runs[index];
      table.setState(offset, table.state(offset) & ~(Flag.unread | Flag.keyless));
      if (run !== undefined && run.startOffset <= offset) this.#admit(offset, run, wallMs);
      // Compaction has removed the record.
      else if (table.phase(offset) <= Phase.waiting) records.lose(offset);
    }
    this.#firstOffsetOf[pass] = offset;
  }

  #admit(offset: number, { key, dueMs, options }: RecordRun, wallMs: number): void {
    const records = this.#records;
    const { table, rules } = records;
    if (options !== undefined && !this.#applyOptions(offset, options, dueMs)) return;
    if (key !== undefined && limitsKeys(rules)) {
      table.setKey(offset, key);
      if (table.phase(offset) === Phase.held) records.limiter.hold(offset, { key });
    }
    if (rules.ordersByKey && key !== undefined) records.chains.append(offset, key);
    const isEarly = rules.readsDelays && dueMs !== undefined && dueMs > wallMs && !table.hasOwnTime(offset);
    if (isEarly) records.wait(offset, dueMs);
    else records.offer(offset);
  }

  /** False if the record has ended as a duplicate. */
  #applyOptions(offset: number, options: RecordOptions, dueMs: number | undefined): boolean {
    const { priority = 0, deliveriesMax = 0, customId, keepsOneMore, debounces = false } = options;
    const records = this.#records;
    const { table } = records;
    const before = table.traits(offset);
    const idTraits = customId === undefined ? 0 : Trait.hasId | (keepsOneMore === true ? Trait.keepsOneMore : 0);
    table.setTraits(
      offset,
      (before & Trait.ownTime) | deliveriesMax | ((priority << 8) & Trait.priorityMask) | idTraits,
    );
    if (table.phase(offset) === Phase.dying) return true;
    // An undecided record has deliveries if the group has not read options for a while. A worker may hold it.
    const isNew = (before & Trait.undecided) !== 0 && table.deliveries(offset) === 0;
    if (isNew && dropIfDuplicate(records, offset, options, dueMs)) return false;
    if (customId === undefined) return true;
    if (debounces && !isNew) replaceFailed(records, offset, customId);
    records.ids.add(offset, customId, debounces);
    return true;
  }
}
