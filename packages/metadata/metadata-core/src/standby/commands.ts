import type { ProtocolOutcome, TopicId } from '@ottla/base';
import { bytes, flag, integer, list, object, oneOf, optional, type TypeOf, text, union, variant } from '../checks.ts';
import { otherSite, seenPrimary, setAsideRange, standbyPoint } from '../records/standby.ts';
import { sitePhases } from '../state/standby.ts';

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
});
export type EnterPhase = TypeOf<typeof EnterPhase>;

export const StandbyChange = union(
  /** For a site that is paired with this cluster already, it only replaces the connection. */
  variant('pair', { other: otherSite, isStandby: flag(), era: integer(), validateOnly: flag() }),
  variant('unpair', { force: flag(), nowMs: integer() }),
  /** Creates the topics and partitions of the next point. `leaderEpoch` is the highest one of the primary. */
  variant('stage', { topics: list(StagedTopic), leaderEpoch: integer() }),
  /** Applies encoded records, and stores `point` and `seen` in the same commit. */
  variant('copy', { records: bytes(), point: optional(standbyPoint), seen: optional(seenPrimary) }),
  /** Raises `Site.pointSerial`. It keeps the version, which a closed primary has given its standby for the switch. */
  variant('countPoint', { nowMs: integer() }),
  EnterPhase,
  /** These two precede a truncation. They keep the version, because the leaders of one round send them. */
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

export interface ChangeStandbyReply {
  readonly outcome: ProtocolOutcome;
}
