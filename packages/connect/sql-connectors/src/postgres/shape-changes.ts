/**
 * Decides whether a migration has changed a table's rows, by comparing two shapes. A shape is a stored summary of the table's catalog
 * entries. Each function returns a reason that continues a sentence which begins with the table's name, or undefined.
 */
import { returnedColumn } from '../source/dropped-columns.ts';

/** A shape that version 0.4 has stored lacks the optional fields. */
export type Shape = {
  /** By number: the name, the transaction that changed the column last, and whether old rows have a value for it. */
  readonly columns: Readonly<Record<string, readonly [name: string, version: string, isFilled: boolean]>>;
  /** By the numbers of the columns: the ids of their types, and their lengths or precisions. */
  readonly types?: Readonly<Record<string, readonly [id: number, modifier: number]>>;
  /** The numbers of the generated columns that the log and `columns` lack. After `DROP EXPRESSION`, such a column keeps its values. */
  readonly generated?: readonly number[];
  /** How many columns were ever dropped. */
  readonly drops?: number;
  /** By the ids of the partitions, or of the table itself: their files. */
  readonly files: Readonly<Record<string, string>>;
  /** The id of the table with its large values, or 0. */
  readonly toast?: number;
  /** By the ids of the labels of its enums. */
  readonly labels: Readonly<Record<string, string>>;
  /** By the ids of the partitions: the transactions that attached them. */
  readonly links: Readonly<Record<string, string>>;
  /** The id of the entry that lists the table in the publication, or empty. */
  readonly listing: string;
  /** The transactions that changed the publication last, added the schema to it, and moved the table into the schema. */
  readonly route?: string;
  readonly dropped: readonly string[];
  readonly key: string;
  readonly id: number;
  readonly scope: string;
};

export function namesOf({ columns }: Shape): string[] {
  return Object.values(columns).map(([name]) => name);
}

/** Why rows may have come or gone. That also concerns a table which is empty now. */
export function changeOfRows(old: Shape, now: Shape): string | undefined {
  if (old.id !== now.id) return 'was dropped and created again';
  if (old.scope !== now.scope) return 'has another row filter in the publication';
  if (old.listing !== now.listing || (old.route ?? now.route) !== now.route)
    return 'was out of the publication for a while, or is listed there in another way';
  if (Object.entries(old.links).some(([id, link]) => (now.links[id] ?? link) !== link))
    return 'has a partition that was detached for a while';
  if (Object.keys(old.files).some((id) => !(id in now.files))) return 'has lost the rows of a partition';
  if (!isRewritten(old, now)) return undefined;
  // The log has the TRUNCATE of a whole table, but not that of one partition.
  if (!(String(now.id) in now.files)) return 'has a partition that was truncated or rewritten';
  // The server refuses SET UNLOGGED only for a table that a publication lists by name. The statement makes a new table for large values,
  // which TRUNCATE and VACUUM FULL keep. For a table that has none, the catalog does not tell the three apart.
  if (now.listing !== '' || (now.toast !== 0 && now.toast === old.toast)) return undefined;
  return isAltered(old, now) ? converted : 'was rewritten, and may have been changed while it was unlogged';
}

/** Why the rows, if there are any, may have other values. */
export function changeOfValues(old: Shape, now: Shape): string | undefined {
  const names = namesOf(old);
  const lostColumns = Object.keys(old.columns).filter((number) => !(number in now.columns)).length;
  // A column that came and went between the two shapes may have had the name of a new one.
  const hadOthers = old.drops !== undefined && (now.drops ?? 0) - old.drops > lostColumns;
  return [
    isRewritten(old, now) && isAltered(old, now) && converted,
    returnedColumn(old.dropped, namesOf(now)),
    old.key !== now.key && 'has got another key',
    Object.entries(old.labels).some(([id, label]) => (now.labels[id] ?? label) !== label) &&
      'has an enum with a renamed value',
    ...Object.entries(now.columns).map(([number, [name, , isFilled]]) => {
      const [earlier] = old.columns[number] ?? [];
      if (earlier !== undefined) return earlier !== name && `has the renamed column ${name}`;
      if (isFilled || names.includes(name) || old.generated?.includes(Number(number)) === true)
        return `has got the column ${name} with a value for its existing rows`;
      return hadOthers && `has the column ${name}, which may have been dropped and added again`;
    }),
  ].find((one) => typeof one === 'string');
}

const converted = 'was rewritten with new or converted values';

function isRewritten(old: Shape, now: Shape): boolean {
  return Object.entries(old.files).some(([id, file]) => now.files[id] !== file);
}

function isAltered(old: Shape, now: Shape): boolean {
  return Object.entries(now.columns).some(([number, [, version]]) => old.columns[number]?.[1] !== version);
}
