/** Access to the pages of a file that the operating system has in memory, and ranges of files that connections send. */
import type { FileHandle } from './file-system.ts';

/** The cached pages of an open file. All calls are synchronous, and none waits for the disk. None throws. */
export interface FilePages {
  /** Undefined if the file is closed, or if the system does not answer. */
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

/**
 * Bytes of an open file that a connection sends, if possible without copying them into the process. The file must stay
 * open until the connection has taken them. The operating system may use its pages until the peer has read them, so these
 * bytes of the file must never be overwritten or truncated.
 */
export interface FileRange {
  readonly file: FileHandle;
  readonly position: number;
  readonly byteLength: number;
  /** Asked before each part is sent. False: the file has other bytes by now, so the connection is dropped. */
  isIntact(): boolean;
  /** Reports that the file could not be read, so the connection is dropped. */
  failed(): void;
  /** Reports bytes of the range that went from the file to the socket without a copy. */
  sentDirectly(bytes: number): void;
}

/** What a connection can send. */
export type Sendable = Uint8Array | FileRange;

/** Tells the two apart, also if the array is from another realm. */
export function isFileRange(part: Sendable): part is FileRange {
  return !ArrayBuffer.isView(part);
}

/** The most memory that a connection uses for ranges, in bytes. It copies a range in such pieces if it cannot send it directly. */
export const rangePieceBytes: number = 256 * 1024;
