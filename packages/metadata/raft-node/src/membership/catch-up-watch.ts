/** Checks whether learners that are to become voters catch up with the leader's log, or have stalled. */
import type { FollowerStatus, NodeId, RaftStatus } from '@ottla/raft-core';
import { learnerSilentTicksMax, learnerStallMsMax } from '../limits.ts';

/**
 * A learner that has stalled. `silent`: it sends no messages. `still`: it sends messages, but receives no more of the
 * log.
 */
export interface StalledLearner {
  readonly id: NodeId;
  readonly why: 'silent' | 'still';
  /** The last entry that is known to be durable on the learner; 0: none. */
  readonly match: number;
}

/** A learner's progress as a string to compare, and since when it has not changed. */
interface Mark {
  readonly text: string;
  readonly sinceMs: number;
}

export class CatchUpWatch {
  readonly #marks = new Map<NodeId, Mark>();

  /** Returns the learners that have stalled. Call it regularly. */
  stalled(status: RaftStatus, learners: readonly NodeId[], nowMs: number): readonly StalledLearner[] {
    return learners.flatMap((id) => {
      const follower = status.followers.find((one) => one.id === id);
      return follower === undefined ? [] : this.#evaluate(follower, nowMs);
    });
  }

  #evaluate(follower: FollowerStatus, nowMs: number): readonly StalledLearner[] {
    const { id, match, ticksSinceContact, snapshotIndex = 0, snapshotBytes } = follower;
    const text = `${match} ${snapshotIndex} ${snapshotBytes}`;
    const mark = this.#marks.get(id);
    if (mark?.text !== text) this.#marks.set(id, { text, sinceMs: nowMs });
    if (ticksSinceContact >= learnerSilentTicksMax) return [{ id, why: 'silent', match }];
    const isStill = mark?.text === text && nowMs - mark.sinceMs >= learnerStallMsMax;
    return isStill ? [{ id, why: 'still', match }] : [];
  }
}
