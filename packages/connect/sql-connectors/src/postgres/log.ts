/** PostgreSQL's changes, from a logical replication slot. A position has the LSN of its transaction's commit record. */

import { type Field, type Finding, type JsonObject, type PluginContext, type Struct, warn } from '@ottla/connect';
import {
  bytesOf,
  type Column,
  fullName,
  nameKeyOf,
  quoteTable,
  type Raw,
  type Table,
  type TableName,
} from '../database.ts';
import { recentTransactionsMax, slotWaitMsMax } from '../limits.ts';
import {
  type Change,
  type ChangeLog,
  type LogPosition,
  LostHistory,
  type Review,
  type Scope,
  startOver,
} from '../source/change-log.ts';
import { commonSource } from '../source/events.ts';
import type { Filter } from '../source/filter.ts';
import type { Postgres } from './database.ts';
import { sourceFields, sourceOf } from './event-source.ts';
import { diverged, History, markOf } from './history.ts';
import { formatLsn, parseLsn, type Relation, type RowMessage } from './pgoutput.ts';
import {
  checkServer,
  findSlot,
  hasAllTables,
  logEnd,
  type Names,
  publish,
  publishedTables,
  republish,
  type Slot,
} from './publication.ts';
import { scopesOf } from './publication-scope.ts';
import { Replication } from './replication.ts';
import { reviewShapes } from './shapes.ts';
import { readUnchangedValues } from './unchanged-values.ts';

export interface LogOptions extends Names {
  readonly server: string;
  readonly rowsMax: number;
  readonly filter: Filter;
  /** Without it, no slot is left on the server. */
  readonly follows: boolean;
  /** Whether a snapshot that nothing follows heeds the publication too. */
  readonly isScoped: boolean;
  readonly openReplication: () => Promise<Postgres>;
}

interface Captured {
  readonly table: Table;
  readonly isIdentity: readonly boolean[];
}

type Logged = Pick<Change, 'op'> &
  Pick<RowMessage, 'relation' | 'lsn'> &
  Partial<Pick<RowMessage, 'before' | 'after' | 'isKeyOnly'>>;

export class PostgresLog implements ChangeLog {
  readonly database: Postgres;
  readonly connector = 'postgresql';
  readonly sourceFields: readonly Field[] = sourceFields;
  position: LogPosition = { at: 0n, changes: 0 };
  readonly #options: LogOptions;
  readonly #context: PluginContext;
  /** Undefined for a table that is not captured. */
  readonly #relations = new Map<number, Captured | undefined>();
  /** For a publication of all tables: the ids of those that were not captured from their creation on. */
  #olderIds: Set<number> | undefined;
  #problems: { readonly text: string; readonly retract?: () => void } = { text: '' };
  #scopes: ReadonlyMap<string, Scope> = new Map();
  /** The mark of the last transaction, or empty. Undefined while it is not known. */
  #last: string | undefined = '';
  /** Set until the slot has sent everything before the position again. */
  #history: History | undefined;
  /** The ids of the last transactions that were read. */
  #recent: number[] = [];
  /** The connection that created the slot. Its snapshot is valid until its next command. */
  #exported: { readonly connection: Postgres; readonly snapshot: string; readonly lsn: bigint } | undefined;
  #replication: Replication | undefined;
  #transaction:
    | { readonly at: bigint; readonly common: Struct; readonly xid: number; readonly mark: string; changes: number }
    | undefined;

  constructor(database: Postgres, options: LogOptions, context: PluginContext) {
    this.database = database;
    this.#options = options;
    this.#context = context;
  }

  async check(): Promise<Finding[]> {
    return this.#options.follows ? checkServer(this.database, this.#options, this.#options.filter) : [];
  }

  async prepare(offset: JsonObject | undefined): Promise<TableName[]> {
    const { database } = this;
    const { slot: name, filter, follows } = this.#options;
    await database.query('set statement_timeout = 0');
    await database.query('set idle_in_transaction_session_timeout = 0');
    if (this.#options.isScoped) await this.#readScopes();
    if (!follows) return (await database.tables(false)).filter((table) => filter.hasTable(table));
    let slot = await this.#freeSlot();
    if (slot?.isLost === true && this.#options.recopies) {
      await database.query('select pg_drop_replication_slot($1)', [name]);
      slot = undefined;
    }
    if (offset !== undefined) await this.#continueAt(offset, slot);
    // The slot cannot decode changes that are older than the publication.
    const tables = await publish(database, this.#options, filter);
    await this.#readScopes();
    if (slot?.failsOver === false && this.#options.failover) {
      const connection = await this.#options.openReplication();
      await connection
        .query(`ALTER_REPLICATION_SLOT ${connection.quote(name)} (FAILOVER true)`)
        .finally(() => connection.close());
    }
    // After a crash, the slot may send transactions again that an earlier reader has confirmed.
    if (offset === undefined) this.#last = slot === undefined ? '' : undefined;
    if (offset === undefined)
      this.position = { at: slot ? parseLsn(slot.confirmedLsn) : await this.#createSlot(name, ''), changes: 0 };
    // After the slot, which has waited for transactions that may have created and filled tables.
    if (await hasAllTables(database, this.#options.publication)) {
      const ids = await database.query("select oid from pg_class where relkind in ('r', 'p')");
      this.#olderIds = new Set(ids.map(([id]) => Number(id)));
    }
    return tables;
  }

  async beginSnapshot(): Promise<bigint> {
    const { database } = this;
    let lsn = 0n;
    if (this.#options.follows) {
      const [[pid] = []] = await database.query('select pg_backend_pid()');
      lsn = this.#exported?.lsn ?? (await this.#createSlot(`ottla_snapshot_${Number(pid)}`, 'TEMPORARY'));
    }
    await database.query('begin isolation level repeatable read read only');
    if (this.#exported !== undefined)
      await database.query(`set transaction snapshot ${database.client.escapeLiteral(this.#exported.snapshot)}`);
    await this.#closeExporter();
    return lsn;
  }

  /** A table that `ALTER TABLE` has rewritten looks empty to an older snapshot. */
  async enterTable(table: TableName): Promise<void> {
    const quoted = quoteTable(this.database, table);
    await this.database.query(`lock table ${quoted} in access share mode`);
    const query = `select 1 from pg_class where relfilenode <> pg_relation_filenode(oid)
      and (oid = $1::regclass or oid in (select relid from pg_partition_tree($1::regclass)))`;
    if ((await this.database.query(query, [quoted])).length > 0)
      throw new Error(`${fullName(table)} was rewritten during the snapshot. The task continues with a new snapshot.`);
  }

  async joinedTables(): Promise<TableName[]> {
    const { tables, problems } = await republish(this.database, this.#options, this.#options.filter);
    if (problems !== this.#problems.text) {
      this.#problems.retract?.();
      const shown = problems !== '' && { retract: warn(this.#context, `New tables are not read. ${problems}`) };
      this.#problems = { text: problems, ...shown };
    }
    return tables.filter(({ id = 0 }) => this.#olderIds?.has(id) ?? true);
  }

  async review(
    watched: readonly TableName[],
    shapeOf: (table: TableName) => JsonObject | undefined,
  ): Promise<Review[]> {
    const { publication: name, filter, follows } = this.#options;
    if (!follows) return [];
    await this.#readScopes();
    const tables = ((await publishedTables(this.database, name)) ?? []).filter((table) => filter.hasTable(table));
    const present = new Set(tables.map(nameKeyOf));
    const gone = watched.filter((table) => !present.has(nameKeyOf(table)) && shapeOf(table) !== undefined);
    return [
      ...gone.map((table) => ({
        table,
        shape: undefined,
        reason: 'was dropped or renamed, or has left the publication',
      })),
      ...(await reviewShapes(this.database, { name, tables, scopes: this.#scopes }, shapeOf)),
    ];
  }

  /** The place of the next insert may lie behind the header of a page, which no keep-alive reaches on an idle server. */
  async end(): Promise<bigint> {
    const query =
      'select case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end';
    return parseLsn(String((await this.database.query(query))[0]?.[0]));
  }

  hasReached(end: bigint): boolean {
    if (this.position.at < end && this.#replication?.inbox.isEmpty === true) this.#replication.ping();
    return this.position.at >= end;
  }

  scopeOf(table: TableName): Scope | undefined {
    return this.#scopes.get(nameKeyOf(table));
  }

  /** A transaction is in the log before others can see it. It holds the lock on its id until they can. */
  async readCurrent(text: string, values: readonly Raw[], bytesMax: number = Infinity): Promise<Raw[][] | undefined> {
    const running = "select from pg_locks where mode = 'ExclusiveLock' and granted and transactionid::text = any($1)";
    if (this.#recent.length > 0 && (await this.database.query(running, [this.#recent])).length > 0) return undefined;
    this.#recent = [];
    return this.database.scan({ text, values }, Infinity).collect(bytesOf, bytesMax);
  }

  snapshotSource(table: TableName): Struct {
    const common = this.#commonSource(BigInt(this.#context.clock.wallMs()) * 1_000n, true);
    return sourceOf(common, table, null, this.position.at);
  }

  async read(waits: boolean): Promise<Change[]> {
    this.#replication ??= await this.#startReplication();
    const changes: Change[] = [];
    const { inbox } = this.#replication;
    for (const message of waits || !inbox.isEmpty ? await inbox.take() : []) {
      if (this.#history?.isReached(message) === true) this.#history = undefined;
      // The server describes a table only once.
      if (this.#history !== undefined && message.kind !== 'relation') continue;
      switch (message.kind) {
        case 'row':
          this.#addRow(message, changes);
          break;
        case 'begin': {
          const common = this.#commonSource(message.timeMicros, false);
          this.#transaction = { at: message.commitLsn, common, xid: message.xid, changes: 0, mark: markOf(message) };
          if (this.#recent.push(message.xid) > 2 * recentTransactionsMax) this.#recent.splice(0, recentTransactionsMax);
          break;
        }
        case 'commit':
          this.#last = this.#transaction?.mark;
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
          for (const relation of message.relations) this.#addRow({ op: 't', relation, lsn: message.lsn }, changes);
      }
    }
    return readUnchangedValues(this.database, changes);
  }

  offsetOf({ at, changes }: LogPosition): JsonObject {
    return { lsn: formatLsn(at), changes, ...(this.#last !== undefined && { last: this.#last }) };
  }

  /** The slot keeps a transaction whose commit record begins at the confirmed LSN. */
  confirm({ at }: LogPosition): void {
    if (this.#history === undefined) this.#replication?.confirm(at);
  }

  async close(): Promise<void> {
    await Promise.all([this.#replication?.close(), this.#closeExporter(), this.database.close()]);
  }

  async #continueAt({ lsn, changes = 0, last }: JsonObject, slot: Slot | undefined): Promise<void> {
    const [at, name] = [parseLsn(lsn as string), this.#options.slot];
    if (slot === undefined)
      throw new LostHistory(`The replication slot ${name} is gone, so changes are missing. ${startOver}`);
    const confirmed = parseLsn(slot.confirmedLsn);
    if (confirmed > at)
      throw new LostHistory(
        `The slot ${name} is ahead of the connector; another reader has taken changes. ${startOver}`,
      );
    if (parseLsn(String((await this.database.query(`select ${logEnd}`))[0]?.[0])) < at) throw diverged();
    this.position = { at, changes: Number(changes) };
    this.#last = typeof last === 'string' ? last : undefined;
    if (this.#last !== undefined) this.#history = new History(at, this.#last, confirmed);
  }

  async #readScopes(): Promise<void> {
    this.#scopes = (await scopesOf(this.database, this.#options.publication, this.#options.filter)).scopes;
  }

  /** Changes share LSNs, as the rows of a `COPY` do. So they are counted, and a restart skips that many. */
  #addRow({ op, relation, before, after, isKeyOnly, lsn }: Logged, changes: Change[]): void {
    const transaction = this.#transaction;
    if (transaction === undefined) throw new Error('PostgreSQL has sent a change outside a transaction.');
    const { at } = transaction;
    if (++transaction.changes <= this.position.changes && at === this.position.at) return;
    this.position = { at, changes: transaction.changes };
    this.#last = transaction.mark;
    const captured = this.#relations.get(relation);
    if (captured === undefined) return;
    const { table, isIdentity } = captured;
    const old = isKeyOnly === true ? before?.map((value, index) => (isIdentity[index] ? value : undefined)) : before;
    // A large value is not null. The old row has null for it if its partition logs only the key.
    const now =
      old && after?.includes(undefined)
        ? after.map((value, index) => (value === undefined ? (old[index] ?? undefined) : value))
        : after;
    const source = sourceOf(transaction.common, table, transaction.xid, lsn);
    changes.push({ op, table, before: old, after: now, at, source });
  }

  async #setRelation(relation: Relation): Promise<void> {
    const [known, captured] = [this.#relations.get(relation.id), await this.#capture(relation)];
    if (captured === undefined || (known !== undefined && fullName(known.table) !== fullName(relation)))
      this.#olderIds?.add(relation.id);
    this.#relations.set(relation.id, captured);
  }

  /** The message has the columns as they were at the change. The catalog adds what the message lacks. */
  async #capture(relation: Relation): Promise<Captured | undefined> {
    if (!this.#options.filter.hasTable(relation)) return undefined;
    const current = await this.database.describe(relation);
    const columns: Column[] = [];
    for (const { name, type: oid, modifier, isIdentity } of relation.columns) {
      const { type, sqlType, length } = await this.database.typeOf(oid, modifier);
      const known = current?.columns.find((column) => column.name === name);
      const isText = known?.sqlType === sqlType && known.type?.schema.type === 'string' && type.schema.type === 'array';
      const isOptional = known?.isOptional ?? (!isIdentity || relation.identity === 'f');
      columns.push({ name, type: isText ? known.type : type, sqlType, length, isOptional, isGenerated: false });
    }
    const identity = relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name);
    const declared = current?.key ?? [];
    const key = 'di'.includes(relation.identity)
      ? identity.sort((one, other) => declared.indexOf(one) - declared.indexOf(other))
      : declared;
    const table = { schema: relation.schema, name: relation.name, id: relation.id, columns, key };
    return { table, isIdentity: relation.columns.map(({ isIdentity }) => isIdentity) };
  }

  async #freeSlot(): Promise<Slot | undefined> {
    const { clock, signal } = this.#context;
    const endMs = clock.monotonicMs() + slotWaitMsMax;
    while (true) {
      const slot = await findSlot(this.database, this.#options.slot);
      if (slot?.isActive !== true) return slot;
      if (clock.monotonicMs() > endMs || signal.aborted)
        throw new Error(
          `The slot ${this.#options.slot} is in use, by an earlier task or by a connector with the same slot.name.`,
        );
      await this.#context.sleep(50);
    }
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
    // Zero lets the server begin at the confirmed place of the slot.
    const start = { ...this.#options, lsn: this.#history === undefined ? this.position.at : 0n };
    return new Replication(await this.#options.openReplication(), start, this.#context);
  }

  #commonSource(micros: bigint, isSnapshot: boolean): Struct {
    return commonSource(this.connector, this.#options.server, this.database.address.database, micros, isSnapshot);
  }
}
