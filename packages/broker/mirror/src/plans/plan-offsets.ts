/** Decides the offsets that a group gets in this cluster. */
import type { TopicId } from '@ottla/base';
import type { MirrorState } from '@ottla/metadata-core';
import type { MirroredOffset } from '@ottla/rpc';
import { Note, noted } from './choice.ts';

export interface SourceGroup {
  readonly groupId: string;
  readonly hasMembers: boolean;
  /** The offsets of a share group are its first unfinished ones. */
  readonly isShare?: boolean;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    /** -1 if the group has none. */
    readonly offset: number;
    readonly metadata: string;
  }[];
}

/** Offsets by `partitionKey`. One that is unknown is missing. */
export type PartitionOffsets = ReadonlyMap<string, number>;

/** Kafka's name of a partition, such as `orders-3`. */
export function partitionKey(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/** A mirror topic, with the state of each partition in the order of their numbers. */
export interface CopiedTopic {
  readonly id: TopicId;
  /** `endOffset` is -1 while it is unknown. */
  readonly partitions: readonly { readonly endOffset: number; readonly problem: string }[];
}

export interface OffsetsPlan {
  readonly groupId: string;
  /** -1 deletes a copied offset. */
  readonly offsets: MirroredOffset[];
  /** Notes to add before the offsets are stored. */
  readonly remember: string[];
  /** Notes to remove afterwards. */
  readonly forget: string[];
  /** False if an offset must wait for a later sync. */
  isComplete: boolean;
}

/** For each group, those of `topics` in which the mirror has copied the group's offsets before. */
export function copiedGroups(mirror: MirrorState, topics: ReadonlySet<string>): Map<string, Set<string>> {
  const groups = new Map<string, Set<string>>();
  for (const key of noted(mirror, Note.offsets)) {
    const topic = key.slice(0, key.indexOf(':'));
    const groupId = key.slice(topic.length + 1);
    if (topics.has(topic)) groups.getOrInsertComputed(groupId, () => new Set()).add(topic);
  }
  return groups;
}

/**
 * Caps offsets at the end of the copy: a group at 90 gets 70 while the copy ends at 70. After a forced promotion, 90 would be out of range,
 * or would skip the first 20 new
 * records. A later sync raises the offset. `copiedBefore` has the group's topics from `copiedGroups`.
 */
export function planOffsets(
  { groupId, offsets }: SourceGroup,
  topics: ReadonlyMap<string, CopiedTopic>,
  copiedBefore: ReadonlySet<string> = new Set(),
): OffsetsPlan {
  const plan: OffsetsPlan = { groupId, offsets: [], remember: [], forget: [], isComplete: true };
  const committed = offsets.filter(({ offset }) => offset >= 0);
  const byKey = new Map(committed.map((one) => [partitionKey(one.topic, one.partition), one]));
  const read = new Set(committed.map(({ topic }) => topic));
  for (const name of new Set([...read, ...copiedBefore])) {
    const topic = topics.get(name);
    // The source also drops the offsets of a topic that it deletes. The copy of that topic stays, and its groups need them.
    if (topic === undefined || (!read.has(name) && topic.partitions.some(({ problem }) => problem !== ''))) {
      plan.isComplete = false;
      continue;
    }
    for (const [partition, { endOffset }] of topic.partitions.entries()) {
      const { offset = -1, metadata = '' } = byKey.get(partitionKey(name, partition)) ?? {};
      if (offset >= 0 && endOffset < 0) plan.isComplete = false;
      else plan.offsets.push({ topicId: topic.id, partition, offset: Math.min(offset, endOffset), metadata });
    }
    const note = `${Note.offsets}${name}:${groupId}`;
    if (!copiedBefore.has(name)) plan.remember.push(note);
    if (!read.has(name)) plan.forget.push(note);
  }
  return plan;
}
