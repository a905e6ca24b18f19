/** The sums over topics and groups that several pages show. */
import type { RestResponse } from '../rest-types.ts';
import { count, duration, unknown } from '../text/format.ts';
import type { Column } from '../ui/table.tsx';

export type TopicUsage = Usage['topics'][number];

export type Usage = RestResponse<'describeUsage'>;
export type GroupLag = Lags['groups'][number];

export type Lags = RestResponse<'describeLags'>;
type LagSums = Pick<GroupLag, 'lag' | 'lagMs' | 'uncommitted' | 'expired'> & {
  readonly unknownBecause?: string | undefined;
};

/** A partition without a commit has no known lag, so the sum must not look like that of a group that has caught up. */
function sumText(sums: LagSums | undefined, textOf: (sums: LagSums) => string): string {
  if (sums === undefined || sums.unknownBecause !== undefined) return unknown;
  if (sums.uncommitted === 0) return textOf(sums);
  return sums.lag === 0 ? 'no commit' : `at least ${textOf(sums)}`;
}

export const lagText = (sums: LagSums | undefined): string =>
  sumText(sums, ({ lag }) => count(lag)) + ((sums?.expired ?? 0) > 0 ? ` (${count(sums?.expired)} expired)` : '');
export const behindText = (sums: LagSums | undefined): string => sumText(sums, ({ lagMs }) => duration(lagMs));

/** The sortable columns Lag and Behind by. */
export function lagColumnsOf<Row>(sumsOf: (row: Row) => LagSums | undefined): Column<Row>[] {
  const known = (row: Row): LagSums | undefined =>
    sumsOf(row)?.unknownBecause === undefined ? sumsOf(row) : undefined;
  return [
    ['Lag', (row) => lagText(sumsOf(row)), 'number', (row) => known(row)?.lag],
    ['Behind by', (row) => behindText(sumsOf(row)), 'number', (row) => known(row)?.lagMs],
  ];
}

/** A query that repeats one parameter. */
export function repeated(parameter: string, values: readonly string[]): string {
  return new URLSearchParams(values.map((value) => [parameter, value])).toString();
}

export const incompleteLags = ({ groups, incompleteBecause }: Lags): string | undefined =>
  incompleteBecause ?? groups.find((group) => group.unknownBecause)?.unknownBecause;
