/**
 * Decides what the report of the other site means for this one. The two sites of a pair report their phase and their era to each other.
 * The era counts promotions, so the site with the higher era is the rightful primary.
 *
 * For example, east is the primary of era 3 and is cut off, and an operator promotes west, which starts era 4. When east gets the next
 * report of west, it enters the phase `replaced` and stops serving clients. A planned switch has the opposite order: east closes and enters
 * `replaced` first, and west promotes itself only when it reads that in a report.
 */
import { assert } from '@ottla/base';
import type { Site } from '@ottla/metadata-core';
import type { SiteReport } from '@ottla/rpc';

export function isPrimary({ phase }: { readonly phase: string }): boolean {
  return phase === 'primary' || phase === 'closing';
}

/**
 * The phase that this site must enter; undefined if it stays in its own. A report may be delayed, so both rules rest on facts that stay
 * true: an era has begun, or its primary was replaced. So each era has at most one primary (INV-STANDBY-1).
 */
export function phaseAfterReport(site: Site, other: SiteReport): 'replaced' | 'promoting' | undefined {
  assert(site.other.clusterId === other.clusterId, 'the report is from the paired site');
  if (isPrimary(site) && other.era > site.era) return 'replaced';
  // A final recovery point was taken after the primary had closed, so it has all writes.
  const isHandedOver = other.phase === 'replaced' && other.era === site.era && site.point?.isFinal === true;
  return site.phase === 'following' && isHandedOver ? 'promoting' : undefined;
}

/**
 * The reason why a standby stops if the other site has fallen back to an earlier era; undefined otherwise. Suppose west was promoted to era 4,
 * and is then started from a disk snapshot of era 3. West does not know that it is the primary, and offers no recovery point. So the
 * message cannot advise a rewind, which takes the standby back to such a point.
 */
export function whyEraIsLost(site: Site, other: SiteReport): string | undefined {
  if (site.phase !== 'following' || other.era >= site.era) return undefined;
  return `The other site has gone backwards: it is in era ${other.era}, and this standby in era ${site.era}. The standby keeps its data, and copies nothing. Start the other site with its newest directories, or run "ottla standby promote --force" here, and then "ottla standby unpair" to pair an empty cluster.`;
}

/**
 * Whether a replaced primary runs on an older copy of its data than the one that its successor had followed, such as a disk snapshot. Its
 * logs may then have other records than the successor's at the same offsets and leader epochs, also below the point of the promotion.
 *
 * `pointSerial` counts the recovery points that the site has taken, so a reverted disk has a lower one than the successor has seen.
 * `generation` changes when the site is restored or recovered.
 */
export function isOlderCopy(
  { pointSerial = 0, generation }: Site,
  successor: { readonly seenSerial?: number | undefined; readonly seenGeneration?: number | undefined },
): boolean {
  return pointSerial < (successor.seenSerial ?? 0) || generation !== (successor.seenGeneration ?? generation);
}
