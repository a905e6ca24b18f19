/** Proves that a backup point can be restored, without a node and without a disk. */
import { type BackupLocation, withBackup } from './backup-location.ts';
import type { RestoredOffsets } from './restore-backup.ts';

export interface VerifyBackupOptions extends BackupLocation {
  /** The id of a point, or the name under which it is kept. Default: the newest. */
  readonly point?: number | string | undefined;
  /** Gets the bytes that were read so far, and an estimate of all. */
  readonly onProgress?: ((bytes: number, allBytes: number) => void) | undefined;
}

/** An object that is missing or damaged. */
export interface LostBackupObject {
  readonly key: string;
  readonly reason: string;
  /** The records that depend on it; undefined for the claim, which only a take-over reads. */
  readonly offsets: RestoredOffsets | undefined;
  /** False if the damage is in a part of the object that no restore of this point reads. */
  readonly stopsRestore: boolean;
}

export interface VerifiedBackup {
  readonly id: number;
  readonly takenAtMs: number;
  readonly clusterId: string;
  /** Whether no lost object stops a restore. */
  readonly restorable: boolean;
  readonly partitions: number;
  readonly readBytes: number;
  readonly lost: readonly LostBackupObject[];
}

/** Downloads a whole point, and compares it with its checksums. Throws a `NodeError` if the bucket or the point's metadata cannot be read. */
export function verifyBackup(options: VerifyBackupOptions): Promise<VerifiedBackup> {
  return withBackup(options, 'the point is not verified', async (backup) => {
    const open = await backup.open(options.point);
    const { id, takenAtMs, clusterId } = open.point;
    const { bytes, lost } = await backup.verify(open, options.onProgress);
    const restorable = !lost.some(({ stopsRestore }) => stopsRestore);
    return { id, takenAtMs, clusterId, restorable, partitions: open.partitions.length, readBytes: bytes, lost };
  });
}
