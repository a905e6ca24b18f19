import { type Count, OttlaError, type Platform, setNewest } from '@ottla/base';
import { FilePool } from '../files/file-pool.ts';
import { KEY_BLOCKS_CACHED_MAX, KEY_FILES_OPEN_MAX, KEY_TABLE_ROWS_MAX, KEY_TABLES_ROWS_MAX } from '../limits.ts';
import { RecentReads } from './recent-reads.ts';

export type KeyIndexPorts = Pick<
  Platform,
  'clock' | 'timers' | 'files' | 'crc32c' | 'compression' | 'workerPool' | 'logger' | 'metrics'
>;

/**
 * A failed use of a key index. `outdated`: the log was truncated or closed meanwhile. `damaged`: a file of the index is corrupt, and will
 * be rebuilt. `unreadable`: the log's records cannot be read. A later attempt can succeed in each case.
 */
export class KeyIndexError extends OttlaError<'outdated' | 'damaged' | 'unreadable'> {}

/** The resources that all key indexes of a node share: open files, caches, and the budget for rows in memory. */
export class KeyIndexShared {
  readonly ports: KeyIndexPorts;
  readonly filePool: FilePool;
  readonly recentReads: RecentReads = new RecentReads();
  readonly faults: Readonly<Record<'damaged' | 'failed', Count>>;
  readonly #indexCount: () => number;
  /** An LRU cache of blocks of index files whose checksums are verified. The least recently used one comes first. */
  readonly #blocks = new Map<number, DataView>();
  #lastRunId = 0;

  constructor(ports: KeyIndexPorts, indexCount: () => number) {
    this.ports = ports;
    this.filePool = new FilePool(ports.files, KEY_FILES_OPEN_MAX);
    this.#indexCount = indexCount;
    const faults = ports.metrics.counter({
      name: 'ottla_key_index_faults_total',
      help: 'Key index faults, by kind: `damaged` (an index file is rebuilt from the log) or `failed` (background work is retried).',
      labels: ['kind'],
    });
    this.faults = { damaged: faults.with({ kind: 'damaged' }), failed: faults.with({ kind: 'failed' }) };
  }

  /** The rows that each index may keep in memory. */
  get tableRowsMax(): number {
    return Math.min(KEY_TABLE_ROWS_MAX, Math.ceil(KEY_TABLES_ROWS_MAX / this.#indexCount()));
  }

  /** A new id for a run (an immutable index file) in the block cache. Its path cannot serve, because a rebuilt index reuses paths. */
  nextRunId(): number {
    this.#lastRunId += 1;
    return this.#lastRunId;
  }

  /** The cached block, which becomes the most recently used one; undefined if it is not cached. */
  cached(id: number): DataView | undefined {
    const block = this.#blocks.get(id);
    if (block !== undefined) this.remember(id, block);
    return block;
  }

  remember(id: number, block: DataView): void {
    setNewest(this.#blocks, id, block, KEY_BLOCKS_CACHED_MAX);
  }
}
