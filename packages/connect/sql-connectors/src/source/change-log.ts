/** What the change source needs of a database's log: PostgreSQL's replication slot, or MySQL's binary log. */

import { ConnectConfigError, type Field, type JsonObject, type Struct } from '@ottla/connect';
import type { Database, Raw, Table, TableName } from '../database.ts';
import { type Refusal } from './refusals.ts';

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

/** Rows have changed without changes in the log. */
export interface Gap {
  /** Default: all. An empty name stands for all tables of its schema. Tables that are not captured may be among them. */
  readonly tables?: readonly TableName[];
  readonly at: bigint;
  /** Continues a sentence that begins with the table. */
  readonly reason: string;
}

/** A table whose entry in the catalog is new or has changed. With a `reason`, its rows have changed too. */
export interface Review {
  readonly table: TableName;
  /** Undefined if the table is gone. */
  readonly shape: JsonObject | undefined;
  readonly reason: string | undefined;
}

/** The part of a table that the log has. */
export interface Scope {
  readonly condition: string | undefined;
  readonly omitted: readonly string[];
}

export const startOver =
  "Delete the connector's offsets to copy the tables again. If nobody else writes their topics, first set snapshot.vanished.keys to delete.";

export const verifyAdvice = 'Compare it with its topic by ottla connect verify.';

/** The log cannot continue at the stored position. Only a new snapshot helps. */
export class LostHistory extends ConnectConfigError {}

export interface ChangeLog {
  /** The connection for snapshots and for the catalog. */
  readonly database: Database;
  /** Debezium's name of the connector, and the fields that it adds to `source`. */
  readonly connector: string;
  readonly sourceFields: readonly Field[];
  /** Everything before it was returned by `read`. */
  readonly position: LogPosition;
  /** What `read` has met. The caller removes them. */
  readonly gaps?: Gap[];
  /** The findings about the server and the captured tables. Undefined if they cannot have changed since the last call. */
  check(): Promise<Refusal[] | undefined>;
  /** Compares the captured tables with the shapes of earlier reviews. */
  review(watched: readonly TableName[], shapeOf: (table: TableName) => JsonObject | undefined): Promise<Review[]>;
  /** Whether `read` has met a statement that should be reviewed at once. */
  readonly isReviewDue?: boolean;
  /** Set after `prepare` if the offset is that of another server: its `at` there. */
  readonly formerAt?: bigint | undefined;
  /** The present end of the log, and whether `read` has returned everything before such an end. */
  end(): Promise<bigint>;
  hasReached(end: bigint): boolean;
  scopeOf?(table: TableName): Scope | undefined;
  /** The rows of a query that sees all changes which `read` has returned. Undefined if that is not possible right now. They end with the row that reaches `bytesMax`. */
  readCurrent(query: string, values: readonly Raw[], bytesMax?: number): Promise<Raw[][] | undefined>;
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
  /** The next changes of captured tables; none after a while, or at once without `waits`. */
  read(waits: boolean): Promise<Change[]>;
  offsetOf(position: LogPosition): JsonObject;
  /** The events before this position are committed, so the server may forget them. */
  confirm?(position: LogPosition): void;
  close(): Promise<void>;
}
