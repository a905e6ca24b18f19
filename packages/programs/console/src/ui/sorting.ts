/** The order of a list. The address has it, as in `topics-sort=-size` for the largest topic first. */
import { go, linkWith, useAddress } from '../address.ts';

/** Undefined if the value is unknown. Such rows are last in both directions. */
export type SortValue = string | number | undefined;

export interface Sorting {
  /** The `sortNameOf` of a column, or empty. */
  readonly name: string;
  readonly isDescending: boolean;
  /** Takes a name with an optional minus, and returns to the first page. */
  readonly choose: (order: string) => void;
}

/** "Records (estimate)" is `records`, and "Behind by" is `behind-by`. */
export const sortNameOf = (title: string): string => title.toLowerCase().replace(/ \(.*/, '').replaceAll(' ', '-');

export function useSorting(noun: string): Sorting {
  const prefix = noun.toLowerCase();
  const order = useAddress().query.get(`${prefix}-sort`) ?? '';
  return {
    name: order.replace(/^-/, ''),
    isDescending: order.startsWith('-'),
    choose: (next) => go(linkWith({ [`${prefix}-sort`]: next, [`${prefix}-page`]: undefined }), 'replace'),
  };
}

/** Rows with equal values keep their order. Numbers in texts count as numbers, so `shard-2` is before `shard-10`. */
export function sorted<Row>(rows: readonly Row[], valueOf: (row: Row) => SortValue, isDescending: boolean): Row[] {
  const collator = new Intl.Collator('en', { numeric: true });
  const compare = (one: SortValue, other: SortValue): number => {
    if (one === undefined || other === undefined) return Number(one === undefined) - Number(other === undefined);
    const isNumeric = typeof one === 'number' && typeof other === 'number';
    const ascending = isNumeric ? one - other : collator.compare(String(one), String(other));
    return isDescending ? -ascending : ascending;
  };
  return rows
    .map((row) => ({ row, value: valueOf(row) }))
    .sort((one, other) => compare(one.value, other.value))
    .map(({ row }) => row);
}
