/**
 * A partition's *archive* is its batches in the bucket. They are in segment objects, which are read in chunks. A manifest lists the newest
 * segments, and pages that list the older ones. The metadata has a *pointer*: the name of the current manifest, and a summary of it.
 */
import { assert, ObjectStoreError } from '@ottla/base';
import type { AbortedTransaction, KeyRows, LogHistory } from '@ottla/log';
import type { ArchivePointer } from '@ottla/metadata-core';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import type { PartitionObjectKind } from '../bucket/layout.ts';
import { segmentsPerCommitMax, segmentsPerPage } from '../limits.ts';
import {
  type ChunkEntry,
  indexRangeOf,
  type Manifest,
  type PageEntry,
  producersRangeOf,
  type SegmentEntry,
  type SegmentIndex,
} from './manifest.ts';

/** The objects of one partition. */
export interface ArchiveLocation {
  readonly bucket: Bucket;
  readonly folder: string;
}

/** The fields of an archive's new pointer that do not follow from its segments. */
export interface Commit extends Pick<ArchivePointer, 'version' | 'era' | 'isTiered' | 'startOffset' | 'uploadedAtMs'> {
  readonly topic: string;
  readonly newName: () => string;
}

/** One version of a partition's archive. It never changes; the methods that add or remove segments return another one. */
export class Archive {
  readonly location: ArchiveLocation;
  readonly manifest: Manifest;

  constructor(location: ArchiveLocation, manifest: Manifest) {
    this.location = location;
    this.manifest = manifest;
  }

  /** An archive whose first segment will begin at `offset`. */
  static empty(location: ArchiveLocation, offset: number, removedTombstonesEnd = 0): Archive {
    const offsets = {
      startOffset: offset,
      firstOffset: offset,
      endOffset: offset,
      completeOffset: 0,
      removedTombstonesEnd,
    };
    const content = { bytes: 0, segmentCount: 0, epochs: [], pages: [], segments: [] };
    return new Archive(location, { topic: '', isTiered: false, isCompacted: false, ...offsets, ...content });
  }

  static async open(
    location: ArchiveLocation,
    { manifest, endOffset }: Pick<ArchivePointer, 'manifest' | 'endOffset'>,
  ): Promise<Archive> {
    if (manifest === '') return Archive.empty(location, endOffset);
    return new Archive(location, await location.bucket.cached<Manifest>(`${location.folder}manifests/${manifest}`));
  }

  /**
   * Opens an archive without the lost segments at its end; undefined if nothing usable is left. It bypasses the cache, because another
   * owner of the bucket may have deleted the manifest. Segments can be missing if a delayed manifest arrives after their garbage
   * collection.
   */
  static async salvage(location: ArchiveLocation, name: string): Promise<Archive | undefined> {
    const lost = (error: unknown): undefined => {
      if (!isLost(error)) throw error;
      return undefined;
    };
    const manifest =
      name === '' ? undefined : await location.bucket.read<Manifest>(`${location.folder}manifests/${name}`).catch(lost);
    let archive = manifest && new Archive(location, manifest);
    for (let left = segmentsPerCommitMax; left >= 0 && archive?.isEmpty === false; left -= 1) {
      const { endOffset } = archive.manifest;
      if ((await archive.historyAt(endOffset).catch(lost)) !== undefined) return archive;
      archive = await archive.upTo(endOffset - 1).catch(lost);
    }
    return undefined;
  }

  get isEmpty(): boolean {
    return this.manifest.segmentCount === 0;
  }

  keyOf(kind: PartitionObjectKind, name: string): string {
    return `${this.location.folder}${kind}/${name}`;
  }

  /** The segments that end above an offset, in order. Pages and segments that are not `wanted` are skipped without a download. */
  async *segments(from: number, wanted: (span: PageEntry) => boolean = () => true): AsyncGenerator<SegmentEntry> {
    const { firstOffset, pages, segments } = this.manifest;
    const isNext = (span: PageEntry): boolean => span.endOffset > Math.max(from, firstOffset) && wanted(span);
    for (const page of pages)
      if (isNext(page)) for (const segment of await this.page(page)) if (isNext(segment)) yield segment;
    for (const segment of segments) if (isNext(segment)) yield segment;
  }

  /** The segment with this offset, or the first one. */
  async segmentAt(offset: number): Promise<SegmentEntry> {
    for await (const segment of this.segments(offset)) return segment;
    throw new ObjectStoreError('notFound', `${this.location.folder} has no segment with offset ${offset}`);
  }

  page({ name }: PageEntry): Promise<readonly SegmentEntry[]> {
    return this.location.bucket.cached(this.keyOf('pages', name));
  }

  index(segment: SegmentEntry): Promise<SegmentIndex> {
    return this.location.bucket.cached(this.keyOf('segments', segment.name), indexRangeOf(segment));
  }

  /** The chunks that end above an offset, in order. */
  async *chunks(from: number): AsyncGenerator<readonly [SegmentEntry, ChunkEntry]> {
    for await (const segment of this.segments(from))
      for (const chunk of (await this.index(segment)).chunks) if (chunk.endOffset > from) yield [segment, chunk];
  }

  batches({ name }: SegmentEntry, { crc, position, length }: ChunkEntry): Promise<Uint8Array> {
    return this.location.bucket.get(this.keyOf('segments', name), crc, { position, length });
  }

  /** The rows of the index by key for the chunk with this offset; undefined if it was uploaded without them. */
  async keyRows(offset: number): Promise<KeyRows | undefined> {
    for await (const [{ name, batchBytes }, { startOffset, endOffset, keys }] of this.chunks(offset)) {
      if (keys === undefined || startOffset > offset) return undefined;
      if (keys.length === 0) return { rows: new Uint8Array(0), endOffset };
      const range = { position: batchBytes + keys.position, length: keys.length };
      return { rows: await this.location.bucket.get(this.keyOf('segments', name), keys.crc, range), endOffset };
    }
    return undefined;
  }

  /** The leader epochs and producer states at the end of a segment; undefined at the beginning of the archive. */
  async historyAt(offset: number): Promise<LogHistory | undefined> {
    if (offset <= this.manifest.firstOffset) return undefined;
    const segment = await this.segmentAt(offset - 1);
    const { name, endOffset } = segment;
    assert(endOffset === offset, 'producer states are known at the ends of segments');
    const range = producersRangeOf(segment);
    const producers = await this.location.bucket.cached<LogHistory['producers']>(this.keyOf('segments', name), range);
    return { epochs: this.manifest.epochs, producers };
  }

  /**
   * The same, for an upload or a new replica, which must not wait for ever for a lost segment. If no transaction is open at its end,
   * only the sequence numbers of the producers are lost, as after `producer.id.expiration.ms`.
   */
  async historyToContinueAt(offset: number): Promise<LogHistory | undefined> {
    try {
      return await this.historyAt(offset);
    } catch (error) {
      if (!isLost(error) || (await this.segmentAt(offset - 1)).openOffset < offset) throw error;
      return { epochs: this.manifest.epochs, producers: { hasForgotten: true, producers: [] } };
    }
  }

  /**
   * The aborted transactions that overlap a range below the stable offset. Only segments with such a marker are read, however long the
   * transactions were.
   */
  async aborted(startOffset: number, endOffset: number): Promise<AbortedTransaction[]> {
    const found: AbortedTransaction[] = [];
    let isSettled = false;
    const wanted = (span: PageEntry): boolean => {
      const hasAborts = !isSettled && span.abortedOffset < Math.min(endOffset, span.endOffset);
      isSettled ||= !hasAborts && span.openOffset >= endOffset;
      return hasAborts;
    };
    for await (const segment of this.segments(startOffset, wanted)) {
      for (const one of (await this.index(segment)).aborted)
        if (one.startOffset < endOffset && one.markerOffset >= startOffset) found.push(one);
      if (segment.openOffset >= endOffset) break;
    }
    return found;
  }

  /** See `ArchivePointer.stableOffset`. */
  async stableOffset(): Promise<number> {
    const { endOffset } = this.manifest;
    const openOffset = this.isEmpty ? endOffset : (await this.segmentAt(endOffset - 1)).openOffset;
    return openOffset >= endOffset ? endOffset : (await this.segmentAt(openOffset)).startOffset;
  }

  /** A copy of the archive without the segments that end at or below an offset. */
  async from(offset: number): Promise<Archive> {
    const { pages, segments, epochs, endOffset } = this.manifest;
    if (offset >= endOffset) return Archive.empty(this.location, offset);
    let { bytes, segmentCount, firstOffset } = this.manifest;
    for await (const segment of this.segments(firstOffset, (span) => span.startOffset < offset)) {
      if (segment.endOffset > offset) break;
      bytes -= segment.batchBytes;
      segmentCount -= 1;
      firstOffset = segment.endOffset;
    }
    if (firstOffset === this.manifest.firstOffset) return this;
    const stays = (span: PageEntry): boolean => span.endOffset > firstOffset;
    const current = epochs.filter((_, index) => (epochs[index + 1]?.[1] ?? Infinity) > firstOffset);
    return this.with({
      bytes,
      segmentCount,
      firstOffset,
      epochs: current,
      pages: pages.filter(stays),
      segments: segments.filter(stays),
    });
  }

  /** A copy of the archive without the segments that end above an offset. */
  async upTo(offset: number): Promise<Archive> {
    const pages = this.manifest.pages.filter(({ endOffset }) => endOffset <= offset);
    const segments: SegmentEntry[] = [];
    let { bytes, segmentCount } = this.manifest;
    for await (const segment of this.segments(pages.at(-1)?.endOffset ?? 0)) {
      if (segment.endOffset <= offset) segments.push(segment);
      else {
        bytes -= segment.batchBytes;
        segmentCount -= 1;
      }
    }
    const endOffset = (segments.at(-1) ?? pages.at(-1))?.endOffset ?? Math.min(offset, this.manifest.firstOffset);
    if (segmentCount === 0) return Archive.empty(this.location, endOffset);
    const epochs = this.manifest.epochs.filter(([, startOffset = 0]) => startOffset < endOffset);
    return this.with({ pages, segments, bytes, segmentCount, endOffset, epochs });
  }

  with(changes: Partial<Manifest>): Archive {
    return new Archive(this.location, { ...this.manifest, ...changes });
  }

  /** Uploads the manifest, and returns the pointer to commit. An empty archive needs no request. */
  async save({ topic, newName, ...commit }: Commit): Promise<ArchivePointer> {
    const { firstOffset, endOffset, completeOffset, bytes, segmentCount, epochs } = this.manifest;
    const { isTiered } = commit;
    const startOffset = isTiered ? Math.max(commit.startOffset, firstOffset) : 0;
    const oldest = this.isEmpty ? undefined : await this.segmentAt(firstOffset);
    const summary = {
      ...commit,
      ...{ startOffset, firstOffset, endOffset, completeOffset, bytes, segments: segmentCount },
      stableOffset: await this.stableOffset(),
      lastEpoch: epochs.at(-1)?.[0] ?? -1,
      oldestEndOffset: oldest?.endOffset ?? endOffset,
      oldestMs: oldest === undefined ? 0 : ageOf(oldest, oldest.uploadedAtMs),
    };
    if (oldest === undefined) return { ...summary, manifest: '' };
    const [pages, segments] = [[...this.manifest.pages], [...this.manifest.segments]];
    while (segments.length > segmentsPerPage) {
      const page = segments.splice(0, segmentsPerPage);
      pages.push(pageEntry(await this.#upload('pages', newName(), page), page));
    }
    const manifest: Manifest = { ...this.manifest, topic, isTiered, startOffset, pages, segments };
    return { ...summary, manifest: await this.#upload('manifests', newName(), manifest) };
  }

  async #upload(kind: PartitionObjectKind, name: string, content: object): Promise<string> {
    const { bucket } = this.location;
    const bytes = bucket.encode(content);
    await bucket.put(this.keyOf(kind, name), [bytes]);
    bucket.remember(this.keyOf(kind, name), { position: 0, length: bytes.length }, content);
    return name;
  }
}

/** The time from which a segment's age counts: its largest timestamp, unless that is unknown or in the future. */
export function ageOf({ maxTimestampMs, uploadedAtMs }: SegmentEntry, nowMs: number): number {
  return maxTimestampMs >= 0 && maxTimestampMs <= nowMs ? maxTimestampMs : uploadedAtMs;
}

/** When the segment's records had arrived, which retention uses besides their timestamps. Below feature level 16, it is the upload time. */
export function arrivalOf(segment: SegmentEntry): number {
  return segment.arrivedMs ?? segment.uploadedAtMs;
}

function pageEntry(name: string, segments: readonly SegmentEntry[]): PageEntry {
  const [first, last] = [segments[0], segments.at(-1)];
  assert(first !== undefined && last !== undefined, 'a page has segments');
  const { endOffset, openOffset } = last;
  const aborts = segments.filter((one) => one.abortedOffset < one.endOffset).map((one) => one.abortedOffset);
  const maxTimestampMs = Math.max(...segments.map((one) => one.maxTimestampMs));
  return {
    name,
    startOffset: first.startOffset,
    endOffset,
    maxTimestampMs,
    openOffset,
    abortedOffset: Math.min(endOffset, ...aborts),
  };
}
