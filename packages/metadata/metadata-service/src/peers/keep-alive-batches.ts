/** Batches of keep-alives for the leader. Keep-alives within a short time share a message and a response. */
import type { Timer, Timers } from '@ottla/base';
import type { KeepAliveResult, SessionId } from '@ottla/metadata-core';
import type { ForwardedSigns, ForwardedSignsHeard } from '@ottla/rpc';
import { keepAliveGatherMs, keepAlivesPerMessageMax } from '../limits.ts';

interface Batch {
  readonly sessionIds: SessionId[];
  /** The receivers of the results, in the order of the ids. */
  readonly settle: ((sign: KeepAliveResult) => void)[];
}

export class KeepAliveBatches {
  readonly #timers: Timers;
  readonly #onReady: () => void;
  readonly #inFlight = new Map<number, Batch>();
  #gathered: Batch = { sessionIds: [], settle: [] };
  #ready: Batch[] = [];
  #timer: Timer | undefined;
  #nextId = 1;
  #isClosed = false;

  /** `due` is called when a batch is ready. */
  constructor(timers: Timers, due: () => void) {
    this.#timers = timers;
    this.#onReady = due;
  }

  get hasDue(): boolean {
    return this.#ready.length > 0;
  }

  /** Whether no keep-alive waits or is in flight. */
  get isIdle(): boolean {
    return this.#inFlight.size === 0 && this.#ready.length === 0 && this.#gathered.sessionIds.length === 0;
  }

  add(session: SessionId): Promise<KeepAliveResult> {
    if (this.#isClosed) return Promise.resolve('notLeader');
    const { sessionIds, settle } = this.#gathered;
    sessionIds.push(session);
    if (sessionIds.length >= keepAlivesPerMessageMax) this.#complete();
    else this.#timer ??= this.#timers.after(keepAliveGatherMs, () => this.#complete());
    return new Promise((resolve) => {
      settle.push(resolve);
    });
  }

  /** Takes the batches that are ready to send. */
  take(): readonly ForwardedSigns[] {
    const ready = this.#ready;
    this.#ready = [];
    return ready.map((batch) => {
      const correlationId = this.#nextId++;
      this.#inFlight.set(correlationId, batch);
      return { correlationId, sessionIds: batch.sessionIds };
    });
  }

  /** Settles the keep-alives of a batch with the leader's response. `gone` lists the sessions that have ended. */
  heard({ correlationId, notLeader, gone }: ForwardedSignsHeard): void {
    const batch = this.#inFlight.get(correlationId);
    if (batch === undefined) return;
    this.#inFlight.delete(correlationId);
    const endedSessions = new Set<number>(gone);
    for (const [at, id] of batch.sessionIds.entries())
      batch.settle[at]?.(notLeader ? 'notLeader' : endedSessions.has(id) ? 'gone' : 'alive');
  }

  /** Stops sending. Batches in flight may still get a response. */
  retire(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    const unsent = [...this.#ready, this.#gathered];
    this.#ready = [];
    this.#gathered = { sessionIds: [], settle: [] };
    settleAsNotLeader(unsent);
  }

  /** Settles all keep-alives, because no response will come. */
  close(): void {
    this.retire();
    const inFlight = [...this.#inFlight.values()];
    this.#inFlight.clear();
    settleAsNotLeader(inFlight);
  }

  /** Completes the current batch. */
  #complete(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#gathered.sessionIds.length === 0) return;
    this.#ready.push(this.#gathered);
    this.#gathered = { sessionIds: [], settle: [] };
    this.#onReady();
  }
}

function settleAsNotLeader(batches: readonly Batch[]): void {
  for (const { settle } of batches) for (const one of settle) one('notLeader');
}
