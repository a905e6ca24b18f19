/** The appends of one log that wait for the disk, and their division into groups. */
import type { BufferRef } from '@ottla/base';
import { GROUP_BYTES_MAX, GROUP_CHUNKS_MAX } from '../limits.ts';
import type { Segment } from '../segments/segment.ts';

/** Appended bytes that are not written yet. */
export interface PendingBytes {
  readonly bytes: Uint8Array;
  /** Retained until the bytes are written. */
  readonly bufferRef: BufferRef | undefined;
  readonly segment: Segment;
  readonly endOffset: number;
  readonly records: number;
}

export interface Group {
  readonly segment: Segment;
  readonly chunks: Uint8Array[];
  readonly bufferRefs: BufferRef[];
  bytes: number;
  endOffset: number;
  records: number;
}

export class WriteQueue {
  #pending: PendingBytes[] = [];
  bytes = 0;

  get head(): PendingBytes | undefined {
    return this.#pending[0];
  }

  get isEmpty(): boolean {
    return this.#pending.length === 0;
  }

  push(pending: PendingBytes): void {
    if (this.isEmpty) this.#pending = [pending];
    else this.#pending.push(pending);
    this.bytes += pending.bytes.length;
  }

  clear(): void {
    this.#pending = [];
    this.bytes = 0;
  }

  /** Takes the next bytes for the same segment, up to the maximum size of a group. */
  take(): Group {
    const { head } = this;
    if (head === undefined) throw new RangeError('the queue is empty, so there is no group to write');
    const { segment, bufferRef, endOffset, records } = head;
    // Most groups have one append. An array that grows from empty reserves 17 places.
    const bufferRefs = bufferRef === undefined ? [] : [bufferRef];
    const group: Group = { segment, chunks: [head.bytes], bufferRefs, bytes: head.bytes.length, endOffset, records };
    for (let next = this.#pending[1]; next !== undefined; next = this.#pending[group.chunks.length]) {
      if (next.segment !== segment || group.chunks.length === GROUP_CHUNKS_MAX) break;
      if (group.bytes + next.bytes.length > GROUP_BYTES_MAX) break;
      group.chunks.push(next.bytes);
      if (next.bufferRef !== undefined) group.bufferRefs.push(next.bufferRef);
      group.bytes += next.bytes.length;
      group.records += next.records;
      group.endOffset = next.endOffset;
    }
    this.#pending = this.#pending.slice(group.chunks.length);
    this.bytes -= group.bytes;
    return group;
  }
}
