/**
 * The format of a file of the journal, the write-ahead log that all partitions share. All numbers have 32 bits and are big-endian.
 *
 *   header   "ottla-journal 1\n", generation, size of the file, marker (8 bytes), CRC-32C; zeros up to 512 bytes
 *   record   marker, CRC-32C of the rest, bytes of the table, bytes of the data, table, data
 *   entry    of the table: position in the segment, bytes, length of the name (1 byte), name of the segment
 *
 * A file is used again without being erased. Each use has a new random marker, so neither an old record nor a client's
 * data is taken for a record.
 */
import type { Crc32c } from '@ottla/base';
import { crcOfBatches } from './record-crc.ts';

/** One sector, so that a crash leaves the old header or the new one. */
export const headerBytes = 512;
export const markerBytes = 8;
export const recordHeadBytes = 20;
/** The size of an entry without its name. */
export const entryHeadBytes = 9;

const magic = new TextEncoder().encode('ottla-journal 1\n');
const markerAt = magic.length + 8;
const headerCrcAt = markerAt + markerBytes;

export interface JournalHeader {
  /** Orders the two files: the one with the higher generation has the later records. It is stored modulo 2^32. */
  readonly generation: number;
  readonly sizeBytes: number;
  readonly marker: Uint8Array;
}

/** Bytes for a segment file. */
export interface JournalEntry {
  /** The path below the directory of the logs, in ASCII. */
  readonly name: Uint8Array;
  readonly position: number;
  readonly chunks: readonly Uint8Array[];
  readonly bytes: number;
}

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

export function encodeHeader({ generation, sizeBytes, marker }: JournalHeader, crc32c: Crc32c): Uint8Array {
  const bytes = new Uint8Array(headerBytes);
  bytes.set(magic);
  viewOf(bytes).setUint32(magic.length, generation);
  viewOf(bytes).setUint32(magic.length + 4, sizeBytes);
  bytes.set(marker, markerAt);
  viewOf(bytes).setUint32(headerCrcAt, crc32c(bytes.subarray(0, headerCrcAt)));
  return bytes;
}

/** Undefined if the header is damaged, or has another version. */
export function decodeHeader(bytes: Uint8Array, crc32c: Crc32c): JournalHeader | undefined {
  if (bytes.length < headerBytes || !hasAt(bytes, 0, magic)) return undefined;
  if (viewOf(bytes).getUint32(headerCrcAt) !== crc32c(bytes.subarray(0, headerCrcAt))) return undefined;
  const [generation, sizeBytes] = [viewOf(bytes).getUint32(magic.length), viewOf(bytes).getUint32(magic.length + 4)];
  return { generation, sizeBytes, marker: bytes.slice(markerAt, headerCrcAt) };
}

/** Encodes one record at a time, always into the same memory. */
export class RecordEncoder {
  readonly #crc32c: Crc32c;
  #head = new Uint8Array(0);
  #view = viewOf(this.#head);

  constructor(crc32c: Crc32c) {
    this.#crc32c = crc32c;
  }

  /** The chunks of the record. They are valid until the next call. The entries consist of verified batches. */
  encode(marker: Uint8Array, entries: readonly JournalEntry[]): Uint8Array[] {
    let at = recordHeadBytes;
    let dataBytes = 0;
    for (const { name, position, bytes } of entries) {
      this.#makeRoom(at + entryHeadBytes + name.length);
      this.#view.setUint32(at, position);
      this.#view.setUint32(at + 4, bytes);
      this.#view.setUint8(at + 8, name.length);
      this.#head.set(name, at + entryHeadBytes);
      at += entryHeadBytes + name.length;
      dataBytes += bytes;
    }
    this.#head.set(marker);
    this.#view.setUint32(12, at - recordHeadBytes);
    this.#view.setUint32(16, dataBytes);
    const record: Uint8Array[] = [this.#head.subarray(0, at)];
    let crc = this.#crc32c(this.#head.subarray(12, at));
    for (const { chunks } of entries)
      for (const chunk of chunks) {
        crc = crcOfBatches(chunk, crc);
        record.push(chunk);
      }
    this.#view.setUint32(markerBytes, crc);
    return record;
  }

  #makeRoom(bytes: number): void {
    if (bytes <= this.#head.length) return;
    const grown = new Uint8Array(2 * bytes);
    grown.set(this.#head);
    this.#head = grown;
    this.#view = viewOf(grown);
  }
}

/**
 * The entries of a whole file in their order, up to the first invalid record. Only the last record can be torn, because
 * the next one is written after its sync. So if a valid one follows, the file is damaged, and the result is undefined.
 * The same holds for a file that was shortened.
 */
export function decodeRecords(
  file: Uint8Array,
  { marker, sizeBytes }: JournalHeader,
  crc32c: Crc32c,
): JournalEntry[] | undefined {
  if (file.length < sizeBytes) return undefined;
  const endOf = (at: number): number | undefined => recordEnd(file, at, marker, crc32c);
  const entries: JournalEntry[] = [];
  let at = headerBytes;
  for (let end = endOf(at); end !== undefined; at = end, end = endOf(at)) readEntries(file.subarray(at, end), entries);
  const [first = 0] = marker;
  for (at = file.indexOf(first, at + 1); at >= 0; at = file.indexOf(first, at + 1))
    if (endOf(at) !== undefined) return undefined;
  return entries;
}

/** The end of the record at a position; undefined if there is no valid one. */
function recordEnd(file: Uint8Array, at: number, marker: Uint8Array, crc32c: Crc32c): number | undefined {
  if (at + recordHeadBytes > file.length || !hasAt(file, at, marker)) return undefined;
  const head = viewOf(file.subarray(at));
  const end = at + recordHeadBytes + head.getUint32(12) + head.getUint32(16);
  return end <= file.length && crc32c(file.subarray(at + 12, end)) === head.getUint32(markerBytes) ? end : undefined;
}

function readEntries(record: Uint8Array, entries: JournalEntry[]): void {
  const view = viewOf(record);
  const tableEnd = recordHeadBytes + view.getUint32(12);
  for (let at = recordHeadBytes, dataAt = tableEnd; at < tableEnd;) {
    const bytes = view.getUint32(at + 4);
    const name = record.subarray(at + entryHeadBytes, at + entryHeadBytes + view.getUint8(at + 8));
    entries.push({ name, position: view.getUint32(at), bytes, chunks: [record.subarray(dataAt, dataAt + bytes)] });
    at += entryHeadBytes + name.length;
    dataAt += bytes;
  }
}

function hasAt(bytes: Uint8Array, at: number, wanted: Uint8Array): boolean {
  for (let index = 0; index < wanted.length; index += 1) if (bytes[at + index] !== wanted[index]) return false;
  return true;
}
