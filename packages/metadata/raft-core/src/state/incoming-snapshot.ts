/**
 * A snapshot that is being received. Chunks are accepted in order. The reply to any other chunk has the number of
 * received bytes, and the leader continues from there.
 *
 * INV-RAFT-SNAP-1: received <= bytes of the snapshot, without a gap.
 */
import type { NodeId, Term } from '../ids.ts';
import type { Snapshot } from '../log/snapshot.ts';
import type { SnapshotChunk } from '../messages/message.ts';

export class IncomingSnapshot {
  readonly snapshot: Snapshot;
  readonly #leader: NodeId;
  readonly #term: Term;
  #received = 0;
  /** The number of the write with the last chunk; undefined until that write is created. */
  completeWith: number | undefined;
  /** Whether `Ready.verify` has contained the snapshot. */
  isVerifying = false;

  constructor(first: SnapshotChunk) {
    this.snapshot = first.snapshot;
    this.#leader = first.from;
    this.#term = first.term;
  }

  get received(): number {
    return this.#received;
  }

  get isComplete(): boolean {
    return this.#received === this.snapshot.bytes;
  }

  /** Two leaders may encode the same state in different bytes, so all chunks must come from one of them. */
  isOf(chunk: SnapshotChunk): boolean {
    return (
      chunk.from === this.#leader &&
      chunk.term === this.#term &&
      chunk.snapshot.index === this.snapshot.index &&
      chunk.snapshot.bytes === this.snapshot.bytes
    );
  }

  /** Accepts the next chunk. Returns false for any other one. */
  take(chunk: SnapshotChunk): boolean {
    const end = chunk.offset + chunk.bytes.byteLength;
    if (chunk.offset !== this.#received || end === this.#received || end > this.snapshot.bytes) return false;
    this.#received = end;
    return true;
  }
}
