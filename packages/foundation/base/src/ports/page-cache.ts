/** Ranges of files that connections send from the page cache of the operating system. */
import type { FileHandle } from './file-system.ts';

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
