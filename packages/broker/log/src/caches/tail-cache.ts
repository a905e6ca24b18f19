/**
 * The most recently appended batches of a log, so that consumers at the end of the log need no file access. The cache
 * refers to the appended buffers without a copy, and never changes them. Its size is bounded for each log, and through
 * `TailBudget` for all logs together. A log that nobody reads keeps nothing, so the next request gets the same memory while
 * the processor's caches still have it.
 */
import type { BufferRef } from '@ottla/base';
import { batchEndOffset, wholeBatchBytes } from '@ottla/record-batch';
import {
  TAIL_BYTES_PER_CHUNK,
  TAIL_CACHE_LOG_BYTES_MAX,
  TAIL_COPIED_BYTES_MAX,
  TAIL_LOAN_UPKEEPS,
  TAIL_SMALL_UPKEEPS,
  TAIL_UNREAD_BYTES,
  TAIL_UNREAD_UPKEEPS,
} from '../limits.ts';

interface TailChunk {
  readonly cache: TailCache;
  /**
   * Empty after the chunk was dropped. Lists may refer to the chunk for longer, and must not keep its memory alive.
   */
  bytes: Uint8Array;
  bufferRef: BufferRef | undefined;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly addedAtUpkeep: number;
  dropped: boolean;
}

const noBytes = new Uint8Array(0);

/** Whole batches from `startOffset` to `endOffset`. The tail cache holds their buffer until it drops them. */
export interface AppendedBytes {
  readonly bytes: Uint8Array;
  readonly bufferRef: BufferRef | undefined;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Batches from the tail cache. */
export interface TailRead {
  readonly chunks: readonly Uint8Array[];
  /** The reader holds a reference to each. */
  readonly bufferRefs: readonly BufferRef[];
  readonly bytes: number;
  readonly nextOffset: number;
}

/** The request of a reader. */
export interface TailRequest {
  readonly startOffset: number;
  readonly endOffsetMax: number;
  readonly bytesMax: number;
  readonly minOneBatch: boolean;
}

const staleChunksMax = 1024;
const busyChunks = 64;

/** Whether the chunk is in a buffer lent by `BorrowedBuffers`, recognized by its `memoryBytes` of 0. */
const isBorrowed = ({ bufferRef }: TailChunk): boolean => bufferRef?.memoryBytes === 0;

/**
 * The maximum size of all tail caches together. Logs above their own limit drop their oldest chunks first, then the oldest chunk of all logs
 * is dropped. So a log whose records are not committed for long does not displace the records of the others.
 */
export class TailBudget {
  /** The caches above the limit of one log. */
  readonly oversized: Set<TailCache> = new Set();
  readonly #bytesMax: number;
  #bytes = 0;
  #chunks: TailChunk[] = [];
  readonly #countMax: number;
  /** The chunks that are not dropped. */
  #count = 0;
  #first = 0;
  #droppedCount = 0;
  #upkeeps = 0;
  /** The chunks in borrowed buffers. */
  #loans = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#countMax = Math.max(staleChunksMax, bytesMax / TAIL_BYTES_PER_CHUNK);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The number of maintenance runs, which is a clock that costs a read nothing. */
  get upkeeps(): number {
    return this.#upkeeps;
  }

  /** Drops or copies old chunks in borrowed buffers. Otherwise logs that have become idle could use up the loans of all others for ever. */
  upkeep(): void {
    this.#upkeeps += 1;
    if (this.#upkeeps % TAIL_SMALL_UPKEEPS === 0) this.#dropSmall();
    for (const chunk of this.#chunks) {
      if (this.#loans === 0 || this.#upkeeps - chunk.addedAtUpkeep < TAIL_LOAN_UPKEEPS) return;
      if (!isBorrowed(chunk)) continue;
      if (chunk.cache.bytes > TAIL_COPIED_BYTES_MAX) chunk.cache.dropThrough(chunk);
      else this.#copy(chunk);
    }
  }

  add(chunk: TailChunk): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.bytes.length;
    if (isBorrowed(chunk)) this.#loans += 1;
    this.#count += 1;
    // A busy log must not displace the few appends of all quiet ones.
    if (this.#count > this.#countMax && chunk.cache.count > busyChunks) chunk.cache.dropFirst();
    while (this.#count > this.#countMax) this.#dropOldest();
    while (this.#bytes > this.#bytesMax) {
      if (this.oversized.size === 0) this.#dropOldest();
      else this.oversized.values().next().value?.dropFirst();
    }
  }

  /** A cache has dropped the chunk. */
  dropped(chunk: TailChunk): void {
    chunk.dropped = true;
    this.#bytes -= chunk.bytes.length;
    this.#droppedCount += 1;
    this.#count -= 1;
    if (isBorrowed(chunk)) this.#loans -= 1;
    if (this.#droppedCount * 2 > this.#chunks.length + staleChunksMax) this.#compact();
  }

  #dropSmall(): void {
    for (const chunk of this.#chunks) {
      if (this.#upkeeps - chunk.addedAtUpkeep < TAIL_SMALL_UPKEEPS) return;
      const { bytes, cache } = chunk;
      if (bytes.length < TAIL_BYTES_PER_CHUNK && cache.bytes > TAIL_COPIED_BYTES_MAX) cache.dropThrough(chunk);
    }
  }

  #copy(chunk: TailChunk): void {
    chunk.bytes = new Uint8Array(chunk.bytes);
    chunk.bufferRef?.release();
    chunk.bufferRef = undefined;
    this.#loans -= 1;
  }

  #dropOldest(): void {
    const oldest = this.#chunks[this.#first];
    this.#first += 1;
    if (oldest === undefined) this.#compact();
    else if (!oldest.dropped) oldest.cache.dropThrough(oldest);
  }

  #compact(): void {
    this.#chunks = this.#chunks.slice(this.#first).filter((chunk) => !chunk.dropped);
    this.#first = 0;
    this.#droppedCount = 0;
  }
}

export class TailCache {
  readonly #budget: TailBudget;
  #chunks: TailChunk[] = [];
  #first = 0;
  #bytes = 0;
  #bytesSinceRead = 0;
  #readAtUpkeep = -TAIL_UNREAD_UPKEEPS;

  constructor(budget: TailBudget) {
    this.#budget = budget;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get count(): number {
    return this.#chunks.length - this.#first;
  }

  /** The first offset in the cache; undefined if it is empty. */
  get startOffset(): number | undefined {
    return this.#chunks[this.#first]?.startOffset;
  }

  /** Notes a read at any offset, so that `add` keeps caching. */
  noteReader(): void {
    this.#bytesSinceRead = 0;
    this.#readAtUpkeep = this.#budget.upkeeps;
  }

  /**
   * Adds appended batches directly after the last ones. Batches that are not committed stay while the budget has room, because the
   * followers still read them.
   */
  add(appended: AppendedBytes, committedEnd: number): void {
    const { bytes, bufferRef, startOffset, endOffset } = appended;
    if (this.#isUnread()) {
      if (this.#bytes > 0) this.clear();
      bufferRef?.release();
      return;
    }
    this.#bytesSinceRead += bytes.length;
    const chunk: TailChunk = {
      cache: this,
      bytes,
      bufferRef,
      startOffset,
      endOffset,
      addedAtUpkeep: this.#budget.upkeeps,
      dropped: false,
    };
    this.#chunks.push(chunk);
    this.#bytes += chunk.bytes.length;
    if (this.#bytes > TAIL_CACHE_LOG_BYTES_MAX) this.#budget.oversized.add(this);
    this.#budget.add(chunk);
    while (this.#bytes > TAIL_CACHE_LOG_BYTES_MAX && this.#firstEnd() <= committedEnd) this.dropFirst();
  }

  /** Drops the oldest chunk. */
  dropFirst(): void {
    const chunk = this.#chunks[this.#first];
    this.#first += 1;
    if (chunk !== undefined) this.#forget(chunk);
    if (this.#first * 2 > this.#chunks.length) {
      this.#chunks = this.#chunks.slice(this.#first);
      this.#first = 0;
    }
  }

  /** Drops all chunks up to and including this one. */
  dropThrough(chunk: TailChunk): void {
    while (!chunk.dropped && this.#first < this.#chunks.length) this.dropFirst();
  }

  /** Drops everything that reaches above an offset. */
  truncateAt(offset: number): void {
    for (let last = this.#chunks.at(-1); last !== undefined; last = this.#chunks.at(-1)) {
      if (this.#chunks.length <= this.#first || last.endOffset <= offset) return;
      this.#chunks.pop();
      this.#forget(last);
      // A chunk cannot be split, and the cache must have no gap. The remaining records are read from files.
      if (last.startOffset < offset) this.clear();
    }
  }

  /** Drops the chunks that end at or before an offset. */
  dropBefore(offset: number): void {
    while (this.#firstEnd() <= offset) this.dropFirst();
  }

  clear(): void {
    while (this.#first < this.#chunks.length) this.dropFirst();
  }

  /**
   * Complete batches from the one that contains `startOffset`; undefined if the cache does not reach back that far.
   */
  read(request: TailRequest): TailRead | undefined {
    const oldest = this.#chunks[this.#first];
    if (oldest === undefined || request.startOffset < oldest.startOffset) return undefined;
    const taken = new Taken(request);
    for (let index = this.#find(request.startOffset); index < this.#chunks.length; index += 1) {
      const chunk = this.#chunks[index];
      if (chunk === undefined || !taken.takeFrom(chunk)) break;
    }
    return taken;
  }

  /** Whether `add` keeps nothing. */
  #isUnread(): boolean {
    return (
      this.#bytesSinceRead >= TAIL_UNREAD_BYTES && this.#budget.upkeeps - this.#readAtUpkeep >= TAIL_UNREAD_UPKEEPS
    );
  }

  /** The end offset of the first chunk; infinite without chunks. */
  #firstEnd(): number {
    return this.#chunks[this.#first]?.endOffset ?? Number.POSITIVE_INFINITY;
  }

  /** The chunk that contains an offset, or the next one after it. */
  #find(offset: number): number {
    let low = this.#first;
    let high = this.#chunks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#chunks[middle]?.endOffset ?? 0) <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #forget(chunk: TailChunk): void {
    const wasOversized = this.#bytes > TAIL_CACHE_LOG_BYTES_MAX;
    this.#bytes -= chunk.bytes.length;
    if (wasOversized && this.#bytes <= TAIL_CACHE_LOG_BYTES_MAX) this.#budget.oversized.delete(this);
    this.#budget.dropped(chunk);
    chunk.bytes = noBytes;
    chunk.bufferRef?.release();
    chunk.bufferRef = undefined;
  }
}

/** Collects complete batches within the limits of a request. */
class Taken implements TailRead {
  readonly chunks: Uint8Array[] = [];
  readonly bufferRefs: BufferRef[] = [];
  bytes = 0;
  nextOffset: number;
  readonly #request: TailRequest;

  constructor(request: TailRequest) {
    this.#request = request;
    this.nextOffset = request.startOffset;
  }

  /** Takes the batches that fit. Returns false when the request is full. */
  takeFrom(chunk: TailChunk): boolean {
    const { startOffset, endOffsetMax, bytesMax } = this.#request;
    const whole = chunk.startOffset >= startOffset && chunk.endOffset <= endOffsetMax;
    if (whole && this.bytes + chunk.bytes.length <= bytesMax) {
      this.#push(chunk, chunk.bytes, chunk.endOffset);
      return true;
    }
    return this.#takeBatches(chunk);
  }

  #takeBatches(chunk: TailChunk): boolean {
    const { bytes } = chunk;
    let from = 0;
    let at = 0;
    let end = this.nextOffset;
    let full = false;
    for (
      let size = wholeBatchBytes(bytes, 0, bytes.length);
      size > 0;
      size = wholeBatchBytes(bytes, at, bytes.length)
    ) {
      const batchEnd = batchEndOffset(bytes, at);
      if (batchEnd <= this.#request.startOffset) from = at + size;
      else if (this.#fits(at + size - from, batchEnd, at === from)) end = batchEnd;
      else {
        full = true;
        break;
      }
      at += size;
    }
    if (at > from) this.#push(chunk, bytes.subarray(from, at), end);
    return !full;
  }

  #fits(more: number, batchEnd: number, firstHere: boolean): boolean {
    const { endOffsetMax, bytesMax, minOneBatch } = this.#request;
    if (batchEnd > endOffsetMax) return false;
    return this.bytes + more <= bytesMax || (minOneBatch && firstHere && this.bytes === 0);
  }

  #push(chunk: TailChunk, bytes: Uint8Array, endOffset: number): void {
    chunk.bufferRef?.retain();
    if (chunk.bufferRef !== undefined) this.bufferRefs.push(chunk.bufferRef);
    this.chunks.push(bytes);
    this.bytes += bytes.length;
    this.nextOffset = endOffset;
  }
}
