import type { ProtocolOutcome, TopicId } from '@ottla/base';
import type { OtherSite, SeenPrimary, SetAsideRange, SitePhase, StandbyPoint } from '../state/standby.ts';

export interface ChangeStandby {
  readonly kind: 'changeStandby';
  /** The version of the site on which the change is based; -1 for the request of an operator, which applies to any. */
  readonly version: number;
  readonly change: StandbyChange;
}

export type StandbyChange =
  /** For a site that is paired with this cluster already, it only replaces the connection. */
  | {
      readonly kind: 'pair';
      readonly other: OtherSite;
      readonly isStandby: boolean;
      readonly era: number;
      readonly validateOnly: boolean;
    }
  | { readonly kind: 'unpair'; readonly force: boolean; readonly nowMs: number }
  /** Creates the topics and partitions of the next point. `leaderEpoch` is the highest one of the primary. */
  | { readonly kind: 'stage'; readonly topics: readonly StagedTopic[]; readonly leaderEpoch: number }
  /** Applies encoded records, and stores `point` and `seen` in the same commit. */
  | {
      readonly kind: 'copy';
      readonly records: Uint8Array;
      readonly point?: StandbyPoint | undefined;
      readonly seen?: SeenPrimary | undefined;
    }
  /** Raises `Site.pointSerial`. It keeps the version, which a closed primary has given its standby for the switch. */
  | { readonly kind: 'countPoint'; readonly nowMs: number }
  | EnterPhase
  /** These two precede a truncation. They keep the version, because the leaders of one round send them. */
  | { readonly kind: 'markIncomplete'; readonly name: string }
  | { readonly kind: 'setAside'; readonly range: SetAsideRange };

export interface EnterPhase {
  readonly kind: 'enter';
  readonly phase: SitePhase;
  readonly nowMs: number;
  /** For `promoting`: the primary has handed over after the point. */
  readonly isPlanned?: boolean | undefined;
  readonly acceptsIncomplete?: boolean | undefined;
}

export interface StagedTopic {
  readonly topicId: TopicId;
  readonly name: string;
  readonly partitions: number;
  /** On the primary. */
  readonly replicationFactor: number;
}

export interface ChangeStandbyReply {
  readonly outcome: ProtocolOutcome;
}
