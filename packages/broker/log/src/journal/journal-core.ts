/**
 * The decisions of the journal, without I/O: which groups it takes, when they are durable, and when a file may lose its
 * records. `journal.ts` performs the effects.
 *
 * The active file takes entries. When it is full or old, the files change places. Then the segments of the older file are
 * synced, and it is cleared. If a segment fails, the journal is stuck: it takes no groups, and tries again with each tick.
 *
 * ```
 *           enough small groups          failure of its own files, or close
 *   absent ---------------------> open ------------------------------------> ended (both files are removed)
 * ```
 *
 * INV-JOURNAL-2: the older file is cleared first, and only after its segments are synced.
 * INV-JOURNAL-3: bytes that have an entry are not truncated, and no new file gets the name of a segment that has one.
 */
import { assert, unreachable } from '@ottla/base';
import { JOURNAL_AGE_MS, JOURNAL_BYTES_PER_GROUP, JOURNAL_FREE_SIZES_MIN, JOURNAL_GROUP_BYTES_MAX } from '../limits.ts';
import { FileState } from './file-state.ts';
import type { Failure, JournalEffect, JournalInput, JournalSegment, JournalTask } from './journal-steps.ts';
import { RecordQueue } from './record-queue.ts';

type Input<Segment, Kind> = Extract<JournalInput<Segment>, { readonly kind: Kind }>;
type Release = Input<never, 'release'>;

/** The task that runs, and who waits for it. */
interface Running {
  readonly kind: JournalTask<never>['kind'];
  /** Whether the journal itself wants it. Only then does its failure make the journal stuck. */
  readonly isOwn: boolean;
  /** These fail with it. A release that arrives later gets an attempt of its own. */
  readonly releases: readonly Release[];
}

export class JournalCore<Segment extends JournalSegment> {
  readonly #bytes: number;
  readonly #heldBytesMax: number;
  readonly #records = new RecordQueue<Segment>();
  #active: FileState<Segment>;
  #older: FileState<Segment>;
  #phase: 'absent' | 'open' | 'ended' = 'absent';
  #running: Running | undefined;
  /** The journal wants to get rid of the older file's records, and of both files if it is not open. */
  #wantsEmptying = false;
  /** The tick whose work has not ended. It lets the files change places once. */
  #round: { readonly nowMs: number; hasSwitched: boolean } | undefined;
  #releases: Release[] = [];
  /** Small groups that the logs have synced themselves while there were no files. */
  #smallGroups = 0;
  #activeSinceMs = 0;
  #hasSpace = true;
  #isStuck = false;
  #isClosing = false;
  #effects: JournalEffect<Segment>[] = [];

  /** `bytes` is the size of both files together. */
  constructor({ bytes, heldBytesMax }: { readonly bytes: number; readonly heldBytesMax: number }) {
    this.#bytes = bytes;
    this.#heldBytesMax = heldBytesMax;
    this.#active = new FileState(0, Math.floor(bytes / 2));
    this.#older = new FileState(1, Math.floor(bytes / 2));
  }

  /** Whether all acknowledged bytes are synced in their segments. */
  get isEmpty(): boolean {
    return this.#active.isEmpty && this.#older.isEmpty;
  }

  /** The segments with entries. One that has entries in both files is listed twice. */
  get segments(): Segment[] {
    return [...this.#older.segments, ...this.#active.segments];
  }

  /** The segment that last had an entry with this path. */
  segmentOf(path: string): Segment | undefined {
    return this.#active.segmentOf(path) ?? this.#older.segmentOf(path);
  }

  step(input: JournalInput<Segment>): readonly JournalEffect<Segment>[] {
    this.#effects = [];
    this.#take(input);
    if (this.#running === undefined) this.#plan();
    return this.#effects;
  }

  #take(input: JournalInput<Segment>): void {
    switch (input.kind) {
      case 'group':
        this.#offer(input);
        break;
      case 'turn':
        this.#records.storeNext(this.#effects);
        break;
      case 'stored':
        if (input.failure !== undefined) this.#fail(input.failure);
        this.#records.end(input.failure === undefined, this.#effects);
        break;
      case 'tick':
        this.#tick(input);
        break;
      case 'spaceChecked':
        this.#spaceChecked(input.freeBytes);
        break;
      case 'taskEnded':
        this.#taskEnded(input.failure);
        break;
      case 'segmentFailed':
        this.#noteStuck(input.failure);
        break;
      case 'release':
        this.#releases.push(input);
        this.#answerReleases();
        break;
      case 'close':
        this.#end();
        this.#isClosing = true;
        break;
      default:
        unreachable(input);
    }
  }

  #offer({ segment, position, bytes, heldBytes, nowMs }: Input<Segment, 'group'>): void {
    if (bytes > JOURNAL_GROUP_BYTES_MAX) return;
    if (this.#phase === 'absent') {
      this.#smallGroups += 1;
      if (this.#smallGroups === this.#groupsMin) this.#effects.push({ kind: 'wantTick' });
    }
    if (this.#phase !== 'open' || this.#isStuck || !this.#hasSpace || heldBytes >= this.#heldBytesMax) return;
    if (!this.#active.hasRoom(segment, bytes) && this.#maySwitch) {
      this.#switch();
      this.#wantsEmptying = true;
    }
    if (!this.#active.hasRoom(segment, bytes)) return;
    if (this.#active.isEmpty) this.#activeSinceMs = nowMs;
    this.#records.prepare(this.#active, this.#effects);
    this.#active.addEntry(segment, position, bytes);
    this.#effects.push({ kind: 'addEntry' });
  }

  /** A node that hardly writes does not pay for the files. */
  get #groupsMin(): number {
    return Math.ceil(this.#bytes / JOURNAL_BYTES_PER_GROUP);
  }

  #tick({ nowMs, mayCreate }: Input<Segment, 'tick'>): void {
    if (this.#running !== undefined || this.#wantsEmptying || this.#releases.length > 0) return;
    if (this.#phase === 'ended') this.#wantsEmptying = this.#isStuck;
    else if (this.#phase === 'open') {
      this.#round = { nowMs, hasSwitched: false };
      this.#wantsEmptying = true;
      this.#start({ kind: 'checkSpace' });
    } else if (mayCreate && this.#smallGroups >= this.#groupsMin) this.#start({ kind: 'checkSpace' });
  }

  /** Acknowledged bytes must find room in their segments, so the journal pauses long before the volume is full. */
  #spaceChecked(freeBytes: number): void {
    assert(this.#running?.kind === 'checkSpace', 'the free space is reported after it was asked for');
    this.#hasSpace = freeBytes >= JOURNAL_FREE_SIZES_MIN * this.#bytes;
    this.#taskEnded(undefined);
    if (this.#phase !== 'absent' || !this.#hasSpace) return;
    this.#active.noteCreating();
    this.#older.noteCreating();
    this.#start({ kind: 'createFiles' });
  }

  #taskEnded(failure: Failure | undefined): void {
    const running = this.#running;
    assert(running !== undefined, 'a task ends after it has begun');
    this.#running = undefined;
    if (failure !== undefined) {
      this.#taskFailed(running, failure);
      return;
    }
    this.#wantsEmptying ||= running.isOwn;
    if (running.kind === 'createFiles' && this.#phase === 'absent') this.#phase = 'open';
    else if (running.kind === 'settle') this.#older.noteSettled();
    else if (running.kind === 'clearFile') this.#older.noteCleared();
    else if (running.kind === 'removeFile') this.#older.noteRemoved();
    this.#answerReleases();
  }

  #taskFailed({ kind, isOwn, releases }: Running, failure: Failure): void {
    this.#round = undefined;
    if (kind === 'createFiles' || (kind === 'checkSpace' && this.#phase === 'absent')) {
      this.#smallGroups = 0;
      this.#wantsEmptying = true;
      this.#effects.push({ kind: 'report', event: 'not_created', failure });
    } else if (kind === 'clearFile' || this.#phase === 'absent') this.#fail(failure);
    else {
      if (isOwn) this.#noteStuck(failure);
      for (const { id } of releases) this.#effects.push({ kind: 'released', id, failure });
      this.#releases = this.#releases.filter((release) => !releases.includes(release));
    }
  }

  #answerReleases(): void {
    this.#releases = this.#releases.filter(({ id, path, position }) => {
      const waits = this.#active.hasBytes(path, position) || this.#older.hasBytes(path, position);
      if (!waits) this.#effects.push({ kind: 'released', id, failure: undefined });
      return waits;
    });
  }

  /** Starts the next task. Each one works on the older file. */
  #plan(): void {
    if (this.#wantsEmptying || this.#releases.length > 0) {
      if (this.#phase === 'open') this.#planClearing();
      else this.#planRemoval();
    }
    if (!this.#isClosing || this.#running !== undefined || this.#wantsEmptying) return;
    this.#isClosing = false;
    this.#effects.push({ kind: 'closed' });
  }

  #planClearing(): void {
    if (this.#maySwitch && (this.#releases.length > 0 || this.#isRoundSwitching)) {
      if (this.#round !== undefined) this.#round.hasSwitched = true;
      this.#switch();
    }
    if (!this.#older.isEmpty) {
      this.#empty('clearFile');
      return;
    }
    if (this.#round !== undefined && this.#isStuck) {
      this.#isStuck = false;
      this.#effects.push({ kind: 'resumed' });
    }
    this.#round = undefined;
    this.#wantsEmptying = false;
  }

  #planRemoval(): void {
    if (!this.#older.mayExist && this.#active.mayExist) this.#switch();
    if (this.#older.mayExist) this.#empty('removeFile');
    else this.#isStuck = this.#wantsEmptying = false;
  }

  #empty(kind: 'clearFile' | 'removeFile'): void {
    const file = this.#older;
    if (file.hasOpenRecords) return;
    this.#start(file.isNeeded ? { kind: 'settle', segments: file.segments } : { kind, file: file.index });
  }

  #start(task: JournalTask<Segment>): void {
    this.#running = { kind: task.kind, isOwn: this.#wantsEmptying, releases: this.#releases.slice() };
    this.#wantsEmptying = false;
    this.#effects.push(task);
  }

  get #isRoundSwitching(): boolean {
    if (this.#round === undefined || this.#round.hasSwitched) return false;
    return this.#round.nowMs - this.#activeSinceMs >= JOURNAL_AGE_MS || this.#isStuck || !this.#hasSpace;
  }

  get #maySwitch(): boolean {
    return this.#older.isEmpty && !this.#active.isEmpty;
  }

  #switch(): void {
    assert(this.#older.isEmpty, 'the file with the older records is emptied first');
    [this.#active, this.#older] = [this.#older, this.#active];
  }

  #noteStuck(failure: Failure): void {
    if (!this.#isStuck) this.#effects.push({ kind: 'report', event: 'stuck', failure });
    this.#isStuck = true;
  }

  #fail(failure: Failure): void {
    this.#effects.push({ kind: 'report', event: 'failed', failure });
    this.#end();
  }

  #end(): void {
    this.#phase = 'ended';
    this.#round = undefined;
    this.#wantsEmptying = true;
  }
}
