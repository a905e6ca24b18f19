import type { TopicId } from '@ottla/base';
import { bytes, flag, integer, list, object, oneOf, optional, type TypeOf, text, union, variant } from '../checks.ts';
import { otherSite, seenPrimary, setAsideRange, standbyPoint } from '../records/standby.ts';
import { sitePhases } from '../state/standby.ts';

/** A topic of the primary, which the standby creates before it copies records into it. */
export const StagedTopic = object({
  topicId: text<TopicId>(),
  name: text(),
  partitions: integer(),
  /** On the primary. */
  replicationFactor: integer(),
});
export type StagedTopic = TypeOf<typeof StagedTopic>;

export const EnterPhase = variant('enter', {
  phase: oneOf(...sitePhases),
  nowMs: integer(),
  /** For `promoting`: the primary has handed over after the point. */
  isPlanned: optional(flag()),
  acceptsIncomplete: optional(flag()),
  /** For the end of a cut-back: the `leaderEpochSum` before the logs were truncated. */
  leaderEpochSum: optional(integer()),
});
export type EnterPhase = TypeOf<typeof EnterPhase>;

/**
 * The changes of a site, which is one of two paired clusters. The standby site copies the primary site in points, each a consistent state
 * of one moment. `state/standby.ts` explains the phases and fields. A change normally raises the version of the site.
 */
export const StandbyChange = union(
  /** Pairs this cluster with `other`. If they are paired already, it only replaces the connection. */
  variant('pair', { other: otherSite, isStandby: flag(), era: integer(), validateOnly: flag() }),
  variant('unpair', { force: flag(), nowMs: integer() }),
  /** Creates the topics and partitions of the next point. `leaderEpoch` is the highest one of the primary. */
  variant('stage', { topics: list(StagedTopic), leaderEpoch: integer() }),
  /** Applies encoded records, and stores `point` and `seen` in the same commit. */
  variant('copy', { records: bytes(), point: optional(standbyPoint), seen: optional(seenPrimary) }),
  /** Raises `Site.pointSerial`. The version stays, because a closed primary has already sent it to its standby for the switch. */
  variant('countPoint', { nowMs: integer() }),
  EnterPhase,
  /**
   * Before a leader truncates a partition, it marks the topic as incomplete in the point, and reports the file in which it has saved the
   * removed records. Both changes keep the version, because many leaders send them with the same one.
   */
  variant('markIncomplete', { name: text() }),
  variant('setAside', { range: setAsideRange }),
);
export type StandbyChange = TypeOf<typeof StandbyChange>;

export const ChangeStandby = variant('changeStandby', {
  /** The version of the site on which the change is based; -1 for the request of an operator, which applies to any. */
  version: integer(),
  change: StandbyChange,
});
export type ChangeStandby = TypeOf<typeof ChangeStandby>;
