/** Follows a sweep that has missed objects. Each later backup point would refer to them too, unless the archive begins again. */
import { counted, succeeded, type TopicId } from '@ottla/base';
import { type ArchivePointer, archiveOf, noArchive } from '@ottla/metadata-core';
import { Archive, type ArchivePlace } from '../archive/archive.ts';
import { isLost } from '../bucket/bucket.ts';
import type { Damage } from '../bucket/catalog.ts';
import type { StorageContext } from '../context.ts';
import { requestAttemptsMax } from '../limits.ts';

interface Mended {
  readonly damage: Damage | undefined;
  /** Whether an archive has begun again. */
  readonly needsPoint: boolean;
}

/** Empties the incomplete archives of partitions that are not tiered, so that their leaders upload them again. */
export async function mendArchives(context: StorageContext, folders: readonly string[]): Promise<Mended> {
  const { bucket, metadata } = context;
  const [named, lost]: [string[], string[]] = [[], []];
  let needsPoint = false;
  for (const folder of folders) {
    const [, id, index] = folder.split('/');
    const [topicId, partition] = [id as TopicId, Number(index)];
    const name = `partition ${partition} of ${metadata.image().topics.get(topicId)?.name ?? 'a deleted topic'} (${bucket.url}/${folder})`;
    named.push(name);
    if (await isComplete({ bucket, folder }, archiveOf(metadata.image(), topicId, partition))) continue;
    if (await emptyArchive(context, topicId, partition)) needsPoint = true;
    else lost.push(name);
  }
  if (named.length === 0) return { damage: undefined, needsPoint };
  const effect =
    lost.length > 0
      ? 'all backup points lack these records'
      : 'earlier backup points lack these records, and new ones are whole';
  const sentence = `objects of ${counted(named.length, 'partition')} are missing or damaged, such as of ${lost[0] ?? named[0]}; ${effect}; check that no lifecycle rule deletes them`;
  return { damage: { partitions: named.length, sentence, spoilsPoints: lost.length > 0 }, needsPoint };
}

async function isComplete(place: ArchivePlace, pointer: ArchivePointer): Promise<boolean> {
  if (pointer.manifest === '') return true;
  try {
    const archive = await Archive.open(place, pointer);
    const missing = new Set([archive.keyOf('manifests', pointer.manifest)]);
    for (const { name } of archive.manifest.pages) missing.add(archive.keyOf('pages', name));
    for await (const { name } of archive.segments(0)) missing.add(archive.keyOf('segments', name));
    for await (const key of place.bucket.keys(place.folder)) missing.delete(key);
    return missing.size === 0;
  } catch (error) {
    if (!isLost(error)) throw error;
    return false;
  }
}

/** It is committed in the name of the leader, so it refuses or is refused by an upload in flight. */
async function emptyArchive({ metadata }: StorageContext, topicId: TopicId, partition: number): Promise<boolean> {
  for (let attempt = 0; attempt < requestAttemptsMax; attempt += 1) {
    const image = metadata.image();
    const { isTiered, era, version } = archiveOf(image, topicId, partition);
    const state = image.topics.get(topicId)?.partitions[partition];
    if (isTiered || state === undefined) return false;
    const { leader: brokerId, leaderEpoch } = state;
    const pointer = { ...noArchive, era, version: version + 1 };
    const result = await metadata.submit({ kind: 'changeArchive', topicId, partition, brokerId, leaderEpoch, pointer });
    if (result.kind === 'committed' && succeeded(result.reply.outcome)) return true;
  }
  return false;
}
