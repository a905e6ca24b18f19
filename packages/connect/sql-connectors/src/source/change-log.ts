/** What the change source needs of a database's log: PostgreSQL's replication slot, or MySQL's binary log. */
import type { Field, JsonObject, Struct } from '@ottla/connect';
import type { Database, Raw, Table, TableName } from '../database.ts';

/** `at` is where a transaction stands in the log, and `changes` counts its changes that were read. */
export interface LogPosition {
  readonly at: bigint;
  readonly changes: number;
}

/** The values of a row in the order of the table's columns. Undefined: the log does not have that value. */
export type Values = readonly (Raw | undefined)[];

export interface Change {
  readonly op: 'c' | 'u' | 'd' | 't';
  /** The same object while the table keeps its columns. */
  readonly table: Table;
  readonly before: Values | undefined;
  readonly after: Values | undefined;
  /** `LogPosition.at` of its transaction. */
  readonly at: bigint;
  /** The field `source` of the event. */
  readonly source: Struct;
}

export interface ChangeLog {
  /** The connection for snapshots and for the catalog. */
  readonly database: Database;
  /** Debezium's name of the connector, and the fields that it adds to `source`. */
  readonly connector: string;
  readonly sourceFields: readonly Field[];
  /** Everything before it was returned by `read`. */
  readonly position: LogPosition;
  /** Sets `position` to the stored offset or, without one, to the present. Returns the captured tables. */
  prepare(offset: JsonObject | undefined): Promise<TableName[]>;
  /** Begins a transaction on `database` that sees exactly the transactions before the returned `at`. */
  beginSnapshot(tables: readonly TableName[]): Promise<bigint>;
  /** Called before the snapshot reads a table. Throws if the snapshot cannot see its rows any more. */
  enterTable?(table: TableName): Promise<void>;
  /** Captured tables that may have rows which `read` has never returned, such as renamed ones. `prepare` would return them. */
  joinedTables(): Promise<TableName[]>;
  /** The field `source` for the rows of a snapshot. */
  snapshotSource(table: TableName): Struct;
  /** The next changes of captured tables; none after a while. */
  read(): Promise<Change[]>;
  offsetOf(position: LogPosition): JsonObject;
  /** The events before this position are committed, so the server may forget them. */
  confirm?(position: LogPosition): void;
  close(): Promise<void>;
}
