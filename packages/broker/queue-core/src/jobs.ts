import { obstacleOf } from './acquire.ts';
import type { QueueParts } from './changes.ts';
import { mergeOffsets, type OffsetSearch } from './collections/offset-index.ts';
import { recordsPerStepMax, searchedOffsetsMax } from './limits.ts';
import type { EventPage } from './lists/history.ts';
import { Flag, Phase, pageOf, phaseMask, Trait } from './record-table.ts';
import type { Holder, JobOutcome, JobStatus, ListableState, RecordFailures } from './types.ts';

/** Looks up, lists and changes the single records of a queue. The shell calls `advance` of the queue first. */
export class Jobs {
  readonly #parts: QueueParts;
  readonly #mayBegin: () => boolean;

  constructor(parts: QueueParts, mayBegin: () => boolean) {
    this.#parts = parts;
    this.#mayBegin = mayBegin;
  }

  /** The sequence of the next event, or a lower one that no event has. */
  get nextSequence(): number {
    return this.#parts.records.history.events.nextSequence;
  }

  /** Whether records of further keys wait, because too many keys are in a window of their rate limit. */
  get hasTooManyKeys(): boolean {
    return this.#parts.records.limiter.hasTooManyKeys;
  }

  /** The wall time at which the longest delay or back-off ends; -Infinity if no record waits. */
  lastDueMs(): number {
    return this.#parts.records.lastDueMs();
  }

  /** The number of delayed records below this offset. If there are too many for one step, the number of all delayed records. */
  delayedBelow(endOffset: number): number {
    const { table } = this.#parts.records;
    const isDelayed = (state: number): boolean => (state & phaseMask) === Phase.waiting;
    for (let count = 0, offset = -1; count < recordsPerStepMax; count += 1) {
      offset = table.first(offset + 1, isDelayed, endOffset);
      if (offset >= endOffset) return count;
    }
    return table.count(isDelayed);
  }

  /** The number of accepted records whose outcome is kept. */
  get completed(): number {
    return this.#parts.records.history.completed.size;
  }

  events(fromSequence: number, bytesMax: number): EventPage {
    return this.#parts.records.history.read(fromSequence, bytesMax);
  }

  /** Whether the leader has read the key, delay and options of this record from the log. */
  isRead(offset: number): boolean {
    return offset < this.#parts.intake.nextOffset && (this.#parts.records.table.state(offset) & Flag.unread) === 0;
  }

  /** Whether the leader has read the keys, ids and delays of all unfinished records below `endOffset`. */
  hasRead(endOffset: number): boolean {
    const { intake, records } = this.#parts;
    return intake.nextOffset >= endOffset && records.table.count((state) => (state & Flag.unread) !== 0) === 0;
  }

  /** Whether all ids below this offset are known. */
  knowsIds(endOffset: number): boolean {
    return this.#parts.intake.nextOffset >= endOffset && this.#parts.intake.knowsKeys;
  }

  hasUnfinished(customId: string): boolean {
    return this.#parts.records.ids.offsetsOf(customId).length > 0;
  }

  /** The newest unfinished record with this id, or else the last one that has ended. */
  offsetOf(customId: string): number | undefined {
    const { ids, history } = this.#parts.records;
    return ids.offsetsOf(customId).at(-1) ?? history.offsetOf(customId);
  }

  /** Ends the period for which this id is taken. False if it has none. */
  freeId(customId: string): boolean {
    return this.#parts.records.takenIds.endPeriod(customId);
  }

  failuresOf(offset: number): RecordFailures | undefined {
    return this.#parts.records.history.failures.of(offset);
  }

  status(offset: number): JobStatus {
    const status = this.#untimedStatus(offset);
    return { ...status, ...this.#timesOf(status) };
  }

  /** The start of the running or last attempt, and for a dead record its end. */
  #timesOf({ offset, state, attempts, failures, finishedMs }: JobStatus): Pick<JobStatus, 'startedMs' | 'finishedMs'> {
    const { records, locks } = this.#parts;
    if (state === 'active') return { startedMs: this.#wallMsOf(locks.of(offset)?.startedMs) };
    const end = records.history.endOf(offset);
    if (finishedMs !== undefined && end !== undefined && end.ranMs >= 0) return { startedMs: end.atMs - end.ranMs };
    // After a redrive, or if the start of a completed attempt is unknown, the last failure belongs to another attempt.
    const last = failures?.attempts.at(-1);
    const failure = state !== 'completed' && last?.attempt === attempts ? last : undefined;
    const startedMs = failure?.ranMs === undefined ? undefined : failure.atMs - failure.ranMs;
    if (state === 'dead') return { startedMs, finishedMs: records.deaths.of(offset) || end?.atMs };
    return state === 'dying' ? { startedMs, finishedMs: end?.atMs ?? last?.atMs } : { startedMs };
  }

  /** The status from the table if the record is unfinished or dead, otherwise from the event of its end. */
  #untimedStatus(offset: number): JobStatus {
    const { table, history, checkpoints, stalls } = this.#parts.records;
    if (offset >= this.#parts.intake.nextOffset) return { offset, state: 'ready', waitsFor: 'read', attempts: 0 };
    if (table.phase(offset) !== Phase.finished) {
      const { error, progress } = history.noteOf(offset) ?? {};
      const texts = { error: error || undefined, progress: progress || undefined, failures: this.failuresOf(offset) };
      const carried = { checkpoint: checkpoints.of(offset), stalls: stalls.of(offset)?.count };
      return { offset, attempts: table.deliveries(offset), ...texts, ...carried, ...this.#waitOf(offset) };
    }
    const end = history.endOf(offset);
    if (end === undefined) return { offset, state: 'finished', attempts: 0 };
    return {
      offset,
      state: end.kind as JobOutcome,
      attempts: end.attempts,
      finishedMs: end.atMs,
      error: end.error || undefined,
      failures: this.failuresOf(offset),
      result: end.value || undefined,
      duplicateOf: end.duplicateOf < 0 ? undefined : end.duplicateOf,
    };
  }

  /** Some records in these states. If there are more, a further call continues at `nextOffset`. */
  list(
    states: readonly ListableState[],
    search: OffsetSearch,
  ): { readonly jobs: JobStatus[]; readonly nextOffset: number | undefined } {
    const { offsets, nextOffset } = this.#search(states, search);
    return { jobs: offsets.map((offset) => this.status(offset)), nextOffset };
  }

  /** Dead or completed records from this position on, descending by their ends and then by their offsets. */
  listFinished(
    states: readonly ListableState[],
    from: { readonly finishedMs: number; readonly offset: number },
    countMax: number,
  ): JobStatus[] {
    const { deaths, history, table } = this.#parts.records;
    const ends = states.flatMap((state) => {
      const byTime = state === 'dead' ? deaths.byTime : history.completedByTime;
      const found: { finishedMs: number; offset: number }[] = [];
      for (const [finishedMs, offset] of byTime.downFrom(from.finishedMs, from.offset)) {
        if (found.length === countMax) break;
        // After an interrupted write, a record with an outcome can be unfinished.
        if (state === 'dead' || table.phase(offset) === Phase.finished) found.push({ finishedMs, offset });
      }
      return found;
    });
    ends.sort((one, other) => other.finishedMs - one.finishedMs || other.offset - one.offset);
    // The next page starts at the time of a job, so that must be the time by which it is sorted.
    return ends
      .slice(0, countMax)
      .map(({ offset, finishedMs }) => ({ ...this.status(offset), finishedMs: finishedMs || undefined }));
  }

  /** The lowest offset among the listed records that have completed since this wall time; Infinity if there is none. */
  firstCompletedSince(sinceMs: number): number {
    let firstOffset = Infinity;
    for (const [finishedMs, offset] of this.#parts.records.history.completedByTime.downFrom(Infinity, Infinity)) {
      if (finishedMs < sinceMs) break;
      firstOffset = Math.min(firstOffset, offset);
    }
    return firstOffset;
  }

  /**
   * Promotes or removes some records in these states, which must all be read. A further step continues below the returned `endOffset`,
   * until that is 0. The newest come first, because the end of a ready record makes the next one with its key ready too.
   */
  changeAll(
    change: 'promote' | 'remove',
    states: readonly ListableState[],
    endOffset: number,
  ): { readonly count: number; readonly endOffset: number } {
    const { records } = this.#parts;
    const search = { fromOffset: endOffset - 1, direction: -1, countMax: recordsPerStepMax } as const;
    const { offsets, nextOffset = -1 } = this.#search(states, search);
    for (const offset of offsets) {
      const phase = records.table.phase(offset);
      if (change === 'promote') this.promote(offset);
      else if (phase === Phase.finished) records.history.forget(offset);
      else if (phase === Phase.dead) records.finish(offset);
      else this.#discard(offset);
    }
    return { count: offsets.length, endOffset: nextOffset + 1 };
  }

  /** Ends a waiting or dead record. A held one needs `cancelHeld`, because its handler may have had its effect. */
  cancel(offset: number): boolean {
    const { records } = this.#parts;
    const phase = records.table.phase(offset);
    if (!this.isRead(offset) || phase === Phase.finished || phase === Phase.held || phase === Phase.dying) return false;
    records.cancel(offset);
    return true;
  }

  /** Makes a held record end as cancelled when its delivery ends. It needs feature level 12. */
  cancelHeld(offset: number): boolean {
    const { table, cancellations } = this.#parts.records;
    if (!this.isRead(offset) || table.phase(offset) !== Phase.held) return false;
    cancellations.add(offset);
    this.#parts.records.takenIds.release(offset);
    this.#parts.records.endMoves(offset);
    table.markDirty(pageOf(offset));
    return true;
  }

  /** The cancelled records that this holder has, each once. The shell tells its worker when that is stored. */
  takeCancelled(holder: Holder): readonly number[] {
    return this.#parts.records.cancellations.takeUntold(holder, this.#parts.locks);
  }

  /** Ends the delay or back-off of a record. It still waits for its key. */
  promote(offset: number): boolean {
    const { records } = this.#parts;
    if (!this.isRead(offset) || records.table.phase(offset) !== Phase.waiting) return false;
    records.promote(offset);
    return true;
  }

  /** Cancels some of the ready and blocked records in the range, and the delayed ones if asked. It stops at the first unread one. */
  drain(
    startOffset: number,
    endOffset: number,
    withDelayed: boolean,
  ): { readonly count: number; readonly nextOffset: number } {
    const { records, intake } = this.#parts;
    const { table } = records;
    const isDrained = (state: number): boolean =>
      (state & phaseMask) === Phase.available || (withDelayed && (state & phaseMask) === Phase.waiting);
    const untilOffset = Math.min(
      endOffset,
      intake.nextOffset,
      table.first(startOffset, () => true) + searchedOffsetsMax,
    );
    let count = 0;
    let offset = table.first(startOffset, isDrained, untilOffset);
    for (; offset < untilOffset && count < recordsPerStepMax && this.isRead(offset); count += 1) {
      this.#discard(offset);
      offset = table.first(offset + 1, isDrained, untilOffset);
    }
    return { count, nextOffset: Math.max(startOffset, Math.min(offset, untilOffset)) };
  }

  /** Ends some of the dead records in the range. Their failure stays their outcome. */
  removeDead(startOffset: number, endOffset: number): { readonly count: number; readonly nextOffset: number } {
    const { records } = this.#parts;
    const isDead = (state: number): boolean => (state & phaseMask) === Phase.dead;
    let count = 0;
    let offset = records.table.first(startOffset, isDead);
    for (; offset < endOffset && count < recordsPerStepMax; count += 1) {
      records.finish(offset);
      offset = records.table.first(offset + 1, isDead);
    }
    return { count, nextOffset: Math.min(offset, endOffset) };
  }

  /**
   * A drained record gets no event, because a backlog would push all results out of the history. The exception is a record whose id
   * has the outcome of an earlier one, which a lookup by that id would otherwise return.
   */
  #discard(offset: number): void {
    const { records } = this.#parts;
    const id = records.ids.idOf(offset);
    if (id !== undefined && records.history.endOf(id) !== undefined) records.addEvent(offset, { kind: 'cancelled' });
    records.takenIds.release(offset);
    records.finish(offset);
    records.totals.cancelled += 1;
  }

  #search(states: readonly ListableState[], search: OffsetSearch): ReturnType<typeof mergeOffsets> {
    const { table, history } = this.#parts.records;
    return mergeOffsets(
      states.map((state) => (state === 'completed' ? history.completed : table.listed[state])),
      search,
    );
  }

  #isBlocked(offset: number): boolean {
    const { table } = this.#parts.records;
    return (table.state(offset) & Flag.blocked) !== 0 || table.has(offset, Trait.parked);
  }

  #waitOf(offset: number): Pick<JobStatus, 'state' | 'waitsFor' | 'untilMs'> {
    const { table, cancellations } = this.#parts.records;
    switch (table.phase(offset)) {
      case Phase.held:
        return {
          state: 'active',
          waitsFor: cancellations.has(offset) ? 'cancellation' : undefined,
          untilMs: this.#wallMsOf(this.#parts.locks.of(offset)?.untilMs),
        };
      case Phase.dying:
        return { state: 'dying', waitsFor: 'deadLetters' };
      case Phase.dead:
        return { state: 'dead', untilMs: this.#parts.records.deadUntilMs(offset) };
      case Phase.waiting:
        return {
          state: 'delayed',
          waitsFor: table.deliveries(offset) > 0 ? 'backoff' : 'time',
          untilMs: table.hasOwnTime(offset) ? table.time(offset) : undefined,
        };
      default:
        return { state: this.#isBlocked(offset) ? 'blocked' : 'ready', ...this.#obstacleOf(offset) };
    }
  }

  #obstacleOf(offset: number): Pick<JobStatus, 'waitsFor' | 'untilMs'> {
    const { table, ids, limiter } = this.#parts.records;
    if (!this.isRead(offset)) return { waitsFor: 'read' };
    if ((table.state(offset) & Flag.blocked) !== 0) return { waitsFor: 'key' };
    if (ids.mustWait(offset)) return { waitsFor: 'customId' };
    const key = table.key(offset);
    if (limiter.lacksWindow(key)) return { waitsFor: 'keyWindows' };
    const waitsFor = limiter.limitOf(key) ?? (table.has(offset, Trait.parked) ? 'key' : obstacleOf(this.#parts));
    if (waitsFor === 'keyRate') return { waitsFor, untilMs: this.#wallMsOf(limiter.keyWindows.of(key)?.endMs) };
    if (waitsFor === 'rate') return { waitsFor, untilMs: this.#wallMsOf(limiter.rate.reachedUntilMs) };
    return { waitsFor: waitsFor ?? (table.deliveries(offset) > 0 || this.#mayBegin() ? 'worker' : 'memory') };
  }

  #wallMsOf(monotonicMs = Infinity): number | undefined {
    const { now } = this.#parts.records;
    return Number.isFinite(monotonicMs) ? Math.ceil(now.wallMs + monotonicMs - now.monotonicMs) : undefined;
  }
}
