/**
 * One of the two files of the journal. It is filled with zeros when it is created, so a record changes neither its size
 * nor its blocks. The file system then has nothing to sync but the record, which takes half as long as after an append.
 */
import type { Crc32c, FileHandle, FileSystem, Randomness } from '@ottla/base';
import { temporarySuffix } from '../files/paths.ts';
import { removeIfPresent } from '../files/side-file.ts';
import { SCAN_CHUNK_BYTES } from '../limits.ts';
import { encodeHeader, headerBytes, markerBytes } from './format.ts';

/** The ports and the directory of a journal. */
export interface JournalPlace {
  readonly files: FileSystem;
  readonly crc32c: Crc32c;
  readonly randomness: Randomness;
  readonly directory: string;
}

/** The paths of both files. */
export function journalPaths(directory: string): readonly [string, string] {
  return [`${directory}/journal-0`, `${directory}/journal-1`];
}

export class JournalFile {
  readonly #place: JournalPlace;
  readonly #path: string;
  readonly #sizeBytes: number;
  #generation: number;
  #file: FileHandle | undefined;
  readonly marker: Uint8Array = new Uint8Array(markerBytes);

  constructor(place: JournalPlace, index: 0 | 1, sizeBytes: number) {
    this.#place = place;
    this.#path = journalPaths(place.directory)[index];
    this.#sizeBytes = sizeBytes;
    this.#generation = index;
  }

  async create(): Promise<void> {
    const { files, directory } = this.#place;
    const zeros = new Uint8Array(Math.min(SCAN_CHUNK_BYTES, this.#sizeBytes));
    const file = await files.open(this.#path + temporarySuffix, 'write');
    try {
      await file.write([this.#newHeader()], 0);
      for (let at = headerBytes; at < this.#sizeBytes; at += zeros.length)
        await file.write([zeros.subarray(0, this.#sizeBytes - at)], at);
      await file.sync();
    } finally {
      await file.close();
    }
    await files.rename(this.#path + temporarySuffix, this.#path);
    await files.syncDirectory(directory);
    this.#file = await files.open(this.#path, 'synced');
  }

  /** Resolves when the chunks are durable. */
  async store(chunks: readonly Uint8Array[], position: number): Promise<void> {
    if (this.#file === undefined) throw new Error(`${this.#path} is not open`);
    await this.#file.write(chunks, position);
    await this.#file.sync();
  }

  /** Makes all records invalid, durably. The file is then the later one of the two. */
  async clear(): Promise<void> {
    this.#generation += 2;
    await this.store([this.#newHeader()], 0);
  }

  /** Removes the file durably, also if it is incomplete or has failed. */
  async remove(): Promise<void> {
    const { files, directory } = this.#place;
    await this.close();
    for (const suffix of ['', temporarySuffix]) await removeIfPresent(files, this.#path + suffix);
    await files.syncDirectory(directory);
  }

  async close(): Promise<void> {
    // Each write was synced, so an error of `close` loses nothing.
    await this.#file?.close().catch(() => undefined);
    this.#file = undefined;
  }

  #newHeader(): Uint8Array {
    this.#place.randomness.fill(this.marker);
    // The search for damage looks for the first byte, and a new file consists of zeros.
    this.marker[0] = (this.marker[0] ?? 0) | 0x80;
    return encodeHeader(
      { generation: this.#generation, sizeBytes: this.#sizeBytes, marker: this.marker },
      this.#place.crc32c,
    );
  }
}
