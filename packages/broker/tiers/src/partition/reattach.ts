/**
 * After a take-over, the metadata may be older than the bucket, or another cluster may have written there. The leader then chooses the
 * archive with which the partition continues. A wrong choice deletes nothing: if tiered records are left out, a mark in the bucket keeps all
 * objects of the earlier eras.
 */
import type { LeaderEpoch } from '@ottla/base';
import { Archive } from '../archive/archive.ts';
import { keptMarkKey, type PartitionObject, parsePartitionKey } from '../bucket/layout.ts';
import { epochBefore } from '../rules.ts';
import type { PartitionArchive } from './partition-archive.ts';

interface Candidate {
  readonly archive: Archive;
  /** The records below it can be used. */
  readonly usableEnd: number;
  /** Whether it was written in the era of the committed pointer, and so by this cluster. */
  readonly isOwnEra: boolean;
}

interface Found {
  /** The committed archive. */
  readonly own: Candidate | undefined;
  /** The newest one after it. If `own` is lost, the newest one at all. */
  readonly other: Candidate | undefined;
  /** Whether archives of a further era lie between them. */
  readonly hasBranches: boolean;
}

/** Commits the archive of which more can be used. A leader that lacks records of it then fetches them. */
export async function reattach(of: PartitionArchive): Promise<void> {
  const { log, partition, place, context, wantsTiers } = of;
  const change = of.beginChange();
  const { before } = change;
  const found = await findArchives(of);
  const chosen = better(found);
  const { isTiered = before.isTiered, startOffset = 0, endOffset = 0 } = chosen?.archive.manifest ?? {};
  const hasMore = startOffset < log.startOffset || endOffset > log.endOffset;
  if (isTiered && hasMore && !wantsTiers && !before.isTiered)
    throw new Error(
      `only the bucket has some of the offsets from ${startOffset} to ${endOffset}; set remote.storage.enable=true on the topic again`,
    );
  const staysTiered = isTiered && wantsTiers;
  const isWhole = staysTiered && chosen !== undefined && isUsedWhole(chosen);
  const archive = isWhole ? chosen.archive : await partBeforeLog(of, chosen);
  const fields = { topic: partition.topicName, partition: partition.index, endOffset: archive.manifest.endOffset };
  // Whoever switches tiering off has agreed to the deletion.
  const isMarked = wantsTiers && leavesOutRecords(of, found, archive);
  const mark = keptMarkKey(place.folder, context.metadata.image().bucket.era);
  if (isMarked) await place.bucket.put(mark, [place.bucket.encode(fields)]);
  const start = isWhole ? startOffset : of.startOffset;
  await change.commit(archive, { isTiered: staysTiered, startOffset: start, uploadedAtMs: 0 });
  const hint = `the bucket has further records, which stay until you delete ${place.bucket.url}/${mark}`;
  if (isMarked) context.logger.warn('remote.archive.truncated', { ...fields, hint });
  else if (chosen !== undefined) context.logger.info('remote.archive.found', fields);
}

async function findArchives(of: PartitionArchive): Promise<Found> {
  const { place, pointer, isTiered, context } = of;
  const committed = await Archive.salvage(place, pointer.manifest);
  const own = committed && candidate(of, committed, pointer.era, true);
  const isOwnLost = own === undefined && pointer.manifest !== '';
  const isLater = ({ era, version }: PartitionObject): boolean =>
    era > pointer.era || (era === pointer.era && version > pointer.version);
  const objects: PartitionObject[] = [];
  for await (const key of place.bucket.keys(`${place.folder}manifests/`)) {
    const object = parsePartitionKey(key);
    // Those of the new era are from earlier attempts at this choice.
    if (object === undefined || object.era >= context.metadata.image().bucket.era) continue;
    if (isOwnLost || isLater(object)) objects.unshift(object);
  }
  const hasBranches = new Set(objects.filter(isLater).map(({ era }) => era)).size > 1;
  for (const { name, era } of objects) {
    const archive = await Archive.salvage(place, name);
    if (archive !== undefined) return { own, other: candidate(of, archive, era, own !== undefined), hasBranches };
  }
  if (isOwnLost && isTiered)
    for await (const key of place.bucket.keys(`${place.folder}segments/`))
      throw new Error(
        `no manifest that lists objects such as ${key} can be read; put ${place.folder}manifests/${pointer.manifest} back, or switch tiering off to delete them`,
      );
  return { own, other: undefined, hasBranches };
}

/** A log that has other records keeps them, so the archive ends where they differ. The exceptions are for tiered archives. */
function candidate(of: PartitionArchive, archive: Archive, era: number, hasOwn: boolean): Candidate {
  const { log, partition, wantsTiers, pointer } = of;
  const { isTiered, firstOffset, endOffset, epochs } = archive.manifest;
  const [agreed, isOwnEra] = [agreedEnd(of, archive), era === pointer.era];
  // A later leader of this cluster has replaced the end of the log, which was never committed.
  const isSuperseded = isOwnEra && (epochs.at(-1)?.[0] ?? -1) > epochBefore(log, log.endOffset);
  // Retention has removed the committed archive, and all that the log could be compared with.
  const isFarAhead = !hasOwn && log.endOffset <= firstOffset;
  const followsLog = isTiered && wantsTiers && (agreed === log.endOffset || isSuperseded || isFarAhead);
  return { archive, usableEnd: followsLog || !partition.isLeader ? endOffset : agreed, isOwnEra };
}

/** An archive that has only served the backup lacks the older records. Of two equal ones, this cluster's newer one has the right start. */
function better({ own, other }: Found): Candidate | undefined {
  if (own === undefined || other === undefined) return own ?? other;
  if (own.archive.manifest.isTiered && !other.archive.manifest.isTiered) return own;
  return other.usableEnd > own.usableEnd || (other.usableEnd === own.usableEnd && other.isOwnEra) ? other : own;
}

function isUsedWhole({ archive, usableEnd }: Candidate): boolean {
  return usableEnd === archive.manifest.endOffset;
}

/** The usable part, unless it lacks the first records of the log. The log is then uploaded again from its start. */
async function partBeforeLog(of: PartitionArchive, chosen: Candidate | undefined): Promise<Archive> {
  const { log, place, startOffset } = of;
  const part = await chosen?.archive.upTo(chosen.usableEnd);
  const { firstOffset = 0, endOffset = 0, completeOffset = 0, isTiered = false } = part?.manifest ?? {};
  const isUsable = firstOffset <= log.startOffset && (isTiered || completeOffset <= endOffset);
  return part?.isEmpty === false && isUsable ? part : Archive.empty(place, Math.max(log.startOffset, startOffset));
}

/** False only where it is plain that the result has all tiered records that were not deleted. */
function leavesOutRecords({ pointer, partition }: PartitionArchive, found: Found, result: Archive): boolean {
  const { own, other, hasBranches } = found;
  if (hasBranches || (pointer.isTiered && pointer.manifest !== '' && result.manifest.endOffset < pointer.endOffset))
    return true;
  const isIncluded = (one: Candidate | undefined): boolean => {
    if (one?.archive.manifest.isTiered !== true || one.archive === result) return true;
    if (one === own) return other?.archive === result && other.isOwnEra;
    const isCompared = partition.isLeader && isUsedWhole(one);
    return isCompared && own?.archive === result && one.usableEnd <= result.manifest.endOffset;
  };
  return !isIncluded(own) || !isIncluded(other);
}

/** Two logs with the same epoch at an offset are equal up to there. Records before the epochs that the log knows count as equal. */
function agreedEnd({ log }: PartitionArchive, { manifest: { epochs, endOffset } }: Archive): number {
  const remoteEnd = Math.min(log.startOffset, endOffset);
  let agreed = epochBefore(log, remoteEnd) < 0 ? remoteEnd : 0;
  for (const [index, [epoch = -1]] of epochs.entries()) {
    const own = log.endOffsetForEpoch(epoch as LeaderEpoch);
    if (own.leaderEpoch === epoch)
      agreed = Math.max(agreed, Math.min(own.endOffset, epochs[index + 1]?.[1] ?? endOffset));
  }
  return agreed;
}
