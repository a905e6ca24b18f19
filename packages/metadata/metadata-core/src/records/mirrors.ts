import type { TopicId } from '@ottla/base';
import type { LinkDefinition, MirrorCheckpoint, MirrorEnd, TopicMirror } from '../state/mirror.ts';

export type MirrorRecord =
  /** Adds a link, or replaces its definition. Its notes stay. */
  | { readonly kind: 'linkSet'; readonly name: string; readonly version: number; readonly definition: LinkDefinition }
  /** The promoted topics of the link become ordinary ones. */
  | { readonly kind: 'linkDeleted'; readonly name: string }
  | { readonly kind: 'linkNoteSet'; readonly name: string; readonly key: string; readonly value: string | undefined }
  /** The ends and checkpoints of the topic's partitions stay. */
  | ({ readonly kind: 'topicMirrorSet'; readonly topicId: TopicId } & Omit<TopicMirror, 'ends' | 'checkpoints'>)
  | {
      readonly kind: 'mirrorCheckpointSet';
      readonly topicId: TopicId;
      readonly partition: number;
      readonly checkpoint: MirrorCheckpoint;
    }
  | { readonly kind: 'mirrorEndSet'; readonly topicId: TopicId; readonly partition: number; readonly end: MirrorEnd };
