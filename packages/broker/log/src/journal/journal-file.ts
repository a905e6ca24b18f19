/**
 * One of the two files of the journal, the write-ahead log that all partitions share. It is filled with zeros when it is created or grows,
 * so a record changes neither its size nor its blocks. A sync then writes only the record, and takes half as long as after an append.
 */
import { directoryOf, type FileHandle, type Randomness } from '@ottla/base';
import { temporarySuffix } from '../files/paths.ts';
import { SCAN_CHUNK_BYTES } from '../limits.ts';
import { encodeHeader, headerBytes, markerBytes } from './format.ts';
import { type LinkPorts, removeJournalFile, writeLink } from './journal-link.ts';
import type { Clearing } from './journal-steps.ts';

/** The ports and the directory of a journal. */
export interface JournalLocation extends LinkPorts {
  readonly randomness: Randomness;
  readonly directory: string;
}

/** The paths of both files. */
export function journalPaths(directory: string): readonly [string, string] {
  return [`${directory}/journal-0`, `${directory}/journal-1`];
}

export class JournalFile {
  readonly #location: JournalLocation;
  readonly #path: string;
  #sizeBytes = 0;
  #isLink = false;
  #file: FileHandle | undefined;
  readonly marker: Uint8Array = new Uint8Array(markerBytes);

  constructor(location: JournalLocation, index: 0 | 1) {
    this.#location = location;
    this.#path = journalPaths(location.directory)[index];
  }

  async create(generation: number, sizeBytes: number, ownDirectory: string | undefined): Promise<void> {
    const { files, directory } = this.#location;
    const temporary = this.#path + temporarySuffix;
    const target = ownDirectory === undefined ? undefined : `${ownDirectory}/journal-${this.#randomName()}`;
    this.#sizeBytes = sizeBytes;
    this.#isLink = target !== undefined;
    if (target !== undefined) await writeLink(this.#location, temporary, target);
    const file = await files.open(target ?? temporary, 'write');
    try {
      await file.write([this.#newHeader(generation)], 0);
      await writeZeros(headerBytes, sizeBytes, (chunks, at) => file.write(chunks, at));
      await file.sync();
    } finally {
      await file.close();
    }
    if (target !== undefined) await files.syncDirectory(directoryOf(target));
    await files.rename(temporary, this.#path);
    await files.syncDirectory(directory);
    this.#file = await files.open(target ?? this.#path, 'synced');
  }

  /** Resolves when the chunks are durable. */
  async store(chunks: readonly Uint8Array[], position: number): Promise<void> {
    if (this.#file === undefined) throw new Error(`${this.#path} is not open`);
    await this.#file.write(chunks, position);
    await this.#file.sync();
  }

  /**
   * Makes all records invalid, durably. The order keeps a crash from being mistaken for damage: the file grows before its header states
   * the new size, and records are erased after the header has made them invalid.
   */
  async clear({ generation, sizeBytes, erasedEnd }: Clearing): Promise<void> {
    await writeZeros(this.#sizeBytes, sizeBytes, (chunks, at) => this.store(chunks, at));
    this.#sizeBytes = sizeBytes;
    await this.store([this.#newHeader(generation)], 0);
    await writeZeros(headerBytes, erasedEnd, (chunks, at) => this.store(chunks, at));
  }

  /** Removes the file durably, also if it is incomplete or has failed. */
  async remove(): Promise<void> {
    await this.close();
    await removeJournalFile(this.#location, this.#path, this.#isLink);
  }

  async close(): Promise<void> {
    // Each write was synced, so an error of `close` loses nothing.
    await this.#file?.close().catch(() => undefined);
    this.#file = undefined;
  }

  #randomName(): string {
    const bytes = new Uint8Array(8);
    this.#location.randomness.fill(bytes);
    return bytes.toHex();
  }

  #newHeader(generation: number): Uint8Array {
    this.#location.randomness.fill(this.marker);
    // The marker's first byte must not be 0: recovery scans for that byte, and a new file consists of zeros.
    this.marker[0] = (this.marker[0] ?? 0) | 0x80;
    return encodeHeader({ generation, sizeBytes: this.#sizeBytes, marker: this.marker }, this.#location.crc32c);
  }
}

async function writeZeros(from: number, to: number, write: FileHandle['write']): Promise<void> {
  if (to <= from) return;
  const zeros = new Uint8Array(Math.min(SCAN_CHUNK_BYTES, to - from));
  for (let at = from; at < to; at += zeros.length) await write([zeros.subarray(0, to - at)], at);
}
