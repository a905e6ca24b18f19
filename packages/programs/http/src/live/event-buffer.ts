/** Buffers the events of a live reader until its client takes them. An event that a thousand readers wait for is in memory only once. */
import { livePartBytesMax } from './limits.ts';

/** All readers of a key share the bytes of its event. */
export interface SharedEvent {
  readonly bytes: Uint8Array;
  /** The number of buffers that hold this event. */
  holders: number;
}

export const sharedEvent = (text: string): SharedEvent => ({ bytes: Buffer.from(text), holders: 0 });

/** The memory of all buffers of a node. */
export interface Unsent {
  bytes: number;
}

/** About the heap for an event beside its bytes, and for its slot in one buffer. */
const eventBytes = 160;
const entryBytes = 16;

export class EventBuffer {
  readonly #unsent: Unsent;
  readonly #events: SharedEvent[] = [];
  /** The bytes of the first event that are taken. */
  #takenBytes = 0;
  #bytes = 0;

  constructor(unsent: Unsent) {
    this.#unsent = unsent;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(event: SharedEvent): void {
    this.#unsent.bytes += entryBytes + (event.holders === 0 ? eventBytes + event.bytes.length : 0);
    event.holders += 1;
    this.#bytes += event.bytes.length;
    this.#events.push(event);
  }

  /** The next part, which may end within an event. */
  take(): Uint8Array {
    const part = Buffer.allocUnsafe(Math.min(this.#bytes, livePartBytesMax));
    let filled = 0;
    let complete = 0;
    for (const { bytes } of this.#events) {
      const piece = bytes.subarray(this.#takenBytes, this.#takenBytes + part.length - filled);
      part.set(piece, filled);
      filled += piece.length;
      this.#takenBytes += piece.length;
      if (this.#takenBytes < bytes.length) break;
      this.#takenBytes = 0;
      complete += 1;
    }
    this.#bytes -= filled;
    this.#release(complete);
    return part;
  }

  clear(): void {
    this.#bytes = 0;
    this.#takenBytes = 0;
    this.#release(this.#events.length);
  }

  #release(count: number): void {
    for (const event of this.#events.splice(0, count)) {
      event.holders -= 1;
      this.#unsent.bytes -= entryBytes + (event.holders === 0 ? eventBytes + event.bytes.length : 0);
    }
  }
}
