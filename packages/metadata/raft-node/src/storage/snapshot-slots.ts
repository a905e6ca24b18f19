/**
 * The snapshots in the store and the offsets of their pieces. Each snapshot has its own slot; slot numbers are never
 * reused.
 */
import { assert } from '@ottla/base';
import type { LogIndex, Snapshot } from '@ottla/raft-core';
import type { Piece } from './inspect-store.ts';

/** A snapshot, which may be incomplete. */
export interface Slot {
  readonly number: number;
  readonly snapshot: Snapshot;
  readonly pieces: Piece[];
  /** The number of current readers of the whole snapshot. Its pieces are not deleted before they finish. */
  readers: number;
  /** It must be deleted when its last reader finishes. */
  isDue: boolean;
}

export class SnapshotSlots {
  readonly #slots = new Map<number, Slot>();
  #next: number;
  #incoming: Slot | undefined;

  /** `next` is higher than any slot that may have data in the store. */
  constructor(next: number) {
    this.#next = next;
  }

  /** The snapshot that is being received. */
  get incoming(): Slot | undefined {
    return this.#incoming;
  }

  /** A new slot. */
  begin(snapshot: Snapshot): Slot {
    const slot = { number: this.#next, snapshot, pieces: [], readers: 0, isDue: false };
    this.#next += 1;
    this.#slots.set(slot.number, slot);
    return slot;
  }

  /** Adds a slot whose snapshot is complete. */
  adopt(number: number, snapshot: Snapshot, pieces: readonly Piece[]): void {
    assert(number < this.#next, 'a slot is numbered before it is used');
    this.#slots.set(number, { number, snapshot, pieces: [...pieces], readers: 0, isDue: false });
  }

  beginIncoming(snapshot: Snapshot): Slot {
    this.#incoming = this.begin(snapshot);
    return this.#incoming;
  }

  /** The received snapshot is complete and becomes one of the snapshots. */
  takeIncoming(): Slot {
    const slot = this.#incoming;
    assert(slot !== undefined, 'only what was received is installed');
    this.#incoming = undefined;
    return slot;
  }

  forget(slot: Slot): void {
    this.#slots.delete(slot.number);
    if (this.#incoming === slot) this.#incoming = undefined;
  }

  /** The newest slot of this snapshot. */
  find(snapshot: Snapshot): Slot | undefined {
    return [...this.#slots.values()].findLast(
      (slot) =>
        slot.snapshot.index === snapshot.index &&
        slot.snapshot.term === snapshot.term &&
        slot.snapshot.bytes === snapshot.bytes,
    );
  }

  /** Complete snapshots that end below `index`, except those whose index is in `inUse`. */
  below(index: LogIndex, inUse: ReadonlySet<number>): readonly Slot[] {
    return [...this.#slots.values()].filter(
      (slot) =>
        slot !== this.#incoming && isWhole(slot) && slot.snapshot.index < index && !inUse.has(slot.snapshot.index),
    );
  }
}

/** The number of bytes of the snapshot that are stored. */
export function reachOf({ pieces }: Slot): number {
  const last = pieces.at(-1);
  return last === undefined ? 0 : last.offset + last.bytes;
}

function isWhole(slot: Slot): boolean {
  return reachOf(slot) === slot.snapshot.bytes;
}
