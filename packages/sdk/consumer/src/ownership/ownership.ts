/**
 * One assignment of one partition to this consumer, without I/O. The object is the ownership token: pending work, commits and look-ups
 * refer to it, and have no effect after it has ended. A partition that comes back has a new one.
 *
 *   restoring ──▶ held ── announce, read ──▶ reading ── release ──▶ releasing ── end ──▶ ended
 *       ▲                                       │
 *       └─────────────── restore ◀──────────────┘         A loss ends it in each phase. Only partitions of a group are `held`.
 *
 * INV-COMMIT-1: `processed` <= the offset of the first record that the application has neither finished nor skipped.
 */
import type { PartitionState, StartAt } from '../fetching/partition-state.ts';
import type { ReadPosition } from '../record.ts';

/** Successive records of one partition that have left the buffer. */
export interface Span {
  /** The position before the first record. */
  readonly fromOffset: number;
  /** The leader epoch of the record before that position; -1 if it is unknown. */
  readonly fromEpoch: number;
  readonly offset: number;
  readonly endOffset: number;
  /** The number of records. */
  readonly size: number;
  /** Later records of the partition may be processed before these. */
  readonly isUnordered: boolean;
}

/** Records that the application processes as a unit. */
export interface Work {
  readonly owner: Ownership;
  /** Its `fromOffset` moves forward if a transaction commits a part of the records. */
  span: Span;
  /** The stored size of the records, in a run. */
  bytes: number;
  /** The application has set the position behind these records, or committed them in a transaction, so a failure does not return to them. */
  isPassed: boolean;
}

/** Where a partition begins. */
export type Start =
  | { readonly kind: 'committed' | 'lookedUp'; readonly offset: number; readonly leaderEpoch: number | undefined }
  /** The fetcher looks it up. */
  | { readonly kind: 'unknown'; readonly rule: 'earliest' | 'policy' };

/** The details of a partition that the group has assigned. */
export interface GroupTerms {
  readonly topicId: string;
  /** The start is the end of the log, and is committed in the background. */
  readonly commitsStart: boolean;
}

export class Ownership {
  readonly topic: string;
  readonly partition: number;
  /** The position and the buffer. */
  readonly state: PartitionState;
  /** Undefined if the application has assigned the partition itself. */
  readonly terms: GroupTerms | undefined;
  /** The application has closed the consumer or does not want the topic any more. The release follows. */
  isSuspended = false;
  /** A release does not wait for running records. They count as not finished. */
  isAbandoned = false;
  #phase: 'restoring' | 'held' | 'reading' | 'releasing' | 'ended' = 'restoring';
  #isAnnounced: boolean;
  #isInListener = false;
  /** Set while the consumer closes. Only waiting records below one that has started may still start; see `fillGaps`. */
  #fillsGaps = false;
  /** Work that is not finished (waiting, running or failed), in the order of the log. */
  readonly #pending = new Set<Work>();
  /** Also contains work that a seek has removed from `#pending`. */
  readonly #running = new Set<Work>();
  /** The work that was running at the last `restore`. Its records are read again. */
  #rewound: readonly Work[] = [];
  #pendingRecords = 0;
  #pendingBytes = 0;
  #takenEndOffset = 0;
  /** The offset after the last record that the application has received, since the position last went back. */
  #startedEndOffset = 0;
  /** The offset after the highest record that the application has received. A seek does not lower it. */
  #receivedEndOffset = 0;
  /** The first position. `restore` returns to it if nothing is committed. */
  #initialPosition: ReadPosition | undefined;
  #committedOffset: number | undefined;
  /** The application has committed this offset itself, so no lower one is committed in the background. */
  #chosenOffset = 0;
  #hasUncommittedRecords = false;
  #awaitsCommit = false;
  #wasMoved = false;

  constructor(state: PartitionState, terms?: GroupTerms) {
    this.topic = state.topic;
    this.partition = state.partition;
    this.state = state;
    this.terms = terms;
    this.#isAnnounced = terms === undefined;
    state.isOfGroup = terms !== undefined;
  }

  get phase(): 'restoring' | 'held' | 'reading' | 'releasing' | 'ended' {
    return this.#phase;
  }

  get isOwned(): boolean {
    return this.#phase !== 'ended';
  }

  /** Whether the application was told about the partition. */
  get isAnnounced(): boolean {
    return this.#isAnnounced;
  }

  /** Whether records may leave the buffer. */
  get mayTake(): boolean {
    return this.#phase === 'reading' && !this.isInterrupted && !this.#awaitsCommit && !this.state.isHeld;
  }

  /** Whether waiting work must wait longer. */
  get isInterrupted(): boolean {
    return this.#phase === 'reading' && !this.#fillsGaps && (this.state.paused || this.isSuspended);
  }

  /** Whether the application processes a record. */
  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  /** Whether a handler or the listener `assigned` is running. Neither can know that the partition is lost, or the consumer closes. */
  get isInUse(): boolean {
    return this.isBusy || this.#isInListener;
  }

  /** Whether a release may continue. */
  get isDrained(): boolean {
    if (this.isAbandoned || !this.isOwned) return true;
    return !this.isBusy && !(this.#fillsGaps && [...this.#pending].some((work) => this.#isGap(work)));
  }

  get pendingRecords(): number {
    return this.#pendingRecords;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** The pending records that the application is not processing. */
  get waitingRecords(): number {
    let running = 0;
    for (const work of this.#running) if (this.#pending.has(work)) running += work.span.size;
    return this.#pendingRecords - running;
  }

  /** The readable offsets from the position on, as of the latest response. Undefined before the first one. */
  get unreadRecords(): number | undefined {
    const { position, readableEndOffset } = this.state;
    return position === undefined || readableEndOffset < 0
      ? undefined
      : Math.max(0, readableEndOffset - position.offset);
  }

  get unfinishedRecords(): number | undefined {
    const unread = this.unreadRecords;
    return unread === undefined ? undefined : unread + this.#pendingRecords;
  }

  /**
   * The end of the log was looked up as the start, and is not committed. No record is returned until then: the next member would look up
   * the end again, and skip the records in between.
   */
  get awaitsCommit(): boolean {
    return this.#awaitsCommit && this.isOwned;
  }

  /** The group has no offset, and the application has not set the position. */
  get startsByPolicy(): boolean {
    return this.#committedOffset === undefined && !this.#wasMoved;
  }

  /** Whether the application has received records at or above the committed offset. */
  get hasUncommittedRecords(): boolean {
    return this.#hasUncommittedRecords;
  }

  /** Whether the application still processes records from before `restore`, and has not set the position since. */
  get holdsRewoundRecords(): boolean {
    return this.#rewound.some((work) => this.#running.has(work));
  }

  /** The position behind the finished records, and behind the markers and aborted records that follow them. */
  get processed(): ReadPosition | undefined {
    for (const work of this.#pending) return this.#positionBefore(work);
    return this.state.position;
  }

  /** Like `processed`, if the running records count as finished. */
  get delivered(): ReadPosition | undefined {
    for (const work of this.#pending) if (!this.#running.has(work)) return this.#positionBefore(work);
    return this.state.position;
  }

  /** The position to commit; undefined if it is committed. */
  get uncommitted(): ReadPosition | undefined {
    const position = this.isOwned ? this.processed : undefined;
    if (position === undefined || this.#awaitsCommit) return position;
    return position.offset === this.#committedOffset || position.offset < this.#chosenOffset ? undefined : position;
  }

  /** The committed offset is known. No effect if the application has set the position meanwhile. */
  restored(start: Start): void {
    if (this.#phase !== 'restoring') return;
    this.#phase = this.#isAnnounced ? 'reading' : 'held';
    if (start.kind === 'committed') {
      this.state.setPosition(start.offset, undefined, start.leaderEpoch);
      this.#committedOffset = start.offset;
    } else if (this.#initialPosition !== undefined) {
      this.state.setPosition(this.#initialPosition.offset, undefined, this.#initialPosition.leaderEpoch);
    } else if (start.kind === 'unknown') {
      this.state.lose(start.rule);
    } else {
      this.state.setPosition(start.offset, undefined, start.leaderEpoch);
      this.lookedUp('policy');
    }
  }

  /** The position was looked up, by this rule. */
  lookedUp(rule: StartAt): void {
    this.#initialPosition ??= this.state.position;
    this.#chosenOffset = 0;
    this.#awaitsCommit = this.terms?.commitsStart === true && rule === 'policy';
  }

  announce(): void {
    if (this.#phase !== 'held') return;
    this.#isAnnounced = true;
    this.#isInListener = true;
  }

  /** The rebalance listener is done. */
  read(): void {
    this.#isInListener = false;
    if (this.#phase === 'held') this.#phase = 'reading';
  }

  /**
   * The consumer closes. A gap is a waiting record below one that has started: with the keys a, a, b, the record 1 waits while 2 is
   * finished. Gaps still start, and the release waits for them. Otherwise the next member would repeat the record 2.
   */
  fillGaps(): void {
    this.#fillsGaps = this.#phase === 'reading' && !this.isInterrupted;
  }

  /** No handler starts any more, so the release does not wait for gaps. */
  leaveGaps(): void {
    this.#fillsGaps = false;
  }

  /** No more work starts, except for gaps. Finished records can still be committed. */
  release(): void {
    if (!this.isOwned) return;
    this.#phase = 'releasing';
    this.state.request = undefined;
  }

  end(): void {
    this.#phase = 'ended';
    this.state.request = undefined;
  }

  /** Adds records behind those that were added before. */
  add(span: Span, bytes = 0): Work {
    // The log was truncated, or the position was set.
    if (span.fromOffset < this.#takenEndOffset) this.#wentBack(span.fromOffset);
    this.#initialPosition ??= this.#positionAt(span.fromOffset, span.fromEpoch);
    this.#takenEndOffset = span.endOffset;
    const work: Work = { owner: this, span, bytes, isPassed: false };
    this.#pending.add(work);
    this.#pendingRecords += span.size;
    this.#pendingBytes += bytes;
    return work;
  }

  /** Divides waiting work in two. It keeps the `first` records, and the result has the `later` ones. */
  split(work: Work, first: Span, later: Span): Work {
    const rest: Work = { owner: this, span: later, bytes: work.bytes, isPassed: false };
    // The bytes count until the last record is finished.
    work.bytes = 0;
    work.span = first;
    const all = [...this.#pending].flatMap((one) => (one === work ? [work, rest] : [one]));
    this.#pending.clear();
    for (const one of all) this.#pending.add(one);
    return rest;
  }

  /** Whether this work may still start. If not, its records were skipped, or this or another member reads them again. */
  wants(work: Work): boolean {
    return (this.#fillsGaps ? this.#isGap(work) : this.#phase === 'reading') && this.#pending.has(work);
  }

  /** The application receives the records, if they are wanted. */
  start(work: Work): boolean {
    if (!this.wants(work)) return false;
    this.#running.add(work);
    this.#startedEndOffset = Math.max(this.#startedEndOffset, work.span.endOffset);
    this.#receivedEndOffset = Math.max(this.#receivedEndOffset, work.span.endOffset);
    this.#hasUncommittedRecords = true;
    return true;
  }

  finish(work: Work, status: 'finished' | 'failed' = 'finished'): void {
    if (this.#running.delete(work) && (status === 'finished' || work.isPassed)) this.#drop(work);
  }

  /** Whether this offset ends a record that the application processes. */
  isBehindRunning(offset: number): boolean {
    return [...this.#running].some(({ span }) => span.offset < offset && offset <= span.endOffset);
  }

  /** Whether a seek to this offset repeats a record that is processed beside others of the partition. */
  isRetry(offset: number): boolean {
    return [...this.#running].some(({ span }) => span.isUnordered && span.offset === offset);
  }

  /**
   * The first record that a seek to this offset skips, if an earlier seek has asked for that record again. For example, two handlers fail
   * at 0 and at 3, and each seeks to its record in a timer. The second seek then skips the records 0 to 2.
   */
  skippedRetry(offset: number): number | undefined {
    const overridesSeek = this.#wasMoved && this.#startedEndOffset < offset && offset <= this.#receivedEndOffset;
    return overridesSeek ? this.#startedEndOffset : undefined;
  }

  /**
   * Sets the position. Unordered records below it remain pending, unless it is beyond all received records: with the keys a, a, a, b, the
   * records 1 and 2 still wait when the handler of 3 seeks to 3. A retry never moves the position forward: if the handler of 0 has sought
   * to 0 before, it stays there.
   */
  seek(offset: number, isRetry = false): void {
    const isJump = !isRetry && offset > this.#startedEndOffset;
    for (const work of this.#pending) {
      if (work.span.offset >= offset) this.#drop(work);
      else if (isJump || !work.span.isUnordered) this.#skipWork(work);
    }
    this.#wentBack(offset);
    const { startAt, reader } = this.state;
    if (isRetry && (startAt === undefined ? reader.position < offset : startAt !== 'latest')) return;
    this.state.setPosition(offset);
    this.#markMovedByApplication();
  }

  /** Sets the position to the first or behind the last record. */
  restart(startAt: 'earliest' | 'latest'): void {
    const meanwhile = startAt === 'earliest' ? this.processed : this.state.position;
    for (const work of this.#pending) {
      if (startAt === 'earliest') this.#drop(work);
      else this.#skipWork(work);
    }
    this.state.lose(startAt, meanwhile);
    this.#markMovedByApplication();
  }

  /** Returns to the first record that is not finished. */
  rewind(): void {
    const [first] = this.#pending;
    if (first === undefined) return;
    for (const work of this.#pending) this.#drop(work);
    this.state.setPosition(first.span.fromOffset, undefined, first.span.fromEpoch);
  }

  /** Discards the position and all work. The partition continues at its committed offset, after `restored`. */
  restore(): void {
    this.#rewound = [...this.#running];
    if (this.#phase !== 'reading' && this.#phase !== 'releasing') return;
    if (this.#phase === 'reading') this.#phase = 'restoring';
    for (const work of this.#pending) this.#drop(work);
    this.#wentBack(0);
    this.#receivedEndOffset = 0;
    this.#hasUncommittedRecords = false;
    this.state.lose('policy');
  }

  /** `isChosen`: the application has chosen the offset itself. */
  committed(offset: number, isChosen: boolean): void {
    this.#committedOffset = offset;
    if (isChosen) this.#chosenOffset = offset;
    if (offset >= this.#startedEndOffset) this.#hasUncommittedRecords = false;
    if (offset === this.state.position?.offset) this.#awaitsCommit = false;
  }

  /** A transaction has committed this offset. The running records before it are not read again, also if the application gives them up. */
  transacted(offset: number): void {
    this.committed(offset, true);
    for (const work of this.#running) {
      if (work.span.endOffset <= offset) work.isPassed = true;
      // A handler may use one transaction for each record of its batch, and fail between two of them.
      else if (work.span.fromOffset < offset) work.span = { ...work.span, fromOffset: offset, fromEpoch: -1 };
    }
  }

  /** The coordinator will not accept the start. Records are returned without that commit. */
  commitRefused(): void {
    this.#awaitsCommit = false;
  }

  /** Makes the next commit include the offset even if it has not changed, so that it does not expire. */
  renew(): void {
    this.#committedOffset = undefined;
  }

  #isGap({ span }: Work): boolean {
    return span.isUnordered && span.offset < this.#startedEndOffset && this.isOwned && !this.isAbandoned;
  }

  #drop(work: Work): void {
    if (!this.#pending.delete(work)) return;
    this.#pendingRecords -= work.span.size;
    this.#pendingBytes -= work.bytes;
  }

  /** The application skips these records. No offset behind a running one is committed until it ends. */
  #skipWork(work: Work): void {
    if (this.#running.has(work)) work.isPassed = true;
    else this.#drop(work);
  }

  #wentBack(offset: number): void {
    this.#chosenOffset = 0;
    this.#startedEndOffset = Math.min(this.#startedEndOffset, offset);
  }

  /** The application has set the position, so neither the committed offset nor the policy matters. */
  #markMovedByApplication(): void {
    this.#wasMoved = true;
    if (this.isOwned) this.#rewound = [];
    this.#awaitsCommit = false;
    if (this.#phase === 'restoring') this.#phase = 'reading';
  }

  #positionBefore({ span }: Work): ReadPosition {
    return this.#positionAt(span.fromOffset, span.fromEpoch);
  }

  #positionAt(offset: number, leaderEpoch: number): ReadPosition {
    return { topic: this.topic, partition: this.partition, offset, leaderEpoch };
  }
}
