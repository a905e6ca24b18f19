/**
 * Locks a directory for one process. LevelDB takes a kernel record lock on a file of its database, and this code opens
 * an empty database in `<directory>/lock` for that purpose. The kernel releases the lock when the process ends, for
 * whatever reason. So there are no stale locks, no process ids to compare, and no race about who removes them.
 *
 * Record locks do not separate holders in the same process, and a process loses its lock when it closes any descriptor
 * of the file. So a second holder in the same process is refused here, by the real path, before the file is opened.
 *
 * `<directory>/lock/holder.json` only tells people which process has the lock.
 */
import fs from 'node:fs/promises';
import os from 'node:os';
import {
  type DirectoryLock,
  FileSystemError,
  fileSystemError,
  isError,
  messageOf,
  systemCodeOf,
  weakMapOfAllCopies,
} from '@ottla/base';
import type { Level } from 'level';
import { lockRepairsMax } from '../limits.ts';

type Store = Level;

/** The smallest possible LevelDB store. It stays empty. */
const emptyStore = { cacheSize: 0, writeBufferSize: 64 * 1024 };

/** Locks an existing directory. Throws `locked` with the holder, or the error of the disk. */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const place = await makePlace(directory, `${directory}/lock`);
  if (heldHere().has(place)) throw await lockedError(directory, place);
  heldHere().add(place);
  try {
    return await takePlace(directory, place);
  } catch (error) {
    heldHere().delete(place);
    throw error;
  }
}

/** The real paths that this process has locked or is locking. A hot reload loads this module again, and must still find them. */
function heldHere(): Set<string> {
  const sets = weakMapOfAllCopies<object, Set<string>>('lockedDirectories');
  const places = sets.get(globalThis) ?? new Set();
  sets.set(globalThis, places);
  return places;
}

async function takePlace(directory: string, place: string): Promise<DirectoryLock> {
  const store = await openStore(directory, place);
  const holderFile = `${place}/holder.json`;
  const holder = JSON.stringify({ pid: process.pid, host: os.hostname() });
  // The lock works without this file. Only the error message for the next process would be less precise.
  await fs.writeFile(holderFile, holder).catch(() => undefined);
  let released: Promise<void> | undefined;
  return {
    release: () => {
      released ??= fs
        .rm(holderFile, { force: true })
        // A volume that has failed or become read-only keeps the file. The next holder overwrites it.
        .catch(() => undefined)
        .then(() => store.close())
        .then(() => void heldHere().delete(place));
      return released;
    },
  };
}

/** Creates the directory of the lock. Returns its real path. */
async function makePlace(directory: string, place: string): Promise<string> {
  try {
    await fs.mkdir(place, { recursive: true });
    await fs.access(place, fs.constants.W_OK);
    return await fs.realpath(place);
  } catch (thrown) {
    throw fileSystemError('lock', directory, thrown);
  }
}

async function openStore(directory: string, place: string): Promise<Store> {
  const { Level: StoreClass } = await import('level');
  for (let repairs = 0; ; repairs += 1) {
    const store: Store = new StoreClass(place, emptyStore);
    try {
      await store.open();
      return store;
    } catch (thrown) {
      const reason = isError(thrown) ? thrown.cause : undefined;
      if (systemCodeOf(reason) === 'LEVEL_LOCKED') throw await lockedError(directory, place, thrown);
      if (repairs === lockRepairsMax || !(await repaired(StoreClass, place)))
        throw lockFailure(directory, reason ?? thrown);
    }
  }
}

/**
 * A power loss may have damaged the empty store. The repair takes the same kernel lock, so no other process can use the
 * store.
 */
async function repaired(storeClass: typeof Level, place: string): Promise<boolean> {
  if (!canRepair(storeClass)) return false;
  try {
    await storeClass.repair(place);
    return true;
  } catch {
    // The first error is more useful than that of the failed repair, so the caller reports the first one.
    return false;
  }
}

/** The types of `level` also describe browsers, which have no repair. */
function canRepair(storeClass: object): storeClass is { repair(place: string): Promise<void> } {
  return 'repair' in storeClass && typeof storeClass.repair === 'function';
}

async function lockedError(directory: string, place: string, cause?: unknown): Promise<FileSystemError> {
  const holder = await holderOf(`${place}/holder.json`);
  const who = holder ?? 'another process';
  const message = `cannot lock ${directory}: ${who} is using it; stop it or choose another data directory`;
  return new FileSystemError('locked', directory, message, { cause, ...(holder === undefined ? {} : { holder }) });
}

async function holderOf(file: string): Promise<string | undefined> {
  try {
    const found: unknown = JSON.parse(await fs.readFile(file, 'utf8'));
    if (typeof found !== 'object' || found === null || !('pid' in found) || !('host' in found)) return undefined;
    if (found.pid === process.pid && found.host === os.hostname()) return `this process (${process.pid})`;
    return `process ${String(found.pid)} on host ${String(found.host)}`;
  } catch {
    // The file is not written yet or damaged, so the holder is unknown.
    return undefined;
  }
}

/** LevelDB returns the system's error only as text. */
function lockFailure(directory: string, thrown: unknown): FileSystemError {
  const text = messageOf(thrown);
  const known: readonly (readonly [string, string])[] = [
    ['No space left', 'ENOSPC'],
    ['Read-only file system', 'EROFS'],
    ['Permission denied', 'EACCES'],
    ['Too many open files', 'EMFILE'],
  ];
  const code = known.find(([words]) => text.includes(words))?.[1];
  return fileSystemError('lock', directory, Object.assign(new Error(text, { cause: thrown }), { code }));
}
