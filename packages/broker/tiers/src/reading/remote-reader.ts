import { ErrorCode, messageOf, ObjectStoreError, type Offset } from '@ottla/base';
import type { AbortedTransaction, ReadBatches, ReadOutcome, ReadRequest } from '@ottla/log';
import { batchEndOffset, forEachBatch } from '@ottla/record-batch';
import type { Archive } from '../archive/archive.ts';
import type { ChunkEntry, SegmentEntry } from '../archive/manifest.ts';
import { awaitedOffsetsMax, chunkBytesMax, chunksAheadMax } from '../limits.ts';
import type { Chunk, ChunkCache, ChunkContent } from './chunk-cache.ts';

/** The partition, as its reader needs it. */
export interface RemoteSource {
  readonly cache: ChunkCache;
  archive(): Promise<Archive>;
  /** Reads go to the bucket below this offset. */
  remoteEnd(): number;
  /** A download for a fetch has ended, with this problem or without one. */
  downloaded(problem: string | undefined): void;
}

/** Reads the batches of one partition from its archive. A read returns batches of one chunk. */
export class RemoteReader {
  readonly #source: RemoteSource;
  readonly #chunks = new Map<number, Chunk>();
  /** Offsets for which fetches wait. */
  readonly #awaited = new Set<number>();
  /** The error of a download, which the next fetch gets. */
  #failure: string | undefined;

  constructor(source: RemoteSource) {
    this.#source = source;
  }

  read(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
    const { startOffset } = request;
    const known = this.#find(startOffset);
    if (known?.content !== undefined) return this.#serve(known, known.content, request);
    if (request.waitsForBucket !== false) {
      const serve = async (chunk: Chunk): Promise<ReadOutcome> => this.#serve(chunk, await chunk.loaded, request);
      return this.#request(startOffset)
        .then(serve)
        .catch((error: unknown) => unreadable(messageOf(error)));
    }
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) return unreadable(failure);
    if (!this.#awaited.has(startOffset) && this.#awaited.size < awaitedOffsetsMax)
      void this.#downloadForFetch(startOffset);
    return noBatches(startOffset);
  }

  /** The aborted transactions that overlap the range of a read. */
  async aborted(startOffset: number, endOffset: number): Promise<readonly AbortedTransaction[]> {
    const chunk = this.#find(startOffset);
    if (chunk?.content === undefined || chunk.endOffset < endOffset)
      return (await this.#source.archive()).aborted(startOffset, endOffset);
    return chunk.content.aborted.filter((one) => one.startOffset < endOffset && one.markerOffset >= startOffset);
  }

  /** The content of a chunk, for a lookup. Nothing is read ahead. */
  async contentOf(archive: Archive, segment: SegmentEntry, entry: ChunkEntry): Promise<ChunkContent> {
    const chunk = this.#load(archive, segment, entry);
    const content = await chunk.loaded;
    this.#source.cache.used(chunk, true);
    return content;
  }

  async #downloadForFetch(offset: number): Promise<void> {
    this.#awaited.add(offset);
    this.#failure = await this.#request(offset)
      .then(({ loaded }) => loaded)
      .then(() => undefined, messageOf);
    this.#awaited.delete(offset);
    this.#source.downloaded(this.#failure);
  }

  #find(offset: number): Chunk | undefined {
    const beginning = this.#chunks.get(offset);
    if (beginning !== undefined) return beginning;
    for (const chunk of this.#chunks.values())
      if (chunk.startOffset <= offset && offset < chunk.endOffset) return chunk;
    return undefined;
  }

  async #request(offset: number): Promise<Chunk> {
    const known = this.#find(offset);
    if (known !== undefined) return known;
    const archive = await this.#source.archive();
    for await (const [segment, entry] of archive.chunks(offset))
      if (entry.startOffset <= offset) return this.#load(archive, segment, entry);
      else break;
    throw new ObjectStoreError('notFound', `offset ${offset} has left ${archive.location.folder} meanwhile`);
  }

  #load(archive: Archive, segment: SegmentEntry, entry: ChunkEntry): Chunk {
    const download = async (): Promise<ChunkContent> => {
      const { startOffset, endOffset } = entry;
      const [batches, aborted] = await Promise.all([
        archive.batches(segment, entry),
        archive.aborted(startOffset, endOffset),
      ]);
      return { batches, aborted };
    };
    const known = this.#chunks.get(entry.startOffset);
    // The replacement of a lost segment may have other chunks.
    return known?.endOffset === entry.endOffset ? known : this.#source.cache.load(entry, this.#chunks, download);
  }

  #serve(chunk: Chunk, { batches }: ChunkContent, request: ReadRequest): ReadBatches {
    const { startOffset, endOffsetMax, bytesMax, minOneBatch, isLookup = false } = request;
    const found = { from: 0, to: 0, nextOffset: startOffset };
    forEachBatch(batches, (at, size) => {
      const endOffset = batchEndOffset(batches, at);
      if (endOffset <= startOffset) found.from = at + size;
      else if (endOffset > endOffsetMax || (at + size - found.from > bytesMax && !(minOneBatch && at === found.from)))
        return false;
      else found.nextOffset = endOffset;
      found.to = at + size;
      return true;
    });
    const { from, to, nextOffset } = found;
    this.#source.cache.used(chunk, isLookup || to === batches.length);
    if (chunk.ahead === 0 && !isLookup) {
      chunk.ahead = Math.min(chunksAheadMax, 2 * (this.#find(chunk.startOffset - 1)?.ahead ?? 0) || 1);
      // Ignore a failed read-ahead. If the error lasts, the read of that chunk reports it.
      this.#readAhead(chunk).catch(() => undefined);
    }
    if (to === from) return noBatches(startOffset);
    // Copy a small part, or the response would keep the whole chunk in memory after its eviction.
    const part = batches.subarray(from, to);
    const bytes = 4 * part.length < batches.length ? new Uint8Array(part) : part;
    return { kind: 'batches', chunks: [bytes], bufferRefs: [], bytes: bytes.length, nextOffset };
  }

  async #readAhead({ endOffset, ahead }: Chunk): Promise<void> {
    const source = this.#source;
    // A later end may lie above transactions whose markers this archive does not have.
    const remoteEnd = source.remoteEnd();
    if (endOffset >= remoteEnd) return;
    const archive = await source.archive();
    await requestIndexes(archive, endOffset, ahead);
    let left = ahead;
    for await (const [segment, entry] of archive.chunks(endOffset)) {
      if (!this.#chunks.has(entry.startOffset) && !source.cache.hasRoomAhead(entry.length)) return;
      this.#load(archive, segment, entry);
      left -= 1;
      if (left === 0 || entry.endOffset >= remoteEnd) return;
    }
  }
}

/** Begins to download the indexes of the next chunks together. A quiet partition has a segment for each chunk. */
async function requestIndexes(archive: Archive, offset: number, chunks: number): Promise<void> {
  let left = chunks;
  for await (const segment of archive.segments(offset)) {
    // The error is thrown where the index is needed.
    archive.index(segment).catch(() => undefined);
    left -= Math.ceil(segment.batchBytes / chunkBytesMax);
    if (left <= 0) return;
  }
}

export function noBatches(nextOffset: Offset): ReadBatches {
  return { kind: 'batches', chunks: [], bufferRefs: [], bytes: 0, nextOffset };
}

/** Clients repeat a fetch after this error. */
export function unreadable(message: string): ReadOutcome {
  return { kind: 'damaged', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message };
}
