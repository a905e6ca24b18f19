/**
 * The part of `JournalCore` that orders records. One record is stored at a time, and the next one collects meanwhile. So only
 * the last record of a file can be torn. After a failed write, no later record is stored.
 */
import { assert } from '@ottla/base';
import type { FileState } from './file-state.ts';
import type { JournalEffect, JournalSegment } from './journal-steps.ts';

interface OpenRecord<Segment extends JournalSegment> {
  readonly file: FileState<Segment>;
  readonly position: number;
}

export class RecordQueue<Segment extends JournalSegment> {
  /** At most one for each file. */
  readonly #collecting: OpenRecord<Segment>[] = [];
  #storing: OpenRecord<Segment> | undefined;
  #hasFailed = false;

  /** Makes sure that a record collects entries for this file. */
  prepare(file: FileState<Segment>, effects: JournalEffect<Segment>[]): void {
    if (this.#collecting.at(-1)?.file === file) return;
    if (this.#collecting.length === 0 && this.#storing === undefined) effects.push({ kind: 'awaitTurn' });
    this.#collecting.push({ file, position: file.usedBytes });
    file.beginRecord();
    effects.push({ kind: 'beginRecord' });
  }

  storeNext(effects: JournalEffect<Segment>[]): void {
    assert(this.#storing === undefined, 'one record is stored at a time');
    this.#storing = this.#collecting.shift();
    assert(this.#storing !== undefined, 'a turn is awaited only for a record');
    const { file, position } = this.#storing;
    if (this.#hasFailed) this.end(false, effects);
    else effects.push({ kind: 'storeRecord', file: file.index, position, bytes: file.usedBytes - position });
  }

  end(isDurable: boolean, effects: JournalEffect<Segment>[]): void {
    assert(this.#storing !== undefined, 'a record ends after it has begun');
    this.#storing.file.endRecord();
    this.#storing = undefined;
    this.#hasFailed = !isDurable;
    effects.push({ kind: 'endRecord', isDurable });
    if (this.#collecting.length > 0) effects.push({ kind: 'awaitTurn' });
  }
}
