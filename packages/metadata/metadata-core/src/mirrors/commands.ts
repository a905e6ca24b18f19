import type { LeaderEpoch, ProtocolOutcome, TopicId } from '@ottla/base';
import type { LinkDefinition, MirrorCheckpoint, MirrorEnd } from '../state/mirror.ts';

/** Changes a link or its topics, completely or not at all. `createTopics` creates the topics. */
export interface ChangeMirror {
  readonly kind: 'changeMirror';
  readonly link: string;
  readonly change: MirrorChange;
}

export type MirrorChange =
  | { readonly kind: 'create'; readonly definition: LinkDefinition }
  /** Missing fields stay. With `isPaused: false`, stopped topics are compared with the source again. */
  | { readonly kind: 'update'; readonly definition: Partial<Omit<LinkDefinition, 'sourceClusterId'>> }
  /** Refused while the link has topics that are not promoted. */
  | { readonly kind: 'delete' }
  /** Null removes a note. */
  | { readonly kind: 'note'; readonly notes: ReadonlyMap<string, string | null> }
  /** The source no longer continues the copy. Has no effect unless the topic is being copied. */
  | {
      readonly kind: 'stop';
      readonly topicId: TopicId;
      readonly reason: string;
      /** The reason warns of missed tombstones. A resume accepts that for all partitions, so their checkpoints lose their times. */
      readonly warnsOfTombstones?: boolean | undefined;
    }
  /** From the leaders of partitions that are being copied. Reports of former leaders have no effect. */
  | { readonly kind: 'checkpoint'; readonly reports: readonly MirrorCheckpointReport[] }
  /** Has no effect on topics whose promotion has begun, so it can be repeated. */
  | { readonly kind: 'promote'; readonly topicIds: readonly TopicId[] }
  /** From the leaders of partitions that are being promoted. Reports of former leaders have no effect. */
  | { readonly kind: 'advance'; readonly reports: readonly MirrorEndReport[] };

interface LeaderReport {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leaderEpoch: LeaderEpoch;
}

export interface MirrorCheckpointReport extends LeaderReport {
  readonly checkpoint: MirrorCheckpoint;
}

export interface MirrorEndReport extends LeaderReport {
  readonly end: MirrorEnd;
}

export interface ChangeMirrorReply {
  readonly outcome: ProtocolOutcome;
}
