/** Builds the lists of an archive again after the loss of its manifest or of a page. Each segment describes itself. */
import { ObjectStoreError } from '@ottla/base';
import { HistoryScan, type LogHistory } from '@ottla/log';
import type { ArchivePointer } from '@ottla/metadata-core';
import { forEachBatch } from '@ottla/record-batch';
import { unlessLost } from '../bucket/catalog.ts';
import { parsePartitionKey } from '../bucket/layout.ts';
import { Archive, type ArchiveLocation } from './archive.ts';
import type { Manifest, SegmentEntry, SegmentIndex } from './manifest.ts';

interface Listed {
  readonly entry: SegmentEntry;
  readonly epochs: LogHistory['epochs'];
}

/** The times that a segment's object does not store. The caller passes the present time, which can only delay retention. */
type Times = Pick<SegmentEntry, 'uploadedAtMs' | 'arrivedMs'>;

/**
 * The archive of the pointer, without pages. `keys` are those of the partition, in ascending order. Only the segments that the newest
 * readable manifest does not list are downloaded. Throws `notFound` unless the result has exactly the committed offsets and bytes.
 */
export async function relist(
  location: ArchiveLocation,
  pointer: ArchivePointer,
  keys: readonly string[],
  times: Times,
): Promise<Archive> {
  const { era, version, firstOffset, endOffset, completeOffset, bytes } = pointer;
  const newestFirst = (kind: string): { readonly name: string; readonly era: number }[] =>
    keys
      .flatMap((key) => (key.startsWith(`${location.folder}${kind}/`) ? (parsePartitionKey(key) ?? []) : []))
      .filter((object) => object.era < era || (object.era === era && object.version <= version))
      .reverse();
  const known = await knownSegments(
    location,
    newestFirst('manifests').filter((one) => one.era === era),
  );
  // Failed uploads and earlier eras have left segments with the same offsets. The newest one was committed last.
  const byEnd = new Map<number, Listed>();
  const chain: Listed[] = [];
  let reached = endOffset;
  for (const { name } of newestFirst('segments')) {
    if (reached <= firstOffset) break;
    const listed = known.get(name) ?? (await unlessLost(readSegment(location, name, times)));
    if (listed !== undefined && !byEnd.has(listed.entry.endOffset)) byEnd.set(listed.entry.endOffset, listed);
    for (let next = byEnd.get(reached); next !== undefined && reached > firstOffset; next = byEnd.get(reached)) {
      chain.push(next);
      reached = next.entry.startOffset;
    }
  }
  const segments = chain.reverse().map(({ entry }) => entry);
  if (reached !== firstOffset || segments.reduce((sum, one) => sum + one.batchBytes, 0) !== bytes)
    throw new ObjectStoreError(
      'notFound',
      `${location.bucket.url}/${location.folder}manifests/${pointer.manifest} or one of its pages is lost, and the segments that are left do not replace it`,
    );
  const epochs: (readonly number[])[] = [];
  for (const listed of chain)
    for (const [epoch = -1, startOffset = 0] of listed.epochs)
      if (epoch > (epochs.at(-1)?.[0] ?? -1) && startOffset < listed.entry.endOffset) epochs.push([epoch, startOffset]);
  return Archive.empty(location, firstOffset).with({
    endOffset,
    completeOffset,
    bytes,
    epochs,
    segments,
    segmentCount: segments.length,
  });
}

/** The segments that the first readable one of `manifests` lists, by name. */
async function knownSegments(
  { bucket, folder }: ArchiveLocation,
  manifests: readonly { readonly name: string }[],
): Promise<Map<string, Listed>> {
  for (const { name } of manifests) {
    const manifest = await unlessLost(bucket.cached<Manifest>(`${folder}manifests/${name}`));
    if (manifest === undefined) continue;
    const entries = [...manifest.segments];
    for (const page of manifest.pages)
      entries.push(...((await unlessLost(bucket.cached<SegmentEntry[]>(`${folder}pages/${page.name}`))) ?? []));
    return new Map(entries.map((entry) => [entry.name, { entry, epochs: manifest.epochs }]));
  }
  return new Map();
}

async function readSegment(
  { bucket, folder }: ArchiveLocation,
  name: string,
  times: Times,
): Promise<Listed | undefined> {
  const key = `${folder}segments/${name}`;
  const bytes = await bucket.whole(key);
  const producersAt = lastDocumentAt(bytes, bytes.length);
  const indexAt = lastDocumentAt(bytes, producersAt);
  if (indexAt <= 0) return undefined;
  const indexBytes = producersAt - indexAt;
  const producerBytes = bytes.length - producersAt;
  const { chunks, aborted } = await bucket.read<SegmentIndex>(key, { position: indexAt, length: indexBytes });
  const producers = await bucket.read<LogHistory['producers']>(key, { position: producersAt, length: producerBytes });
  const startOffset = chunks[0]?.startOffset ?? 0;
  const endOffset = chunks.at(-1)?.endOffset ?? 0;
  if (startOffset >= endOffset) return undefined;
  const scan = new HistoryScan(startOffset, undefined);
  for (const { position, length, crc } of chunks) {
    const batches = bytes.subarray(position, position + length);
    if (bucket.checksum(batches) !== crc) return undefined;
    forEachBatch(batches, (at) => void scan.note(batches, at, times.uploadedAtMs));
  }
  const keyBytes = chunks.reduce((sum, { keys }) => sum + (keys?.length ?? 0), 0);
  const entry: SegmentEntry = {
    name,
    startOffset,
    endOffset,
    batchBytes: indexAt - keyBytes,
    keyBytes: keyBytes === 0 ? undefined : keyBytes,
    indexBytes,
    producerBytes,
    ...times,
    maxTimestampMs: Math.max(...chunks.map((chunk) => chunk.maxTimestampMs)),
    abortedOffset: aborted.reduce((lowest, one) => Math.min(lowest, one.startOffset), endOffset),
    openOffset: new HistoryScan(endOffset, { epochs: [], producers }).producers.firstOpenTransaction ?? endOffset,
  };
  return { entry, epochs: scan.epochs.rows() };
}

/** The start of the last document before `end`, or -1. Its only line break ends the header `ottla VERSION CRC`, whose only "o" is first. */
function lastDocumentAt(bytes: Uint8Array, end: number): number {
  const lineBreak = end <= 0 ? -1 : bytes.lastIndexOf(10, end - 1);
  return lineBreak < 0 ? -1 : bytes.lastIndexOf('o'.charCodeAt(0), lineBreak);
}
