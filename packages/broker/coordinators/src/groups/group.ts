import { ClassicGroup } from './classic/classic-group.ts';
import type { ConsumerGroup } from './consumer/consumer-group.ts';
import { CommittedOffsets } from './offsets/committed-offsets.ts';
import type { Turn } from './turn.ts';

/** A group: its members, and its committed offsets. */
export interface Group {
  readonly id: string;
  /** Members of the classic protocol. There are none while `consumer` has members. */
  classic: ClassicGroup;
  /** Members with server-side assignment; undefined if the group uses the classic protocol, or none. */
  consumer: ConsumerGroup | undefined;
  readonly offsets: CommittedOffsets;
  /** When the timer of the group expires; Infinity if none is set. */
  timerMs: number;
  /** The bytes that the node counts for the group. */
  countedBytes: number;
}

/** A group without members and offsets. */
export function newGroup(id: string, nowWallMs: number): Group {
  const classic = new ClassicGroup(id, nowWallMs);
  return { id, classic, consumer: undefined, offsets: new CommittedOffsets(), timerMs: Infinity, countedBytes: 0 };
}

/** Whether the log has no record of this group: no client has joined, and no offset is committed. */
export function isUnstored({ classic, consumer, offsets }: Group): boolean {
  return consumer === undefined && classic.size === 0 && offsets.size === 0 && classic.generation === 0;
}

/** Whether the group has members of either protocol. */
export function hasMembers({ classic, consumer }: Group): boolean {
  return classic.size > 0 || (consumer !== undefined && consumer.size > 0);
}

/** Whether committed offsets of the topic must stay. */
export function isSubscribedTo({ classic, consumer }: Group, topic: string): boolean {
  return consumer === undefined ? classic.isSubscribedTo(topic) : consumer.isSubscribedTo(topic);
}

/**
 * The process was suspended, so the members could not send heartbeats or join again. The timer was late by `lateMs`, and the suspension may
 * have begun long before it was due. So each member also gets this time, up to its whole timeout, for its next request.
 */
export function extendSessions(turn: Turn, { id, classic, consumer }: Group, lateMs: number): void {
  const extended = (atMs: number, timeoutMs: number): number => atMs + lateMs + Math.min(lateMs, timeoutMs);
  for (const member of classic.members) member.expiresAtMs = extended(member.expiresAtMs, member.sessionTimeoutMs);
  const { joinDeadlineMs, syncDeadlineMs, rebalanceTimeoutMs: ofAll } = classic;
  if (joinDeadlineMs !== undefined) classic.joinDeadlineMs = extended(joinDeadlineMs, ofAll);
  if (syncDeadlineMs !== undefined) classic.syncDeadlineMs = extended(syncDeadlineMs, ofAll);
  for (const member of consumer?.members ?? []) {
    const { classic: own, rebalanceTimeoutMs } = member.details;
    member.expiresAtMs = extended(
      member.expiresAtMs,
      own?.sessionTimeoutMs ?? turn.timesOf(id).consumerSessionTimeoutMs,
    );
    member.rebalancedByMs = extended(member.rebalancedByMs, rebalanceTimeoutMs);
  }
}
