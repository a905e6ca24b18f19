/** The file port, implemented with Node's file system. */
import fs, { constants } from 'node:fs';
import fsPromises from 'node:fs/promises';
import { dirname } from 'node:path';
import {
  type DirectoryEntry,
  type DirectoryLock,
  explainFileError,
  type FileHandle,
  type FileMode,
  type FileStat,
  type FileSystem,
  FileSystemError,
  fileSystemError,
  forEachParallel,
  systemCodeOf,
} from '@ottla/base';
import { removalsAtOnceMax } from '../limits.ts';
import { lockDirectory } from './directory-lock.ts';
import { fileScheduler } from './file-scheduler.ts';
import { GatheredWrites } from './gathered-writes.ts';
import { makeWithParents } from './make-directory.ts';
import { NodeFileHandle } from './node-file-handle.ts';
import { whyNoPages } from './node-file-pages.ts';
import { openFilesLimit } from './open-files-limit.ts';
import { syncPath } from './sync-path.ts';
import { nodeSystemCalls, type SystemCalls } from './system-calls.ts';
import { type VolumeSpace, volumeSpace } from './volume-space.ts';
import { repeatWhileBusy, waitingForBusyFiles } from './windows-calls.ts';
import { adaptedToWindows } from './windows-files.ts';

const flagsOf: Readonly<Record<FileMode, number>> = {
  read: constants.O_RDONLY,
  write: constants.O_RDWR | constants.O_CREAT,
  create: constants.O_RDWR | constants.O_CREAT | constants.O_EXCL,
  synced: constants.O_RDWR | constants.O_CREAT,
};

/** Hands small writes to the thread pool together. All nodes of a process share it, because its buffers last until the process ends. */
const gatheredWrites = new GatheredWrites();

/** Creates the file port. With `calls` and `system`, a test can simulate a failing or another system. */
export function createNodeFileSystem(
  calls: SystemCalls = nodeSystemCalls,
  system: string = process.platform,
  gathered: GatheredWrites | undefined = calls === nodeSystemCalls ? gatheredWrites : undefined,
): FileSystem {
  if (system === 'win32')
    return adaptedToWindows(new NodeFileSystem(waitingForBusyFiles(calls), system, undefined, false));
  return new NodeFileSystem(calls, system, gathered, true);
}

/** A file port that uses only Node's own functions, and never loads `koffi`. */
export function createFileSystemWithoutNativeCalls(): FileSystem {
  if (process.platform === 'win32') return createNodeFileSystem();
  return new NodeFileSystem(nodeSystemCalls, process.platform, undefined, false);
}

class NodeFileSystem implements FileSystem {
  readonly handlesMax?: number;
  private readonly calls: SystemCalls;
  private readonly system: string;
  private readonly gathered: GatheredWrites | undefined;
  private readonly allowsNativeCalls: boolean;
  private readonly spaceReadings = new Map<string, Promise<VolumeSpace>>();

  constructor(calls: SystemCalls, system: string, gathered: GatheredWrites | undefined, allowsNativeCalls: boolean) {
    this.allowsNativeCalls = allowsNativeCalls;
    this.gathered = gathered;
    this.calls = calls;
    this.system = system;
    const handlesMax = openFilesLimit();
    if (handlesMax !== undefined) this.handlesMax = handlesMax;
  }

  whyNoPages(directory: string): Promise<string | undefined> {
    return this.allowsNativeCalls ? whyNoPages(directory) : Promise.resolve('native.calls.enable is false');
  }

  async open(path: string, mode: FileMode): Promise<FileHandle> {
    // Only Linux gets O_DSYNC. On other systems, that flag does not flush the cache of the drive.
    const syncsWrites = mode === 'synced' && this.system === 'linux';
    const flags = flagsOf[mode] | (syncsWrites ? constants.O_DSYNC : 0);
    const descriptor = await fileScheduler
      .run(mode === 'read' ? 'reads' : 'names', () => this.calls.open(path, flags))
      .catch(explainFileError('open', path));
    // Synced writes are not combined with others, which would have to wait for the disk too.
    const gathered = mode === 'synced' ? undefined : this.gathered;
    return new NodeFileHandle(this.calls, path, descriptor, {
      mode,
      syncsWrites,
      gathered,
      allowsNativeCalls: this.allowsNativeCalls,
    });
  }

  async readFile(path: string): Promise<Uint8Array> {
    const file = await this.open(path, 'read');
    try {
      const content = new Uint8Array(await file.size());
      const count = await file.read(content, 0);
      return content.subarray(0, count);
    } finally {
      await file.close();
    }
  }

  async list(path: string): Promise<readonly DirectoryEntry[]> {
    const found = await scheduled(() => fsPromises.readdir(path, { withFileTypes: true })).catch(
      explainFileError('list', path),
    );
    const entries: DirectoryEntry[] = found.map((entry) => ({
      name: entry.name,
      kind: isDirectory(path, entry) ? 'directory' : 'file',
    }));
    return entries.sort((left, right) => (left.name < right.name ? -1 : 1));
  }

  async stat(path: string): Promise<FileStat | undefined> {
    try {
      const found = await scheduled(() => fsPromises.stat(path, { bigint: true }));
      if (found.isDirectory()) {
        // Windows has no such bits, and reports the owner's for everybody.
        const isPublic = process.platform !== 'win32' && (found.mode & BigInt(constants.S_IXOTH)) !== 0n;
        return { kind: 'directory', size: 0, identity: '', device: String(found.dev), isPublic };
      }
      return { kind: 'file', size: Number(found.size), identity: `${found.ino}.${found.ctimeNs}` };
    } catch (thrown) {
      const error = fileSystemError('get the status of', path, thrown);
      if (error.code === 'notFound') return undefined;
      throw error;
    }
  }

  async makeDirectory(path: string): Promise<void> {
    await scheduled(() => makeWithParents(path)).catch(explainFileError('make the directory', path));
  }

  async remove(path: string): Promise<void> {
    await scheduled(() => this.calls.unlink(path)).catch(explainFileError('remove', path));
  }

  async removeDirectory(path: string): Promise<void> {
    const removal = this.system === 'win32' ? repeatWhileBusy(() => removeTree(path)) : removeTree(path);
    await removal.catch(explainFileError('remove the directory', path));
  }

  /** Checks which of the two paths is missing, so that the error message names the right one. */
  async rename(from: string, to: string): Promise<void> {
    try {
      await scheduled(() => this.calls.rename(from, to));
    } catch (thrown) {
      const missing = systemCodeOf(thrown) === 'ENOENT' && fs.existsSync(from) ? dirname(to) : from;
      throw fileSystemError('rename', missing, thrown);
    }
  }

  async syncDirectory(path: string): Promise<void> {
    await scheduled(() => syncPath(path, 'directory', this.calls, this.system)).catch(
      explainFileError('sync the directory', path),
    );
  }

  async freeBytes(path: string): Promise<number> {
    const volume = await this.spaceOf(path).catch(explainFileError('read the free space at', path));
    return volume.freeBytes;
  }

  async volumeBytes(path: string): Promise<number> {
    const volume = await this.spaceOf(path).catch(explainFileError('read the size of the volume at', path));
    return volume.volumeBytes;
  }

  async occupiedBytes(path: string): Promise<number> {
    const volume = await this.spaceOf(path).catch(explainFileError('read the used space at', path));
    return volume.occupiedBytes;
  }

  async lock(path: string): Promise<DirectoryLock> {
    const found = await this.stat(path);
    if (found?.kind !== 'directory') {
      throw new FileSystemError('notFound', path, `cannot lock ${path}: there is no such directory`);
    }
    return lockDirectory(path, this.allowsNativeCalls);
  }

  /** Concurrent queries about one volume share a `statfs` call, because each call wakes two threads and a node makes several per second. */
  private spaceOf(path: string): Promise<VolumeSpace> {
    return this.spaceReadings.getOrInsertComputed(path, () =>
      scheduled(() => volumeSpace(path)).finally(() => this.spaceReadings.delete(path)),
    );
  }
}

function scheduled<Result>(work: () => Promise<Result>): Promise<Result> {
  return fileScheduler.run('names', work);
}

/** A link to a directory counts as a directory, because data directories are often links to another volume. */
function isDirectory(parent: string, entry: fs.Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory();
  return fs.statSync(`${parent}/${entry.name}`, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/**
 * Removes a directory call by call. Node's recursive `rm` puts the calls for all entries into the thread pool at once.
 * Links are removed, and never followed. A missing path is no error.
 */
async function removeTree(path: string): Promise<void> {
  try {
    const found = await fileScheduler.run('names', () => fsPromises.lstat(path));
    if (found.isDirectory()) await removeEntries(path, removalsAtOnceMax);
  } catch {
    // Node's function handles entries that vanish and the read-only files of Windows, and reports every other error.
  }
  await fileScheduler.run('names', () => fsPromises.rm(path, { recursive: true, force: true }));
}

async function removeEntries(directory: string, parallel: number): Promise<void> {
  const entries = await fileScheduler.run('names', () => fsPromises.readdir(directory, { withFileTypes: true }));
  await forEachParallel(entries, parallel, async (entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) await removeEntries(path, 1);
    await fileScheduler.run('names', () => (entry.isDirectory() ? fsPromises.rmdir(path) : fsPromises.unlink(path)));
  });
}
