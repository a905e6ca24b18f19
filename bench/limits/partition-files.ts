/**
 * The least work that stores batches in a file for each partition. It has no indexes, producer states, readers or recovery. A
 * batch is copied once, into one of two arenas.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { forEachParallel } from '@ottla/base';

interface PartitionFile {
  readonly descriptor: number;
  /** Views of an arena that the file does not have yet. */
  readonly chunks: Uint8Array[];
}

const write = promisify(fs.write);
const writev = promisify(fs.writev);
const fdatasync = promisify(fs.fdatasync);
const mebibyte = 1024 * 1024;
const heldBytes = 8 * mebibyte;
/** With room for all requests that the writers have in flight. */
const arenaBytes = heldBytes + 16 * mebibyte;
/** The size of a file of the real journal. With less, the floor would sync its partitions more often than a node does. */
const halfBytesMin = 32 * mebibyte;
/** A half of the journal ends with a whole arena. */
const halfBytes = halfBytesMin + arenaBytes;
const blockBytes = 4096;
const lanes = 2;

export class PartitionFiles {
  readonly #folder: string;
  readonly #files: PartitionFile[] = [];
  /** Undefined if nothing is synced. */
  readonly #journal: number | undefined;
  #arena = Buffer.alloc(arenaBytes);
  #otherArena = Buffer.alloc(arenaBytes);
  #filled = 0;
  #journaled = 0;
  #journalPosition = 0;
  #halfStart = 0;
  #writing: Promise<unknown> = Promise.resolve();
  #syncing: Promise<unknown> = Promise.resolve();

  constructor(folder: string, isSynced: boolean) {
    this.#folder = folder;
    if (!isSynced) return;
    const { O_CREAT, O_DSYNC, O_RDWR } = fs.constants;
    this.#journal = fs.openSync(join(folder, 'journal'), O_CREAT | O_DSYNC | O_RDWR);
    for (let at = 0; at < 2 * halfBytes; at += mebibyte) fs.writeSync(this.#journal, this.#arena, 0, mebibyte, at);
  }

  add(partition: number, batch: Uint8Array): void {
    this.#files[partition] ??= { descriptor: fs.openSync(join(this.#folder, `${partition}.log`), 'a'), chunks: [] };
    this.#arena.set(batch, this.#filled);
    this.#files[partition].chunks.push(this.#arena.subarray(this.#filled, this.#filled + batch.length));
    this.#filled += batch.length;
  }

  /** Resolves when `commit` may be called: the other arena, and the other half of the journal, are free if they are needed. */
  async room(): Promise<void> {
    if (this.#filled < heldBytes) return;
    await this.#writing;
    if (this.#isHalfFull()) await this.#syncing;
  }

  /** Resolves when the added batches may be acknowledged. */
  commit(): Promise<unknown> {
    if (this.#journal === undefined)
      return Promise.all(this.#switchArenas().map(({ descriptor, chunks }) => writev(descriptor, chunks)));
    const bytes = this.#nextRecordBytes();
    const stored = write(this.#journal, this.#arena, this.#journaled, bytes, this.#journalPosition);
    const isFull = this.#filled >= heldBytes;
    this.#journalPosition += bytes;
    this.#journaled += bytes;
    this.#filled = this.#journaled;
    if (isFull) this.#emptyArena();
    return stored;
  }

  #nextRecordBytes(): number {
    return Math.ceil((this.#filled - this.#journaled) / blockBytes) * blockBytes;
  }

  #isHalfFull(): boolean {
    return this.#journalPosition + this.#nextRecordBytes() >= this.#halfStart + halfBytesMin;
  }

  #emptyArena(): void {
    this.#writing = forEachParallel(this.#switchArenas(), lanes, async ({ descriptor, chunks }) => {
      await writev(descriptor, chunks);
    });
    if (!this.#isHalfFull()) return;
    this.#halfStart = halfBytes - this.#halfStart;
    this.#journalPosition = this.#halfStart;
    this.#syncing = this.#writing.then(() =>
      forEachParallel(Object.values(this.#files), lanes, ({ descriptor }) => fdatasync(descriptor)),
    );
  }

  /** Returns the writes that empty the present arena. */
  #switchArenas(): PartitionFile[] {
    [this.#arena, this.#otherArena] = [this.#otherArena, this.#arena];
    this.#filled = 0;
    this.#journaled = 0;
    return this.#files
      .filter(({ chunks }) => chunks.length > 0)
      .map(({ descriptor, chunks }) => ({ descriptor, chunks: chunks.splice(0) }));
  }
}
