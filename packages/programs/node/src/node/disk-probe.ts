import { resolve } from 'node:path';
import type { Clock, FileSystem, ResolvedSettings } from '@ottla/base';
import { brokerSettings } from '@ottla/broker';
import { dataEntries } from './data-entries.ts';

const probeBytes = 512;

/** The directories of a node that may each be on a volume of their own. */
export function probedDirectories(
  dataDirectory: string,
  resolved: ResolvedSettings,
  hasOwnVolumeForLogs = false,
): readonly string[] {
  const logs = hasOwnVolumeForLogs ? `${dataDirectory}/logs` : undefined;
  return [dataDirectory, `${dataDirectory}/metadata`, logs, ownJournalDirectory(resolved)].filter(
    (one) => one !== undefined,
  );
}

/** Undefined if there is no journal, or if it is in `logs/`. */
export function ownJournalDirectory(resolved: ResolvedSettings): string | undefined {
  const { journalBytes, journalDirectory } = brokerSettings(resolved);
  return journalBytes === 0 || journalDirectory === '' ? undefined : resolve(journalDirectory);
}

/** Overwrites and syncs a small file in each directory. The files stay. Throws only at the end, so that a full volume hides no hung one. */
export async function probeDisk(
  files: FileSystem,
  directories: readonly string[],
  calling: (directory: string) => void,
): Promise<void> {
  const errors: unknown[] = [];
  for (const directory of directories)
    await probeDirectory(files, directory, calling).catch((error: unknown) => void errors.push(error));
  if (errors.length > 0) throw errors[0];
}

async function probeDirectory(
  files: FileSystem,
  directory: string,
  calling: (directory: string) => void,
): Promise<void> {
  calling(directory);
  const file = await files.open(`${directory}/${dataEntries.diskProbe}`, 'write');
  try {
    calling(directory);
    await file.write([new Uint8Array(probeBytes)], 0);
    calling(directory);
    await file.sync();
  } finally {
    calling(directory);
    await file.close();
  }
}

const syncs = 10;
const bytesPerSync = 4096;

/** Writes and syncs a small file some times in a directory. Returns the milliseconds of each sync. */
export async function syncTimes(files: FileSystem, clock: Clock, directory: string): Promise<readonly number[]> {
  const path = `${directory}/${dataEntries.syncTimes}`;
  const file = await files.open(path, 'write');
  const times: number[] = [];
  try {
    for (let index = 0; index < syncs; index += 1) {
      const startMs = clock.monotonicMs();
      await file.write([new Uint8Array(bytesPerSync)], index * bytesPerSync);
      await file.sync();
      times.push(clock.monotonicMs() - startMs);
    }
  } finally {
    await file.close();
    await files.remove(path);
  }
  return times;
}
