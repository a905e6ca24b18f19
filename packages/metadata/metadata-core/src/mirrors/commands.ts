import type { LeaderEpoch, TopicId } from '@ottla/base';
import {
  bytes,
  flag,
  integer,
  list,
  map,
  object,
  optional,
  orNull,
  type TypeOf,
  text,
  union,
  variant,
} from '../checks.ts';
import { mirrorCheckpoint, mirrorDefinition, mirrorEnd } from '../records/mirrors.ts';

/**
 * The commands that change a *mirror* (or `link`), which copies topics from another cluster, its source. Promoting a topic ends its copying
 * and makes it writable.
 */

const leaderFields = { topicId: text<TopicId>(), partition: integer(), leaderEpoch: integer<LeaderEpoch>() };

export const MirrorCheckpointReport = object({ ...leaderFields, checkpoint: mirrorCheckpoint });
export type MirrorCheckpointReport = TypeOf<typeof MirrorCheckpointReport>;

export const MirrorEndReport = object({ ...leaderFields, end: mirrorEnd });
export type MirrorEndReport = TypeOf<typeof MirrorEndReport>;

export const MirrorUpdate = object({
  isPaused: optional(flag()),
  bytesPerSecond: optional(integer()),
  settings: optional(map(text())),
  secrets: optional(bytes()),
});
export type MirrorUpdate = TypeOf<typeof MirrorUpdate>;

export const MirrorChange = union(
  variant('create', { definition: mirrorDefinition }),
  /** Missing fields stay. With `isPaused: false`, stopped topics are compared with the source again. */
  variant('update', { definition: MirrorUpdate }),
  /** Refused while the mirror has topics that are not promoted. */
  variant('delete', {}),
  /** Null removes a note. */
  variant('note', { notes: map(orNull(text())) }),
  /** Stops copying a topic whose source has diverged from the copy. Has no effect unless the topic is being copied. */
  variant('stop', {
    topicId: text<TopicId>(),
    reason: text(),
    /**
     * Set if the copy may have missed tombstones. Resuming accepts that risk for all partitions, and clears the times of their checkpoints.
     */
    warnsOfTombstones: optional(flag()),
  }),
  /** From the leaders of partitions that are being copied. Reports of former leaders have no effect. */
  variant('checkpoint', { reports: list(MirrorCheckpointReport) }),
  /** Has no effect on topics whose promotion has begun, so it can be repeated. */
  variant('promote', { topicIds: list(text<TopicId>()) }),
  /** From the leaders of partitions that are being promoted. Reports of former leaders have no effect. */
  variant('advance', { reports: list(MirrorEndReport) }),
);
export type MirrorChange = TypeOf<typeof MirrorChange>;

/** Changes a mirror or its topics, completely or not at all. `createTopics` creates the topics. */
export const ChangeMirror = variant('changeMirror', { link: text(), change: MirrorChange });
export type ChangeMirror = TypeOf<typeof ChangeMirror>;
