/**
 * `retention.ms` and `retention.bytes` of a tiered partition. They count committed segments, and the log above them. A new start needs no
 * upload, so retention goes on while uploads fail.
 */
import { type Archive, ageOf } from '../archive/archive.ts';
import type { PartitionArchive } from './partition-archive.ts';

/** The end of the expired records; at most the start if there are none. */
export async function expiredEnd(of: PartitionArchive): Promise<number> {
  const { log, pointer, isTiered, startOffset } = of;
  if (!isTiered || pointer.manifest === '' || startOffset >= pointer.endOffset) return log.expiredEnd();
  if (!mayHaveExpired(of)) return 0;
  const expired = await expiredSegmentsEnd(of, await of.open());
  return expired < pointer.endOffset ? expired : Math.max(expired, await log.expiredEnd());
}

/** Whether the oldest segment may have expired. It needs no download. */
function mayHaveExpired({ log, pointer, context }: PartitionArchive): boolean {
  const { retentionMs, retentionBytes } = log.settings;
  if (retentionMs >= 0 && context.clock.wallMs() - pointer.oldestMs > retentionMs) return true;
  return retentionBytes >= 0 && pointer.bytes + log.leastSizeFrom(pointer.endOffset) > retentionBytes;
}

/** The end of the expired segments; 0 if there are none. As in a log, records that arrive with old timestamps stay for a while. */
async function expiredSegmentsEnd({ log, context, startOffset }: PartitionArchive, archive: Archive): Promise<number> {
  const { retentionMs, retentionBytes, retentionCheckIntervalMs, keepsUnfinished } = log.settings;
  const nowMs = context.clock.wallMs();
  const { bytes, endOffset } = archive.manifest;
  let excessBytes = retentionBytes < 0 ? -1 : bytes + log.leastSizeFrom(endOffset) - retentionBytes;
  let expired = 0;
  for await (const segment of archive.segments(0)) {
    const isOld =
      retentionMs >= 0 &&
      nowMs - ageOf(segment, nowMs) > retentionMs &&
      Math.abs(nowMs - segment.uploadedAtMs) >= Math.min(retentionCheckIntervalMs, retentionMs);
    excessBytes -= segment.batchBytes;
    const isUnfinished = keepsUnfinished === true && segment.endOffset > log.finishedEnd;
    if (segment.endOffset > startOffset && ((!isOld && excessBytes < 0) || isUnfinished)) break;
    expired = segment.endOffset;
  }
  return expired;
}
