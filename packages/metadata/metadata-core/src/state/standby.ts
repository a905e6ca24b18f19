/**
 * The state of a site, which is one of two paired clusters. The primary serves clients. The standby copies it in points, each a consistent
 * state of one moment. Promoting the standby cuts its logs back to the last point, and begins a new era. A drill opens the standby for a
 * test, and discards the writes afterwards.
 *
 *     primary ◀─▶ closing ─▶ replaced ─▶ returning ─▶ following ─▶ promoting ─▶ primary
 *        └───────────────────────▲                      │   ▲
 *                                      drillStarting ◀──┘   └── drillEnding
 *                                            └─────▶ drill ─────────▲
 *
 * INV-STANDBY-1: each era has at most one site in the phase `primary`.
 */
import type { TopicId } from '@ottla/base';
import type { PersistentMap } from '../collections/persistent-map.ts';

/** Records store the index of a phase. */
export const sitePhases = [
  'primary',
  'closing',
  'replaced',
  'returning',
  'following',
  'promoting',
  'drillStarting',
  'drill',
  'drillEnding',
] as const;

export type SitePhase = (typeof sitePhases)[number];

export interface OtherSite {
  readonly clusterId: string;
  /** The gRPC addresses, with commas between. */
  readonly addresses: string;
  /** The TLS settings and the secret of the pair, in the form of the package `standby`. It must never be shown. */
  readonly connection: string;
}

/** One moment of the primary. The metadata of this site is that of the point, and `StandbyState.ranges` has its records. */
export interface StandbyPoint {
  /** Wall time of the standby when it asked for the point, so its age needs no comparison of clocks. */
  readonly takenAtMs: number;
  /** Whether the primary was closed, so that nothing follows the point. */
  readonly isFinal: boolean;
  /** `Site.generation` of the primary. It is `unknownGeneration` after a return, a rewind or a repeated `pair`. */
  readonly generation: number;
  /** The topics, or `wholeMetadata`, that this site had to change before the next point was complete. */
  readonly incomplete: readonly string[];
  /** Whether all brokers of the primary were on one host. Missing below feature level 13. */
  readonly isOneNode?: boolean | undefined;
  /** Lets such a primary recognize this site even without its data directory. */
  readonly pairProof?: string | undefined;
}

/** The next point may be from any generation of the primary. */
export const unknownGeneration = -1;
/** No topic can have this name. */
export const wholeMetadata = '(metadata)';
/** An entry of `StandbyPoint.incomplete` while the standby goes back to a reverted primary, until its newer records are set aside. */
export const pendingRewind = '(rewind)';

/** The newest state of its primary that a standby has acted on. It is stored before any record of that state is copied. */
export interface SeenPrimary {
  /** `Site.pointSerial` of the primary; 0 if its feature level has none. */
  readonly serial: number;
  /** `Site.generation` of the primary. */
  readonly generation: number;
}

export interface Site {
  /** Each change names the version on which it is based, so a replaced coordinator changes nothing. */
  readonly version: number;
  readonly phase: SitePhase;
  /** The number of promotions that the records of this site have passed. */
  readonly era: number;
  /** INV-STANDBY-2: on a standby, every partition has at least this leader epoch, and every copied batch has a lower one. */
  readonly leaderEpoch: number;
  /** The first revision after the last restore or recovery of this site, or 0. The number of the generation stays the same in those. */
  readonly generation: number;
  readonly other: OtherSite;
  /** On a primary: the point at which its era began. */
  readonly point: StandbyPoint | undefined;
  /**
   * The serial of the last point that this site has taken as the primary.
   *
   * INV-STANDBY-5: it rises only for a standby that has seen no higher one. So a reverted primary stays below the serial that its standby
   * has seen, however many records and metadata changes it commits afterwards.
   */
  readonly pointSerial?: number | undefined;
  /** A promoted site keeps it, so that the former primary learns on its return whether it is an older copy. */
  readonly seen?: SeenPrimary | undefined;
}

/** The records of a topic in a point, by partition. */
export interface PointRanges {
  readonly startOffsets: readonly number[];
  readonly endOffsets: readonly number[];
}

/** Records that were removed from a partition, and the file that has them. */
export interface SetAsideRange {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly records: number;
  readonly nodeId: number;
  readonly path: string;
}

export interface StandbyState extends Site {
  /** Topics and partitions without a range were created after the point. */
  readonly ranges: PersistentMap<TopicId, PointRanges>;
  /** During a drill: the encoded metadata of the point. */
  readonly saved: readonly Uint8Array[];
  /** Those of this era, by `setAsideKey`. */
  readonly setAside: PersistentMap<string, SetAsideRange>;
}

export function setAsideKey({ topic, partition, startOffset }: SetAsideRange): string {
  return `${topic}/${partition}/${startOffset}`;
}

/** Why clients can neither read nor write; undefined if they can. `isPassing`: the site may open within seconds. */
export function whySiteIsClosed(
  site: Site | undefined,
): { readonly message: string; readonly isPassing: boolean } | undefined {
  if (site === undefined || site.phase === 'primary' || site.phase === 'drill') return undefined;
  const { clusterId, addresses } = site.other;
  const other = `cluster ${clusterId} (gRPC: ${addresses})`;
  if (site.phase === 'closing')
    return { message: `This cluster is closed for a switch to ${other}; see "ottla standby status".`, isPassing: true };
  if (site.phase === 'promoting' || site.phase === 'drillStarting')
    return { message: 'This standby is about to open; try again, or see "ottla standby status".', isPassing: true };
  return {
    message: `This cluster is the standby of ${other}; use that one, or see "ottla standby status".`,
    isPassing: false,
  };
}

/** Whether the logs can still be cut back to the point. A primary and a returning site have compacted theirs without regard to one. */
const keepsPoint: Readonly<Record<SitePhase, boolean>> = {
  primary: false,
  closing: false,
  replaced: false,
  returning: false,
  following: true,
  promoting: true,
  drillStarting: true,
  drill: true,
  drillEnding: true,
};

/** The ends to which the logs of a topic may be cut back, and which therefore bound their compaction and their uploads. */
export function pointEndsOf(state: StandbyState | undefined, topicId: TopicId): readonly number[] | undefined {
  return state !== undefined && keepsPoint[state.phase] ? state.ranges.get(topicId)?.endOffsets : undefined;
}

/** The logs of a standby are ahead of its metadata, or have the writes of a drill. Undefined if the site takes backup points. */
export function whyNoBackupPoints(site: Site | undefined): string | undefined {
  if (site === undefined || site.phase === 'primary') return undefined;
  return 'This cluster is a standby, and takes no backup points until it is the primary.';
}
