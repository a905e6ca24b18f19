/** After a take-over, the metadata may be older than the bucket. The leader then continues with the newest manifest that it finds there. */
import type { LeaderEpoch } from '@ottla/base';
import { Archive } from '../archive/archive.ts';
import { parsePartitionKey } from '../bucket/layout.ts';
import type { PartitionArchive } from './partition-archive.ts';

/** A log that leads keeps its records, so the archive ends where they differ. One that does not lead yet will copy the whole end. */
export async function reattach(of: PartitionArchive): Promise<void> {
  const { log, partition, place, context } = of;
  const change = of.beginChange();
  let manifest = '';
  for await (const key of place.bucket.keys(`${place.folder}manifests/`))
    manifest = parsePartitionKey(key)?.name ?? manifest;
  const found = await Archive.open(place, { manifest, endOffset: log.startOffset });
  const { isTiered, startOffset, endOffset, completeOffset } = found.manifest;
  if (isTiered && !of.wantsTiers && startOffset < log.startOffset)
    throw new Error(
      `only the bucket has the offsets from ${startOffset} to ${log.startOffset}; set remote.storage.enable=true on the topic again`,
    );
  const commonEnd = partition.isLeader ? agreedEnd(of, found) : endOffset;
  if (isTiered && of.wantsTiers && commonEnd <= found.manifest.firstOffset)
    throw new Error(
      `the bucket has offsets up to ${endOffset}, and the log shares none of them; get them with "ottla restore", or switch tiering off to delete them`,
    );
  const isUsable = isTiered || completeOffset <= commonEnd;
  const archive = isUsable ? await found.upTo(commonEnd) : Archive.empty(place, log.startOffset);
  const start = partition.isLeader ? Math.min(startOffset, log.highWatermark) : startOffset;
  await change.commit(archive, { isTiered: isTiered && of.wantsTiers, startOffset: start, uploadedAtMs: 0 });
  if (manifest === '') return;
  const fields = { topic: partition.topicName, partition: partition.index, endOffset: archive.manifest.endOffset };
  if (commonEnd < endOffset) context.logger.warn('remote.archive.truncated', { ...fields, foundEndOffset: endOffset });
  else context.logger.info('remote.archive.found', fields);
}

/** Two logs with the same epoch at an offset are equal up to there. */
function agreedEnd({ log }: PartitionArchive, { manifest: { epochs, endOffset } }: Archive): number {
  let agreed = Math.min(log.startOffset, endOffset);
  for (const [index, [epoch = -1]] of epochs.entries()) {
    const own = log.endOffsetForEpoch(epoch as LeaderEpoch);
    if (own.leaderEpoch === epoch)
      agreed = Math.max(agreed, Math.min(own.endOffset, epochs[index + 1]?.[1] ?? endOffset));
  }
  return agreed;
}
