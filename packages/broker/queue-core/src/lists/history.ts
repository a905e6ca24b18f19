import { OffsetIndex } from '../collections/offset-index.ts';
import { SortedPairs } from '../collections/sorted-pairs.ts';
import { recordsPerStepMax, unlistedResultsMs } from '../limits.ts';
import type { JobEvent, QueueRules, StoredPage } from '../types.ts';
import { Failures } from './failures.ts';
import { ProgressEvents } from './progress-events.ts';
import { bytesOf, ListKind, StoredList } from './stored-list.ts';

/** The last error and the progress of an unfinished or dead record. Absent texts are empty. */
export interface Note {
  readonly sequence: number;
  readonly offset: number;
  readonly customId: string;
  readonly error: string;
  readonly progress: string;
}

export interface EventPage {
  readonly events: readonly JobEvent[];
  readonly nextSequence: number;
  /** Events from the requested sequence on were dropped before this call. */
  readonly hasMissed: boolean;
}

/** The order of the fields is stored. */
const noNote: Note = { sequence: 0, offset: -1, customId: '', error: '', progress: '' };
const expiredEvent = {
  kind: 'expired',
  offset: -1,
  customId: '',
  attempts: 0,
  atMs: 0,
  value: '',
  error: '',
  duplicateOf: -1,
  ranMs: -1,
} as const;

/**
 * The events, results, last errors and progress of a queue's records. No record needs them to run, so the oldest are dropped when memory is
 * short.
 */
export class History {
  /** The newest event is never deleted, so the sequence of a reader stays valid at the next leader. */
  readonly events: StoredList<JobEvent> = new StoredList<JobEvent>(
    ListKind.events,
    { sequence: 0, ...expiredEvent },
    1,
  );
  readonly notes: StoredList<Note> = new StoredList(ListKind.notes, noNote);
  /** Those of a finished record stay as long as the event of its end. */
  readonly failures: Failures = new Failures();
  /** The completed records that are listed. After an interrupted write, a record with such an event can be unfinished. */
  readonly completed: OffsetIndex = new OffsetIndex((offset) => this.#isListed(offset) && this.#isFinished(offset));
  /** The same records, as pairs of their end and their offset. */
  readonly completedByTime: SortedPairs = new SortedPairs();
  readonly #progress = new ProgressEvents(this.events);
  readonly #isFinished: (offset: number) => boolean;
  /** Has exactly the entries of `notes`. */
  readonly #noteOf = new Map<number, Note>();
  /** The last end in `events` for each offset, and for each id without the duplicates. */
  readonly #endOf = new Map<number | string, JobEvent>();
  /** The events below this sequence are beyond the limit of completed records. */
  #listedFrom = 0;

  constructor(isFinished: (offset: number) => boolean) {
    this.#isFinished = isFinished;
  }

  get bytes(): number {
    return this.events.bytes + this.notes.bytes + this.failures.list.bytes;
  }

  get largestListBytes(): number {
    return Math.max(this.events.bytes, this.notes.bytes, this.failures.list.bytes);
  }

  /** Whether an event has not expired yet. */
  get hasEvents(): boolean {
    return this.events.size > Number(this.events.first?.kind === 'expired');
  }

  noteOf(offset: number): Note | undefined {
    return this.#noteOf.get(offset);
  }

  endOf(offsetOrId: number | string): JobEvent | undefined {
    return this.#endOf.get(offsetOrId);
  }

  /** The last finished or dead record with this id. */
  offsetOf(customId: string): number | undefined {
    let offset = this.#endOf.get(customId)?.offset;
    if (offset !== undefined) return offset;
    for (const note of this.#noteOf.values()) if (note.customId === customId) ({ offset } = note);
    return offset;
  }

  note(offset: number, values: Partial<Pick<Note, 'customId' | 'error' | 'progress'>>): void {
    const before = this.#noteOf.get(offset);
    this.#dropNote(offset);
    this.#noteOf.set(offset, this.notes.append({ ...(before ?? noNote), ...values, offset }));
  }

  finished(offset: number): void {
    this.#dropNote(offset);
    if (this.failures.list.size > 0 && !this.#endOf.has(offset)) this.failures.drop(offset);
  }

  #dropNote(offset: number): void {
    const note = this.#noteOf.size === 0 ? undefined : this.#noteOf.get(offset);
    if (note === undefined) return;
    this.#noteOf.delete(offset);
    this.notes.delete(note);
  }

  /** The record was redriven, so its failure is not its end any more. */
  reopen(offset: number, atMs: number): void {
    const end = this.#endOf.get(offset);
    if (end !== undefined) this.#index(this.events.append({ ...end, kind: 'redriven', atMs, error: '' }));
  }

  add(event: Partial<Omit<JobEvent, 'sequence'>>): void {
    this.#index(this.events.append({ ...expiredEvent, ...event }));
  }

  /** A sequence above the next one is from before a reset of the group. */
  read(fromSequence: number, bytesMax: number): EventPage {
    const { first, nextSequence } = this.events;
    const isOutdated = fromSequence > nextSequence;
    const firstSequence = (first?.sequence ?? 0) + Number(first?.kind === 'expired');
    const hasMissed = isOutdated || fromSequence < Math.max(firstSequence, this.#progress.droppedBelow);
    const events: JobEvent[] = [];
    let bytes = 0;
    for (const event of this.events.from(isOutdated ? 0 : fromSequence)) {
      if (bytes >= bytesMax) return { events, nextSequence: event.sequence, hasMissed };
      if (event.kind !== 'expired' && event.kind !== 'redriven') events.push({ ...event });
      bytes += bytesOf(event);
    }
    return { events, nextSequence, hasMissed };
  }

  /** Forgets the outcome of a completed record. */
  forget(offset: number): void {
    const end = this.#endOf.get(offset) as JobEvent;
    this.#unindex(end);
    this.events.update(end, expiredEvent);
  }

  /** The wall time at which the next event expires; Infinity if there is none. */
  firstExpiryMs(rules: QueueRules): number {
    return Math.min(this.#oldestExpiryMs(rules), this.#progress.firstExpiryMs);
  }

  #oldestExpiryMs({ resultsMs }: QueueRules): number {
    const { first } = this.events;
    if (first === undefined || !this.hasEvents) return Infinity;
    return first.atMs + (first.sequence < this.#listedFrom ? Math.min(resultsMs, unlistedResultsMs) : resultsMs);
  }

  /** Drops the events that the rules do not keep at this wall time, and the oldest entries of a list above this size. */
  trim(wallMs: number, rules: QueueRules, bytesMax: number): void {
    const { events, notes, failures } = this;
    if (rules.completedMax > 0) this.#unlistOldest(rules.completedMax);
    failures.trim(bytesMax);
    for (let left = recordsPerStepMax; left > 0 && notes.bytes > bytesMax; left -= 1)
      this.#dropNote((notes.first as Note).offset);
    if (!this.#progress.trim(wallMs, bytesMax)) return;
    for (let left = recordsPerStepMax; left > 0; left -= 1) {
      const { first } = events;
      if (first === undefined) return;
      if (this.#oldestExpiryMs(rules) > wallMs && events.bytes <= bytesMax) return;
      if (events.size === 1 && first.kind === 'expired') return;
      this.#unindex(first);
      if (events.size > 1) events.delete(first);
      else events.update(first, expiredEvent);
    }
  }

  /** After an unclean election or a restore, other records have the offsets from `nextOffset` on. */
  restoreEvents(page: StoredPage, nextOffset: number): boolean {
    const events = this.events.restore(page);
    for (const event of events ?? []) {
      if (Math.max(event.offset, event.duplicateOf) < nextOffset) this.#index(event);
      else this.events.update(event, expiredEvent);
    }
    return events !== undefined;
  }

  /** An interrupted write can leave two notes of one record, or the note of a finished one. */
  restoreNotes(page: StoredPage): boolean {
    const notes = this.notes.restore(page);
    for (const note of notes ?? []) {
      this.#dropNote(note.offset);
      if (this.#isFinished(note.offset)) this.notes.delete(note);
      else this.#noteOf.set(note.offset, note);
    }
    return notes !== undefined;
  }

  /** After the events. Returns the offsets in the page, or undefined if it cannot be read. */
  restoreFailures(page: StoredPage): number[] | undefined {
    return this.failures.restore(page, (offset) => !this.#isForgotten(offset));
  }

  #isForgotten(offset: number): boolean {
    return this.#isFinished(offset) && !this.#endOf.has(offset);
  }

  #index(event: JobEvent): void {
    if (event.kind === 'progress') this.#progress.added(event);
    if (event.kind === 'progress' || event.kind === 'expired') return;
    this.#setEnd(event.offset, event.kind === 'redriven' ? undefined : event);
    if (event.customId !== '' && event.kind !== 'duplicate') this.#endOf.set(event.customId, event);
  }

  #unindex(event: JobEvent): void {
    const { offset, customId } = event;
    if (event.kind === 'progress') this.#progress.removed(event);
    if (this.#endOf.get(offset) === event) this.#setEnd(offset, undefined);
    if (this.#endOf.get(customId) === event) this.#endOf.delete(customId);
    if (this.failures.list.size > 0 && this.#isForgotten(offset)) this.failures.drop(offset);
  }

  #setEnd(offset: number, end: JobEvent | undefined): void {
    if (this.#isListed(offset)) this.#unlist(this.#endOf.get(offset) as JobEvent);
    if (end === undefined) this.#endOf.delete(offset);
    else this.#endOf.set(offset, end);
    if (end?.kind !== 'completed') return;
    this.completed.add(offset);
    this.completedByTime.add(end.atMs, offset);
  }

  #unlist({ offset, atMs }: JobEvent): void {
    this.completed.delete(offset);
    this.completedByTime.delete(atMs, offset);
  }

  #isListed(offset: number): boolean {
    const end = this.#endOf.get(offset);
    return end?.kind === 'completed' && end.sequence >= this.#listedFrom;
  }

  /**
   * The event of an unlisted record stays for a moment. With a limit of 10, most of 100 records that complete together would
   * otherwise reach no listener.
   */
  #unlistOldest(countMax: number): void {
    if (this.completed.size <= countMax) return;
    for (const event of this.events.from(this.#listedFrom)) {
      if (event.kind === 'completed' && this.#endOf.get(event.offset) === event) this.#unlist(event);
      this.#listedFrom = event.sequence + 1;
      if (this.completed.size <= countMax) return;
    }
  }
}
