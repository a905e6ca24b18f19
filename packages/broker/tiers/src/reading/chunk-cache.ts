import type { Platform, Timer } from '@ottla/base';
import type { AbortedTransaction } from '@ottla/log';
import type { ChunkEntry } from '../archive/manifest.ts';
import { cachedChunksMax, chunkKeptMs } from '../limits.ts';

export interface ChunkContent {
  readonly batches: Uint8Array;
  /** The aborted transactions that overlap the batches. */
  readonly aborted: readonly AbortedTransaction[];
}

/** A chunk that is in memory, or on its way. */
export interface Chunk extends Pick<ChunkEntry, 'startOffset' | 'endOffset' | 'length'> {
  /** The map that lists this chunk: the cached chunks of its partition, by their first offsets. */
  readonly home: Map<number, Chunk>;
  readonly loaded: Promise<ChunkContent>;
  content: ChunkContent | undefined;
  /** The chunk is not evicted before this monotonic time. */
  keptUntilMs: number;
  /** The chunks that were requested ahead of it; 0 until a reader has reached it. */
  ahead: number;
}

/** The memory for the downloaded chunks of all partitions. A download has its memory before it begins, and ends even if nobody waits. */
export class ChunkCache {
  readonly #bytesMax: number;
  readonly #ports: Pick<Platform, 'clock' | 'timers'>;
  /** In the order of their last use. */
  readonly #chunks = new Set<Chunk>();
  readonly #waiting: { readonly chunk: Chunk; readonly begin: () => void }[] = [];
  #bytes = 0;
  #timer: Timer | undefined;

  constructor(bytesMax: number, ports: Pick<Platform, 'clock' | 'timers'>) {
    this.#bytesMax = bytesMax;
    this.#ports = ports;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Adds a chunk to its home, and downloads it when there is memory. After a failure it is removed again. */
  load(entry: ChunkEntry, home: Map<number, Chunk>, download: () => Promise<ChunkContent>): Chunk {
    const { promise: begun, resolve: begin } = Promise.withResolvers<void>();
    const loaded = begun.then(download);
    const { startOffset, endOffset, length } = entry;
    const chunk: Chunk = {
      startOffset,
      endOffset,
      length,
      home,
      loaded,
      content: undefined,
      keptUntilMs: Infinity,
      ahead: 0,
    };
    const ended = (content: ChunkContent | undefined): void => {
      chunk.content = content;
      chunk.keptUntilMs = this.#ports.clock.monotonicMs() + chunkKeptMs;
      if (content === undefined) this.#remove(chunk);
      this.#startWaitingDownloads();
    };
    loaded.then(ended, () => ended(undefined));
    home.set(chunk.startOffset, chunk);
    this.#waiting.push({ chunk, begin });
    this.#startWaitingDownloads();
    return chunk;
  }

  /** Whether a chunk may be read ahead: no download waits for memory, and the chunks that cannot be evicted stay within half of it. */
  hasRoomAhead(bytes: number): boolean {
    const nowMs = this.#ports.clock.monotonicMs();
    let kept = this.#costOf(bytes);
    for (const { keptUntilMs, length } of this.#chunks) if (keptUntilMs > nowMs) kept += this.#costOf(length);
    return this.#waiting.length === 0 && kept <= this.#bytesMax / 2;
  }

  /** Marks a chunk as recently used. With `isFinished`, the reader will not return to it, so it may be evicted at once. */
  used(chunk: Chunk, isFinished: boolean): void {
    if (this.#chunks.delete(chunk)) this.#chunks.add(chunk);
    if (!isFinished) return;
    chunk.keptUntilMs = 0;
    this.#startWaitingDownloads();
  }

  #startWaitingDownloads(): void {
    const nowMs = this.#ports.clock.monotonicMs();
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const { chunk, begin } = next;
      const fits = (): boolean => this.#bytes === 0 || this.#bytes + this.#costOf(chunk.length) <= this.#bytesMax;
      for (const old of this.#chunks) {
        if (fits()) break;
        if (old.keptUntilMs <= nowMs) this.#remove(old);
      }
      if (!fits()) {
        this.#timer?.cancel();
        this.#timer = this.#ports.timers.after(chunkKeptMs / 10, () => this.#startWaitingDownloads());
        return;
      }
      this.#waiting.shift();
      this.#chunks.add(chunk);
      this.#bytes += this.#costOf(chunk.length);
      begin();
    }
  }

  #remove(chunk: Chunk): void {
    if (chunk.home.get(chunk.startOffset) === chunk) chunk.home.delete(chunk.startOffset);
    if (this.#chunks.delete(chunk)) this.#bytes -= this.#costOf(chunk.length);
  }

  #costOf(bytes: number): number {
    return Math.max(bytes, Math.ceil(this.#bytesMax / cachedChunksMax));
  }
}
