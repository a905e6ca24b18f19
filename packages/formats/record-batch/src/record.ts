/** A record as applications see it, before it is written to a batch and after it was read from one. */
import type { Offset } from '@ottla/base';

/** A record header: a name and bytes. Names may occur repeatedly, and their order is kept. */
export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/**
 * Bytes, or a binary string: one character from 0 to 255 for each byte. ASCII text is its own binary string, so it can be written into a
 * batch without an array in between.
 */
export type RecordData = Uint8Array | string;

/** A record of a producer. A null key or value differs from an empty one. */
export interface NewRecord<Data extends RecordData = Uint8Array> {
  readonly key: Data | null;
  readonly value: Data | null;
  readonly headers?: readonly RecordHeader[];
  /** Milliseconds since the Unix epoch, or -1 for none. */
  readonly timestampMs: number;
}

/** A record that was read. Key, value and header values are views of the batch or of its decompressed records. */
export interface BatchRecord {
  readonly offset: Offset;
  /** Milliseconds since the Unix epoch, or -1 for none. */
  readonly timestampMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
}

/** An empty list, shared by all records without headers. V8 iterates slowly over a frozen array, so hot paths check its length first. */
export const noHeaders: readonly RecordHeader[] = Object.freeze([]);
