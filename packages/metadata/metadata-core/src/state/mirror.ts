/**
 * The state of mirrors. A mirror continuously copies topics from another cluster, its source. The copies are read-only until they are
 * promoted. `link` is the name of a mirror.
 */
import type { TopicId } from '@ottla/base';
import type { PersistentMap } from '../collections/persistent-map.ts';

/** The part of a mirror that an administrator sets. */
export interface MirrorDefinition {
  /** Nothing is copied from a cluster with another id, even if it has taken over the addresses. */
  readonly sourceClusterId: string;
  readonly isPaused: boolean;
  /** For all brokers together; 0 means no limit. */
  readonly bytesPerSecond: number;
  /** Addresses, login and patterns. The package `mirror` defines the keys. No value is secret. */
  readonly settings: ReadonlyMap<string, string>;
  /** Encrypted. Up to 0.10.0, they included their key unless the nodes had `mirror.secret.key`. */
  readonly secrets: Uint8Array;
}

export interface MirrorState extends MirrorDefinition {
  readonly name: string;
  /** Grows with each change of the definition. */
  readonly version: number;
  /** Facts that must outlast the mirror's coordinator, such as the ACLs that it has created. */
  readonly notes: PersistentMap<string, string>;
}

/**
 *     copying ◀──▶ stopped
 *        └──────┬─────┘
 *           promoting ── all partitions are sealed ──▶ promoted
 */
export const mirrorPhases = ['copying', 'stopped', 'promoting', 'promoted'] as const;
export type MirrorPhase = (typeof mirrorPhases)[number];

export interface TopicMirror {
  readonly link: string;
  /** All zeros if the source has no topic ids. */
  readonly sourceTopicId: TopicId;
  readonly phase: MirrorPhase;
  /** Why the copy has stopped; empty if it has not. It stays after a promotion. */
  readonly reason: string;
  /** By partition. The leaders add them during the promotion. */
  readonly ends: PersistentMap<number, MirrorEnd>;
  /** By partition. Most partitions that are not compacted need none. */
  readonly checkpoints: PersistentMap<number, MirrorCheckpoint>;
}

/** The facts about a copy that its next leader cannot read from the log. */
export interface MirrorCheckpoint {
  /** The highest leader epoch of the source among the copied batches; -1 if it is not tracked. It never decreases. */
  readonly sourceEpoch: number;
  /** The base offset of a batch of that epoch. */
  readonly sourceEpochOffset: number;
  /** The wall time at which the copy lacked no tombstone. -1 if it is not tracked, and after a stop for missed tombstones. */
  readonly completeAtMs: number;
  /** `completeAtMs` applies only to a log that reaches this offset. */
  readonly completeEndOffset: number;
  /** The number of offsets that the source deleted before they were copied. */
  readonly skippedOffsets: number;
  /** The end of the last of these ranges, so that none is counted twice. It never decreases. */
  readonly skippedEndOffset: number;
}

/** The end of the copied records of a partition. It is stored before the first own marker is appended. Until it is sealed, a later leader with more batches corrects it. */
export interface MirrorEnd {
  readonly endOffset: number;
  /** The last end of the source that the leader has seen; -1 if it has seen none. */
  readonly sourceEndOffset: number;
  /** The transactions that were open at `endOffset`. */
  readonly abortedTransactions: number;
  /** Whether the markers are committed that abort them and reset the producer states. */
  readonly isSealed: boolean;
}

/** Whether only a mirror may write to the topic. */
export function isMirrorTopic(topic: { readonly mirror?: TopicMirror } | undefined): boolean {
  return topic?.mirror !== undefined && topic.mirror.phase !== 'promoted';
}

/** The message that refuses a change of a mirror topic; undefined for any other topic. */
export function whyReadOnly(
  topic: { readonly name: string; readonly mirror?: TopicMirror } | undefined,
): string | undefined {
  if (topic?.mirror === undefined || !isMirrorTopic(topic)) return undefined;
  const { link, phase } = topic.mirror;
  if (phase === 'promoting')
    return `Topic ${topic.name} is read-only until its promotion has finished; see "ottla mirror status ${link}".`;
  return `Topic ${topic.name} is a read-only mirror; change it on the source of mirror ${link}, or make it writable with "ottla mirror promote".`;
}
