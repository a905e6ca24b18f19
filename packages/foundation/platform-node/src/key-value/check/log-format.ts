/**
 * Reads a file in LevelDB's log format, which its write-ahead logs and manifests use. After an unreadable record,
 * LevelDB skips the rest of the block. This code decides whether the first unreadable record is damage or an
 * interrupted write.
 *
 *     block   := record* trailer?                 32 KiB; fewer than 7 remaining bytes are the trailer
 *     record  := checksum(4) length(2) type(1) payload    little-endian; masked CRC-32C over type and payload
 *     type    := full(1) | first(2) | middle(3) | last(4)
 *
 * A write that a crash interrupted is a normal end of the file: the file ends inside the record, or parts of it were
 * never written and contain zeros. Only the last record can be interrupted, because each write is synced before the
 * next one begins. Everything else is damage: a later record after the unreadable one, or a complete record with a
 * wrong checksum.
 */
import { nodeCrc32c } from '../../checksum/node-crc32c.ts';

const blockBytes = 32 * 1024;
const headerBytes = 7;
/** The smallest unit that a disk writes or loses. */
const sectorBytes = 512;
/** The number of zeros at the end of a file from which they count as a part that was never written. */
const lostTailBytes = 16;
const type = { full: 1, first: 2, middle: 3, last: 4 } as const;

export interface LogRecord {
  /** The position in the file. */
  readonly at: number;
  readonly bytes: Uint8Array;
}

/** `damage`: the position and kind of the damage, if there is any. */
export interface LogContent {
  readonly records: readonly LogRecord[];
  readonly damage: { readonly at: number; readonly what: string } | undefined;
}

/**
 * Whether `bytes`, the beginning of a record after a damaged range, was written after `last`. Reused disk blocks may
 * contain older records.
 */
export type IsLater = (bytes: Uint8Array, last: Uint8Array | undefined) => boolean;

interface Fragment {
  readonly type: number;
  readonly bytes: Uint8Array;
  readonly next: number;
}

/** Joins the fragments into records, up to the first unreadable one. That is damage, unless it is an interrupted last write. */
export function readLogFormat(file: Uint8Array, isLater: IsLater): LogContent {
  const records: LogRecord[] = [];
  let parts: Uint8Array[] = [];
  let begin = 0;
  let at = 0;
  const damaged = (what: string): LogContent => ({ records, damage: { at, what } });
  for (;;) {
    at = behindTrailer(at);
    if (at + headerBytes > file.byteLength) return { records, damage: undefined };
    const fragment = readFragment(file, at);
    if (fragment === undefined) {
      const later = laterRecord(file, at + 1, (bytes) => isLater(bytes, records.at(-1)?.bytes));
      if (later !== undefined) return damaged(`a record cannot be read, and later records follow at byte ${later}`);
      return isTorn(file, at) ? { records, damage: undefined } : damaged('the last record fails its checksum');
    }
    const begins = fragment.type === type.full || fragment.type === type.first;
    // An empty first part at the end of a block may be followed by the complete record; early versions of LevelDB wrote
    // that.
    if (begins ? parts.some((part) => part.byteLength > 0) : parts.length === 0)
      return damaged('a part of a record is missing');
    if (begins) {
      parts = [];
      begin = at;
    }
    parts.push(fragment.bytes);
    if (fragment.type === type.full || fragment.type === type.last) {
      records.push({ at: begin, bytes: parts.length === 1 ? fragment.bytes : Buffer.concat(parts) });
      parts = [];
    }
    at = fragment.next;
  }
}

/** LevelDB stores checksums rotated, and with a constant added. */
export function isChecksum(stored: number, bytes: Uint8Array): boolean {
  const checksum = nodeCrc32c(bytes);
  return (((checksum >>> 15) | (checksum << 17)) + 0xa282ead8) >>> 0 === stored;
}

function behindTrailer(at: number): number {
  const left = blockBytes - (at % blockBytes);
  return left < headerBytes ? at + left : at;
}

/** Undefined if there is no readable record. */
function readFragment(file: Uint8Array, at: number, length = lengthAt(file, at)): Fragment | undefined {
  const next = at + headerBytes + length;
  const kind = file[at + 6] ?? 0;
  if (kind < type.full || kind > type.last || next > Math.min(blockEnd(at), file.byteLength)) return undefined;
  if (!isChecksum(viewOf(file).getUint32(at, true), file.subarray(at + 6, next))) return undefined;
  return { type: kind, bytes: file.subarray(at + headerBytes, next), next };
}

function lengthAt(file: Uint8Array, at: number): number {
  return (file[at + 4] ?? 0) + (file[at + 5] ?? 0) * 256;
}

function blockEnd(at: number): number {
  return at - (at % blockBytes) + blockBytes;
}

function viewOf(file: Uint8Array): DataView {
  return new DataView(file.buffer, file.byteOffset, file.byteLength);
}

/** Checks every position, because the length of the damaged record may be wrong. */
function laterRecord(file: Uint8Array, from: number, isLater: (bytes: Uint8Array) => boolean): number | undefined {
  for (let at = from; at + headerBytes <= file.byteLength; at += 1) {
    const kind = file[at + 6];
    if (kind !== type.full && kind !== type.first) continue;
    const next = at + headerBytes + lengthAt(file, at);
    if (next > Math.min(blockEnd(at), file.byteLength)) continue;
    if (isLater(file.subarray(at + headerBytes, next)) && readFragment(file, at) !== undefined) return at;
  }
  return undefined;
}

/** Whether the damaged record at `at`, which no later record follows, is a write that a crash interrupted. */
function isTorn(file: Uint8Array, at: number): boolean {
  const end = Math.min(blockEnd(at), file.byteLength, at + headerBytes + lengthAt(file, at));
  if (hasLostPart(file, at, end)) return true;
  if (at + headerBytes + lengthAt(file, at) <= file.byteLength) return false;
  // The record is longer than the rest of the file, unless a flipped bit made its length too large.
  for (let bit = 1; bit < 65_536; bit *= 2)
    if (readFragment(file, at, lengthAt(file, at) ^ bit) !== undefined) return false;
  return true;
}

/**
 * Whether a part was never written: zeros from the beginning of the record to the end of its sector, in a whole sector,
 * or up to the end of the file.
 */
function hasLostPart(file: Uint8Array, at: number, end: number): boolean {
  for (let from = at; from < end;) {
    const sectorEnd = from - (from % sectorBytes) + sectorBytes;
    const isWhole = from === at || sectorEnd - from === sectorBytes;
    if (isWhole && sectorEnd <= file.byteLength && isZero(file, from, sectorEnd)) return true;
    from = sectorEnd;
  }
  const tail = file.byteLength - lostTailBytes;
  return end === file.byteLength && tail >= at && isZero(file, tail, file.byteLength);
}

function isZero(file: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) if (file[at] !== 0) return false;
  return true;
}
