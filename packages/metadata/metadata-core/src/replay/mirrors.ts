/** Applies the records about mirrors and mirror topics, and creates those of a snapshot. Records and the image call a mirror a link. */
import { unreachable } from '@ottla/base';
import { PersistentMap } from '../collections/persistent-map.ts';
import type { MetadataImage } from '../image.ts';
import type { MirrorRecord } from '../records/mirrors.ts';
import type { MirrorCheckpoint, MirrorEnd, TopicMirror } from '../state/mirror.ts';
import type { TopicState } from '../state/topic.ts';
import { weighMirrorNote } from '../state/weights.ts';

export function replayMirror(image: MetadataImage, record: MirrorRecord): MetadataImage {
  const { links: mirrors, topics } = image;
  switch (record.kind) {
    case 'linkSet': {
      const { name, version, definition } = record;
      const notes = mirrors.get(name)?.notes ?? PersistentMap.empty<string, string>(weighMirrorNote);
      return { ...image, links: mirrors.set(name, { ...definition, name, version, notes }) };
    }
    case 'linkDeleted':
      return withoutMirror(image, record.name);
    case 'linkNoteSet': {
      const { name, key, value } = record;
      const mirror = mirrors.get(name);
      if (mirror === undefined) return image;
      const notes = value === undefined ? mirror.notes.delete(key) : mirror.notes.set(key, value);
      return { ...image, links: mirrors.set(name, { ...mirror, notes }) };
    }
    case 'topicMirrorSet': {
      const { topicId, link, sourceTopicId, phase, reason } = record;
      const topic = topics.get(topicId);
      if (topic === undefined) return image;
      const ends = topic.mirror?.ends ?? PersistentMap.empty<number, MirrorEnd>();
      const checkpoints = topic.mirror?.checkpoints ?? PersistentMap.empty<number, MirrorCheckpoint>();
      return withMirror(image, topic, { link, sourceTopicId, phase, reason, ends, checkpoints });
    }
    case 'mirrorCheckpointSet': {
      const topic = topics.get(record.topicId);
      if (topic?.mirror === undefined) return image;
      const checkpoints = topic.mirror.checkpoints.set(record.partition, record.checkpoint);
      return withMirror(image, topic, { ...topic.mirror, checkpoints });
    }
    case 'mirrorEndSet': {
      const topic = topics.get(record.topicId);
      if (topic?.mirror === undefined) return image;
      return withMirror(image, topic, { ...topic.mirror, ends: topic.mirror.ends.set(record.partition, record.end) });
    }
    default:
      return unreachable(record);
  }
}

function withMirror(image: MetadataImage, topic: TopicState, mirror: TopicMirror): MetadataImage {
  return { ...image, topics: image.topics.set(topic.id, { ...topic, mirror }) };
}

function withoutMirror(image: MetadataImage, name: string): MetadataImage {
  let { topics } = image;
  for (const { mirror, ...topic } of image.topics.values())
    if (mirror?.link === name) topics = topics.set(topic.id, topic);
  return { ...image, topics, links: image.links.delete(name) };
}

/**
 * Pauses all mirrors after a restore, because the restored metadata may be older than a promotion. A running mirror would then overwrite
 * the offsets of groups that have moved here, and repeat the source's deletions.
 */
export function pausedMirrors({ links: mirrors }: MetadataImage): MetadataImage['links'] {
  let paused = mirrors;
  for (const [name, mirror] of mirrors)
    paused = paused.set(name, { ...mirror, isPaused: true, version: mirror.version + 1 });
  return paused;
}

export function* linkRecords({ links: mirrors }: MetadataImage): IterableIterator<MirrorRecord> {
  const sorted = [...mirrors.values()].sort((one, other) => (one.name < other.name ? -1 : 1));
  for (const { name, version, notes, ...definition } of sorted) {
    yield { kind: 'linkSet', name, version, definition };
    for (const key of [...notes.keys()].sort()) yield { kind: 'linkNoteSet', name, key, value: notes.get(key) };
  }
}

export function* topicMirrorRecords({ id: topicId, mirror }: TopicState): IterableIterator<MirrorRecord> {
  if (mirror === undefined) return;
  const { ends, checkpoints, ...fields } = mirror;
  yield { kind: 'topicMirrorSet', topicId, ...fields };
  for (const [partition, end] of [...ends].sort(([one], [other]) => one - other))
    yield { kind: 'mirrorEndSet', topicId, partition, end };
  for (const [partition, checkpoint] of [...checkpoints].sort(([one], [other]) => one - other))
    yield { kind: 'mirrorCheckpointSet', topicId, partition, checkpoint };
}
