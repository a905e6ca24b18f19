/** Reads the objects of one partition, and compares them with their checksums. Nothing comes from a cache. */
import { forEachParallel, messageOf, ObjectStoreError } from '@ottla/base';
import { batchBaseOffset } from '@ottla/record-batch';
import { isLost } from '../bucket/bucket.ts';
import { nonceOf } from '../bucket/layout.ts';
import { Archive, type ArchiveLocation } from './archive.ts';
import {
  indexRangeOf,
  type Manifest,
  type PageEntry,
  producersRangeOf,
  type SegmentEntry,
  type SegmentIndex,
} from './manifest.ts';

interface Offsets {
  readonly startOffset: number;
  readonly endOffset: number;
}

/** A missing or damaged object, or part of a segment, with the offsets that depend on it. */
export interface Loss extends Offsets {
  readonly key: string;
  /** `list`: a manifest or a page. `producers`: the states at the end of a segment, whose records are whole. */
  readonly part: 'list' | 'records' | 'producers';
  readonly reason: string;
}

export interface CheckOptions {
  /** Whether an object is read. The segments of a page that is not read are skipped too. Default: all are. */
  readonly reads?: (name: string, kind: 'pages' | 'segments') => boolean;
  /** The segments that are read at a time. Default: 1. */
  readonly parallel?: number;
  readonly stopsAtFirstLoss?: boolean;
  /** Gets the bytes of each download. The next one waits for it. */
  readonly downloaded?: (bytes: number) => Promise<void> | undefined;
}

/** Finds the missing and damaged objects of one partition. It reads a segment once, even if manifests share it. Other errors are thrown. */
export class ArchiveCheck {
  readonly #location: ArchiveLocation;
  readonly #options: CheckOptions;
  /** The first loss of each segment that was read, by nonce. */
  readonly #segments = new Map<number, Loss | undefined>();

  constructor(location: ArchiveLocation, options: CheckOptions) {
    this.#location = location;
    this.#options = options;
  }

  /** Checks a manifest, its pages, and its segments in `wanted`. The manifest must cover that range, unless the range ends at Infinity. */
  async losses(name: string, wanted: Offsets): Promise<Loss[]> {
    const { reads = () => true, parallel = 1, stopsAtFirstLoss = false } = this.#options;
    const losses: Loss[] = [];
    const isDone = (): boolean => stopsAtFirstLoss && losses.length > 0;
    const manifest = await this.#list<Manifest>(`manifests/${name}`, wanted, losses);
    if (manifest === undefined) return losses;
    const { firstOffset, endOffset } = manifest;
    if (wanted.endOffset !== Infinity && (firstOffset > wanted.startOffset || endOffset < wanted.endOffset)) {
      const key = `${this.#location.folder}manifests/${name}`;
      const reason = `${this.#location.bucket.url}/${key} lists only the offsets from ${firstOffset} to ${endOffset - 1}`;
      return [{ key, part: 'list', startOffset: wanted.startOffset, endOffset: wanted.endOffset, reason }];
    }
    const from = Math.max(wanted.startOffset, manifest.firstOffset);
    const isWanted = (span: PageEntry): boolean =>
      span.endOffset > from && span.startOffset < wanted.endOffset && reads(span.name, 'segments');
    const checkAll = (segments: readonly SegmentEntry[] = []): Promise<void> =>
      forEachParallel(segments.filter(isWanted), parallel, async (segment) => {
        if (isDone()) return;
        const nonce = nonceOf(segment.name);
        if (!this.#segments.has(nonce)) this.#segments.set(nonce, await this.#firstLoss(segment));
        const loss = this.#segments.get(nonce);
        if (loss !== undefined && loss.startOffset < wanted.endOffset) losses.push(loss);
      });
    for (const page of manifest.pages)
      if (!isDone() && reads(page.name, 'pages'))
        await checkAll(await this.#list<SegmentEntry[]>(`pages/${page.name}`, page, losses));
    await checkAll(manifest.segments);
    const gap = losses.length > 0 || wanted.endOffset === Infinity ? undefined : await this.gap(name, wanted);
    if (gap !== undefined) losses.push(gap);
    return losses.sort((left, right) => left.startOffset - right.startOffset);
  }

  /**
   * Finds records that a backup point needs, but that were deleted before their upload. Suppose it needs 0 to 19, and the log began at 15
   * when the manifest was written. Then a segment from 10 on whose first batch is 15 is a gap. Lost objects are left to `losses`.
   */
  async gap(name: string, wanted: Offsets): Promise<Loss | undefined> {
    const { reads = () => true } = this.#options;
    try {
      const archive = await Archive.open(this.#location, { manifest: name, endOffset: wanted.endOffset });
      const deletedEnd = Math.min(archive.manifest.startOffset, wanted.endOffset);
      if (archive.manifest.isCompacted || deletedEnd <= wanted.startOffset) return undefined;
      for await (const segment of archive.segments(wanted.startOffset, ({ startOffset }) => startOffset < deletedEnd)) {
        const [chunk] = reads(segment.name, 'segments') ? (await archive.index(segment)).chunks : [];
        const firstOffset = chunk === undefined ? 0 : batchBaseOffset(await archive.batches(segment, chunk), 0);
        const { startOffset, endOffset } = segment;
        if (firstOffset <= Math.max(startOffset, wanted.startOffset)) continue;
        const key = archive.keyOf('segments', segment.name);
        const reason = `${this.#location.bucket.url}/${key} lacks the offsets from ${startOffset} to ${firstOffset - 1}, which were deleted before their upload`;
        return { key, part: 'records', startOffset, endOffset, reason };
      }
    } catch (error) {
      if (!isLost(error)) throw error;
    }
    return undefined;
  }

  async #list<Content>(
    path: string,
    { startOffset, endOffset }: Offsets,
    losses: Loss[],
  ): Promise<Content | undefined> {
    const key = this.#location.folder + path;
    try {
      return await this.#location.bucket.read<Content>(key);
    } catch (error) {
      if (!isLost(error)) throw error;
      losses.push({ key, part: 'list', startOffset, endOffset, reason: messageOf(error) });
      return undefined;
    }
  }

  async #firstLoss(segment: SegmentEntry): Promise<Loss | undefined> {
    const { bucket, folder } = this.#location;
    const { name, startOffset, endOffset } = segment;
    const key = `${folder}segments/${name}`;
    let wholeEnd = startOffset;
    try {
      const { chunks } = await bucket.read<SegmentIndex>(key, indexRangeOf(segment));
      if (chunks[0]?.startOffset !== startOffset || chunks.at(-1)?.endOffset !== endOffset)
        throw new ObjectStoreError('damaged', `${bucket.url}/${key} has the content of another segment`);
      for (const chunk of chunks) {
        await bucket.get(key, chunk.crc, { position: chunk.position, length: chunk.length });
        await this.#options.downloaded?.(chunk.length);
        wholeEnd = chunk.endOffset;
      }
      await bucket.read(key, producersRangeOf(segment));
      return undefined;
    } catch (error) {
      if (!isLost(error)) throw error;
      const loss = { key, endOffset, reason: messageOf(error) };
      return wholeEnd < endOffset
        ? { ...loss, part: 'records', startOffset: wholeEnd }
        : { ...loss, part: 'producers', startOffset };
    }
  }
}
