/**
 * Monitors whether this node has contact to a metadata leader. Without it for a long time, its state is old, so its
 * watches must end.
 */
import { alignedTimers, type Clock, type Repeater, repeat, type Timers } from '@ottla/base';
import { leaderContactLostMsMax, leaderContactPollMs, leaderSilenceMsMax } from '../limits.ts';
import type { ReplicatedLog } from '../log/replicated-log.ts';

export interface LeaderContactOptions {
  readonly log: ReplicatedLog;
  readonly timers: Timers;
  readonly clock: Clock;
  /** Called after each check. */
  readonly inTouch: (isInContact: boolean) => void;
}

export class LeaderContact {
  readonly #options: LeaderContactOptions;
  #contactMs: number;
  readonly #checks: Repeater;

  constructor(options: LeaderContactOptions) {
    this.#options = options;
    this.#contactMs = options.clock.monotonicMs();
    this.#checks = repeat(alignedTimers(options.timers, options.clock), leaderContactPollMs, () => this.#check());
  }

  stop(): void {
    this.#checks.stop();
  }

  #check(): void {
    const { clock, inTouch } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#hasContact()) this.#contactMs = nowMs;
    inTouch(nowMs - this.#contactMs < leaderContactLostMsMax);
  }

  /**
   * A learner keeps its last known leader, so only the time without a message shows whether that leader is still
   * available.
   */
  #hasContact(): boolean {
    const { member } = this.#options.log;
    if (member === undefined) return false;
    const { role, leader, electionElapsed } = member.status();
    return role === 'leader' || (leader !== undefined && electionElapsed * member.tickMs < leaderSilenceMsMax);
  }
}
