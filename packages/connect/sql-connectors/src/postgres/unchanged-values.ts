/**
 * An update does not send large (TOAST) values that it left alone, so they are read from the table. If one has changed again meanwhile, a
 * later event has the same value. A user may ask for Debezium's mark instead, at which a sink keeps its value. That fails if the type has
 * no room for the mark, if the row has a new key, or if compaction removes the record with the value, so those are always read.
 */
import { ConnectConfigError } from '@ottla/connect';
import { type Column, codeOf, columnsNamed, quoteTable, type Raw, type Table } from '../database.ts';
import type { Change } from '../source/change-log.ts';
import { changesKey } from '../source/events.ts';
import { markOf } from '../source/row-format.ts';
import type { Postgres } from './database.ts';
import { obstacleOf } from './row-security.ts';

/** The table or the column was dropped or renamed after the change, the key has another type, or the user lacks a right. */
const unreadableCodes = ['42P01', '42703', '22P02', '42501'];

interface Reading {
  /** Whether a column of this table must have its value in each event. */
  readonly needsValue: (table: Table, column: string) => boolean;
  /** Gets the changes whose values are about to be read. */
  readonly beforeRead: (incomplete: readonly Change[]) => Promise<void>;
}

/** Fills in the missing values in `changes`, with one query for each incomplete row. A value stays missing if its row is gone. */
export async function readUnchangedValues(
  database: Postgres,
  changes: Change[],
  { needsValue, beforeRead }: Reading,
): Promise<Change[]> {
  await beforeRead(changes.filter((change) => columnsToRead(change, needsValue).length > 0));
  for (const [index, change] of changes.entries()) {
    const { table, after } = change;
    const missing = columnsToRead(change, needsValue);
    if (after === undefined || missing.length === 0) continue;
    const key = columnsNamed(table, table.key);
    const list = (columns: readonly Column[]): string => columns.map(({ name }) => database.quote(name)).join();
    const condition = `(${list(key)}) = (${key.map((_, index) => database.parameter(index)).join()})`;
    const values = key.map((column) => after[table.columns.indexOf(column)] ?? null);
    const [row] = await database
      .query(`select ${list(missing)} from ${quoteTable(database, table)} where ${condition}`, values)
      .catch((error: unknown): Raw[][] => {
        if (unreadableCodes.includes(codeOf(error))) return [];
        throw error;
      });
    if (row === undefined) {
      // The event would have null for a value that still exists. The task waits at this change instead, until the user may read it.
      const obstacle = await obstacleOf(database, table);
      if (obstacle === undefined) continue;
      throw new ConnectConfigError(
        `An update has left out the large value of ${list(missing)}, which cannot be read. ${obstacle}`,
      );
    }
    const filled = table.columns.map((column, index) =>
      missing.includes(column) ? row[missing.indexOf(column)] : after[index],
    );
    changes[index] = { ...change, after: filled };
  }
  return changes;
}

function columnsToRead(change: Change, needsValue: Reading['needsValue']): Column[] {
  const { table, after } = change;
  if (after?.includes(undefined) !== true || table.key.length === 0) return [];
  const isMoved = changesKey(change);
  return table.columns.filter(
    ({ name, type }, index) =>
      after[index] === undefined &&
      type !== undefined &&
      (isMoved || markOf(type.schema) === null || needsValue(table, name)),
  );
}
