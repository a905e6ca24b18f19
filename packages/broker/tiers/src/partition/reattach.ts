/**
 * Chooses a partition's archive again after a take-over of the bucket, which starts a new era. The leader reads which archives the bucket
 * has, lets `chooseArchive` decide, and commits the result.
 */

import type { ArchivePointer } from '@ottla/metadata-core';
import { Archive } from '../archive/archive.ts';
import { readPointContent, unlessLost } from '../bucket/catalog.ts';
import { keptMarkKey, type PartitionObject, parsePartitionKey } from '../bucket/layout.ts';
import { type Candidate, type ChosenArchive, chooseArchive, type FoundArchives } from '../core/archive-choice.ts';
import { isGivenUpArchive } from '../core/given-up.ts';
import type { PartitionArchive } from './partition-archive.ts';

/** The commit is refused if the pointer, the era or the leader has changed since the call. */
export async function reattach(partitionArchive: PartitionArchive): Promise<void> {
  const { partition, location, context } = partitionArchive;
  const change = partitionArchive.beginChange();
  const mark = keptMarkKey(location.folder, context.metadata.image().bucket.era);
  const { candidate, startOffset, endOffset, isTiered, needsMark } = await choose(
    partitionArchive,
    await findArchives(partitionArchive, change.before),
  );
  const archive =
    candidate === undefined
      ? Archive.empty(location, endOffset)
      : await new Archive(location, candidate.manifest).upTo(endOffset);
  const fields = { topic: partition.topicName, partition: partition.index, endOffset };
  if (needsMark) await location.bucket.put(mark, [location.bucket.encode(fields)]);
  await change.commit(archive, { isTiered, startOffset, uploadedAtMs: 0 });
  const hint = `the bucket has further records, which stay until you delete ${location.bucket.url}/${mark}`;
  if (needsMark) context.logger.warn('remote.archive.truncated', { ...fields, hint });
  else if (candidate !== undefined) context.logger.info('remote.archive.found', fields);
}

/** Calls `chooseArchive`, and again after downloading each page of a manifest that it asks for. */
async function choose(partitionArchive: PartitionArchive, found: FoundArchives): Promise<ChosenArchive> {
  const { log, pointer, startOffset, wantsTiers, partition, location } = partitionArchive;
  const choice = chooseArchive(found, { log, pointer, startOffset, wantsTiers, isLeader: partition.isLeader });
  if (choice.kind === 'chosen') return choice;
  if (choice.kind === 'refused') throw new Error(choice.reason);
  const segments = await new Archive(location, choice.candidate.manifest).page(choice.page);
  return choose(partitionArchive, { ...found, pages: new Map(found.pages).set(choice.page.name, segments) });
}

/**
 * Finds the archives that a partition could continue: `own`, which its pointer refers to, and `other`, a later one or a substitute for a
 * lost one.
 */
async function findArchives(partitionArchive: PartitionArchive, pointer: ArchivePointer): Promise<FoundArchives> {
  const { location, context } = partitionArchive;
  const { bucket } = context.metadata.image();
  const committed = await Archive.salvage(location, pointer.manifest);
  const own = committed && { manifest: committed.manifest, era: pointer.era };
  const isOwnLost = own === undefined && pointer.manifest !== '';
  const isLater = ({ era, version }: PartitionObject): boolean =>
    era > pointer.era || (era === pointer.era && version > pointer.version);
  const objects: PartitionObject[] = [];
  for await (const key of location.bucket.keys(`${location.folder}manifests/`)) {
    const object = parsePartitionKey(key);
    // Those of the new era are from earlier attempts at this choice. Those from before a restore may have records after its point.
    if (object === undefined || object.era >= bucket.era || object.era < (bucket.restored?.era ?? 0)) continue;
    if (isOwnLost || isLater(object)) objects.unshift(object);
  }
  let hasBranches = new Set(objects.filter(isLater).map(({ era }) => era)).size > 1;
  let givenUpEra: number | undefined;
  for (const { name, era } of objects) {
    const manifest = era === givenUpEra ? undefined : (await Archive.salvage(location, name))?.manifest;
    if (manifest === undefined) continue;
    if (!isGivenUpArchive(manifest, era, bucket.restored))
      return { own, other: { manifest, era }, hasBranches, pages: new Map() };
    // The old cluster has run again, so it may have records that the restore has not counted.
    hasBranches ||= manifest.isTiered;
    givenUpEra = era;
  }
  const needsArchive = isOwnLost && partitionArchive.isTiered;
  const other = needsArchive ? await unlessLost(archiveAtRestore(partitionArchive)) : undefined;
  if (needsArchive && other === undefined)
    for await (const key of location.bucket.keys(`${location.folder}segments/`))
      throw new Error(
        `no manifest that lists objects such as ${key} can be read; put ${location.folder}manifests/${pointer.manifest} back, or switch tiering off to delete them`,
      );
  return { own, other, hasBranches, pages: new Map() };
}

/** The partition as it was in the point from which the cluster was restored, while that point is kept. */
async function archiveAtRestore({ location, partition, context }: PartitionArchive): Promise<Candidate | undefined> {
  const { restored, points } = context.metadata.image().bucket;
  const point = points.find(({ id }) => id === restored?.pointId);
  if (restored === undefined || point === undefined) return undefined;
  const { partitions } = await readPointContent(location.bucket, point.snapshot);
  const part = partitions.find((one) => one.topicId === partition.topicId && one.partition === partition.index);
  if (part === undefined) return undefined;
  const archive = await (await Archive.salvage(location, part.manifest))?.upTo(part.endOffset);
  if (archive === undefined || archive.isEmpty) return undefined;
  return { manifest: { ...archive.manifest, isTiered: true, startOffset: part.startOffset }, era: restored.era };
}
