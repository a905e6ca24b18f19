/**
 * The space of a volume. Linux counts its blocks in units of `frsize`, which Node 26.0 does not report. `bsize` is usually
 * the same, but the mounts of Docker Desktop have 1 MiB there, and blocks of 4 KiB.
 */
import fsPromises from 'node:fs/promises';
import { promisify } from 'node:util';
import { plausibleBlockBytesMax } from '../limits.ts';

export interface VolumeSpace {
  readonly freeBytes: number;
  readonly volumeBytes: number;
  readonly occupiedBytes: number;
}

/** The block sizes that the `stat` program has reported, by device. */
const units = new Map<number, Promise<number>>();

export async function volumeSpace(path: string): Promise<VolumeSpace> {
  const volume = await fsPromises.statfs(path);
  const unit = await blockBytesOf(path, volume);
  return {
    freeBytes: volume.bavail * unit,
    volumeBytes: volume.blocks * unit,
    occupiedBytes: (volume.blocks - volume.bfree) * unit,
  };
}

export async function blockBytesOf(
  path: string,
  { bsize, frsize = 0 }: { readonly bsize: number; readonly frsize?: number },
): Promise<number> {
  if (process.platform !== 'linux') return bsize;
  if (frsize > 0) return frsize;
  if (bsize <= plausibleBlockBytesMax) return bsize;
  const { dev } = await fsPromises.stat(path);
  // Without the program, `bsize` is the only number. It is right for ZFS, which has large blocks.
  const unit = units.get(dev) ?? askForUnit(path).catch(() => 0);
  units.set(dev, unit);
  return (await unit) || bsize;
}

/** Runs the `stat` program to get `frsize`. Both GNU's and BusyBox's know these flags. */
async function askForUnit(path: string): Promise<number> {
  const { execFile } = await import('node:child_process');
  return Number((await promisify(execFile)('stat', ['-f', '-c', '%S', '--', path])).stdout);
}
