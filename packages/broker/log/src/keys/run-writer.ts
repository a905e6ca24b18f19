/** Writes the content of a run: from a table, or by merging two runs. The work between two waits for the disk is bounded. */
import { type BackgroundPorts, backgroundStep, type Crc32c, type FileHandle } from '@ottla/base';
import { indexRowBytes, type KeyHash } from '@ottla/record-batch';
import { KEY_BLOCKS_PER_STEP, KEY_FILTER_BLOCKS_PER_STEP, KEY_ROWS_PER_STEP } from '../limits.ts';
import type { RowTable } from './row-table.ts';
import { copyRow, hashAt, keyAt, offsetAt, viewOf } from './rows.ts';
import {
  blockBytes,
  headerBlock,
  type Run,
  type RunFile,
  type RunHeader,
  readBlocks,
  rowsPerBlock,
  sealBlocks,
} from './run.ts';
import { addToFilter, filterBlockOf, filterBlocksFor } from './run-filter.ts';
import type { KeyIndexShared } from './shared.ts';

interface RunTarget {
  readonly file: RunFile;
  readonly handle: FileHandle;
  readonly ports: BackgroundPorts & { readonly crc32c: Crc32c };
  readonly rowsMax: number;
  /** Throws if the run is no longer needed. */
  readonly ensureCurrent: () => void;
}

export class RunWriter {
  readonly #target: RunTarget;
  readonly #buffer: DataView;
  /** The first row of each block of the current level. */
  readonly #firstRows: DataView;
  readonly #filter: FilterWriter | undefined;
  #position = 0;
  #levelRows = 0;
  #nextBlock: number;

  constructor(target: RunTarget) {
    const leaves = Math.ceil(target.rowsMax / rowsPerBlock);
    this.#target = target;
    this.#buffer = viewOf(new Uint8Array(Math.min(leaves, KEY_BLOCKS_PER_STEP) * blockBytes));
    this.#firstRows = viewOf(new Uint8Array(leaves * indexRowBytes));
    this.#filter =
      leaves > 1 ? new FilterWriter(target.rowsMax, (bytes, first) => this.#write(bytes, 1 + first)) : undefined;
    this.#nextBlock = 1 + (this.#filter?.blocks ?? 0);
  }

  /** Adds the next row. Returns true if `flush` must follow. */
  add(rows: DataView, row: number): boolean {
    const isFilterDue = this.#filter?.add(keyAt(rows, row)) === true;
    return this.#addToLevel(rows, row) || isFilterDue || this.#levelRows % KEY_ROWS_PER_STEP === 0;
  }

  async flush(): Promise<void> {
    await this.#filter?.flush();
    if (this.#position === this.#buffer.byteLength) await this.#flushLevel();
    await backgroundStep(this.#target.ports);
  }

  #addToLevel(rows: DataView, row: number): boolean {
    copyRow(rows, row, this.#buffer, this.#position);
    if (this.#position % blockBytes === 0)
      copyRow(rows, row, this.#firstRows, (this.#levelRows / rowsPerBlock) * indexRowBytes);
    this.#levelRows += 1;
    // The checksum replaces a block's last row.
    this.#position += this.#levelRows % rowsPerBlock === 0 ? 2 * indexRowBytes : indexRowBytes;
    return this.#position === this.#buffer.byteLength;
  }

  async #flushLevel(): Promise<void> {
    const blocks = Math.ceil(this.#position / blockBytes);
    if (blocks === 0) return;
    await this.#write(
      new Uint8Array(this.#buffer.buffer, 0, blocks * blockBytes).fill(0, this.#position),
      this.#nextBlock,
    );
    this.#nextBlock += blocks;
    this.#position = 0;
  }

  /** Writes the upper levels and the header, and syncs the file. */
  async finish(range: Omit<RunHeader, 'rowCount' | 'filterBlocks'>): Promise<RunHeader> {
    const header = { ...range, rowCount: this.#levelRows, filterBlocks: this.#filter?.blocks ?? 0 };
    await this.#filter?.finish();
    await this.#flushLevel();
    while (this.#levelRows > rowsPerBlock) {
      const count = Math.ceil(this.#levelRows / rowsPerBlock);
      this.#levelRows = 0;
      // The first rows of this level overwrite only rows that were already added.
      for (let row = 0; row < count; row += 1) if (this.#addToLevel(this.#firstRows, row)) await this.#flushLevel();
      await this.#flushLevel();
    }
    await this.#write(headerBlock(header), 0);
    await this.#target.handle.sync();
    return header;
  }

  #write(bytes: Uint8Array, firstBlock: number): Promise<void> {
    const { ports, file, handle, ensureCurrent } = this.#target;
    ensureCurrent();
    sealBlocks(ports.crc32c, bytes, file, firstBlock);
    return handle.write([bytes], firstBlock * blockBytes);
  }
}

/** Keys come in the order of their hashes, so only a window of the filter is in memory. */
class FilterWriter {
  readonly blocks: number;
  readonly #window: Uint8Array;
  readonly #write: (bytes: Uint8Array, firstBlock: number) => Promise<void>;
  /** The first block of the window. Those before it are written. */
  #firstBlock = 0;
  /** A key whose block lies beyond the window. */
  #waiting: KeyHash | undefined;

  constructor(rowsMax: number, write: (bytes: Uint8Array, firstBlock: number) => Promise<void>) {
    this.blocks = filterBlocksFor(rowsMax);
    this.#window = new Uint8Array(KEY_FILTER_BLOCKS_PER_STEP * blockBytes);
    this.#write = write;
  }

  /** Returns true if `flush` must follow. */
  add(key: KeyHash): boolean {
    const position = (filterBlockOf(key.hash, this.blocks) - this.#firstBlock) * blockBytes;
    const fits = position < this.#window.length;
    if (fits) addToFilter(this.#window, position, key);
    this.#waiting = fits ? undefined : key;
    return !fits;
  }

  async flush(): Promise<void> {
    while (this.#waiting !== undefined && this.add(this.#waiting)) await this.#moveWindow();
  }

  async finish(): Promise<void> {
    while (this.#firstBlock < this.blocks) await this.#moveWindow();
  }

  async #moveWindow(): Promise<void> {
    await this.#write(this.#window.subarray(0, (this.blocks - this.#firstBlock) * blockBytes), this.#firstBlock);
    this.#window.fill(0);
    this.#firstBlock += KEY_FILTER_BLOCKS_PER_STEP;
  }
}

export async function writeTable(writer: RunWriter, table: RowTable): Promise<void> {
  for (const part of table.sortedParts()) for (const row of part) if (writer.add(table.rows, row)) await writer.flush();
}

/** Leaves out the rows below `startOffset`, and those of the newer run that the older one replaces. */
export async function writeMerged(
  writer: RunWriter,
  shared: KeyIndexShared,
  [olderRun, newerRun]: readonly [Run, Run],
  startOffset: number,
): Promise<void> {
  const older = new LeafCursor(shared, olderRun, startOffset);
  const newer = new LeafCursor(shared, newerRun, olderRun.header.endOffset);
  await older.load();
  await newer.load();
  while (older.hash !== Infinity || newer.hash !== Infinity) {
    const next = older.hash <= newer.hash ? older : newer;
    if (offsetAt(next.rows, next.row) >= next.startOffset && writer.add(next.rows, next.row)) await writer.flush();
    if (!next.advance()) await next.load();
  }
}

/** Visits the rows of a run in order, without the cache. */
class LeafCursor {
  readonly startOffset: number;
  rows = viewOf(new Uint8Array(0));
  row = 0;
  /** The hash of the current row; infinite after the last one. */
  hash = Infinity;
  readonly #shared: KeyIndexShared;
  readonly #run: Run;
  #visited = 0;

  constructor(shared: KeyIndexShared, run: Run, startOffset: number) {
    this.#shared = shared;
    this.#run = run;
    this.startOffset = startOffset;
  }

  /** Returns false if `load` must follow. */
  advance(): boolean {
    this.#visited += 1;
    this.row += this.#visited % rowsPerBlock === 0 ? 2 : 1;
    if (this.#visited === this.#run.header.rowCount || this.row * indexRowBytes === this.rows.byteLength) return false;
    this.hash = hashAt(this.rows, this.row);
    return true;
  }

  async load(): Promise<void> {
    const { file, header, firstLeaf } = this.#run;
    const blocks = Math.min(KEY_BLOCKS_PER_STEP, Math.ceil((header.rowCount - this.#visited) / rowsPerBlock));
    this.hash = Infinity;
    if (blocks === 0) return;
    this.rows = viewOf(await readBlocks(this.#shared, file, firstLeaf + this.#visited / rowsPerBlock, blocks));
    this.row = 0;
    this.hash = hashAt(this.rows, 0);
  }
}
