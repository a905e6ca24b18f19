/**
 * The members that this node serves over gRPC, by group. When a member joins, leaves or releases partitions, the others
 * ask the coordinator for their assignment at once instead of with their next heartbeat.
 */
import type { Timers } from '@ottla/base';
import { groupChangeDelayMs } from '../limits.ts';

/** A member with an open stream. */
export interface StreamedMember {
  readonly groupId: string;
  readonly memberId: string;
  /** The last epoch that the coordinator has sent. */
  readonly epoch: number;
  /** Asks the coordinator for the assignment. */
  refresh(): void;
  /** The client has opened another stream for the same member. */
  replaced(): void;
}

export class GroupStreams {
  readonly #timers: Timers;
  readonly #groups = new Map<string, Map<string, StreamedMember>>();
  readonly #changed = new Set<string>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Adds a member. Returns the epoch of its previous stream, if there was one. */
  enter(member: StreamedMember): number | undefined {
    const members = this.#groups.getOrInsertComputed(member.groupId, () => new Map());
    const previous = members.get(member.memberId);
    members.set(member.memberId, member);
    previous?.replaced();
    return previous?.epoch;
  }

  leave(member: StreamedMember): void {
    const members = this.#groups.get(member.groupId);
    if (members?.get(member.memberId) !== member) return;
    members.delete(member.memberId);
    if (members.size === 0) this.#groups.delete(member.groupId);
  }

  /** Assignments of this group may have changed. Changes at almost the same time cause one request for each member. */
  changed(groupId: string): void {
    if (this.#changed.has(groupId) || !this.#groups.has(groupId)) return;
    this.#changed.add(groupId);
    this.#timers.after(groupChangeDelayMs, () => {
      this.#changed.delete(groupId);
      for (const member of [...(this.#groups.get(groupId)?.values() ?? [])]) member.refresh();
    });
  }
}
