/** The space of a volume. */
import fsPromises from 'node:fs/promises';

export interface VolumeSpace {
  readonly freeBytes: number;
  readonly volumeBytes: number;
  readonly occupiedBytes: number;
}

export async function volumeSpace(path: string): Promise<VolumeSpace> {
  const volume = await fsPromises.statfs(path);
  // The blocks are counted in `frsize`: the mounts of Docker Desktop have 4 KiB there, and 1 MiB in `bsize`. Node 26.0 has only `bsize`.
  const unit = volume.frsize || volume.bsize;
  return {
    freeBytes: volume.bavail * unit,
    volumeBytes: volume.blocks * unit,
    occupiedBytes: (volume.blocks - volume.bfree) * unit,
  };
}
