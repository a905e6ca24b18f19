import type { TopicId } from '@ottla/base';
import type { PointRanges, SetAsideRange, Site } from '../state/standby.ts';

export type StandbyRecord =
  | { readonly kind: 'originSet'; readonly clusterId: string }
  /** Undefined ends the pair. */
  | { readonly kind: 'siteSet'; readonly site: Site | undefined }
  /** Ranges without a partition remove the topic from the point. */
  | { readonly kind: 'pointRangesSet'; readonly topicId: TopicId; readonly ranges: PointRanges }
  /** Replaces the pages from `index` on. */
  | { readonly kind: 'pointPageSaved'; readonly index: number; readonly page: Uint8Array }
  | { readonly kind: 'recordsSetAside'; readonly range: SetAsideRange }
  /** Each partition with a lower leader epoch gets this one. */
  | { readonly kind: 'leaderEpochsRaised'; readonly leaderEpoch: number }
  /** The in-sync replicas end at the point. Each other one becomes one of `PartitionState.uncutReplicas`. */
  | { readonly kind: 'logsCutBack' }
  /** The topic keeps its first `count` partitions. */
  | { readonly kind: 'partitionsRemoved'; readonly topicId: TopicId; readonly count: number };
