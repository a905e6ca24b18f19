/** `retention.ms` and `retention.bytes` of a tiered partition. They count committed segments, and the log above them. */
import { type Archive, ageOf } from '../archive/archive.ts';
import type { PartitionArchive } from './partition-archive.ts';

/** Whether the oldest segment may have expired. It needs no download. */
export function mayHaveExpired({ log, pointer, context }: PartitionArchive): boolean {
  const { retentionMs, retentionBytes } = log.settings;
  if (pointer.manifest === '') return false;
  if (retentionMs >= 0 && context.clock.wallMs() - pointer.oldestMs > retentionMs) return true;
  return retentionBytes >= 0 && pointer.bytes + log.sizeFrom(pointer.endOffset) > retentionBytes;
}

/** The end of the expired segments; 0 if there are none. As in a log, records that arrive with old timestamps stay for a while. */
export async function expiredEnd({ log, context }: PartitionArchive, archive: Archive): Promise<number> {
  const { retentionMs, retentionBytes, retentionCheckIntervalMs, keepsUnfinished } = log.settings;
  const nowMs = context.clock.wallMs();
  const { bytes, endOffset } = archive.manifest;
  let excessBytes = retentionBytes < 0 ? -1 : bytes + log.sizeFrom(endOffset) - retentionBytes;
  let expired = 0;
  for await (const segment of archive.segments(0)) {
    const isOld =
      retentionMs >= 0 &&
      nowMs - ageOf(segment, nowMs) > retentionMs &&
      Math.abs(nowMs - segment.uploadedAtMs) >= Math.min(retentionCheckIntervalMs, retentionMs);
    excessBytes -= segment.batchBytes;
    if ((!isOld && excessBytes < 0) || (keepsUnfinished === true && segment.endOffset > log.finishedEnd)) break;
    expired = segment.endOffset;
  }
  return expired;
}
