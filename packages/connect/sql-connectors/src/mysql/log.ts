/**
 * Reads the changes of MySQL or MariaDB from the binlog ("the log"). A position is the file and byte at which a transaction starts, and how
 * many of its changes were read. After a failover to another server, reading continues by GTIDs instead.
 */

import { type Field, type JsonObject, type PluginContext, type Struct, warn } from '@ottla/connect';
import { codeOf, quoteTable, type TableName } from '../database.ts';
import { batchBytesMax, lockWaitSecondsMax } from '../limits.ts';
import { type Change, type ChangeLog, type Gap, type LogPosition, type SnapshotPoint } from '../source/change-log.ts';
import { commonSource } from '../source/events.ts';
import type { Filter } from '../source/filter.ts';
import { type Binlog, fileIdOf, openBinlog, readFileId } from './binlog.ts';
import { MySqlCatalog } from './catalog.ts';
import type { Committed, Undone } from './commits.ts';
import { requireCopied, requirePosition, requireTransactions } from './continuation.ts';
import { MySql, systemDatabases } from './database.ts';
import { sourceFields, withRow } from './event-source.ts';
import { Gtids } from './gtids.ts';
import { type BinlogEntry, type RowsEntry } from './log-events.ts';
import { LogTables } from './log-tables.ts';
import { logStatusOf } from './server-check.ts';
import { meaningOf } from './statements.ts';
import { MySqlAccess } from './table-access.ts';

interface LogOptions {
  readonly server: string;
  /** The id of this reader among the server's replicas. */
  readonly serverId: number;
  readonly rowsMax: number;
  readonly filter: Filter;
  /** Without it, the server needs no binary log. */
  readonly follows: boolean;
  readonly acceptsCascades: boolean;
}

/** A position's `at` packs three numbers: bits 0-39 the byte in the file, 40-79 the file's number, and above that the server changes. */
const [fileShift, moveShift] = [40n, 80n];
/** The `server_id` of an offset that is stored during a change of server. It matches no server. */
const noServer = -1;
const cannotMove =
  'A transaction has a tagged GTID or none. The source cannot continue on another server without a new snapshot.';

export class MySqlLog implements ChangeLog {
  readonly database: MySql;
  readonly catalog: MySqlCatalog;
  readonly access: MySqlAccess;
  readonly isSnapshotCostly: boolean;
  readonly connector: string;
  readonly sourceFields: readonly Field[] = sourceFields;
  readonly gaps: Gap[] = [];
  position: LogPosition = { at: 0n, changes: 0 };
  formerAt: bigint | undefined;
  readonly #options: LogOptions;
  readonly #context: PluginContext;
  readonly #tables: LogTables;
  #binlog: Binlog | undefined;
  /** Taken from the inbox, the next one last. */
  #pendingEntries: Committed[] = [];
  /** The position of the last change that `read` has returned. */
  #lastChangeAt = -1n;
  /** The name of the files without their number. */
  #fileNameStem = '';
  /** The id of the file that `position` is in. Unset if the source does not follow the log. */
  #fileId: string | undefined;
  /**
   * The end of the log when rows were last copied. A server that is restored to a time between `position` and this end lacks
   * published rows. So offsets have it as `copied_at`, until `position` reaches it.
   */
  #copied: { readonly at: bigint; readonly offset: JsonObject } | undefined;
  /** The server's own id. Files and positions mean nothing on another server. */
  #originServerId = 0;
  #uuid = '';
  #serverChanges = 0n;
  /** The transactions before `position.at`, if the server has ids for them. */
  #gtids: Gtids | undefined;
  /** The offset on another server. It stays the stored one until this server has sent a transaction. */
  #formerServerOffset: JsonObject | undefined;
  /** Whether a snapshot may still move the starting position: no offset was stored, and nothing was read yet. */
  #mayMoveStart = true;
  #transaction: { at: bigint; changes: number; gtid: string | null } = { at: 0n, changes: 0, gtid: null };
  /** The GTID of the transaction at `position`, which counts only while that transaction is partly published. */
  #partialGtid: string | null = null;

  constructor(database: MySql, options: LogOptions, context: PluginContext) {
    this.database = database;
    this.connector = database.isMariaDb ? 'mariadb' : 'mysql';
    this.#options = options;
    this.#context = context;
    this.catalog = new MySqlCatalog(database, options);
    this.#tables = new LogTables(database, this.catalog.shapes);
    this.access = new MySqlAccess(database, () => this.#noteCopy());
    this.isSnapshotCostly = !database.isMariaDb;
  }

  get copiedAt(): bigint | undefined {
    return this.#copied?.at;
  }

  async prepare(offset: JsonObject | undefined): Promise<TableName[]> {
    const { database } = this;
    if (this.#options.follows) {
      const [[id, uuid] = []] = await database.query(
        `select @@server_id, ${database.isMariaDb ? "''" : '@@server_uuid'}`,
      );
      [this.#originServerId, this.#uuid] = [Number(id), String(uuid)];
      if (offset === undefined) {
        const { at, executed } = await this.#end();
        await this.#startAt({ at, changes: 0 }, executed);
      } else await this.#continueAt(offset);
      if (this.#gtids === undefined && Gtids.hasTags((await this.#end()).executed ?? ''))
        warn(this.#context, cannotMove);
      this.catalog.database = await MySql.open(database.address, database.modes, this.#context);
    }
    return (await database.tables(false)).filter(this.#isCaptured);
  }

  async beginSnapshot(tables: readonly TableName[]): Promise<SnapshotPoint> {
    const point = await this.#beginTransaction(tables);
    if (point.at > this.position.at) await this.#noteCopy();
    return point;
  }

  /** Starts a consistent snapshot, and returns its position in the binlog. */
  async #beginTransaction(tables: readonly TableName[]): Promise<SnapshotPoint> {
    const { database } = this;
    // MySQL logs a transaction before others can see it, so writers must pause. MariaDB knows the position of a snapshot.
    const locker =
      database.isMariaDb || !this.#options.follows
        ? undefined
        : await MySql.open(database.address, database.modes, this.#context);
    try {
      await locker?.query(`set lock_wait_timeout = ${lockWaitSecondsMax}`);
      await locker?.query('flush tables with read lock').catch((error: unknown) => {
        if (!codeOf(error).includes('ACCESS_DENIED')) throw error;
        return locker.query(`lock tables ${tables.map((table) => `${quoteTable(database, table)} read`).join()}`);
      });
      await database.query('set transaction isolation level repeatable read');
      await database.query('start transaction with consistent snapshot, read only');
      if (!this.#options.follows) return { at: 0n };
      if (locker !== undefined) {
        const { at, executed } = await this.#end();
        if (this.#mayMoveStart) await this.#startAt({ at, changes: 0 }, executed);
        return { at };
      }
      const status = new Map(
        (await database.query("show status like 'binlog_snapshot_%'")).map(([name, value]) => [
          String(name).toLowerCase(),
          value,
        ]),
      );
      const at = this.#atOf(String(status.get('binlog_snapshot_file')), Number(status.get('binlog_snapshot_position')));
      // The end of the log may be ahead of a later snapshot, by transactions that were logged and not yet visible.
      if (at < this.position.at && this.#mayMoveStart) await this.#startAt({ at, changes: 0 }, undefined);
      return { at };
    } finally {
      await locker?.close();
    }
  }

  async tryBeginSnapshot(table: TableName): Promise<SnapshotPoint | undefined> {
    const point = await this.beginSnapshot([table]);
    // The first read takes the lock that keeps migrations away until the end of the snapshot.
    const read = (): Promise<unknown> =>
      this.database.query(`select 1 from ${quoteTable(this.database, table)} limit 1`);
    if (point.at > this.#lastChangeAt && (await this.access.unlessLocked(table, read)) !== undefined) return point;
    await this.database.query('rollback');
    return undefined;
  }

  async end(): Promise<bigint> {
    return (await this.#end()).at;
  }

  /** The last events of a log, such as a statement that defines a table, may have no boundary behind them. */
  hasReached(end: bigint): boolean {
    const isDrained = this.#pendingEntries.length === 0 && this.#binlog?.inbox.isEmpty === true;
    const receivedAt = ((this.#transaction.at >> fileShift) << fileShift) + BigInt(this.#binlog?.receivedEnd() ?? 0);
    return this.position.at >= end || (isDrained && receivedAt >= end);
  }

  snapshotSource(table: TableName): Struct {
    return this.#sourceOf(table, this.position.at, this.#context.clock.wallMs(), true);
  }

  /** Turns the next binlog entries into a batch of changes, and advances `position`. Changes without row events go to `gaps`. */
  async read(waits: boolean): Promise<Change[]> {
    this.#mayMoveStart = false;
    this.#binlog ??= await this.#open(undefined);
    const { inbox } = this.#binlog;
    if (this.#pendingEntries.length === 0)
      this.#pendingEntries = (waits ? await inbox.take() : inbox.takeNow()).reverse();
    const changes: Change[] = [];
    for (let bytes = 0; changes.length < this.#options.rowsMax && bytes < batchBytesMax;) {
      const entry = this.#pendingEntries.pop();
      if (entry === undefined) break;
      switch (entry.kind) {
        case 'rows':
          bytes += entry.images.length;
          await this.#addRows(entry, changes);
          break;
        case 'skipped':
          this.#transaction.changes += entry.rows;
          break;
        case 'file':
          this.#fileId = fileIdOf(entry);
          this.#advanceToBoundary(this.#atOf(entry.file, entry.position), undefined);
          break;
        case 'boundary':
          if (entry.gtid === '') this.#forgetGtids();
          this.#advanceToBoundary(
            ((this.#transaction.at >> fileShift) << fileShift) + BigInt(entry.position),
            entry.gtid,
          );
          break;
        case 'statement':
          await this.#addStatement(entry, changes);
          break;
        case 'incident':
          this.gaps.push({ at: this.#transaction.at, reason: 'may have changes that the server has failed to log' });
          break;
        case 'again':
          await this.#binlog.close();
          this.#binlog = await this.#open(entry.undone);
      }
    }
    this.#lastChangeAt = changes.at(-1)?.at ?? this.#lastChangeAt;
    return changes;
  }

  offsetOf({ at, changes }: LogPosition): JsonObject {
    const offset = this.#formerServerOffset ?? {
      ...{ ...this.#filePositionOf(at), changes, server_id: this.#originServerId },
      ...(this.#fileId !== undefined && { file_id: this.#fileId }),
      ...(this.#serverChanges > 0n && { moves: Number(this.#serverChanges) }),
      ...(this.#gtids !== undefined && { gtids: this.#gtids.toString() }),
      ...(changes > 0 && this.#partialGtid !== null && { gtid: this.#partialGtid }),
    };
    return this.#copied !== undefined && this.#copied.at > at ? { ...offset, copied_at: this.#copied.offset } : offset;
  }

  async close(): Promise<void> {
    await this.#binlog?.close();
    await this.database.close();
    if (this.catalog.database !== this.database) await this.catalog.database.close();
  }

  /**
   * Resumes at a stored offset, by file position on the same server and by GTIDs on another. Throws if the server lacks published changes.
   */
  async #continueAt(offset: JsonObject): Promise<void> {
    const { file, pos, changes = 0, server_id: origin = this.#originServerId, moves = 0, gtids, gtid } = offset;
    const executed = typeof gtids === 'string' ? gtids : undefined;
    if (origin === this.#originServerId) this.#fileId = await requirePosition(this.database, offset, this.#context);
    else await requireTransactions(this.database, offset);
    const copied = await this.#checkedCopy(offset, origin === this.#originServerId);
    this.#mayMoveStart = false;
    this.#serverChanges = BigInt(Number(moves) + (origin === this.#originServerId ? 0 : 1));
    this.#copied = copied && { at: this.#atOfOffset(copied), offset: copied };
    this.#partialGtid = typeof gtid === 'string' ? gtid : null;
    if (origin === this.#originServerId)
      return this.#startAt({ at: this.#atOf(file as string, Number(pos)), changes: Number(changes) }, executed);
    // Positions on this server may be stored before a transaction of it is, so the next start must count as a further move.
    this.#formerServerOffset = { ...offset, moves: Number(this.#serverChanges), server_id: noServer };
    this.#gtids = new Gtids(executed ?? '');
    this.formerAt =
      origin === noServer
        ? BigInt(Number(moves)) << moveShift
        : this.#atOf(file as string, Number(pos)) - (1n << moveShift);
    this.position = { at: this.#serverChanges << moveShift, changes: 0 };
  }

  /** Throws if the server lacks copied rows. Returns `copied_at` if it is still ahead in the log of this server. */
  async #checkedCopy(offset: JsonObject, isSameServer: boolean): Promise<JsonObject | undefined> {
    const copied = offset['copied_at'] as JsonObject | null | undefined;
    if (typeof copied?.['file'] !== 'string') return undefined;
    if (!isSameServer && copied['gtids'] !== undefined) await requireTransactions(this.database, copied);
    // An operator may have moved the offset past it.
    if (!isSameServer || this.#atOfOffset(copied) <= this.#atOfOffset(offset)) return undefined;
    await requireCopied(this.database, copied, this.#context);
    return copied;
  }

  async #noteCopy(): Promise<void> {
    const { database } = this;
    const { at, executed } = await this.#end();
    if (at <= this.position.at || at === this.#copied?.at) return;
    const { file, pos } = this.#filePositionOf(at);
    const known = [this.#fileId, this.#copied?.offset['file_id']].find(
      (id) => typeof id === 'string' && id.startsWith(`${file}@`),
    );
    const fileId = known ?? (await readFileId(database, file, this.#context));
    const gtids = database.isMariaDb ? (await database.query('select @@gtid_binlog_pos'))[0]?.[0] : executed;
    this.#copied = { at, offset: { file, pos, file_id: fileId, ...(typeof gtids === 'string' && { gtids }) } };
  }

  async #startAt(position: LogPosition, executed: string | undefined): Promise<void> {
    const { file, pos } = this.#filePositionOf(position.at);
    if (this.#fileId?.startsWith(`${file}@`) !== true)
      this.#fileId = await readFileId(this.database, file, this.#context);
    const isAsked = executed === undefined && this.database.isMariaDb;
    const text = isAsked ? (await this.database.query('select binlog_gtid_pos(?, ?)', [file, pos]))[0]?.[0] : executed;
    this.#gtids = typeof text === 'string' && !Gtids.hasTags(text) ? new Gtids(text) : undefined;
    this.position = position;
  }

  async #end(): Promise<{ at: bigint; executed: string | undefined }> {
    const [file, position, , , executed] = await logStatusOf(this.database);
    const hasIds = !this.database.isMariaDb && (await this.database.query('select @@gtid_mode'))[0]?.[0] === 'ON';
    return { at: this.#atOf(String(file), Number(position)), executed: hasIds ? String(executed) : undefined };
  }

  #open(undone: Undone | undefined): Promise<Binlog> {
    const { serverId, rowsMax } = this.#options;
    const from = (this.#formerServerOffset && this.#gtids) ?? this.#filePositionOf(this.position.at);
    return openBinlog(this.database, { from, undone, serverId, rowsMax, isCaptured: this.#isCaptured }, this.#context);
  }

  readonly #isCaptured = (table: TableName): boolean =>
    !systemDatabases.includes(table.schema) && this.#options.filter.hasTable(table);

  /** Handles a logged statement: a `TRUNCATE` becomes a change, and any other that may have changed rows becomes a gap. */
  async #addStatement(
    { text, schema, timeMs, isLenient }: BinlogEntry & { kind: 'statement' },
    changes: Change[],
  ): Promise<void> {
    if (/^(BEGIN|COMMIT|ROLLBACK|SAVEPOINT)\b/.test(text)) return;
    const meaning = meaningOf(text, schema, isLenient);
    const { truncated, changed = [], reason = '', isUnlogged = false, altered, dropped = [] } = meaning;
    const { at, gtid } = this.#transaction;
    this.catalog.sawStatement(meaning);
    // A statement that defines tables counts as a change, so that a restart does not act on it again.
    if (truncated !== undefined || (changed.length > 0 && !isUnlogged)) {
      if (++this.#transaction.changes <= (at === this.position.at ? this.position.changes : 0)) return;
      [this.position, this.#partialGtid] = [{ at, changes: this.#transaction.changes }, gtid];
    }
    if (altered !== undefined && this.#isCaptured(altered)) {
      const again = await this.catalog.shapes.altered(altered, dropped);
      if (again !== undefined) this.gaps.push({ tables: [altered], at, reason: again });
    }
    if (changed.length > 0) this.gaps.push({ tables: changed, at, reason });
    if (truncated === undefined || !this.#isCaptured(truncated)) return;
    const table = (await this.database.describe(truncated)) ?? { ...truncated, columns: [], key: [] };
    const source = this.#sourceOf(table, at, timeMs, false);
    changes.push({ op: 't', table, before: undefined, after: undefined, at, source });
  }

  /** Stops tracking GTIDs after a transaction without a usable one. Another server would send it again, without the later ones. */
  #forgetGtids(): void {
    if (this.#gtids !== undefined) warn(this.#context, cannotMove);
    this.#gtids = undefined;
  }

  #advanceToBoundary(at: bigint, gtid: string | undefined): void {
    const ended = this.#transaction;
    this.#transaction = { at, changes: 0, gtid: gtid || null };
    if (this.#formerServerOffset !== undefined) {
      if (gtid === undefined) return;
      this.position = { at, changes: gtid === this.#partialGtid ? Number(this.#formerServerOffset['changes']) : 0 };
      this.#formerServerOffset = undefined;
    } else if (at > this.position.at) {
      // MySQL numbers its own transactions in the order of its log. The first set may have lacked some that were logged and not yet committed.
      if (ended.gtid !== null)
        this.#gtids?.add(ended.gtid.startsWith(`${this.#uuid}:`) ? ended.gtid.replace(':', ':1-') : ended.gtid);
      this.position = { at, changes: 0 };
    }
  }

  /** Adds the rows as changes. A restart reads the transaction from its start, so the first `position.changes` are skipped. */
  async #addRows(entry: RowsEntry, changes: Change[]): Promise<void> {
    const { table, rows, lacking } = await this.#tables.decode(entry);
    const transaction = this.#transaction;
    const { at, gtid } = transaction;
    if (this.catalog.shapes.saw(table) && (await this.access.obstacleOf(table)) !== undefined)
      this.gaps.push({
        tables: [table],
        at,
        reason: 'is hidden from the user, who lacks SELECT, and may have more rows',
      });
    const done = at === this.position.at ? this.position.changes : 0;
    const common = this.#sourceOf(table, at, entry.timeMs, false);
    const lost = lacking.find(({ name, type }) => type !== undefined && this.#options.filter.hasColumn(table, name));
    if (lost !== undefined && entry.op !== 'd' && !this.gaps.some(({ tables }) => tables?.[0] === table))
      this.gaps.push({
        tables: [table],
        at,
        reason: `has got values in the generated column ${lost.name}`,
        recurs: true,
      });
    for (const [row, values] of rows.entries())
      if (++transaction.changes > done && values !== undefined)
        changes.push({
          op: values.op,
          table,
          before: values.before,
          after: values.after,
          at,
          source: withRow(common, row),
        });
    if (transaction.changes > done) [this.position, this.#partialGtid] = [{ at, changes: transaction.changes }, gtid];
  }

  #sourceOf({ schema, name }: TableName, at: bigint, timeMs: number, isSnapshot: boolean): Struct {
    const common = commonSource(this.connector, this.#options.server, schema, BigInt(timeMs) * 1_000n, isSnapshot);
    const origin = { server_id: this.#originServerId, gtid: this.#transaction.gtid, ...this.#filePositionOf(at) };
    return { ...common, table: name, ...origin, row: 0, thread: null, query: null };
  }

  #atOfOffset({ file, pos }: JsonObject): bigint {
    return this.#atOf(file as string, Number(pos));
  }

  #atOf(file: string, position: number): bigint {
    const dot = file.lastIndexOf('.');
    this.#fileNameStem = file.slice(0, dot);
    return (this.#serverChanges << moveShift) + (BigInt(file.slice(dot + 1)) << fileShift) + BigInt(position);
  }

  #filePositionOf(at: bigint): { readonly file: string; readonly pos: number } {
    return {
      file: `${this.#fileNameStem}.${String(BigInt.asUintN(Number(moveShift), at) >> fileShift).padStart(6, '0')}`,
      pos: Number(BigInt.asUintN(Number(fileShift), at)),
    };
  }
}
