import type { MemoryBudget } from '@ottla/admission';
import { readAheadBytesMax } from '../limits.ts';

interface Chunk {
  readonly bytes: Uint8Array;
  /** When it arrived, on the monotonic clock. */
  readonly atMs: number;
}

/**
 * The bytes that arrive while a connection waits for earlier responses. A socket reports the end of a stream only after
 * its last byte. So the broker reads on, up to a limit, to notice that a client has disconnected.
 *
 * INV-AHEAD-1: it holds less than `readAheadBytesMax` and one chunk.
 */
export class ReadAhead {
  readonly #memory: MemoryBudget;
  readonly #chunks: Chunk[] = [];
  #bytes = 0;
  #lacksMemory = false;

  /** `memory` is shared by all connections. */
  constructor(memory: MemoryBudget) {
    this.#memory = memory;
  }

  get isEmpty(): boolean {
    return this.#chunks.length === 0;
  }

  /** Whether the socket should be paused. */
  get isFull(): boolean {
    return this.#bytes >= readAheadBytesMax || this.#lacksMemory;
  }

  /** Keeps a copy of a chunk, because the socket reuses its memory. */
  keep(chunk: Uint8Array, atMs: number): void {
    this.#chunks.push({ bytes: chunk.slice(), atMs });
    this.#bytes += chunk.length;
    this.#memory.charge(chunk.length);
    this.#lacksMemory = this.#memory.freeBytes === 0;
  }

  take(): Chunk | undefined {
    const chunk = this.#chunks.shift();
    if (chunk !== undefined) this.#release(chunk.bytes.length);
    return chunk;
  }

  drop(): void {
    this.#chunks.length = 0;
    this.#release(this.#bytes);
  }

  #release(bytes: number): void {
    this.#bytes -= bytes;
    this.#memory.give(bytes);
    this.#lacksMemory = false;
  }
}
