/** The sums over topics and groups that several pages show. */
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
  readonly unknownBecause?: string;
}

export interface Lags {
  readonly groups: readonly GroupLag[];
  readonly incompleteBecause?: string;
}

/** A query that repeats one parameter. */
export function repeated(parameter: string, values: readonly string[]): string {
  return new URLSearchParams(values.map((value) => [parameter, value])).toString();
}
