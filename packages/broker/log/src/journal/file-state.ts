/** What `JournalCore` knows about one file: its records, and the segments that depend on them. */
import { assert } from '@ottla/base';
import { entryHeadBytes, headerBytes, recordHeadBytes } from './format.ts';
import type { FileIndex, JournalSegment } from './journal-steps.ts';

export class FileState<Segment extends JournalSegment> {
  readonly index: FileIndex;
  readonly #sizeBytes: number;
  /** By path, with the end of the last entry. */
  readonly #segments = new Map<string, { readonly segment: Segment; end: number }>();
  #usedBytes = headerBytes;
  #openRecords = 0;
  #mayExist = false;
  #isSettled = false;

  constructor(index: FileIndex, sizeBytes: number) {
    this.index = index;
    this.#sizeBytes = sizeBytes;
  }

  /** The end of its records, written or not. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  get isEmpty(): boolean {
    return this.#segments.size === 0;
  }

  /** Whether a record is neither durable nor given up. */
  get hasOpenRecords(): boolean {
    return this.#openRecords > 0;
  }

  /** True from the first attempt to create the file until its removal is durable. */
  get mayExist(): boolean {
    return this.#mayExist;
  }

  /** Whether some segment may lack bytes that this file has. */
  get isNeeded(): boolean {
    return !this.isEmpty && !this.#isSettled;
  }

  get segments(): Segment[] {
    return Array.from(this.#segments.values(), ({ segment }) => segment);
  }

  segmentOf(path: string): Segment | undefined {
    return this.#segments.get(path)?.segment;
  }

  /** Whether it has bytes of a segment at or after a position. */
  hasBytes(path: string, position: number): boolean {
    return (this.#segments.get(path)?.end ?? 0) > position;
  }

  /** Whether a group fits, also if it begins a record. */
  hasRoom(segment: Segment, bytes: number): boolean {
    return this.#usedBytes + recordHeadBytes + entryHeadBytes + segment.name.length + bytes <= this.#sizeBytes;
  }

  beginRecord(): void {
    this.#usedBytes += recordHeadBytes;
    this.#openRecords += 1;
  }

  addEntry(segment: Segment, position: number, bytes: number): void {
    assert(!this.#isSettled, 'a file takes no entry after its segments were synced');
    this.#usedBytes += entryHeadBytes + segment.name.length + bytes;
    assert(this.#usedBytes <= this.#sizeBytes, 'the records of the journal fit into their file');
    const known = this.#segments.get(segment.path);
    if (known?.segment === segment) known.end = position + bytes;
    else this.#segments.set(segment.path, { segment, end: position + bytes });
  }

  endRecord(): void {
    this.#openRecords -= 1;
  }

  noteCreating(): void {
    this.#mayExist = true;
  }

  noteSettled(): void {
    this.#isSettled = true;
  }

  noteCleared(): void {
    assert(!this.isNeeded && !this.hasOpenRecords, 'a file loses its records only after their segments are synced');
    this.#usedBytes = headerBytes;
    this.#segments.clear();
    this.#isSettled = false;
  }

  noteRemoved(): void {
    this.noteCleared();
    this.#mayExist = false;
  }
}
