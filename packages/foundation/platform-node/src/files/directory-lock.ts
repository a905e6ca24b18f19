/**
 * Locks a directory for one process, with the kernel's lock on `<directory>/lock/LOCK`. The kernel releases it when the process ends, for
 * whatever reason. So there are no stale locks, and no race about who removes them.
 *
 * A record lock (see kernel-lock.ts) is weaker, so two checks come before the file is opened:
 *
 * - It does not separate holders in the same process. A second one is refused by the real path.
 * - Its holder may have lost it by reading the file. `lock/holder.json` names that process, and Linux tells whether it still has this file
 *   open for writing. The process id alone proves nothing: a restarted container has the same one, and so has a copy of the directory.
 */
import { type BigIntStats, statSync, writeFileSync } from 'node:fs';
import fs from 'node:fs/promises';
import os from 'node:os';
import {
  type DirectoryLock,
  explainFileError,
  FileSystemError,
  fileSystemError,
  systemCodeOf,
  weakMapOfAllCopies,
} from '@ottla/base';
import { type KernelLock, lockFileIn, takeKernelLock } from './kernel-lock.ts';

interface Holder {
  readonly pid: number;
  readonly host: string;
}

/** Locks an existing directory. Throws `locked` with the holder, or the error of the disk. */
export async function lockDirectory(directory: string, allowsNativeCalls: boolean): Promise<DirectoryLock> {
  const lockPath = await makeLockDirectory(directory, `${directory}/lock`);
  if (heldHere().has(lockPath)) throw await lockedError(directory, lockPath);
  heldHere().add(lockPath);
  try {
    if (await isOpenInHolder(lockPath)) throw await lockedError(directory, lockPath);
    const lock = await takeKernelLock(lockPath, allowsNativeCalls).catch(explainFileError('lock', directory));
    if (lock === 'busy') throw await lockedError(directory, lockPath);
    return await hold(lock, directory, lockPath);
  } catch (error) {
    heldHere().delete(lockPath);
    throw error;
  }
}

/** The real paths that this process has locked or is locking. A hot reload loads this module again, and must still find them. */
function heldHere(): Set<string> {
  const sets = weakMapOfAllCopies<object, Set<string>>('lockedDirectories');
  return sets.getOrInsertComputed(globalThis, () => new Set());
}

async function hold(lock: KernelLock, directory: string, lockPath: string): Promise<DirectoryLock> {
  const holder: Holder = { pid: process.pid, host: os.hostname() };
  await fs.rm(stoppingFileIn(lockPath), { force: true }).catch(() => undefined);
  // The kernel's lock works without this file, so a full volume does not prevent a start.
  await fs.writeFile(holderFileIn(lockPath), JSON.stringify(holder)).catch(() => undefined);
  // Not by the real path: if a link is changed, the holder's own paths lead elsewhere too.
  const isLost = await createLossCheck(`${directory}/lock`);
  const release = async (): Promise<void> => {
    // A volume that has failed or become read-only keeps the file. The next holder overwrites it.
    if (!(await isLost())) await fs.rm(holderFileIn(lockPath), { force: true }).catch(() => undefined);
    await lock.close();
    heldHere().delete(lockPath);
  };
  let released: Promise<void> | undefined;
  const inode = await inodeOf(lockFileIn(lockPath)).catch(() => undefined);
  // The file stays after the release, so a process that was refused just before it still learns that it may try again.
  const markStopping = (): void => {
    try {
      // Synchronous, so that a start right after the call of `stop` finds it. A copy that has replaced the directory is not ours.
      if (released === undefined && inodeText(statSync(lockFileIn(lockPath), { bigint: true })) === inode)
        writeFileSync(stoppingFileIn(lockPath), JSON.stringify(holder));
    } catch {
      // On a full or lost volume, a successor is refused instead of waiting.
    }
  };
  return { isLost, markStopping, release: () => (released ??= release()) };
}

async function createLossCheck(lockPath: string): Promise<() => Promise<boolean>> {
  const original = await fingerprintOf(lockPath);
  let confirmedVersion: string | undefined;
  return async () => {
    // One call to the system is enough while the holder's file is untouched. A `chown` changes its version too, so that alone is no loss.
    const version = await fs.stat(holderFileIn(lockPath)).then(
      ({ ino, ctimeMs }) => `${ino}.${ctimeMs}`,
      () => undefined,
    );
    if (version !== undefined && version === confirmedVersion) return false;
    const current = await fingerprintOf(lockPath);
    if (current === original) confirmedVersion = version;
    return original !== undefined && current !== undefined && current !== original;
  };
}

/**
 * Changes if the locked file is deleted or replaced, or if another process names itself as the holder. Undefined after an error that tells
 * nothing about that, such as too many open files.
 */
async function fingerprintOf(lockPath: string): Promise<string | undefined> {
  const readings = [inodeOf(lockFileIn(lockPath)), fs.readFile(holderFileIn(lockPath), 'utf8')];
  const ifMissing = (thrown: unknown): string | undefined =>
    systemCodeOf(thrown) === 'ENOENT' ? 'missing' : undefined;
  const parts = await Promise.all(readings.map((reading) => reading.catch(ifMissing)));
  return parts.includes(undefined) ? undefined : parts.join();
}

/** Identifies a file by its device and inode. No other file gets the same result while this one is open. */
async function inodeOf(path: string): Promise<string> {
  return inodeText(await fs.stat(path, { bigint: true }));
}

function inodeText({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}

/** Whether the named holder has the lock file open for writing. Also false if it is hidden: another container or user, or no /proc. */
async function isOpenInHolder(lockPath: string): Promise<boolean> {
  const holder = await holderOf(lockPath);
  if (holder === undefined) return false;
  const descriptors = `/proc/${holder.pid}/fd`;
  for (const name of await fs.readdir(descriptors).catch(() => []))
    if (await writesLockFile(`${descriptors}/${name}`, lockPath)) return true;
  return false;
}

async function writesLockFile(descriptor: string, lockPath: string): Promise<boolean> {
  try {
    // The name comes first, because the status of another file may wait for a hung volume.
    if (!(await fs.readlink(descriptor)).endsWith('/LOCK')) return false;
    const isForWriting = ((await fs.lstat(descriptor)).mode & fs.constants.S_IWUSR) !== 0;
    return isForWriting && (await inodeOf(descriptor)) === (await inodeOf(lockFileIn(lockPath)));
  } catch {
    // The descriptor was closed meanwhile, or the directory has no lock file.
    return false;
  }
}

/** Creates the directory of the lock. Returns its real path. */
async function makeLockDirectory(directory: string, lockPath: string): Promise<string> {
  try {
    await fs.mkdir(lockPath, { recursive: true });
    await fs.access(lockPath, fs.constants.W_OK);
    return await fs.realpath(lockPath);
  } catch (thrown) {
    throw fileSystemError('lock', directory, thrown);
  }
}

async function lockedError(directory: string, lockPath: string): Promise<FileSystemError> {
  const found = await holderOf(lockPath);
  const holder = found && nameOf(found);
  const who = holder ?? 'another process';
  const message = `cannot lock ${directory}: ${who} is using it; stop it or choose another data directory`;
  // Versions up to 0.9.0 leave the file of an earlier holder in place.
  const stopping = await readHolder(stoppingFileIn(lockPath));
  const isHolderStopping = stopping !== undefined && (holder === undefined || holder === nameOf(stopping));
  return new FileSystemError('locked', directory, message, {
    ...(holder === undefined ? {} : { holder }),
    isHeldHere: found !== undefined && isThisProcess(found),
    isHolderStopping,
  });
}

function isThisProcess({ pid, host }: Holder): boolean {
  return pid === process.pid && host === os.hostname();
}

function nameOf(holder: Holder): string {
  return isThisProcess(holder) ? `this process (${holder.pid})` : `process ${holder.pid} on host ${holder.host}`;
}

function holderFileIn(lockPath: string): string {
  return `${lockPath}/holder.json`;
}

function stoppingFileIn(lockPath: string): string {
  return `${lockPath}/stopping.json`;
}

function holderOf(lockPath: string): Promise<Holder | undefined> {
  return readHolder(holderFileIn(lockPath));
}

async function readHolder(file: string): Promise<Holder | undefined> {
  try {
    const found: unknown = JSON.parse(await fs.readFile(file, 'utf8'));
    if (typeof found !== 'object' || found === null || !('pid' in found) || !('host' in found)) return undefined;
    return { pid: Number(found.pid), host: String(found.host) };
  } catch {
    // The file is not written yet or damaged, so the holder is unknown.
    return undefined;
  }
}
