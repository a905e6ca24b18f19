/**
 * A run is an immutable file of the index by key, like an SSTable. It has a row (key hash and offset) for each record in a range of
 * offsets, sorted by hash and then by offset. It is a B-tree without pointers, so a
 * lookup reads at most five blocks, and nothing of it has to stay in memory.
 *
 *     file   = header filter leaves level* ; each level has the first row of each block of the one before it, and the last one has one block
 *     block  = 255 rows, zeros, crc:uint32 ; 4096 bytes. The CRC-32C begins with the numbers of file and block, so a misplaced block fails
 *     filter = the blocks of `run-filter.ts`, with the same checksums; none if the run has one leaf
 *     header = a block with the format's version and the fields of `RunHeader`, as float64
 */
import { type Crc32c, countWhile } from '@ottla/base';
import type { KeyHash } from '@ottla/record-batch';
import { KEY_RUN_ROWS_MAX } from '../limits.ts';
import { hashAt, type KeyRow, matchAt, offsetAt, type RowQuery, viewOf } from './rows.ts';
import { filterBlockOf, mayBeInFilter } from './run-filter.ts';
import { KeyIndexError, type KeyIndexShared } from './shared.ts';

export const blockBytes = 4096;
export const rowsPerBlock = 255;
const crcAt = blockBytes - 4;
const version = 1;

export interface RunHeader {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The leader epoch of the last offset. A log with the same epoch there has the same records before it (KIP-101). */
  readonly lastEpoch: number;
  /** The log was compacted at least up to here when the rows were read. */
  readonly compactedOffset: number;
  readonly rowCount: number;
  readonly filterBlocks: number;
}

export interface RunFile {
  readonly path: string;
  /** Later files of an index have higher numbers. */
  readonly serial: number;
}

interface Level {
  readonly firstBlock: number;
  readonly rowCount: number;
}

export class Run {
  readonly file: RunFile;
  readonly header: RunHeader;
  readonly firstLeaf: number;
  readonly #shared: KeyIndexShared;
  readonly #id: number;
  /** From the root to the leaves. */
  readonly #levels: Level[] = [];

  constructor(shared: KeyIndexShared, file: RunFile, header: RunHeader) {
    this.#shared = shared;
    this.#id = shared.nextRunId();
    this.file = file;
    this.header = header;
    this.firstLeaf = 1 + header.filterBlocks;
    for (let { rowCount } = header, firstBlock = this.firstLeaf; rowCount > 0;) {
      this.#levels.unshift({ firstBlock, rowCount });
      const blocks = Math.ceil(rowCount / rowsPerBlock);
      firstBlock += blocks;
      rowCount = blocks === 1 ? 0 : blocks;
    }
  }

  /** Throws a `KeyIndexError` if the header is damaged, or is of another version. */
  static async open(shared: KeyIndexShared, file: RunFile): Promise<Run> {
    const block = viewOf(await readBlocks(shared, file, 0, 1));
    const field = (index: number): number => block.getFloat64(8 * index, true);
    if (field(0) !== version) throw new KeyIndexError('damaged', `${file.path} has the unknown version ${field(0)}`);
    return new Run(shared, file, {
      startOffset: field(1),
      endOffset: field(2),
      lastEpoch: field(3),
      compactedOffset: field(4),
      rowCount: field(5),
      filterBlocks: field(6),
    });
  }

  /** True if the cached part of the filter shows that the key has no row. */
  isKnownToLack(key: KeyHash): boolean {
    const filter = this.header.filterBlocks === 0 ? undefined : this.#shared.cached(this.#idOf(this.#filterOf(key)));
    return filter !== undefined && !mayBeInFilter(filter, key);
  }

  /** The rows of a key within the query's offsets: it checks the Bloom filter, descends the B-tree, and then scans the leaves. */
  async find(query: RowQuery): Promise<KeyRow[]> {
    const { key, backwards, startOffset, endOffset, rowsMax } = query;
    if (this.header.filterBlocks > 0 && !mayBeInFilter(await this.#block(this.#filterOf(key)), key)) return [];
    const found: KeyRow[] = [];
    const before = await this.#rowsBefore(key.hash, backwards ? endOffset : startOffset);
    let leaf: { readonly number: number; readonly rows: DataView } | undefined;
    for (let row = backwards ? before - 1 : before; row >= 0 && row < this.header.rowCount; row += backwards ? -1 : 1) {
      const number = this.firstLeaf + Math.floor(row / rowsPerBlock);
      if (leaf?.number !== number) leaf = { number, rows: await this.#block(number) };
      const offset = offsetAt(leaf.rows, row % rowsPerBlock);
      if (hashAt(leaf.rows, row % rowsPerBlock) !== key.hash || offset < startOffset || offset >= endOffset) break;
      const match = matchAt(leaf.rows, row % rowsPerBlock, query);
      if (match !== undefined) found.push(match);
      if (found.length === rowsMax) break;
    }
    return found;
  }

  /** The number of rows that sort before this hash and offset. */
  async #rowsBefore(hash: number, offset: number): Promise<number> {
    let before = 0;
    for (const { firstBlock, rowCount } of this.#levels) {
      const child = Math.max(0, before - 1);
      const rows = await this.#block(firstBlock + child);
      const count = Math.min(rowsPerBlock, rowCount - child * rowsPerBlock);
      const isBefore = (row: number): boolean => (hashAt(rows, row) - hash || offsetAt(rows, row) - offset) < 0;
      before = child * rowsPerBlock + countWhile(count, isBefore);
    }
    return before;
  }

  #filterOf({ hash }: KeyHash): number {
    return 1 + filterBlockOf(hash, this.header.filterBlocks);
  }

  /** A block's id in the shared cache. The ids of two runs never overlap, as a run has fewer than `KEY_RUN_ROWS_MAX / 128` blocks. */
  #idOf(number: number): number {
    return this.#id * (KEY_RUN_ROWS_MAX / 128) + number;
  }

  #block(number: number): DataView | Promise<DataView> {
    const id = this.#idOf(number);
    return this.#shared.cached(id) ?? this.#load(id, number);
  }

  async #load(id: number, number: number): Promise<DataView> {
    const block = viewOf(await readBlocks(this.#shared, this.file, number, 1));
    this.#shared.remember(id, block);
    return block;
  }
}

/** Reads and verifies successive blocks. */
export async function readBlocks(
  shared: KeyIndexShared,
  file: RunFile,
  first: number,
  count: number,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(count * blockBytes);
  const read = await shared.filePool.use(file.path, (handle) => handle.read(bytes, first * blockBytes));
  for (let index = 0; index < count; index += 1) {
    const block = bytes.subarray(index * blockBytes);
    if (
      read < bytes.length ||
      viewOf(block).getUint32(crcAt, true) !== crcOf(shared.ports.crc32c, block, file, first + index)
    )
      throw new KeyIndexError('damaged', `block ${first + index} of ${file.path} is missing or has a wrong checksum`);
  }
  return bytes;
}

/** Writes the checksums into successive blocks. */
export function sealBlocks(crc32c: Crc32c, bytes: Uint8Array, file: RunFile, first: number): void {
  const view = viewOf(bytes);
  for (let at = 0; at < bytes.length; at += blockBytes)
    view.setUint32(at + crcAt, crcOf(crc32c, bytes.subarray(at), file, first + at / blockBytes), true);
}

export function headerBlock(header: RunHeader): Uint8Array {
  const { startOffset, endOffset, lastEpoch, compactedOffset, rowCount, filterBlocks } = header;
  const fields = [version, startOffset, endOffset, lastEpoch, compactedOffset, rowCount, filterBlocks];
  const block = new Uint8Array(blockBytes);
  for (const [index, value] of fields.entries()) viewOf(block).setFloat64(8 * index, value, true);
  return block;
}

function crcOf(crc32c: Crc32c, block: Uint8Array, { serial }: RunFile, number: number): number {
  return crc32c(block.subarray(0, crcAt), ((serial << 20) ^ number) >>> 0);
}
