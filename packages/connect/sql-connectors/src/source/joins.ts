/**
 * The first copy of a table that a running source begins to capture. The changes of the table are skipped until that copy, which has them.
 *
 * A small table gets a snapshot, which publishes each row once and holds the log up for a moment. So does a table whose rows have no
 * order, and an outbox, whose rows are messages. Another large one is copied in chunks between the changes, so a row that changes
 * meanwhile is published twice.
 */
import { type CatalogTable, codeOf, fullName, nameKeyOf, type TableName } from '../database.ts';
import { joinSnapshotRowsMax } from '../limits.ts';
import { CopyGate } from './copy-gate.ts';
import type { Parts } from './parts.ts';
import type { Recopies } from './recopies.ts';
import { hasMoreRows, hasOrderedKey } from './recopy.ts';
import { Snapshot } from './snapshot.ts';

export class Joins {
  readonly #parts: Parts;
  readonly #recopies: Recopies;
  readonly #gate: CopyGate;
  /** The tables that wait for their first copy, by `nameKeyOf`. */
  readonly #waiting = new Map<string, { readonly table: TableName }>();
  /** A waiting table that has passed the gate. */
  #next: { readonly table: TableName; readonly isCommitted: () => boolean } | undefined;

  constructor(parts: Parts, recopies: Recopies) {
    this.#parts = parts;
    this.#recopies = recopies;
    this.#gate = new CopyGate(parts);
  }

  get isBusy(): boolean {
    return this.#gate.isBusy;
  }

  has(table: TableName): boolean {
    const waiting = this.#waiting.get(nameKeyOf(table));
    return waiting !== undefined && (table.id === undefined || table.id === waiting.table.id);
  }

  add(table: TableName): void {
    const { watch, events, context } = this.#parts;
    if (this.has(table)) return;
    watch.setTopic(table, events.claim(table), false);
    this.#waiting.set(nameKeyOf(table), { table });
    context.logger.info('table joins', { table: fullName(table) });
  }

  /** Returns true if a table has stopped waiting, or the snapshot that it needs for that. */
  async step(): Promise<Snapshot | boolean> {
    if (this.#next === undefined) {
      const passed = await this.#gate.next(this.#waiting.values());
      this.#next = passed && { table: passed.table, isCommitted: this.#parts.awaitCommit() };
    }
    if (this.#next?.isCommitted() !== true) return false;
    const { table } = this.#next;
    this.#next = undefined;
    if (!this.has(table)) return false;
    const obstacle = await this.#parts.log.access.obstacleOf(table);
    const result = obstacle === undefined && (await this.#begin(table));
    if (result === false) this.#gate.delay(table, obstacle && `${fullName(table)} is not published yet. ${obstacle}`);
    else {
      this.#gate.release(table);
      this.#waiting.delete(nameKeyOf(table));
    }
    return result;
  }

  /** Starts the copy. Returns its snapshot, true if it is copied in chunks or the table is gone, or false to try again later. */
  async #begin(table: TableName): Promise<Snapshot | boolean> {
    const { log, offsets } = this.#parts;
    const way = await log.access.unlessLocked(table, async () => {
      const catalog = await log.database.describe(table);
      const isPublished = log.scopeOf === undefined || log.scopeOf(table) !== undefined;
      if (catalog === undefined || catalog.id !== table.id || !isPublished) return 'gone';
      return (await this.#needsChunks(catalog)) ? { chunksOf: catalog } : 'snapshot';
    });
    if (typeof way === 'object') {
      const mayBeShared = await this.#hasUnknownRecords(way.chunksOf);
      offsets.set(table, { at: 0n }, { copied: true });
      await this.#recopies.add(table, mayBeShared);
    }
    if (way !== 'snapshot') return way !== undefined;
    const point = await log.tryBeginSnapshot(table);
    return point !== undefined && new Snapshot(this.#parts, [table], point);
  }

  /** Whether the topic has records, although this source remembers no earlier table with that name. */
  async #hasUnknownRecords(table: CatalogTable): Promise<boolean> {
    const { log, watch, offsets, events, context } = this.#parts;
    if (offsets.hasName(table) || watch.isDue(table) || this.#recopies.isCopying(table)) return false;
    const batches = context.published?.(events.sampleOf(table, log.snapshotSource(table)))[Symbol.asyncIterator]();
    try {
      return batches !== undefined && (await batches.next()).done !== true;
    } catch (error) {
      // An unreadable record is still a record. The copy reads the topic too, and warns of it then.
      if (codeOf(error) === 'CONNECT_DATA') return true;
      throw error;
    } finally {
      await batches?.return?.();
    }
  }

  async #needsChunks(table: CatalogTable): Promise<boolean> {
    const { log, watch, context } = this.#parts;
    if (context.isOutbox === true || !hasOrderedKey(log.database, table)) return false;
    if (log.isSnapshotCostly || watch.isDue(table) || this.#recopies.isCopying(table)) return true;
    return hasMoreRows(log, table, joinSnapshotRowsMax);
  }
}
