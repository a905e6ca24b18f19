/**
 * The decisions of the journal, without I/O: which groups it takes, when they are durable, and when a file may lose its
 * records. `journal.ts` performs the effects.
 *
 * The active file takes entries. When it is full or old, the files swap roles. Then the segments of the older file are
 * synced, and it is cleared. Groups wait if the active file is full before that has ended. If a segment fails, the journal is
 * stuck: it takes no groups, and tries again with each tick.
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
import { headerBytes } from './format.ts';
import type { Admission, Failure, JournalEffect, JournalInput, JournalSegment, JournalTask } from './journal-steps.ts';

type Input<Kind> = Extract<JournalInput, { readonly kind: Kind }>;
type Release = Input<'release'>;

/** The task that runs, and who waits for it. */
interface Running {
  readonly task: JournalTask<unknown>;
  /** Whether the journal itself wants it. Only then does its failure make the journal stuck. */
  readonly isOwn: boolean;
  /** These fail with it. A release that arrives later gets an attempt of its own. */
  readonly releases: readonly Release[];
}

export class JournalCore<Segment extends JournalSegment> {
  readonly #bytes: number;
  readonly #heldBytesMax: number;
  /** The position of the record that takes the groups of this pass, in the active file. */
  #collectingAt: number | undefined;
  /** The file whose last record is in flight. No record collects meanwhile, so only the last one can be torn. */
  #storing: FileState<Segment> | undefined;
  /** The generation of the file that was cleared last. The files are created with their indexes as generations. */
  #generation = 1;
  #active: FileState<Segment>;
  #older: FileState<Segment>;
  #phase: 'absent' | 'open' | 'ended' = 'absent';
  #running: Running | undefined;
  /** The journal wants to get rid of the older file's records, and of both files if it is not open. */
  #wantsEmptying = false;
  /** The tick whose work has not ended. It lets the files swap roles once. */
  #round: { readonly nowMs: number; hasSwitched: boolean } | undefined;
  #releases: Release[] = [];
  /** Small groups that the logs have synced themselves while there were no files. */
  #smallGroups = 0;
  #hasWantedTick = false;
  /** A tick came during a task. Under full load all of them do, and the free space must still be checked. */
  #hasMissedTick = false;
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

  get isHealthy(): boolean {
    return this.#phase === 'open' && !this.#isStuck;
  }

  /** Whether a record or a task is in flight. */
  get isWorking(): boolean {
    return this.#storing !== undefined || this.#running !== undefined;
  }

  /** The segments with entries. One that has entries in both files is listed twice. */
  get segments(): Segment[] {
    return [...this.#older.segments, ...this.#active.segments];
  }

  /** The syncs before the older file can be used again. */
  get olderSegmentCount(): number {
    return this.#older.segmentCount;
  }

  /** The segment that last had an entry with this path. */
  segmentOf(path: string): Segment | undefined {
    return this.#active.segmentOf(path) ?? this.#older.segmentOf(path);
  }

  /** `heldBytes` is the memory of all bytes that are in the journal, but not in their segments. The effects follow with `passEnded`. */
  offer(segment: Segment, position: number, bytes: number, heldBytes: number): Admission {
    if (bytes > JOURNAL_GROUP_BYTES_MAX) return 'refused';
    if (this.#phase === 'absent') this.#smallGroups += 1;
    if (this.#phase !== 'open' || this.#isStuck || !this.#hasSpace) return 'refused';
    if (!this.#active.hasRoom(segment, bytes, headerBytes)) return 'refused';
    if (this.#storing !== undefined || heldBytes >= this.#heldBytesMax) return 'wait';
    if (!this.#active.hasRoom(segment, bytes, this.#active.usedBytes)) {
      this.#active.noteFull();
      if (this.#collectingAt !== undefined) return 'wait';
      this.#wantsEmptying = true;
      if (!this.#maySwitch) return 'wait';
      this.#switch();
    }
    if (this.#collectingAt === undefined) {
      this.#collectingAt = this.#active.usedBytes;
      this.#active.beginRecord();
    }
    this.#active.addEntry(segment, position, bytes);
    return 'taken';
  }

  step(input: JournalInput): readonly JournalEffect<Segment>[] {
    assert(this.#collectingAt === undefined || input.kind === 'passEnded', 'nothing interrupts a pass');
    this.#effects = [];
    this.#handleInput(input);
    if (this.#running === undefined) this.#plan();
    return this.#effects;
  }

  #handleInput(input: JournalInput): void {
    switch (input.kind) {
      case 'passEnded':
        this.#passEnded(input.nowMs);
        break;
      case 'stored':
        assert(this.#storing !== undefined, 'a record ends after it has begun');
        this.#storing = undefined;
        if (input.failure !== undefined) this.#fail(input.failure);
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
        this.#resolveReleases();
        break;
      case 'close':
        this.#end();
        this.#isClosing = true;
        break;
      default:
        unreachable(input);
    }
  }

  #passEnded(nowMs: number): void {
    if (!this.#hasWantedTick && this.#smallGroups >= this.#groupsMin) {
      this.#hasWantedTick = true;
      this.#effects.push({ kind: 'wantTick' });
    }
    const position = this.#collectingAt;
    if (position === undefined) return;
    assert(this.#storing === undefined, 'one record is stored at a time');
    const file = this.#active;
    if (position === headerBytes) this.#activeSinceMs = nowMs;
    file.endRecord(nowMs);
    this.#collectingAt = undefined;
    this.#storing = file;
    this.#effects.push({ kind: 'storeRecord', file: file.index, position, bytes: file.usedBytes - position });
  }

  /** A node that hardly writes does not pay for the files. */
  get #groupsMin(): number {
    return Math.ceil((2 * this.#active.sizeBytes) / JOURNAL_BYTES_PER_GROUP);
  }

  #tick({ nowMs, mayCreate }: Input<'tick'>): void {
    this.#active.noteTime(nowMs);
    this.#older.noteTime(nowMs);
    this.#hasMissedTick = this.#running !== undefined || this.#wantsEmptying || this.#releases.length > 0;
    if (this.#hasMissedTick) return;
    if (this.#phase === 'ended') this.#wantsEmptying = this.#isStuck;
    else if (this.#phase === 'open') {
      this.#round = { nowMs, hasSwitched: false };
      this.#wantsEmptying = true;
      this.#start({ kind: 'checkSpace' });
    } else if (mayCreate && this.#smallGroups >= this.#groupsMin) this.#start({ kind: 'checkSpace' });
  }

  /** Acknowledged bytes must find room in their segments, so the journal pauses long before the volume is full. */
  #spaceChecked(freeBytes: number): void {
    assert(this.#running?.task.kind === 'checkSpace', 'the free space is reported after it was asked for');
    this.#hasMissedTick = false;
    this.#hasSpace = freeBytes >= JOURNAL_FREE_SIZES_MIN * this.#bytes;
    this.#taskEnded(undefined);
    if (this.#phase !== 'absent' || !this.#hasSpace) return;
    // The removal after a failed attempt has switched the files. A replay would take the first records for the later ones.
    if (this.#active.index !== 0) this.#switch();
    this.#active.noteCreating();
    this.#older.noteCreating();
    this.#start({ kind: 'createFiles', sizeBytes: this.#active.sizeBytes });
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
    const { task } = running;
    if (task.kind === 'createFiles' && this.#phase === 'absent') this.#phase = 'open';
    else if (task.kind === 'settle') this.#older.noteSettled();
    else if (task.kind === 'clearFile') this.#older.noteCleared(task.clearing);
    else if (task.kind === 'removeFile') this.#older.noteRemoved();
    this.#resolveReleases();
  }

  #taskFailed({ task: { kind }, isOwn, releases }: Running, failure: Failure): void {
    this.#hasMissedTick = false;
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

  #resolveReleases(): void {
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
    if (this.#older.needsClearing) {
      if (this.#hasMissedTick && this.#wantsEmptying) this.#start({ kind: 'checkSpace' });
      else this.#empty('clearFile');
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
    if (file === this.#storing) return;
    if (file.isNeeded) this.#start({ kind: 'settle', segments: file.segments });
    else if (kind === 'removeFile') this.#start({ kind, file: file.index });
    else {
      this.#generation += 1;
      this.#start({ kind, file: file.index, clearing: file.planClearing(this.#generation, this.#hasSpace) });
    }
  }

  #start(task: JournalTask<Segment>): void {
    assert(this.#running === undefined, 'one task runs at a time');
    this.#running = { task, isOwn: this.#wantsEmptying, releases: this.#releases.slice() };
    this.#wantsEmptying = false;
    this.#effects.push(task);
  }

  get #isRoundSwitching(): boolean {
    if (this.#round === undefined || this.#round.hasSwitched) return false;
    return this.#round.nowMs - this.#activeSinceMs >= JOURNAL_AGE_MS || this.#isStuck || !this.#hasSpace;
  }

  get #maySwitch(): boolean {
    return !this.#older.needsClearing && this.#active.needsClearing;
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
