/** The input and the result of one run of a sync part, such as topics or groups. Each reads the source, plans changes, and applies them. */
import type { SourceClient, SourceConfig } from '@ottla/kafka-source';
import type { MirrorState, MirrorTopic } from '@ottla/metadata-core';
import type { Notice } from '../plans/notices.ts';
import type { SyncContext } from './sync-context.ts';

export interface SyncRun {
  readonly context: SyncContext;
  readonly source: SourceClient;
  readonly config: SourceConfig;
  /** True for a dry run, as in `ottla mirror check`. Nothing may be changed, and the mirror may not be in the metadata. */
  readonly isCheck: boolean;
  /** The last time, on the monotonic clock, at which the source did not respond, had no leaders, or was shorter than a copy. Missing in a check. */
  readonly outage?: { lastMs: number };
  /** The topics of the mirror when this run began. Missing in a check. */
  readonly topicsAtStart?: readonly MirrorTopic[];
  /** The mirror as it is now. Throws if this broker may no longer sync it, so call it after each wait for the source. */
  readonly mirror: () => MirrorState;
}

export interface SyncResult {
  /** How many topics, groups, ACLs or schema versions this part copies. */
  readonly count: number;
  readonly notices: readonly Notice[];
  /** Whether some work must wait for the next run, for example for the leader of a partition. */
  readonly isPartial?: boolean;
  /** The least time until the next periodic run. */
  readonly pauseMs?: number;
}
