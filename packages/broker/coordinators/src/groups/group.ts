import type { CoordinatorRecord } from '../machine.ts';
import { ClassicGroup } from './classic/classic-group.ts';
import { kindOf, type Membership } from './kinds.ts';
import type { GroupInput } from './messages.ts';
import { CommittedOffsets } from './offsets/committed-offsets.ts';
import { offsetRecord } from './offsets/offset-records.ts';
import type { Turn } from './turn.ts';

/** A group: its members, and its committed offsets. */
export interface Group {
  readonly id: string;
  /** The members, which decide the kind of the group. A group that only stores offsets is a classic one. */
  membership: Membership;
  readonly offsets: CommittedOffsets;
  /** When the timer of the group expires; Infinity if none is set. */
  timerMs: number;
  /** The bytes that the node counts for the group. */
  countedBytes: number;
  countedPageBytes: number;
  /** When this coordinator last found that a stream application or a connector owns the group, on the wall clock. It is not stored. */
  ownedAtMs?: number;
}

/** A group without members and offsets. */
export function newGroup(id: string, nowWallMs: number): Group {
  const membership = new ClassicGroup(id, nowWallMs);
  return { id, membership, offsets: new CommittedOffsets(), timerMs: Infinity, countedBytes: 0, countedPageBytes: 0 };
}

/** Whether the log has no record of this group: no client has joined, and no offset is committed. */
export function isUnstored({ membership, offsets }: Group): boolean {
  return membership.size === 0 && offsets.size === 0 && !kindOf(membership).isStored(membership);
}

/** The records that delete a group and its offsets. */
export function groupDeletion({ id, membership, offsets }: Group): CoordinatorRecord[] {
  const records = offsets.partitions.map(({ topic, partition }) => offsetRecord(id, topic, partition, undefined));
  return [...records, ...kindOf(membership).tombstones(membership)];
}

/**
 * The process was suspended, so the members could not send heartbeats or join again. The timer was late by `lateMs`, and the suspension may
 * have begun long before it was due. So each member also gets this time, up to its whole timeout, for its next request.
 */
export function extendSessions(turn: Turn, { membership }: Group, lateMs: number): void {
  const extended = (atMs: number, timeoutMs: number): number => atMs + lateMs + Math.min(lateMs, timeoutMs);
  kindOf(membership).extendDeadlines(turn, membership, extended);
}

/** Deletes the offsets of deleted topics, but not those of a newer topic with the same name. */
export function forgetTopics(
  turn: Turn,
  group: Group,
  topics: Extract<GroupInput, { kind: 'topicsDeleted' }>['topics'],
): void {
  const records = topics.flatMap(({ name, topicId }) =>
    group.offsets
      .ofTopic(name)
      .filter(([partition]) => group.offsets.get(name, partition, topicId) !== undefined)
      .map(([partition]) => {
        group.offsets.delete(name, partition);
        return offsetRecord(group.id, name, partition, undefined);
      }),
  );
  turn.append(records);
  const { membership } = group;
  for (const { topicId } of topics)
    turn.append(kindOf(membership).topicDeleted?.(membership, topicId, turn.topics) ?? []);
}
