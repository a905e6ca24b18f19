/** Helpers for the plans that change a site, which is one of two paired clusters: a primary or its standby. */
import { ErrorCode, outcome } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import { incompleteNamesMax } from '../limits.ts';
import { accepted, type Plan, unchanged } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import type { Site, StandbyPoint } from '../state/standby.ts';

export function planned(records: readonly MetadataRecord[]): Plan {
  return accepted(records);
}

export function refused(message: string, code: ErrorCode = ErrorCode.POLICY_VIOLATION): Plan {
  return unchanged(outcome(code, message));
}

/** The record that applies `change` to the site, and raises its version. */
export function siteRecord(
  { version, phase, era, leaderEpoch, generation, other, point, pointSerial, seen }: Site,
  change: Partial<Site>,
): MetadataRecord {
  return {
    kind: 'siteSet',
    site: { version: version + 1, phase, era, leaderEpoch, generation, other, point, pointSerial, seen, ...change },
  };
}

/** Marks a topic as differing from the point, the state that the standby has last copied. Names beyond the limit become `(more)`. */
export function withIncomplete(point: StandbyPoint | undefined, name: string): StandbyPoint | undefined {
  if (point === undefined) return undefined;
  const named = point.incomplete.length < incompleteNamesMax || point.incomplete.includes(name) ? name : '(more)';
  return { ...point, incomplete: [...new Set([...point.incomplete, named])] };
}

export function highestLeaderEpoch({ topics, standby }: MetadataImage): number {
  let highest = standby?.leaderEpoch ?? 0;
  for (const { partitions } of topics.values())
    for (const { leaderEpoch } of partitions) highest = Math.max(highest, leaderEpoch);
  return highest;
}

/** Rises with each election in a partition of the site's recovery point. */
export function leaderEpochSum({ standby, topics }: MetadataImage): number {
  let sum = 0;
  for (const [topicId, { endOffsets }] of standby?.ranges ?? [])
    for (const { leaderEpoch } of topics.get(topicId)?.partitions.slice(0, endOffsets.length) ?? []) sum += leaderEpoch;
  return sum;
}
