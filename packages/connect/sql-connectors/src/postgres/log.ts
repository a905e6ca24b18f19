/**
 * Reads PostgreSQL's changes from the WAL ("the log") through a logical replication slot. A position is the LSN of a transaction's commit
 * record, and how many of its changes were read.
 */

import { doubledMs } from '@ottla/base';
import type { Field, JsonObject, PluginContext, Struct } from '@ottla/connect';
import { type CatalogTable, columnsNamed, nameKeyOf, type TableName } from '../database.ts';
import { copyRetryMs, unseenCommitMsMax } from '../limits.ts';
import {
  type Change,
  type ChangeLog,
  type Gap,
  type LogPosition,
  LostHistory,
  type Scope,
  type SnapshotPoint,
  startOver,
} from '../source/change-log.ts';
import { commonSource } from '../source/events.ts';
import { type CatalogOptions, PostgresCatalog } from './catalog.ts';
import { Copies } from './copies.ts';
import type { Postgres } from './database.ts';
import { sourceFields, sourceOf } from './event-source.ts';
import { diverged, History, markOf } from './history.ts';
import { describeById, fitArrays, type LoggedTable, loggedTableOf } from './logged-table.ts';
import { formatLsn, parseLsn, type Relation, type RowMessage } from './pgoutput.ts';
import { findFreeSlot, flushedEndOf, logEnd, publish, type Slot } from './publication.ts';
import { Replication } from './replication.ts';
import { beginReading, PostgresAccess } from './table-access.ts';
import { readUnchangedValues } from './unchanged-values.ts';

export interface LogOptions extends CatalogOptions {
  readonly server: string;
  readonly rowsMax: number;
  /** Whether a snapshot-only source also applies the publication's row filters and column lists. */
  readonly isScoped: boolean;
  /** Whether unchanged large (TOAST) values are always read from the table. If not, events may have Debezium's placeholder instead. */
  readonly readsUnchanged: boolean;
  readonly openReplication: () => Promise<Postgres>;
}

type Logged = Pick<Change, 'op'> &
  Pick<RowMessage, 'relation' | 'lsn'> &
  Partial<Pick<RowMessage, 'before' | 'after' | 'isKeyOnly'>>;

const underAnotherName = 'was changed under another name';

/** What the server has reported last about a table. */
interface Description {
  readonly relation: Relation;
  /** The transaction that brought it, and the last one in which its name was compared with the catalog's. */
  readonly at: bigint;
  checkedAt: bigint;
}

export class PostgresLog implements ChangeLog {
  readonly database: Postgres;
  readonly catalog: PostgresCatalog;
  readonly access: PostgresAccess;
  readonly gaps: Gap[] = [];
  readonly connector = 'postgresql';
  readonly sourceFields: readonly Field[] = sourceFields;
  position: LogPosition = { at: 0n, changes: 0 };
  readonly #options: LogOptions;
  readonly #context: PluginContext;
  readonly #copies: Copies;
  /** The tables that the server has described, by id. The value is undefined if the table is not captured. */
  readonly #relations = new Map<number, LoggedTable | undefined>();
  readonly #descriptions = new Map<number, Description>();
  /** Identifies the last transaction, so that `History` can detect a restored server. Empty if there was none, undefined if unknown. */
  #lastTransactionMark: string | undefined = '';
  /** Set until the slot has sent everything before the position again. */
  #history: History | undefined;
  /** The connection that created the slot. Its snapshot is valid until its next command. */
  #exported: { readonly connection: Postgres; readonly snapshot: string; readonly lsn: bigint } | undefined;
  #replication: Replication | undefined;
  #transaction:
    | { readonly at: bigint; readonly common: Struct; readonly xid: number; readonly mark: string; changes: number }
    | undefined;

  constructor(database: Postgres, options: LogOptions, context: PluginContext) {
    this.database = database;
    this.catalog = new PostgresCatalog(database, options);
    this.#copies = new Copies(database);
    this.access = new PostgresAccess(database, this.catalog, this.#copies);
    this.#options = options;
    this.#context = context;
  }

  get isSnapshotCostly(): boolean {
    return this.access.isStandby;
  }

  get copiedAt(): bigint | undefined {
    return this.#copies.lastAt;
  }

  /**
   * Creates or extends the publication, and sets `position`: to the stored offset, else to that of the slot, which is created if missing.
   */
  async prepare(offset: JsonObject | undefined): Promise<TableName[]> {
    const { database } = this;
    const { slot: name, filter, follows } = this.#options;
    if (this.#options.isScoped) await this.catalog.readScopes();
    if (!follows) return (await database.tables(false)).filter((table) => filter.hasTable(table));
    let slot = await findFreeSlot(database, name, this.#context);
    if (slot?.isLost === true && this.#options.recopies) {
      await database.query('select pg_drop_replication_slot($1)', [name]);
      slot = undefined;
    }
    if (offset !== undefined) await this.#continueAt(offset, slot);
    // The slot cannot decode changes that are older than the publication.
    const tables = await publish(database, this.#options, filter);
    if (slot?.failsOver === false && this.#options.failover) {
      const connection = await this.#options.openReplication();
      await connection
        .query(`ALTER_REPLICATION_SLOT ${connection.quote(name)} (FAILOVER true)`)
        .finally(() => connection.close());
    }
    // After a crash, the slot may send transactions again that an earlier reader has confirmed.
    if (offset === undefined) this.#lastTransactionMark = slot === undefined ? '' : undefined;
    if (offset === undefined)
      this.position = { at: slot ? parseLsn(slot.confirmedLsn) : await this.#createSlot(name, ''), changes: 0 };
    this.access.isStandby = (await database.query('select where pg_is_in_recovery()')).length > 0;
    await this.catalog.follow();
    return tables;
  }

  /**
   * Uses the snapshot that a newly created slot has exported, if there is one. Otherwise a primary takes an ordinary snapshot after the
   * tables' open writers have ended, and a standby creates a temporary slot.
   */
  async beginSnapshot(tables: readonly TableName[]): Promise<SnapshotPoint> {
    const { database, access } = this;
    if (this.#options.follows && this.#exported === undefined) {
      if (!access.isStandby) {
        await this.#waitForWriters(tables);
        await database.query(beginReading);
        return access.takeSnapshot();
      }
      const [[pid] = []] = await database.query('select pg_backend_pid()');
      await this.#createSlot(`ottla_snapshot_${Number(pid)}`, 'TEMPORARY');
      await this.#copies.note();
    }
    const exported = this.#exported;
    await database.query(beginReading);
    if (exported !== undefined)
      await database.query(`set transaction snapshot ${database.client.escapeLiteral(exported.snapshot)}`);
    await database.query('savepoint unlocked');
    await this.#closeExporter();
    return { at: exported?.lsn ?? 0n };
  }

  tryBeginSnapshot(table: TableName): Promise<SnapshotPoint | undefined> {
    return this.access.isStandby ? this.beginSnapshot([table]) : this.access.tryBeginSnapshot(table);
  }

  end(): Promise<bigint> {
    return flushedEndOf(this.database);
  }

  hasReached(end: bigint): boolean {
    if (this.position.at < end && this.#replication?.inbox.isEmpty === true) this.#replication.ping();
    return this.position.at >= end;
  }

  scopeOf(table: TableName): Scope | undefined {
    return this.catalog.scopes.get(nameKeyOf(table));
  }

  snapshotSource(table: TableName): Struct {
    const common = this.#commonSource(BigInt(this.#context.clock.wallMs()) * 1_000n, true);
    return sourceOf(common, table, null, this.position.at);
  }

  /** Turns the waiting replication messages into changes, and advances `position`. */
  async read(waits: boolean): Promise<Change[]> {
    this.#replication ??= await this.#startReplication();
    const changes: Change[] = [];
    const { inbox } = this.#replication;
    for (const message of waits ? await inbox.take() : inbox.takeNow()) {
      if (this.#history?.isReached(message) === true) this.#history = undefined;
      // The server describes a table only once.
      if (this.#history !== undefined && message.kind !== 'relation') continue;
      switch (message.kind) {
        case 'row':
          if (this.#hasOldName(message.relation)) await this.#rename(message.relation);
          this.#addRow(message, changes);
          break;
        case 'begin': {
          this.#copies.check(message);
          const common = this.#commonSource(message.timeMicros, false);
          this.#transaction = { at: message.commitLsn, common, xid: message.xid, changes: 0, mark: markOf(message) };
          this.access.sawTransaction(message.xid);
          break;
        }
        case 'commit':
          this.#lastTransactionMark = this.#transaction?.mark;
          this.#transaction = undefined;
          this.position = { at: message.endLsn, changes: 0 };
          break;
        case 'keepAlive':
          // All transactions before it were sent. This moves the slot while only other tables change.
          if (this.#transaction === undefined && message.lsn > this.position.at)
            this.position = { at: message.lsn, changes: 0 };
          break;
        case 'relation':
          await this.#setRelation(message.relation);
          break;
        case 'truncate':
          for (const relation of message.relations) {
            if (this.#hasOldName(relation)) await this.#rename(relation);
            this.#addRow({ op: 't', relation, lsn: message.lsn }, changes);
          }
      }
    }
    return changes;
  }

  async complete(changes: Change[], mayBeCompacted: (table: TableName) => Promise<boolean>): Promise<Change[]> {
    const incomplete = new Set(
      changes.flatMap(({ table, after }) => (after?.includes(undefined) === true ? table : [])),
    );
    if (incomplete.size === 0) return changes;
    const { filter, readsUnchanged } = this.#options;
    const whole = new Set<TableName>();
    for (const table of incomplete) if (readsUnchanged || (await mayBeCompacted(table))) whole.add(table);
    return readUnchangedValues(this.database, changes, {
      needsValue: (table, column) => whole.has(table) && filter.hasColumn(table, column),
      beforeRead: (read) => this.#waitUntilVisible(read),
    });
  }

  offsetOf({ at, changes }: LogPosition): JsonObject {
    return {
      lsn: formatLsn(at),
      changes,
      ...(this.#lastTransactionMark !== undefined && { last: this.#lastTransactionMark }),
      ...this.#copies.offsetOf(at),
    };
  }

  /** The slot keeps a transaction whose commit record begins at the confirmed LSN. */
  confirm({ at }: LogPosition): void {
    if (this.#history === undefined) this.#replication?.confirm(at);
  }

  async close(): Promise<void> {
    await Promise.all([this.#replication?.close(), this.#closeExporter(), this.database.close()]);
    if (this.catalog.database !== this.database) await this.catalog.database.close();
  }

  async #continueAt(offset: JsonObject, slot: Slot | undefined): Promise<void> {
    const { lsn, changes = 0, last } = offset;
    const [at, name] = [parseLsn(lsn as string), this.#options.slot];
    if (slot === undefined)
      throw new LostHistory(`The replication slot ${name} is gone, so changes are missing. ${startOver}`);
    const confirmed = parseLsn(slot.confirmedLsn);
    if (confirmed > at)
      throw new LostHistory(
        `The slot ${name} is ahead of the connector; another reader has taken changes. ${startOver}`,
      );
    if (parseLsn(String((await this.database.query(`select ${logEnd}`))[0]?.[0])) < at) throw diverged();
    await this.#copies.load(offset, at);
    this.position = { at, changes: Number(changes) };
    this.#lastTransactionMark = typeof last === 'string' ? last : undefined;
    if (this.#lastTransactionMark !== undefined) this.#history = new History(at, this.#lastTransactionMark, confirmed);
  }

  /** The log lacks what a transaction has written before the table was published, so the snapshot must see that transaction. */
  async #waitForWriters(tables: readonly TableName[]): Promise<void> {
    const haveEnded = await this.access.awaitWriters(tables);
    if (await haveEnded()) return;
    this.#context.logger.info('the snapshot waits for open transactions that have written its tables');
    while (!(await haveEnded())) await this.#context.sleep(copyRetryMs);
  }

  /**
   * While a commit waits for a synchronous standby, a query finds its rows as they were before. The wait has an end, because the
   * server may count this source as that standby.
   */
  async #waitUntilVisible(changes: readonly Change[]): Promise<void> {
    const { clock } = this.#context;
    const endMs = clock.monotonicMs() + unseenCommitMsMax;
    const idOf = ({ source }: Change): number => Number(source['txId']);
    for (let step = 1; clock.monotonicMs() < endMs; step++) {
      if (await this.access.sees(changes.map(idOf))) return;
      await this.#context.sleep(doubledMs(1, copyRetryMs, step));
    }
    const reason = 'had a slow commit, and may have large values';
    for (const change of changes)
      if (!(await this.access.sees([idOf(change)]))) this.gaps.push({ tables: [change.table], at: change.at, reason });
  }

  /** Adds one change. Changes may share an LSN, as in a `COPY`, so the position counts them, and a restart skips that many. */
  #addRow({ op, relation, before, after, isKeyOnly, lsn }: Logged, changes: Change[]): void {
    const transaction = this.#transaction;
    if (transaction === undefined) throw new Error('PostgreSQL has sent a change outside a transaction.');
    const { at } = transaction;
    if (++transaction.changes <= this.position.changes && at === this.position.at) return;
    this.position = { at, changes: transaction.changes };
    this.#lastTransactionMark = transaction.mark;
    const captured = this.#relations.get(relation);
    if (captured === undefined) return;
    if (!captured.hasChanges) this.#reportRenameOrKeyChange(captured.relation, captured.current, captured.table.key);
    captured.hasChanges = true;
    if (captured.unknownArrays.length > 0) for (const row of [before, after]) fitArrays(captured, row);
    const { table } = captured;
    const { columns } = captured.relation;
    const old =
      isKeyOnly === true
        ? before?.map((value, index) => (columns[index]?.isIdentity === true ? value : undefined))
        : before;
    // A large value is not null. The old row has null for it if its partition logs only the key.
    const now =
      old && after?.includes(undefined)
        ? after.map((value, index) => (value === undefined ? (old[index] ?? undefined) : value))
        : after;
    const source = sourceOf(transaction.common, table, transaction.xid, lsn);
    changes.push({ op, table, before: old, after: now, at, source });
  }

  /**
   * Whether the server's description of a table has an outdated name. It sends no new one after a partitioned table or a schema is renamed.
   * The last review is trusted if it ran between the description and this change; otherwise a differing name is reported as a gap.
   */
  #hasOldName(id: number): boolean {
    const description = this.#descriptions.get(id);
    const at = this.#transaction?.at;
    if (description === undefined || at === undefined || description.checkedAt === at) return false;
    description.checkedAt = at;
    const { tables, beganAt, endedAt } = this.catalog.lastReview;
    const reviewed = tables.get(id);
    const { schema, name } = description.relation;
    if (reviewed ? reviewed.schema === schema && reviewed.name === name : !this.#relations.get(id)) return false;
    if (description.at < beganAt && at >= endedAt) return true;
    if (reviewed !== undefined) this.gaps.push({ tables: [reviewed], at, reason: underAnotherName });
    return false;
  }

  async #rename(id: number): Promise<void> {
    const relation = this.#descriptions.get(id)?.relation;
    const table = this.catalog.lastReview.tables.get(id) ?? (await describeById(this.database, id));
    if (relation && table) await this.#setRelation({ ...relation, schema: table.schema, name: table.name });
  }

  async #setRelation(relation: Relation): Promise<void> {
    const { at } = this.#transaction ?? this.position;
    this.#descriptions.set(relation.id, { relation, at, checkedAt: at });
    const isCaptured = this.#options.filter.hasTable(relation);
    this.#relations.set(relation.id, isCaptured ? await loggedTableOf(this.database, relation) : undefined);
    if (!isCaptured) this.#reportRenameOrKeyChange(relation, undefined, []);
  }

  /** Compares the logged name and key with the catalog. A periodic review misses a migration that is undone first, or on a new table. */
  #reportRenameOrKeyChange(relation: Relation, current: CatalogTable | undefined, loggedKey: readonly string[]): void {
    const renamed = this.catalog.sawTable(relation, current);
    const at = this.#transaction?.at;
    if (at === undefined) return;
    if (renamed !== undefined) this.gaps.push({ tables: [renamed], at, reason: underAnotherName });
    if (current?.id !== relation.id) return;
    const key = columnsNamed(current, current.key).flatMap(({ name, isGenerated }) => (isGenerated ? [] : name));
    if (key.length === current.key.length && key.join() !== loggedKey.join())
      this.gaps.push({ tables: [relation], at, reason: 'has got another key' });
  }

  async #createSlot(name: string, kind: 'TEMPORARY' | ''): Promise<bigint> {
    this.#context.logger.info('creating a replication slot, which waits for open transactions', { slot: name });
    const connection = await this.#options.openReplication();
    try {
      const options = kind === '' && this.#options.failover ? "(SNAPSHOT 'export', FAILOVER true)" : 'EXPORT_SNAPSHOT';
      const command = `CREATE_REPLICATION_SLOT ${connection.quote(name)} ${kind} LOGICAL pgoutput ${options}`;
      const [[, lsn, snapshot] = []] = await connection.query(command);
      this.#exported = { connection, snapshot: String(snapshot), lsn: parseLsn(String(lsn)) };
      return this.#exported.lsn;
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  async #closeExporter(): Promise<void> {
    const connection = this.#exported?.connection;
    this.#exported = undefined;
    await connection?.close();
  }

  async #startReplication(): Promise<Replication> {
    await this.#closeExporter();
    // Zero lets the server begin at the confirmed position of the slot.
    const start = { ...this.#options, lsn: this.#history === undefined ? this.position.at : 0n };
    return new Replication(await this.#options.openReplication(), start, this.#context);
  }

  #commonSource(micros: bigint, isSnapshot: boolean): Struct {
    return commonSource(this.connector, this.#options.server, this.database.address.database, micros, isSnapshot);
  }
}
