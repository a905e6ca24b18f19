/** The inputs and effects of `JournalCore`. */

/** One of the two files. */
export type FileIndex = 0 | 1;

/** What the core needs to know about a segment file. */
export interface JournalSegment {
  readonly path: string;
  /** Its name in the journal. */
  readonly name: Uint8Array;
}

/** An operation has failed. The core passes the error on without looking at it. */
export interface Failure {
  readonly error: unknown;
}

/** Everything that can happen to a journal. */
export type JournalInput<Segment> =
  /** A log offers a group. It is taken if the effects contain `addEntry`. */
  | {
      readonly kind: 'group';
      readonly segment: Segment;
      readonly position: number;
      readonly bytes: number;
      /** The memory of all bytes that are in the journal, but not in their segments. */
      readonly heldBytes: number;
      readonly nowMs: number;
    }
  /** The answer to `awaitTurn`. */
  | { readonly kind: 'turn' }
  /** The end of `storeRecord`. */
  | { readonly kind: 'stored'; readonly failure: Failure | undefined }
  /** Every second. `mayCreate`: every version that can open the directory knows the files. */
  | { readonly kind: 'tick'; readonly nowMs: number; readonly mayCreate: boolean }
  /** The end of `checkSpace`. A failure is reported as `taskEnded`. */
  | { readonly kind: 'spaceChecked'; readonly freeBytes: number }
  /** The end of any other task. */
  | { readonly kind: 'taskEnded'; readonly failure: Failure | undefined }
  /** A segment has not taken bytes that waited in memory. */
  | { readonly kind: 'segmentFailed'; readonly failure: Failure }
  /** A log wants to truncate or replace a file from a position on. It waits for `released`. */
  | { readonly kind: 'release'; readonly id: number; readonly path: string; readonly position: number }
  | { readonly kind: 'close' };

/** Work on the disk. One task runs at a time. */
export type JournalTask<Segment> =
  | { readonly kind: 'checkSpace' }
  | { readonly kind: 'createFiles' }
  /** Writes and syncs everything that these segments have got through the journal. */
  | { readonly kind: 'settle'; readonly segments: readonly Segment[] }
  /** Makes all records of the file invalid, durably. */
  | { readonly kind: 'clearFile'; readonly file: FileIndex }
  | { readonly kind: 'removeFile'; readonly file: FileIndex };

/** Everything the shell must then do, in this order. */
export type JournalEffect<Segment> =
  | JournalTask<Segment>
  /** Later entries belong to a new record. Records are stored and ended in the order in which they began. */
  | { readonly kind: 'beginRecord' }
  /** The offered group belongs to the newest record. */
  | { readonly kind: 'addEntry' }
  /** Sends `turn` when the other logs have had the chance to offer their groups. */
  | { readonly kind: 'awaitTurn' }
  /** Writes and syncs the oldest record. */
  | { readonly kind: 'storeRecord'; readonly file: FileIndex; readonly position: number; readonly bytes: number }
  /** The groups of the oldest record may be acknowledged if it is durable. Otherwise their logs must sync them. */
  | { readonly kind: 'endRecord'; readonly isDurable: boolean }
  /** Enough small groups have arrived to create the files, so the next `tick` should come at once. */
  | { readonly kind: 'wantTick' }
  | { readonly kind: 'released'; readonly id: number; readonly failure: Failure | undefined }
  | { readonly kind: 'closed' }
  | { readonly kind: 'report'; readonly event: 'not_created' | 'failed' | 'stuck'; readonly failure: Failure }
  | { readonly kind: 'resumed' };
