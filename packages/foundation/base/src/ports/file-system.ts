/**
 * Files and directories, as far as the log needs them. Everything that `sync` or `syncDirectory` has not confirmed may
 * be missing, torn or reordered after a power loss. The virtual disk simulates exactly that.
 *
 * Every failure is a `FileSystemError` (see errors/file-system-error.ts). Paths are absolute; file-paths.ts takes them apart.
 * On Windows, a handle fails with `closed` once its file is removed or replaced, or its directory is renamed.
 */
export interface FileSystem {
  /** The maximum number of open files and connections of the process; undefined if it is unknown. */
  readonly handlesMax?: number;
  /** The files exist only in memory, so a sync costs nothing. */
  readonly isVolatile?: boolean;
  /** Why the `pages` of files in this directory must not be used; undefined if they can. Without this function, files have none. */
  whyNoPages?(directory: string): Promise<string | undefined>;
  /**
   * Opens a file. `read`: it must exist. `write`: for reading and writing; it is created if it is missing. `create`:
   * for reading and writing; it must not exist. `synced`: like `write`, for a caller that only writes, and syncs after each
   * write; both may then be one call to the system. A new name is durable only after `syncDirectory` of its directory.
   */
  open(path: string, mode: FileMode): Promise<FileHandle>;
  /** The whole content of a file. */
  readFile(path: string): Promise<Uint8Array>;
  /** The entries of a directory, sorted by name. Throws `notFound` if the directory is missing. */
  list(path: string): Promise<readonly DirectoryEntry[]>;
  /** The properties of a file or directory; undefined if it is missing. */
  stat(path: string): Promise<FileStat | undefined>;
  /** Creates a directory and its missing parents. No error if it exists. */
  makeDirectory(path: string): Promise<void>;
  /** Removes a file. Throws `notFound` if it is missing. */
  remove(path: string): Promise<void>;
  /** Removes a directory with its content. No error if it is missing. */
  removeDirectory(path: string): Promise<void>;
  /** Renames a file or directory atomically, and replaces an existing file with the new name. */
  rename(from: string, to: string): Promise<void>;
  /** Makes the names in a directory durable: files that were created, renamed or removed there. */
  syncDirectory(path: string): Promise<void>;
  /** Free bytes on the volume of `path`. */
  freeBytes(path: string): Promise<number>;
  /** The size of the volume of `path` in bytes. */
  volumeBytes(path: string): Promise<number>;
  /** The used bytes of that volume, without blocks that are only reserved. Without this function, all that is not free is used. */
  occupiedBytes?(path: string): Promise<number>;
  /**
   * Locks the directory for this process until `release` or the end of the process, for whatever reason it ends. Throws
   * `locked`; the error's `holder` names the process with the lock, if it is known.
   */
  lock(path: string): Promise<DirectoryLock>;
}

export type FileMode = 'read' | 'write' | 'create' | 'synced';

export interface DirectoryEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory';
}

export interface FileStat {
  readonly kind: 'file' | 'directory';
  /** Size in bytes; 0 for a directory. */
  readonly size: number;
  /**
   * Identifies a file and its last change. While the value stays the same, the file was neither changed nor replaced.
   * It survives a restart. Two changes within one tick of the file system's clock (milliseconds) may have the same
   * value, and a file system may change it without a reason. Empty for a directory.
   */
  readonly identity: string;
  /** Equal for all directories on one volume. Missing for a file, and if there are no volumes. */
  readonly device?: string;
  /** Whether every local user may enter the directory. Missing for a file, and if there are no other users. */
  readonly isPublic?: boolean;
}

export interface DirectoryLock {
  /** Whether the directory was deleted, replaced or taken by another process. Never rejects. Without this function, that cannot happen. */
  isLost?(): Promise<boolean>;
  /** Tells other processes that the lock will be released soon, through `isHolderStopping` of their error. Never throws. */
  markStopping?(): void;
  release(): Promise<void>;
}

/** An open file. The caller must order overlapping operations on the same bytes. */
export interface FileHandle {
  readonly path: string;
  /** Undefined if the system offers no access to its page cache. */
  readonly pages?: FilePages | undefined;
  /** Reads at `position` until `target` is full or the file ends. Returns the number of bytes. */
  read(target: Uint8Array, position: number): Promise<number>;
  /**
   * Writes all chunks one after another at `position`, and continues after short writes. After a failure, any prefix
   * may be in the file. The chunks must not be changed until the promise settles.
   */
  write(chunks: readonly Uint8Array[], position: number): Promise<void>;
  /**
   * Resolves when all written bytes and the file size are on stable storage. After a failure the file must not be used
   * any more.
   */
  sync(): Promise<void>;
  /** Shortens the file, or extends it with zeros. */
  truncate(size: number): Promise<void>;
  size(): Promise<number>;
  close(): Promise<void>;
}

/** The cached pages of an open file. All calls are synchronous, and none waits for the disk. None throws. */
export interface FilePages {
  /** Undefined if the file is closed, or if the system does not respond. */
  version(): FileVersion | undefined;
  /** How many bytes from `position` on can be read now without a wait; at most `length`, and possibly fewer than there are. */
  cachedBytes(position: number, length: number): number;
  /** Reads bytes that `cachedBytes` has reported in this turn. Returns their number, which is lower after an error. */
  read(target: Uint8Array, position: number): number;
}

/**
 * The numbers can only be compared with those of another version. Two changes within one tick of the file system's
 * clock may give the same numbers.
 */
export interface FileVersion {
  /** Differs between the files of a volume. */
  readonly file: number;
  /** Differs after each write and truncation, unless the writer has set the time of the file back. */
  readonly written: number;
  /** Differs after every change, also after one of the name, the links, the rights or the times. */
  readonly changed: number;
  readonly size: number;
}
