/** The sums over topics and groups that several pages show. */
import { count, duration, unknown } from '../text/format.ts';

export interface TopicUsage {
  readonly name: string;
  readonly internal: boolean;
  readonly usedBy?: string;
  readonly partitions: number;
  readonly offsets: number;
  readonly sizeBytes: number;
  readonly underReplicated: number;
  readonly unavailable: number;
}

export interface Usage {
  readonly topics: readonly TopicUsage[];
}

export interface GroupLag {
  readonly groupId: string;
  readonly state: string;
  readonly protocolType: string;
  readonly memberCount: number;
  readonly topics: readonly string[];
  readonly lag: number;
  readonly lagMs: number;
  readonly uncommitted: number;
  readonly unknownBecause?: string;
}

export interface Lags {
  readonly groups: readonly GroupLag[];
  readonly incompleteBecause?: string;
}

type LagSums = Pick<GroupLag, 'lag' | 'lagMs' | 'uncommitted'> & { readonly unknownBecause?: string | undefined };

/** A partition without a commit has no known lag, so the sum must not look like that of a group that has caught up. */
function sumText(sums: LagSums | undefined, textOf: (sums: LagSums) => string): string {
  if (sums === undefined || sums.unknownBecause !== undefined) return unknown;
  if (sums.uncommitted === 0) return textOf(sums);
  return sums.lag === 0 ? 'no commit' : `at least ${textOf(sums)}`;
}

export const lagText = (sums: LagSums | undefined): string => sumText(sums, ({ lag }) => count(lag));
export const behindText = (sums: LagSums | undefined): string => sumText(sums, ({ lagMs }) => duration(lagMs));

/** A query that repeats one parameter. */
export function repeated(parameter: string, values: readonly string[]): string {
  return new URLSearchParams(values.map((value) => [parameter, value])).toString();
}
