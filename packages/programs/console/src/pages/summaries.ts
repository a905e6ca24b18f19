/** The sums over topics and groups that several pages show. */
export interface TopicUsage {
  readonly name: string;
  readonly internal: boolean;
  readonly partitions: number;
  readonly endOffsets: number;
  readonly offsets: number;
  readonly sizeBytes: number;
  readonly underReplicated: number;
  readonly unavailable: number;
}

export interface Usage {
  readonly topics: readonly TopicUsage[];
}

export interface TimedUsage extends Usage {
  readonly timeMs: number;
}

export interface GroupLag {
  readonly groupId: string;
  readonly state: string;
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

/** Records per second by topic. A topic counts only if all its partitions have answered both times. */
export function ratesOf(before: TimedUsage, after: TimedUsage): Map<string, number> {
  const earlier = new Map(before.topics.map((topic) => [topic.name, topic]));
  const seconds = Math.max(1, after.timeMs - before.timeMs) / 1000;
  const rates = after.topics.flatMap(({ name, internal, endOffsets, unavailable }) => {
    const old = earlier.get(name);
    const counts = !internal && unavailable === 0 && old?.unavailable === 0;
    return counts ? [[name, Math.max(0, endOffsets - old.endOffsets) / seconds] as const] : [];
  });
  return new Map(rates);
}
