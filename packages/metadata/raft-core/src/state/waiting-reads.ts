/** Reads that wait: at a leader for a quorum, and at a follower for the response of the leader. */
import type { LogIndex, NodeId } from '../ids.ts';

/** The node and the read that wait for the result. */
export type ReadOrigin =
  | { readonly kind: 'own'; readonly read: number }
  | { readonly kind: 'forwarded'; readonly from: NodeId; readonly life: number; readonly read: number };

export interface ConfirmedRead {
  readonly origin: ReadOrigin;
  readonly index: LogIndex;
}

interface Batch {
  readonly round: number;
  readonly index: LogIndex;
  readonly origins: readonly ReadOrigin[];
}

/**
 * Reads that wait at a leader. The leader serves them when it has committed an entry of its own term, and a quorum has
 * acknowledged a round of heartbeats that began after the read arrived (dissertation 6.4).
 */
export class LeaderReads {
  #arrived: ReadOrigin[] = [];
  #batches: Batch[] = [];
  #waiting = 0;

  /** The number of reads without a response. */
  get waiting(): number {
    return this.#waiting;
  }

  /** Whether reads wait for the next round of heartbeats. */
  get hasArrived(): boolean {
    return this.#arrived.length > 0;
  }

  add(origin: ReadOrigin): void {
    this.#arrived.push(origin);
    this.#waiting += 1;
  }

  /** Assigns all arrived reads to the round that begins now. They will read at `index`. */
  beginRound(round: number, index: LogIndex): void {
    this.#batches.push({ round, index, origins: this.#arrived });
    this.#arrived = [];
  }

  /** A quorum has acknowledged this round, which confirms all earlier rounds too. */
  confirm(round: number): readonly ConfirmedRead[] {
    const confirmed: ConfirmedRead[] = [];
    while (this.#batches[0] !== undefined && this.#batches[0].round <= round) {
      const { index, origins } = this.#batches[0];
      for (const origin of origins) confirmed.push({ origin, index });
      this.#batches.shift();
    }
    this.#waiting -= confirmed.length;
    return confirmed;
  }

  /** Removes and returns all waiting reads. */
  takeAll(): readonly ReadOrigin[] {
    const all = [...this.#batches.flatMap((batch) => batch.origins), ...this.#arrived];
    this.#batches = [];
    this.#arrived = [];
    this.#waiting = 0;
    return all;
  }
}

/** Reads of local clients for which a follower has requested an index from the leader. Late responses are ignored. */
export class ForwardedReads {
  /** The tick at which each read times out, in the order of the requests. */
  readonly #dueAt = new Map<number, number>();

  get waiting(): number {
    return this.#dueAt.size;
  }

  add(read: number, dueAt: number): void {
    this.#dueAt.set(read, dueAt);
  }

  /** Removes a read. Returns whether it was waiting. */
  settle(read: number): boolean {
    return this.#dueAt.delete(read);
  }

  /** Removes and returns the reads that have timed out. */
  takeDue(now: number): readonly number[] {
    const due: number[] = [];
    for (const [read, dueAt] of this.#dueAt) {
      if (dueAt > now) break;
      due.push(read);
    }
    for (const read of due) this.#dueAt.delete(read);
    return due;
  }

  takeAll(): readonly number[] {
    const all = [...this.#dueAt.keys()];
    this.#dueAt.clear();
    return all;
  }
}
