/** Models the disk volume of each host for the balancer, from the reports of the brokers that run on it. */
import type { BrokerId } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import { isActive } from '../state/broker.ts';
import { hostOf } from '../state/broker-hosts.ts';
import type { KnownDisk } from './observations.ts';

/** The brokers of a host share one such object. Its usage starts with the files that are not logs, and `Layout` adds the replicas. */
export interface Volume {
  /** In bytes of logs, so it is larger than the volume if that compresses them. Infinite if it is unknown. */
  readonly capacityBytes: number;
  /** The free space below which clients cannot write, summed over its brokers. */
  readonly reserveBytes: number;
  /** The usage after the planned moves, and after the removal of deleted segments. */
  usedBytes: number;
  /** The usage if all new replicas arrive before any old replica or deleted segment is removed. */
  peakBytes: number;
}

export function unknownVolume(): Volume {
  return { capacityBytes: Number.POSITIVE_INFINITY, reserveBytes: 0, usedBytes: 0, peakBytes: 0 };
}

/** The volume of each active broker that has measured it. Logs of the host's remaining brokers count as other files. */
export function measuredVolumes(
  image: MetadataImage,
  disks: ReadonlyMap<BrokerId, KnownDisk>,
): ReadonlyMap<BrokerId, Volume> {
  const byHost = new Map<BrokerId, KnownDisk[]>();
  for (const [id, disk] of disks) {
    const host = hostOf(image, id);
    if (disk.freeBytes >= 0 && isActive(image.brokers.get(id))) byHost.getOrInsert(host, []).push(disk);
  }
  const volumes = new Map<BrokerId, Volume>();
  for (const reports of byHost.values()) {
    const volume = volumeOf(reports);
    for (const { brokerId } of reports) volumes.set(brokerId, volume);
  }
  return volumes;
}

function volumeOf(reports: readonly KnownDisk[]): Volume {
  const { usedBytes, freeBytes } = reports.reduce((newest, one) => (one.receivedMs > newest.receivedMs ? one : newest));
  const logBytes = reports.reduce((sum, report) => sum + report.logBytes, 0);
  const deletedBytes = reports.reduce((sum, { deletedFileBytes = 0 }) => sum + deletedFileBytes, 0);
  const otherBytes = Math.max(0, usedBytes - logBytes);
  // An older report may list a log that is deleted by now. Against the newest use, that would resemble compression.
  const mostUsedBytes = Math.max(...reports.map((report) => report.usedBytes));
  const compression = logBytes > mostUsedBytes ? logBytes / mostUsedBytes : 1;
  return {
    capacityBytes: Math.max(1, usedBytes + freeBytes) * compression,
    reserveBytes: reports.reduce((sum, report) => sum + report.reserveBytes, 0),
    // Compaction replaces the segments of a new replica. If the old files counted, the replica would move away again (FAULT-917).
    usedBytes: Math.max(0, otherBytes - deletedBytes),
    peakBytes: otherBytes,
  };
}
