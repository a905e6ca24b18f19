/** The stored figures of one scenario, and how a page finds one of them. */
import type { Figure, Table } from './result.ts';

export interface Section {
  readonly name: string;
  /** The command that repeats the measurement. */
  readonly command: string;
  readonly machine: string;
  /** The compared server with its version. */
  readonly peer?: string;
  readonly commit: string;
  /** The duration of the whole set, if it is known. */
  readonly seconds?: number;
  readonly tables: readonly Table[];
  readonly pictures: ReadonlyArray<Pick<Figure, 'id' | 'title'>>;
  readonly skipped: readonly string[];
}

/** The address of a figure. The first table that has it counts. */
export interface Cell {
  /** The beginning of the table's title. */
  readonly table?: string;
  /** The first cell of the row. A table with one row needs none. */
  readonly row?: string;
  readonly column: string;
}

/** Undefined if the run has left this figure out, for example because of `--only`. */
export function findCell({ tables }: Section, { table = '', row, column }: Cell): string | undefined {
  return tables
    .filter(({ title }) => title.startsWith(table))
    .map(({ columns, rows }) => rows.find(([label]) => row === undefined || label === row)?.[columns.indexOf(column)])
    .find((text) => text !== undefined);
}
