/**
 * After a take-over, the metadata may be older than the bucket, or another cluster may have written there. The leader then chooses the
 * archive with which the partition continues. The next sweep deletes all others, so it refuses where it cannot tell.
 */
import type { LeaderEpoch } from '@ottla/base';
import { Archive } from '../archive/archive.ts';
import { type PartitionObject, parsePartitionKey } from '../bucket/layout.ts';
import { epochBefore } from '../rules.ts';
import type { PartitionArchive } from './partition-archive.ts';

interface Candidate {
  readonly archive: Archive;
  /** The records below it can be used. */
  readonly usableEnd: number;
}

/** Commits the newest archive, unless more of the committed one can be used. A leader that lacks records of it then fetches them. */
export async function reattach(of: PartitionArchive): Promise<void> {
  const { log, partition, place, context, wantsTiers } = of;
  const change = of.beginChange();
  const { own, other } = await findArchives(of);
  const [ownCandidate, otherCandidate] = [own, other].map((one) => one && candidate(of, one, own));
  const chosen = (ownCandidate?.usableEnd ?? -1) > (otherCandidate?.usableEnd ?? -1) ? ownCandidate : otherCandidate;
  const emptyEnd = Math.max(log.startOffset, of.isTiered ? change.before.startOffset : 0);
  const found = chosen?.archive ?? Archive.empty(place, emptyEnd);
  const usableEnd = chosen?.usableEnd ?? emptyEnd;
  const { isTiered, startOffset, endOffset, completeOffset } = found.manifest;
  if (
    isTiered &&
    !wantsTiers &&
    !change.before.isTiered &&
    (startOffset < log.startOffset || endOffset > log.endOffset)
  )
    throw new Error(
      `only the bucket has some of the offsets from ${startOffset} to ${endOffset}; set remote.storage.enable=true on the topic again`,
    );
  if (wantsTiers && otherCandidate !== undefined && isUnrelated(otherCandidate, ownCandidate, change.before.endOffset))
    throw new Error(
      `the bucket has offsets up to ${other?.manifest.endOffset}, and the log shares none of them; get them with "ottla restore", or switch tiering off to delete them`,
    );
  const isUsable = isTiered || completeOffset <= usableEnd;
  const archive = isUsable ? await found.upTo(usableEnd) : Archive.empty(place, log.startOffset);
  const start = usableEnd < endOffset ? Math.min(startOffset, log.highWatermark) : startOffset;
  const staysTiered = wantsTiers && (chosen === undefined ? change.before.isTiered : isTiered);
  await change.commit(archive, { isTiered: staysTiered, startOffset: start, uploadedAtMs: 0 });
  if (chosen === undefined) return;
  const fields = { topic: partition.topicName, partition: partition.index, endOffset: archive.manifest.endOffset };
  const foundEndOffset = Math.max(endOffset, other?.manifest.endOffset ?? 0);
  if (usableEnd < foundEndOffset) context.logger.warn('remote.archive.truncated', { ...fields, foundEndOffset });
  else context.logger.info('remote.archive.found', fields);
}

/** `own` is the committed archive. `other` is the newest one after it, or, if `own` is lost, the newest one at all. */
async function findArchives(of: PartitionArchive): Promise<Record<'own' | 'other', Archive | undefined>> {
  const { place, pointer, isTiered } = of;
  const own = await Archive.salvage(place, pointer.manifest);
  const isOwnLost = own === undefined && pointer.manifest !== '';
  const isLater = ({ era, version }: PartitionObject): boolean =>
    era > pointer.era || (era === pointer.era && version > pointer.version);
  const names: string[] = [];
  for await (const key of place.bucket.keys(`${place.folder}manifests/`)) {
    const object = parsePartitionKey(key);
    if (object !== undefined && (isOwnLost || isLater(object))) names.unshift(object.name);
  }
  for (const name of names) {
    const other = await Archive.salvage(place, name);
    if (other === undefined) continue;
    // An archive that has only served the backup lacks the older records.
    return { own, other: isTiered && own !== undefined && !other.manifest.isTiered ? undefined : other };
  }
  if (isOwnLost && isTiered)
    for await (const key of place.bucket.keys(`${place.folder}segments/`))
      throw new Error(
        `no manifest that lists objects such as ${key} can be read; put ${place.folder}manifests/${pointer.manifest} back, or switch tiering off to delete them`,
      );
  return { own, other: undefined };
}

/**
 * A tiered archive is used as a whole if the log is a beginning of it, or does not lead yet. A log that has led with other records keeps
 * them, so the archive ends where they differ.
 */
function candidate(of: PartitionArchive, archive: Archive, own: Archive | undefined): Candidate {
  const { log, partition, wantsTiers, pointer } = of;
  const { isTiered, firstOffset, endOffset } = archive.manifest;
  const agreed = agreedEnd(of, archive);
  // Retention has removed all that the log could be compared with. Another cluster could have written it only in a later era.
  const isFarAhead = log.endOffset <= firstOffset && (own === undefined || eraOf(archive) === pointer.era);
  const isWhole = !partition.isLeader || (isTiered && wantsTiers && (agreed === log.endOffset || isFarAhead));
  return { archive, usableEnd: isWhole ? endOffset : agreed };
}

/** Whether a tiered archive shares no record with the log, and is not plainly an older branch of the committed one. */
function isUnrelated({ archive, usableEnd }: Candidate, own: Candidate | undefined, ownEnd: number): boolean {
  const { isTiered, firstOffset, endOffset } = archive.manifest;
  return isTiered && usableEnd <= firstOffset && (own === undefined || endOffset > ownEnd);
}

function eraOf(archive: Archive): number | undefined {
  const { segments } = archive.manifest;
  return parsePartitionKey(archive.keyOf('segments', segments.at(-1)?.name ?? ''))?.era;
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
