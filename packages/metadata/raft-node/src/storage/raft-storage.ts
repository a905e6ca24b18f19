/**
 * Stores the persistent state of a Raft node in a key-value store: entries, hard state, and snapshots in pieces. Each
 * `Write` of raft-core is one job of the write queue. So writes become durable atomically and in order.
 * `openRaftStorage` opens the store.
 */
import { assert, type Crc32c, type KeyValueOperation, type KeyValueStore } from '@ottla/base';
import type { ChunkToStore, Entry, LogIndex, Snapshot, Write } from '@ottla/raft-core';
import { entriesPerDeletionMax, snapshotBatchBytes } from '../limits.ts';
import type { WholeStore } from './inspect-store.ts';
import { descriptionKey, entryKey, pieceKey } from './keys.ts';
import { open, seal, sealable } from './sealed.ts';
import { reachOf, type Slot, SnapshotSlots } from './snapshot-slots.ts';
import type { RaftStorageError } from './storage-error.ts';
import { encodeDescription, encodeEntry, type LogState } from './stored-values.ts';
import { WriteQueue } from './write-queue.ts';

export interface RaftStorageOptions {
  readonly store: KeyValueStore;
  readonly path: string;
  readonly crc32c: Crc32c;
}

/** `overtaken`: a newer snapshot was installed meanwhile. `failed`: the disk has failed, or the storage is closed. */
export type SaveResult = 'saved' | 'overtaken' | 'failed';

export class RaftStorage {
  readonly #store: KeyValueStore;
  readonly #crc32c: Crc32c;
  readonly #queue: WriteQueue;
  readonly #slots: SnapshotSlots;
  /** The state after all writes in the queue. */
  #state: LogState;
  #newestSnapshot: Snapshot;
  #reportFailure: (error: RaftStorageError) => void = nothing;

  constructor(options: RaftStorageOptions, whole: WholeStore) {
    this.#store = options.store;
    this.#crc32c = options.crc32c;
    this.#queue = new WriteQueue({ ...options, failed: (error) => this.#reportFailure(error) });
    this.#state = whole.state;
    this.#newestSnapshot = whole.stored.snapshot;
    this.#slots = new SnapshotSlots(Math.max(whole.state.slot, ...whole.pieces.keys(), ...whole.broken.keys()) + 1);
    const { slot } = whole.state;
    if (slot > 0) this.#slots.adopt(slot, whole.stored.snapshot, whole.pieces.get(slot) ?? []);
  }

  /**
   * Registers a callback for a failed batch. It is called once. Nothing is confirmed after that, and the node must
   * stop.
   */
  onFailure(listener: (error: RaftStorageError) => void): void {
    this.#reportFailure = listener;
  }

  /** Makes a write durable atomically, then calls `done`. After a failure `done` is never called. */
  write(write: Write, done: () => void): void {
    const operations: KeyValueOperation[] = [];
    if (write.install !== undefined) this.#install(write.install, operations);
    for (const chunk of write.chunks) this.#receive(chunk, operations);
    if (write.entries.length > 0) this.#replaceTail(write.entries, operations);
    this.#state = { ...this.#state, hardState: write.hardState };
    this.#queue.add({ operations, state: this.#state, done });
  }

  /** Stores a snapshot of this node's own state. The log stays until `deleteEntriesBelow`. */
  async saveSnapshot(snapshot: Snapshot, pieces: readonly Uint8Array[]): Promise<SaveResult> {
    const slot = this.#slots.begin(snapshot);
    let operations: KeyValueOperation[] = [];
    let bytes = 0;
    for (const piece of pieces.filter(({ byteLength }) => byteLength > 0)) {
      operations.push(this.#putPiece(slot, piece));
      bytes += piece.byteLength;
      if (bytes < snapshotBatchBytes) continue;
      if (!(await this.#writeDurably(operations))) return 'failed';
      operations = [];
      bytes = 0;
    }
    assert(reachOf(slot) === snapshot.bytes, 'a snapshot has its announced length');
    if (this.#newestSnapshot.index >= snapshot.index) {
      this.#delete([slot]);
      return 'overtaken';
    }
    this.#markAsNewest(slot, operations);
    return (await this.#writeDurably(operations)) ? 'saved' : 'failed';
  }

  /** Deletes the entries below `first`, except those that no stored snapshot contains (INV-STORE-2). */
  deleteEntriesBelow(first: LogIndex): void {
    const end = Math.min(first, this.#state.last + 1, this.#newestSnapshot.index + 1);
    while (this.#state.first < end && this.#queue.isRunning) {
      const next = Math.min(end, this.#state.first + entriesPerDeletionMax) as LogIndex;
      const operations = entryDeletions(this.#state.first, next);
      this.#state = { ...this.#state, first: next };
      this.#queue.add({ operations, state: this.#state, done: nothing });
    }
  }

  /** Deletes all snapshots except the newest one and those with these indexes. */
  deleteSnapshotsBut(inUse: ReadonlySet<number>): void {
    this.#delete(this.#slots.below(this.#newestSnapshot.index, inUse));
  }

  /** Reads a part of a snapshot; undefined if it was deleted or is damaged. */
  async readChunk(snapshot: Snapshot, offset: number, length: number): Promise<Uint8Array | undefined> {
    const slot = this.#slots.find(snapshot);
    if (slot === undefined || offset + length > reachOf(slot)) return undefined;
    const chunk = new Uint8Array(length);
    for (const piece of slot.pieces) {
      if (piece.offset >= offset + length || piece.offset + piece.bytes <= offset) continue;
      const bytes = await this.#readPiece(slot, piece.offset);
      if (bytes?.byteLength !== piece.bytes) return undefined;
      const from = Math.max(0, offset - piece.offset);
      chunk.set(bytes.subarray(from, offset + length - piece.offset), Math.max(0, piece.offset - offset));
    }
    return chunk;
  }

  /**
   * Reads a whole snapshot in pieces; undefined if it was deleted or is damaged. A snapshot is not deleted while it is
   * being read.
   */
  async readSnapshot(snapshot: Snapshot): Promise<readonly Uint8Array[] | undefined> {
    const slot = this.#slots.find(snapshot);
    if (slot === undefined || reachOf(slot) !== snapshot.bytes) return undefined;
    slot.readers += 1;
    try {
      return await this.#readSlot(slot);
    } finally {
      slot.readers -= 1;
      if (slot.isDue) this.#delete([slot]);
    }
  }

  async #readSlot(slot: Slot): Promise<readonly Uint8Array[] | undefined> {
    const pieces: Uint8Array[] = [];
    for (const { offset, bytes: length } of [...slot.pieces]) {
      const bytes = await this.#readPiece(slot, offset);
      if (bytes?.byteLength !== length) return undefined;
      pieces.push(bytes);
    }
    return pieces;
  }

  /** Waits for the current batch, drops waiting writes, and closes the store. */
  async close(): Promise<void> {
    await this.#queue.stop();
    await this.#store.close();
  }

  /** Offset 0 starts a new snapshot and drops the chunks of an unfinished one. */
  #receive({ snapshot, offset, bytes }: ChunkToStore, operations: KeyValueOperation[]): void {
    if (offset === 0) {
      const before = this.#slots.incoming;
      if (before !== undefined) this.#forget(before, operations);
      this.#slots.beginIncoming(snapshot);
    }
    const slot = this.#slots.incoming;
    assert(slot !== undefined && offset === reachOf(slot), 'a snapshot is received without a gap');
    operations.push(this.#putPiece(slot, bytes));
  }

  /** Replaces the log and the earlier snapshots by the received snapshot. */
  #install(snapshot: Snapshot, operations: KeyValueOperation[]): void {
    const slot = this.#slots.takeIncoming();
    assert(slot.snapshot.index === snapshot.index, 'what is installed was received');
    assert(reachOf(slot) === snapshot.bytes, 'what is installed was received to its end');
    operations.push(...entryDeletions(this.#state.first, this.#state.last + 1));
    this.#markAsNewest(slot, operations);
    const last = snapshot.index;
    this.#state = { ...this.#state, first: (last + 1) as LogIndex, last };
    for (const old of this.#slots.below(snapshot.index, new Set())) this.#forget(old, operations);
  }

  #replaceTail(entries: readonly Entry[], operations: KeyValueOperation[]): void {
    const { first, last } = this.#state;
    const from = entries[0]?.index ?? first;
    assert(from >= first && from <= last + 1, 'entries follow the stored ones or replace them');
    for (const entry of entries) {
      const key = entryKey(entry.index);
      operations.push({ kind: 'put', key, value: seal(key, encodeEntry(entry), this.#crc32c) });
    }
    const end = (from + entries.length - 1) as LogIndex;
    operations.push(...entryDeletions(end + 1, last + 1));
    this.#state = { ...this.#state, last: end };
  }

  /** From now on this is the newest snapshot. */
  #markAsNewest(slot: Slot, operations: KeyValueOperation[]): void {
    const { number, snapshot } = slot;
    const value = seal(descriptionKey, encodeDescription({ slot: number, snapshot }), this.#crc32c);
    operations.push({ kind: 'put', key: descriptionKey, value });
    this.#newestSnapshot = snapshot;
    this.#state = { ...this.#state, slot: number };
  }

  #putPiece(slot: Slot, bytes: Uint8Array): KeyValueOperation {
    const offset = reachOf(slot);
    slot.pieces.push({ offset, bytes: bytes.byteLength });
    const key = pieceKey(slot.number, offset);
    return { kind: 'put', key, value: seal(key, sealable(bytes.byteLength).raw(bytes), this.#crc32c) };
  }

  #delete(slots: readonly Slot[]): void {
    const operations: KeyValueOperation[] = [];
    for (const slot of slots) this.#forget(slot, operations);
    if (operations.length > 0) this.#queue.add({ operations, state: this.#state, done: nothing });
  }

  /** Adds the operations that delete a snapshot. One that is being read is only marked, and its last reader deletes it. */
  #forget(slot: Slot, operations: KeyValueOperation[]): void {
    slot.isDue = slot.readers > 0;
    if (slot.isDue) return;
    for (const { offset } of slot.pieces) operations.push({ kind: 'delete', key: pieceKey(slot.number, offset) });
    this.#slots.forget(slot);
  }

  /** Queues the operations, and resolves with whether they became durable. */
  #writeDurably(operations: readonly KeyValueOperation[]): Promise<boolean> {
    return new Promise((resolve) => {
      this.#queue.add({ operations, state: this.#state, done: () => resolve(true), dropped: () => resolve(false) });
    });
  }

  async #readPiece(slot: Slot, offset: number): Promise<Uint8Array | undefined> {
    const key = pieceKey(slot.number, offset);
    const value = await this.#store.get(key);
    const opened = value === undefined ? undefined : open(key, value, this.#crc32c);
    return opened?.kind === 'sound' ? opened.fields : undefined;
  }
}

function entryDeletions(from: number, end: number): KeyValueOperation[] {
  const operations: KeyValueOperation[] = [];
  for (let index = from; index < end; index += 1) operations.push({ kind: 'delete', key: entryKey(index) });
  return operations;
}

function nothing(): void {
  // No action is needed when the write is durable.
}
