/**
 * The one loop that starts the writes of all logs of a broker, leaders and followers alike. An append only queues its bytes and
 * lists its log here. Each pass takes the next group of every listed log:
 *
 * ```
 *   ready --pass--+--> in the journal's record --one synced write--> acknowledged together
 *     ^           +--> written to its own segment (large groups, policy `os`, no journal)
 *     +--------------- waiting: a record is in flight, the journal is full, or many writes are in flight
 * ```
 *
 * INV-CLOOP-1: at most one record is in flight. It has at most one group of each log.
 * INV-CLOOP-2: a log waits only for work whose end starts another pass.
 */
import { assert, type Clock, type Timers } from '@ottla/base';
import type { Journal } from '../journal/journal.ts';
import type { Admission } from '../journal/journal-steps.ts';
import { TURN_BYTES_MAX, TURN_LOG_BYTES_MAX, WRITES_IN_FLIGHT_HIGH } from '../limits.ts';

/** What the logs of one pass share. */
export interface Pass {
  readonly journal: Journal | undefined;
  readonly nowMs: number;
  /** Otherwise a group that the journal does not take waits. */
  readonly mayWrite: boolean;
}

/** A log, as the loop sees it. */
export interface Committer {
  /** Offers the next group to the journal, and writes it to its segment if that is `refused`. Calls no listener. */
  beginGroup(pass: Pass): Admission;
  /** The record with the group is in flight. Readers find the group in memory. */
  recordBegan(nowMs: number): void;
  recordEnded(isDurable: boolean, seconds: number): void;
}

export class CommitLoop {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #journal: Journal | undefined;
  /** The logs for the next pass. A log is in at most one of the three lists. */
  #ready: Committer[] = [];
  /** The oldest first, so that smaller groups cannot keep a log out of the journal. */
  #waiting: Committer[] = [];
  #inRecord: Committer[] = [];
  /** Appended to the ready logs since the last pass. */
  #readyBytes = 0;
  #writesInFlight = 0;
  #isDueAtTurnEnd = false;
  #isDueNow = false;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }, journal: Journal | undefined) {
    this.#clock = clock;
    this.#timers = timers;
    this.#journal = journal;
    journal?.onProgress(() => {
      if (this.#inRecord.length === 0) this.#retryWaiting();
    });
  }

  /** The log has a group. The pass comes at the end of this turn of the event loop, so that it finds all requests of the turn. */
  add(log: Committer): void {
    this.#ready.push(log);
    if (this.#isDueAtTurnEnd || this.#isDueNow) return;
    this.#isDueAtTurnEnd = true;
    this.#timers.soon(() => {
      this.#isDueAtTurnEnd = false;
      this.#pass();
    });
  }

  /** A listed log has these bytes more. A long turn has several passes, so that the disk works beside the event loop. */
  noteBytes(bytes: number): void {
    if (this.#ready.length === 0) return;
    this.#readyBytes += bytes;
    if (this.#readyBytes >= Math.min(TURN_BYTES_MAX, this.#ready.length * TURN_LOG_BYTES_MAX)) this.hurry();
  }

  /** The next pass does not wait for the end of the turn. */
  hurry(): void {
    if (this.#isDueNow) return;
    this.#isDueNow = true;
    this.#timers.next(() => {
      this.#isDueNow = false;
      this.#pass();
    });
  }

  /** A log writes a group to its open segment. */
  writeBegan(): void {
    this.#writesInFlight += 1;
  }

  writeEnded(): void {
    assert(this.#writesInFlight > 0, 'a write ends after it has begun');
    if (this.#writesInFlight === WRITES_IN_FLIGHT_HIGH) this.#retryWaiting();
    this.#writesInFlight -= 1;
  }

  /** Lets each ready log begin its next group of appends. The groups that the journal takes become one journal record. */
  #pass(): void {
    const logs = this.#ready;
    if (logs.length === 0) return;
    this.#ready = [];
    this.#readyBytes = 0;
    const nowMs = this.#clock.monotonicMs();
    const pass = { journal: this.#journal, nowMs, mayWrite: this.#writesInFlight < WRITES_IN_FLIGHT_HIGH };
    const taken: Committer[] = [];
    for (const log of logs) {
      const admission = log.beginGroup(pass);
      if (admission === 'taken') taken.push(log);
      else if (admission === 'wait') this.#waiting.push(log);
    }
    const stored = this.#journal?.endPass(nowMs);
    assert((stored === undefined) === (taken.length === 0), 'the groups that a pass has taken are one record');
    const isWorking = !pass.mayWrite || this.#journal?.isWorking === true;
    assert(this.#waiting.length === 0 || isWorking, 'a log waits only for work that is running');
    if (stored === undefined) return;
    assert(this.#inRecord.length === 0, 'one record is in flight at a time');
    this.#inRecord = taken;
    void stored.then((isDurable) => this.#acknowledge(isDurable, nowMs));
    for (const log of taken) log.recordBegan(nowMs);
  }

  #acknowledge(isDurable: boolean, startMs: number): void {
    const logs = this.#inRecord;
    const seconds = (this.#clock.monotonicMs() - startMs) / 1000;
    this.#inRecord = [];
    this.#journal?.endRecord();
    for (const log of logs) log.recordEnded(isDurable, seconds);
  }

  #retryWaiting(): void {
    if (this.#waiting.length === 0) return;
    this.#ready = this.#waiting.concat(this.#ready);
    this.#waiting = [];
    this.hurry();
  }
}
