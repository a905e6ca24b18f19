/**
 * A change data capture source: it copies tables, and then follows the database's log (the WAL or the binlog).
 * The source's position in the log is fixed before any row is copied. Each table also stores where in the log its first snapshot was taken.
 * Its changes before that point are already in the copied rows, so they are skipped.
 */

import type { SourceBatch, SourcePosition, SourceTask } from '@ottla/connect';
import { fullName, nameKeyOf, type Table, type TableName } from '../database.ts';
import type { ChangeConfig } from '../settings.ts';
import { CatalogMonitor } from './catalog-monitor.ts';
import {
  type Change,
  type Gap,
  type LogPosition,
  LostHistory,
  resetCommands,
  type SnapshotPoint,
} from './change-log.ts';
import { heals, healsByDefault, takesSnapshots } from './copy-rules.ts';
import { Events } from './events.ts';
import { Joins } from './joins.ts';
import type { Parts } from './parts.ts';
import { Recopies } from './recopies.ts';
import { publishedIn } from './refusals.ts';
import { Snapshot } from './snapshot.ts';
import { hasSeen, TableOffsets } from './table-offsets.ts';
import { Watch } from './watch.ts';

export type SourceParts = Pick<Parts, 'filter' | 'log' | 'context' | 'encoderOf'>;

/** Cached facts about one definition of a table. `isJoining`: it waits for its first copy, so its changes are skipped. */
interface Treatment {
  readonly point: SnapshotPoint | undefined;
  readonly isJoining: boolean;
  hasPublished: boolean;
}

export class ChangeSource implements SourceTask {
  readonly #parts: Parts;
  readonly #monitor: CatalogMonitor;
  readonly #recopies: Recopies;
  readonly #joins: Joins;
  /** Emptied when a table begins or ends its join. */
  #treatments = new WeakMap<Table, Treatment>();
  /** The positions to store with the current batch, and the flags to set when it is committed. */
  readonly #positions: SourcePosition[] = [];
  readonly #commits: { isDone: boolean }[] = [];
  /** The running snapshot. The log is not read meanwhile. */
  #snapshot: Snapshot | undefined;
  #reported:
    | { readonly position: LogPosition; readonly copiedAt: bigint | undefined; readonly atMs: number }
    | undefined;

  private constructor(config: ChangeConfig, parts: SourceParts) {
    const { filter, log, context } = parts;
    const store = (position: SourcePosition): void => void this.#positions.push(position);
    const server = config['topic.prefix'];
    const common = { ...parts, store, heals: heals(config, context) };
    this.#parts = {
      ...common,
      config,
      events: new Events(config, filter, log, context),
      watch: new Watch(server, common),
      offsets: new TableOffsets(server, store),
      rowsMax: config['max.batch.size'],
      deletes: !config['skipped.operations'].includes('d'),
      awaitReview: () => this.#monitor.awaitReview(),
      awaitCommit: () => {
        const commit = { isDone: false };
        this.#commits.push(commit);
        return () => commit.isDone;
      },
    };
    this.#recopies = new Recopies(this.#parts);
    this.#joins = new Joins(this.#parts, this.#recopies);
    this.#monitor = new CatalogMonitor(this.#parts, (table) => this.#joins.has(table));
    if (context.positions.length === 0) store(healsByDefault);
  }

  static async start(config: ChangeConfig, parts: SourceParts): Promise<SourceTask> {
    const source = new ChangeSource(config, parts);
    try {
      await source.#start();
      return source;
    } catch (error) {
      await parts.log.close();
      throw error;
    }
  }

  /** Advances the running snapshot, if any. Otherwise reads changes, and advances repeated copies and the first copies of new tables. */
  async poll(): Promise<SourceBatch> {
    const snapshot = this.#snapshot;
    if (snapshot !== undefined) {
      if (await snapshot.step()) this.#snapshot = undefined;
      for (const table of snapshot.unreadable.splice(0)) this.#joins.add(table);
      return { ...this.#batch(), continues: snapshot.continues };
    }
    if (this.#parts.config['snapshot.mode'] === 'initial_only') return { ...this.#batch(), done: true };
    await this.#readChanges();
    await this.#recopies.step();
    const joined = await this.#joins.step();
    if (joined !== false) this.#treatments = new WeakMap();
    if (joined instanceof Snapshot) this.#snapshot = joined;
    return this.#batch();
  }

  topics(): string[] {
    const { watch, filter } = this.#parts;
    return watch.tables.map((table) => filter.topicOf(table));
  }

  topicLacksRecords(topic: string, cause: 'replaced' | 'keyless'): SourcePosition[] {
    const { watch, filter } = this.#parts;
    for (const table of watch.tables) {
      if (filter.topicOf(table) !== topic || watch.isGone(table)) continue;
      if (cause === 'replaced') watch.lostTopic(table, topic);
      else watch.lostKeylessRows(table);
    }
    return this.#positions.splice(0);
  }

  async stop(): Promise<void> {
    await Promise.all([this.#parts.log.close(), this.#recopies.close(), this.#snapshot?.close()]);
  }

  /** Checks the server, resumes at the stored position or starts anew, and begins a snapshot of the tables that are not copied yet. */
  async #start(): Promise<void> {
    const { log, config, context, offsets, watch, events } = this.#parts;
    const mode = config['snapshot.mode'];
    await this.#monitor.check(true);
    let isRepeated = mode === 'always';
    const tables = await log.prepare(context.position({ server: config['topic.prefix'] })).catch((error: unknown) => {
      if (mode !== 'when_needed' || !(error instanceof LostHistory)) throw error;
      context.logger.warn('the tables are copied again', { reason: error.message });
      isRepeated = true;
      return log.prepare(undefined);
    });
    offsets.load(context.positions, isRepeated ? [] : tables);
    const wasPublished = publishedIn(context.positions);
    for (const table of tables) watch.setTopic(table, events.claim(table), wasPublished(table));
    if (mode !== 'initial_only') await this.#monitor.reviewNow();
    if (log.formerAt !== undefined) await this.#warnOfDuplicates(tables, log.formerAt);
    const uncopied = takesSnapshots(mode) ? tables.filter((table) => offsets.get(table)?.['copied'] !== true) : [];
    if (uncopied.length > 0) this.#snapshot = new Snapshot(this.#parts, uncopied, await log.beginSnapshot(uncopied));
  }

  /** After a change of server, changes that a snapshot had seen may be published again. That harms only tables without a key. */
  async #warnOfDuplicates(tables: readonly TableName[], formerAt: bigint): Promise<void> {
    const { log, watch, offsets } = this.#parts;
    for (const table of tables) {
      if ((offsets.pointOf(table)?.at ?? 0n) <= formerAt || watch.warningOf(table) !== undefined) continue;
      if ((await log.database.describe(table))?.key.length === 0)
        watch.setWarning(
          table,
          `${fullName(table)} has no key, and the server has changed soon after its snapshot. Its topic may have rows twice. To be sure, delete the topic and the connector's offsets ${resetCommands}.`,
        );
    }
  }

  async #readChanges(): Promise<void> {
    const { log } = this.#parts;
    const changes = await log.read(!this.#recopies.isBusy && !this.#joins.isBusy);
    for (const table of await log.catalog.joinedTables()) {
      if (!this.#lacksCopy(table)) continue;
      this.#joins.add(table);
      this.#treatments = new WeakMap();
    }
    const wanted = changes.filter((change) => this.#isWanted(change));
    const mayBeCompacted = async (table: TableName): Promise<boolean> =>
      (await this.#parts.context.mayBeCompacted?.(this.#parts.filter.topicOf(table))) ?? false;
    for (const change of (await log.complete?.(wanted, mayBeCompacted)) ?? wanted) this.#parts.events.add(change);
    await this.#monitor.step();
    for (const gap of log.gaps.splice(0)) this.#reportGap(gap);
  }

  #isWanted(change: Change): boolean {
    const { config, watch, offsets, deletes } = this.#parts;
    const { table, op } = change;
    let treatment = this.#treatments.get(table);
    if (treatment === undefined) {
      treatment = { point: offsets.pointOf(table), isJoining: this.#joins.has(table), hasPublished: false };
      this.#treatments.set(table, treatment);
    }
    if (treatment.isJoining || (treatment.point !== undefined && hasSeen(treatment.point, change))) return false;
    if (!treatment.hasPublished) this.#registerTable(table);
    treatment.hasPublished = true;
    if (!config['skipped.operations'].includes(op)) return true;
    if (op === 't' && deletes) watch.truncated(table);
    return false;
  }

  /** Called before the first event of each definition of a table. */
  #registerTable(table: Table): void {
    const { log, watch, offsets, filter } = this.#parts;
    if (offsets.isReplaced(table)) watch.differs(table, 'was dropped and created again');
    // The table does not join, so it is new and the log has all its rows, or it is gone already.
    if (this.#lacksCopy(table)) offsets.set(table, undefined, { copied: true });
    watch.setTopic(table, filter.topicOf(table), false);
    const names = table.columns.flatMap(({ name, isGenerated }) => (isGenerated ? [] : name));
    const unknown = log.catalog.unknownColumns?.(names, watch.shapeOf(table)) ?? [];
    if (unknown.length === 0) return;
    watch.addLoggedColumns(table, unknown);
    this.#monitor.awaitReview();
  }

  #lacksCopy(table: TableName): boolean {
    return takesSnapshots(this.#parts.config['snapshot.mode']) && this.#parts.offsets.get(table) === undefined;
  }

  /** Warns for each table that the gap concerns. Names are compared in lower case, because a statement may spell them differently. */
  #reportGap({ tables, at, reason, recurs }: Gap): void {
    const { watch, offsets } = this.#parts;
    const named = tables && new Set(tables.map((table) => nameKeyOf(table).toLowerCase()));
    for (const table of watch.tables) {
      const isNamed = [table, { ...table, name: '' }].some((one) => named?.has(nameKeyOf(one).toLowerCase()) ?? true);
      if (isNamed && at >= (offsets.pointOf(table)?.at ?? 0n)) this.#monitor.differs(table, reason, recurs);
    }
  }

  #batch(): SourceBatch {
    const { log, events, config } = this.#parts;
    const records = events.take();
    const positions = this.#positions.splice(0);
    const commits = this.#commits.splice(0);
    const position = this.#positionToReport(records.length + positions.length > 0);
    if (position === undefined && commits.length === 0) return { records, positions };
    if (position !== undefined)
      positions.push({ partition: { server: config['topic.prefix'] }, offset: log.offsetOf(position) });
    const committed = (): void => {
      if (position !== undefined) log.confirm?.(position);
      for (const commit of commits) commit.isDone = true;
    };
    return { records, positions, committed };
  }

  /** In batches without content, the position of the log is reported once in each heartbeat interval, if it has moved. */
  #positionToReport(hasContent: boolean): LogPosition | undefined {
    const { log, config, context } = this.#parts;
    const { position, copiedAt } = log;
    const last = this.#reported;
    const atMs = context.clock.monotonicMs();
    if (last !== undefined && copiedAt === last.copiedAt) {
      const hasMoved = position.at !== last.position.at || position.changes !== last.position.changes;
      if (!hasMoved || (!hasContent && atMs - last.atMs < config['heartbeat.interval.ms'])) return undefined;
    }
    this.#reported = { position, copiedAt, atMs };
    return position;
  }
}
