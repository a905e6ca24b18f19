/**
 * The index by key of one replica: from the hash of a key to the offsets of its records. It reads committed records like a consumer, so
 * the write path knows nothing of it. The newest rows are in a table in memory, and the others in runs on disk.
 *
 * INV-KEY-1: each record with a key from the partition's start to `endOffset` has exactly one row. Rows of removed records may remain.
 *
 * An index ends when its log is truncated or one of its files is damaged. Its owner then closes it and creates another one, which keeps
 * the runs that are still valid.
 */
import { assert, FileSystemError, messageOf, type Offset, SerialQueue } from '@ottla/base';
import { indexRowBytes, type KeyHash } from '@ottla/record-batch';
import { KEY_TABLE_SCANNED_BYTES_MAX } from '../limits.ts';
import { RowTable } from './row-table.ts';
import { hashAt, type KeyRow, type RowQuery, viewOf } from './rows.ts';
import { Run, type RunFile } from './run.ts';
import { chainFrom, describesLog, pairToMerge, staleEnd } from './run-choice.ts';
import { RunDirectory } from './run-directory.ts';
import { writeMerged, writeTable } from './run-writer.ts';
import { type KeySource, scanRows } from './scan.ts';
import { KeyIndexError, type KeyIndexShared } from './shared.ts';

export class KeyIndex {
  readonly shared: KeyIndexShared;
  readonly source: KeySource;
  /** Called with the hash of each new row. */
  onRow: ((hash: number) => void) | undefined;
  readonly #directory: RunDirectory;
  /** The replica when this index was created. A log that has lost its end may use those offsets again before the runs are loaded. */
  readonly #origin: { readonly rewinds: number; readonly records: KeySource['records']; readonly endOffset: number };
  readonly #scans = new SerialQueue();
  readonly #upkeep = new SerialQueue();
  /**
   * The runs on disk, by ascending end. A run counts from the end of the one before it, and the table begins at the end of the last one.
   */
  #runs: readonly Run[] = [];
  #table: RowTable;
  /** Rows below it may have been dropped. */
  #startOffset: number;
  /** The range whose runs are still to be replaced after a compaction. */
  #stale: { readonly startOffset: number; readonly endOffset: number } | undefined;
  #state: 'new' | 'open' | 'ended' = 'new';
  readonly #damaged: RunFile[] = [];

  /** No file is used before `previous` resolves, which is the end of the replica's previous index. */
  constructor(shared: KeyIndexShared, source: KeySource, previous: Promise<void>) {
    const { log, records } = source;
    this.shared = shared;
    this.source = source;
    this.#directory = new RunDirectory(shared, log, () => this.ensureCurrent());
    this.#origin = { rewinds: log.rewinds, records, endOffset: log.endOffset };
    this.#startOffset = records.startOffset;
    this.#table = this.#tableAt(records.startOffset);
    void this.#scans.run(() => previous);
  }

  /** All records below it are committed, and have their rows. */
  get endOffset(): number {
    return this.#table.endOffset;
  }

  get isCurrent(): boolean {
    const { log, records, isClosed } = this.source;
    if (this.#state === 'ended' || isClosed || log.rewinds !== this.#origin.rewinds) return false;
    return records === this.#origin.records && records.startOffset >= this.#startOffset;
  }

  /** The offset that `advance` can reach now. */
  get committedEnd(): number {
    const { highWatermark, writtenEndOffset } = this.source.log;
    return Math.min(highWatermark, writtenEndOffset);
  }

  get needsAdvance(): boolean {
    return this.#state === 'new' || this.endOffset < this.committedEnd || this.#roomIn(this.#table) <= 0;
  }

  get needsUpkeep(): boolean {
    const { log, records } = this.source;
    if (this.#stale !== undefined || (this.#runs[0]?.header.endOffset ?? Infinity) <= records.startOffset) return true;
    return pairToMerge(this.#runs) !== undefined || staleEnd(this.#runs, log.compactedOffset) !== undefined;
  }

  /** Throws a `KeyIndexError` if the index has ended. Results count only if this call follows them. */
  ensureCurrent(): void {
    if (!this.isCurrent) throw new KeyIndexError('outdated', 'the index is being opened again');
  }

  /** One bounded step towards `committedEnd`. */
  advance(): Promise<void> {
    return this.#scans.run(async () => {
      this.ensureCurrent();
      if (this.#state === 'new') return this.#load();
      if (this.endOffset < this.#raiseStart()) this.#table = this.#tableAt(this.#startOffset);
      if (this.#roomIn(this.#table) <= 0) {
        const run = await this.#store(this.#table);
        this.#runs = [...this.#runs, run];
        this.#table = this.#tableAt(run.header.endOffset);
      } else if (this.endOffset < this.committedEnd) await this.#fill(this.#table, this.committedEnd);
    });
  }

  /** One step that makes the index smaller or faster. A merge may write at most `spareBytes`. */
  upkeep(spareBytes: number): Promise<void> {
    return this.#upkeep.run(async () => {
      this.ensureCurrent();
      const startOffset = this.#raiseStart();
      await this.#replace(-1, startOffset, []);
      const freshEnd = this.#stale?.startOffset ?? Infinity;
      const pair = pairToMerge(this.#runs.filter(({ header }) => header.endOffset <= freshEnd));
      if (pair !== undefined) return this.#merge(pair, startOffset, spareBytes);
      const endOffset = this.#stale?.endOffset ?? staleEnd(this.#runs, this.source.log.compactedOffset) ?? 0;
      await this.#rescan(Math.max(startOffset, this.#stale?.startOffset ?? 0), endOffset);
    });
  }

  /** The result is a promise only if runs must be read. `query.endOffset` is at most `endOffset`. */
  find(query: RowQuery): KeyRow[] | Promise<KeyRow[]> {
    assert(query.endOffset <= this.endOffset, 'only indexed offsets are searched');
    const newest = this.#table.find(query);
    const isComplete =
      query.startOffset >= this.#table.startOffset || (query.backwards && newest.length === query.rowsMax);
    if (isComplete || this.#runs.every((run) => run.isKnownToLack(query.key))) return newest;
    return this.#findInRuns(query, newest);
  }

  /** True only if the key has no row from `startOffset` on. False if that would need the disk. */
  isUnchangedSince(key: KeyHash, startOffset: number): boolean {
    if (startOffset < this.#table.startOffset) return false;
    return this.#table.find({ key, startOffset, endOffset: Infinity, backwards: true, rowsMax: 1 }).length === 0;
  }

  /** Resolves when the index writes no more. Never rejects. */
  async close(): Promise<void> {
    this.#state = 'ended';
    await this.#scans.run(() => this.#upkeep.run(() => Promise.resolve()));
    for (const { file } of this.#runs) await this.shared.filePool.forget(file.path);
    // If a damaged file stays, the next index finds the damage again.
    await this.#directory.remove(this.#damaged).catch(() => undefined);
  }

  async #load(): Promise<void> {
    const files = await this.#directory.open();
    const found: Run[] = [];
    for (const file of files) {
      try {
        found.push(await Run.open(this.shared, file));
      } catch (error) {
        if (!isDamage(error)) throw error;
        this.#reportDamage(error);
      } finally {
        await this.shared.filePool.forget(file.path);
      }
    }
    this.ensureCurrent();
    const valid = found.filter(({ header }) => describesLog(header, this.source.log, this.#origin.endOffset));
    const runs = chainFrom(valid, this.#raiseStart());
    await this.#directory.remove(files.filter((file) => !runs.some((run) => run.file === file)));
    this.ensureCurrent();
    this.#runs = runs;
    this.#table = this.#tableAt(runs.at(-1)?.header.endOffset ?? this.#startOffset);
    this.#state = 'open';
  }

  async #findInRuns(query: RowQuery, newest: readonly KeyRow[]): Promise<KeyRow[]> {
    this.ensureCurrent();
    const runs = this.#runs;
    const search = async (run: Run, index: number): Promise<KeyRow[] | undefined> => {
      const startOffset = Math.max(query.startOffset, runs[index - 1]?.header.endOffset ?? 0);
      if (startOffset >= Math.min(query.endOffset, run.header.endOffset)) return [];
      try {
        return await run.find({ ...query, startOffset });
      } catch (error) {
        if (this.#runs.includes(run)) throw this.#failed(error, [run]);
        return undefined;
      } finally {
        // The search may have opened the file again after the index had let it go.
        if (!this.isCurrent || !this.#runs.includes(run)) await this.shared.filePool.forget(run.file.path);
      }
    };
    const parts = [...(await Promise.all(runs.map(search))), newest];
    // A merge has removed a run during its search.
    if (parts.includes(undefined)) return this.find(query);
    return (query.backwards ? parts.reverse() : parts).flatMap((rows) => rows ?? []).slice(0, query.rowsMax);
  }

  async #fill(table: RowTable, endOffset: number): Promise<void> {
    const bounds = { startOffset: table.endOffset, endOffset, rowsMax: this.#roomIn(table) };
    const found = await scanRows(this.shared.ports, this.source, bounds);
    this.ensureCurrent();
    table.add(found.rows, found.endOffset, found.scannedBytes);
    const { onRow } = this;
    if (table !== this.#table || onRow === undefined) return;
    const rows = viewOf(found.rows);
    for (let row = 0; row < found.rows.length / indexRowBytes; row += 1) onRow(hashAt(rows, row));
  }

  async #store(table: RowTable): Promise<Run> {
    const { log } = this.source;
    const { startOffset, endOffset, compactedOffset, count: rowCount } = table;
    const lastEpoch = log.epochOfOffset((endOffset - 1) as Offset);
    // A sole replica that loses unsynced records writes others with the same offsets and the same epoch. No run may outlast the lost ones.
    if (log.settings.flushPolicy === 'os') await log.sync();
    const range = { startOffset, endOffset, lastEpoch, compactedOffset, rowCount };
    return this.#directory
      .write(range, (writer) => writeTable(writer, table))
      .catch((error: unknown) => {
        throw this.#failed(error, []);
      });
  }

  async #merge(pair: readonly [Run, Run], logStartOffset: number, spareBytes: number): Promise<void> {
    const [{ header: older }, { header: newer }] = pair;
    const startOffset = this.#runs[this.#runs.indexOf(pair[0]) - 1]?.header.endOffset ?? logStartOffset;
    const rowCount = older.rowCount + newer.rowCount;
    // The filter adds a byte for each row.
    const bytes = rowCount * (indexRowBytes + 1);
    if (bytes > spareBytes)
      throw new FileSystemError('noSpace', this.#directory.path, `a merge needs ${bytes} free bytes`);
    // A compaction that ends before the newer run has removed none of its records.
    const compactedOffset = Math.min(older.compactedOffset, Math.max(newer.compactedOffset, older.endOffset));
    const range = { ...newer, startOffset, rowCount, compactedOffset };
    const merged = await this.#directory
      .write(range, (writer) => writeMerged(writer, this.shared, pair, startOffset))
      .catch((error: unknown) => {
        throw this.#failed(error, pair);
      });
    await this.#replace(startOffset, newer.endOffset, [merged]);
  }

  /** Replaces the first rows of a range by those of the records that are left. */
  async #rescan(startOffset: number, endOffset: number): Promise<void> {
    const table = this.#tableAt(startOffset);
    while (table.endOffset < endOffset && this.#roomIn(table) > 0) await this.#fill(table, endOffset);
    const run = startOffset < endOffset ? await this.#store(table) : undefined;
    this.#stale = table.endOffset < endOffset ? { startOffset: table.endOffset, endOffset } : undefined;
    if (run !== undefined) await this.#replace(startOffset, table.endOffset, [run]);
  }

  /** Replaces the runs whose last offsets lie in a range. */
  #replace(startOffset: number, endOffset: number, added: readonly Run[]): Promise<void> {
    const runs = this.#runs;
    const before = runs.filter(({ header }) => header.endOffset <= startOffset);
    const after = runs.filter(({ header }) => header.endOffset > endOffset);
    this.#runs = [...before, ...added, ...after];
    return this.#directory.remove(runs.slice(before.length, runs.length - after.length).map(({ file }) => file));
  }

  #raiseStart(): number {
    this.#startOffset = Math.max(this.#startOffset, this.source.records.startOffset);
    return this.#startOffset;
  }

  #tableAt(offset: number): RowTable {
    return new RowTable(offset, this.source.log.compactedOffset);
  }

  #roomIn({ startOffset, endOffset, count, scannedBytes }: RowTable): number {
    const { log } = this.source;
    const { segmentBytes, segmentIndexBytes } = log.settings;
    // Some of its records have left the disk. Without their rows in a file, the index of a tiered log would need the bucket after a restart.
    if (startOffset < log.startOffset && log.startOffset <= endOffset) return 0;
    if (scannedBytes >= Math.min(segmentBytes, KEY_TABLE_SCANNED_BYTES_MAX)) return 0;
    return Math.min(this.shared.tableRowsMax, Math.ceil(segmentIndexBytes / indexRowBytes)) - count;
  }

  /** Ends the index if the error shows that one of these runs, or the directory, is damaged or missing. */
  #failed(error: unknown, runs: readonly Run[]): unknown {
    if (!isDamage(error) || !this.isCurrent) return error;
    this.#state = 'ended';
    this.#damaged.push(...runs.map(({ file }) => file));
    this.#reportDamage(error);
    return error;
  }

  #reportDamage(error: unknown): void {
    const { topicId, partition } = this.source.log;
    const hint = 'no record is lost; this part of the index is built again from the log';
    this.shared.faults.damaged.add(1);
    this.shared.ports.logger.warn('key_index.damaged', { topicId, partition, reason: messageOf(error), hint });
  }
}

function isDamage(error: unknown): boolean {
  if (error instanceof FileSystemError) return error.code === 'notFound' || error.code === 'io';
  return error instanceof KeyIndexError && error.code === 'damaged';
}
