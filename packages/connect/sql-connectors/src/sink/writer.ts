/** What the sink needs of a database, beyond queries. */
import type { Schema } from '@ottla/connect';
import { type Column, type Database, type Encode, type Raw } from '../database.ts';

/** The columns that some rows have, in one table. The same object serves all rows of that shape. */
export interface Target {
  /** Quoted. */
  readonly table: string;
  /** The columns of the key come first. */
  readonly columns: readonly Column[];
  readonly keyLength: number;
}

/** `create` is an `upsert` of rows that are probably new. The rows of a `delete` have only the key, and a `truncate` has no columns. */
export type Action = 'insert' | 'create' | 'upsert' | 'update' | 'delete' | 'truncate';

export interface Writer {
  readonly database: Database;
  /** The statements that begin and commit a transaction. The server ends it if the worker is silent for too long. */
  readonly begin: readonly string[];
  readonly commit: readonly string[];
  /** The statement that creates the table of offsets with this quoted name. */
  offsetsDefinition(table: string): string;
  /** The end of an `INSERT` that leaves existing rows alone. */
  readonly keepExisting: string;
  /** Why the user cannot write in this schema, or create a table there. Changes nothing. */
  problemOf(schema: string, mustCreate: boolean): Promise<string | undefined>;
  /** For the rest of the connection. Throws a `ConnectConfigError` if the user may not. */
  ignoreForeignKeys(): Promise<void>;
  /** The tables of a schema that refer to other rows. */
  referringTables(schema: string): Promise<string[]>;
  isForeignKeyError(error: unknown): boolean;
  /** The type of a new column. */
  typeOf(schema: Schema, isKey: boolean): string;
  /** Whether the name of a field means this column. */
  isSameName(field: string, column: string): boolean;
  encoderOf(schema: Schema, column: Column): Encode;
  /** Runs in a transaction. Unless the action is `insert`, no two rows have the same key. `sent` may be called when only the server has work left. */
  write(action: Action, target: Target, rows: readonly (readonly Raw[])[], sent?: () => void): Promise<void>;
  /** Whether the values of a row caused the error, rather than the table, the login or the connection. */
  isDataError(error: unknown): boolean;
}
