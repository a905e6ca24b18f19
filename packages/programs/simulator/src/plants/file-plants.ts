/** *Plants* in the file system: deliberate bugs that the checks must find. `swarm` overrides the drawn configuration to expose one. */
import { changedFiles, changedHandle, type FileHandle, type FileSystem } from '@ottla/base';
import type { SeededRandomness } from '@ottla/testing';
import { groupId } from '../workload/group-calls.ts';
import type { Plant } from '../world/plant.ts';

const isLog = (path: string): boolean => path.endsWith('.log');

/** A file is reported as synced before it is. */
export const skipFileSync: Plant = {
  name: 'skip-file-sync',
  mistake: 'appends are acknowledged before their bytes are synced',
  files: withHandles(({ path }) => (isLog(path) ? { sync: async () => undefined } : {})),
};

/** Only the journal is not synced. */
export const skipJournalSync: Plant = {
  name: 'skip-journal-sync',
  mistake: 'small appends are acknowledged before the journal is synced',
  swarm: { journalBytes: 65_536 },
  files: withHandles(({ path }) => (/\/journal-\d$/.test(path) ? { sync: async () => undefined } : {})),
};

/** Only the records of consumer groups are not synced. */
export const unsyncedOffsets: Plant = {
  name: 'unsynced-offsets',
  mistake: 'offset commits are acknowledged before their records are synced',
  swarm: { journalBytes: 0 },
  files: withHandles((handle) => {
    let isOfGroups = false;
    return {
      write: async (chunks, position) => {
        isOfGroups ||= chunks.some((chunk) => Buffer.from(chunk).includes(groupId));
        await handle.write(chunks, position);
      },
      sync: async () => {
        if (!isOfGroups) await handle.sync();
      },
    };
  }),
};

/** New directory entries are not durable. */
export const skipDirectorySync: Plant = {
  name: 'skip-directory-sync',
  mistake: 'files and directories are created and renamed without a sync of their directory',
  files: (files) => changedFiles(files, { syncDirectory: async () => undefined }),
};

/** The end of a large write is missing, and the number of written bytes is not checked. */
export const shortWrite: Plant = {
  name: 'short-write',
  mistake: 'the result of a short write is ignored',
  files: withHandles((handle, randomness) => ({
    write: async (chunks, position) => {
      const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
      const isShort = isLog(handle.path) && randomness.chance(0.02);
      await handle.write(isShort ? firstBytes(chunks, randomness.below(bytes)) : chunks, position);
    },
  })),
};

/** The incomplete end of a log after a crash is not truncated. */
export const skipTruncate: Plant = {
  name: 'skip-truncate',
  mistake: 'the torn end of a segment is not truncated',
  swarm: { journalBytes: 0 },
  files: withHandles(({ path }) => (isLog(path) ? { truncate: async () => undefined } : {})),
};

/** Recovery deletes the last bytes of a segment. */
export const cutTail: Plant = {
  name: 'cut-tail',
  mistake: 'recovery truncates a complete batch at the end of the log',
  files: (files, randomness) => {
    const seen = new Set<string>();
    const open: FileSystem['open'] = async (path, mode) => {
      const handle = await files.open(path, mode);
      if (!isLog(path) || mode !== 'write' || seen.has(path)) return handle;
      seen.add(path);
      const size = await handle.size();
      if (size > 0 && randomness.chance(0.5)) await handle.truncate(Math.max(0, size - 64));
      return handle;
    };
    return changedFiles(files, { open });
  },
};

/** Writes overwrite earlier ones. */
export const misplacedWrite: Plant = {
  name: 'misplaced-write',
  mistake: 'a group of appends is sometimes written over the previous one',
  files: withHandles((handle, randomness) => {
    let before = 0;
    return {
      write: async (chunks, position) => {
        const isWrong = isLog(handle.path) && position > before && randomness.chance(0.01);
        await handle.write(chunks, isWrong ? before : position);
        before = position;
      },
    };
  }),
};

/** Replaces functions of each file that the node opens. */
function withHandles(
  change: (handle: FileHandle, randomness: SeededRandomness) => Partial<FileHandle>,
): NonNullable<Plant['files']> {
  return (files, randomness) =>
    changedFiles(files, {
      open: async (path, mode) => {
        const handle = await files.open(path, mode);
        return changedHandle(handle, change(handle, randomness));
      },
    });
}

function firstBytes(chunks: readonly Uint8Array[], bytes: number): Uint8Array[] {
  const taken: Uint8Array[] = [];
  let left = bytes;
  for (const chunk of chunks) {
    if (left <= 0) break;
    taken.push(chunk.subarray(0, left));
    left -= chunk.length;
  }
  return taken;
}
