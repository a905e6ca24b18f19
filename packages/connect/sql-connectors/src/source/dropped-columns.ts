/** The topic still has the values of a dropped column. They are wrong if the table gets a new column with that name. */
import { droppedColumnsMax } from '../limits.ts';

/** The latest of the earlier names that the table does not have any more. */
export function droppedColumns(earlier: readonly string[], present: readonly string[]): string[] {
  return earlier.filter((name) => !present.includes(name)).slice(-droppedColumnsMax);
}

/** Continues a sentence that begins with the table. */
export function returnedColumn(dropped: readonly string[], present: readonly string[]): string | undefined {
  const name = dropped.find((one) => present.includes(one));
  return name === undefined
    ? undefined
    : `has lost the values of the column ${name}, which was dropped and added again`;
}
