/**
 * A file that holds some space of a volume back. A start, a change of the metadata and a deletion all write a little before they can free
 * anything, so without it a volume that another program has filled would stay full.
 */

import { randomBytes } from 'node:crypto';
import { type FileSystem, FileSystemError } from '@ottla/base';
import { dataEntries } from './data-entries.ts';

const chunkBytes = 1024 * 1024;

/** The directories that may each be on a volume of their own, and without which a node cannot start. */
export function essentialDirectories(dataDirectory: string): readonly string[] {
  return [dataDirectory, `${dataDirectory}/logs`, `${dataDirectory}/metadata`];
}

/** Frees reserved space on volumes that are full. Call it before the first write of a start. */
export async function makeRoomForStart(files: FileSystem, dataDirectory: string): Promise<void> {
  for (const directory of essentialDirectories(dataDirectory)) await drawOnReserve(files, directory);
}

/** Frees half of the reserve, unless that much is free already. The other half is for the next attempt, if another program takes it all. */
export async function drawOnReserve(files: FileSystem, directory: string): Promise<void> {
  try {
    const half = Math.floor((await reserveBytesIn(files, directory)) / 2);
    if (half > 0 && (await files.freeBytes(directory)) < half) await resizeReserve(files, directory, half);
  } catch (error) {
    // The caller's own write follows, and reports what is wrong with the directory.
    if (!(error instanceof FileSystemError)) throw error;
  }
}

export async function reserveBytesIn(files: FileSystem, directory: string): Promise<number> {
  return (await files.stat(pathIn(directory)))?.size ?? 0;
}

export async function resizeReserve(files: FileSystem, directory: string, bytes: number): Promise<void> {
  const file = await files.open(pathIn(directory), 'write');
  try {
    const size = await file.size();
    if (size > bytes) {
      await file.truncate(bytes);
      // Some file systems reuse the blocks only after that.
      await file.sync();
      return;
    }
    // Zeros would take no space on a file system that compresses.
    const chunk = randomBytes(chunkBytes);
    for (let at = size; at < bytes; at += chunkBytes) await file.write([chunk.subarray(0, bytes - at)], at);
  } finally {
    await file.close();
  }
}

function pathIn(directory: string): string {
  return `${directory}/${dataEntries.reserve}`;
}
