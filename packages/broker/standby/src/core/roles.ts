/** Decides what the report of the other site means for this one. These two rules close a replaced primary, and end a switch. */
import { assert } from '@ottla/base';
import type { Site } from '@ottla/metadata-core';
import type { SiteReport } from '@ottla/rpc';

export function isPrimary({ phase }: { readonly phase: string }): boolean {
  return phase === 'primary' || phase === 'closing';
}

/** A report may be old. Both rules rest on facts that stay true: an era has begun, or its primary was replaced (INV-STANDBY-1). */
export function phaseAfterReport(site: Site, other: SiteReport): 'replaced' | 'promoting' | undefined {
  assert(site.other.clusterId === other.clusterId, 'the report is from the paired site');
  if (isPrimary(site) && other.era > site.era) return 'replaced';
  const isHandedOver = other.phase === 'replaced' && other.era === site.era && site.point?.isFinal === true;
  return site.phase === 'following' && isHandedOver ? 'promoting' : undefined;
}

/** The stop of a standby whose primary is a copy from before its promotion. Such a site takes no point, so `rewind` cannot follow it. */
export function whyEraIsLost(site: Site, other: SiteReport): string | undefined {
  if (site.phase !== 'following' || other.era >= site.era) return undefined;
  return `The other site has gone backwards: it is in era ${other.era}, and this standby in era ${site.era}. The standby keeps its data, and copies nothing. Start the other site with its newest directories, or run "ottla standby promote --force" here, and then "ottla standby unpair" to pair an empty cluster.`;
}

/**
 * Whether a replaced primary runs on an older copy of its data than the one that its successor had followed, such as a disk snapshot. Its
 * logs may then have other records than the successor's at the same offsets and leader epochs, also below the point of the promotion.
 */
export function isOlderCopy(
  { pointSerial = 0, generation }: Site,
  successor: { readonly seenSerial?: number | undefined; readonly seenGeneration?: number | undefined },
): boolean {
  return pointSerial < (successor.seenSerial ?? 0) || generation !== (successor.seenGeneration ?? generation);
}
