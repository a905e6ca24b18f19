/** The time of a cluster in the caller's process. Tests that use it run with both clocks. */

import { wait } from '@ottla/base';
import { keepAliveTimers } from '@ottla/platform-node';

export interface ClusterClock {
  /** The wall clock of the nodes, in milliseconds since the Unix epoch. */
  wallMs(): number;
  /** Lets this much time pass. A virtual clock jumps from event to event, a real one waits. */
  advance(durationMs: number): Promise<void>;
  /**
   * Moves the wall clock forward, and then lets two seconds pass so that delayed jobs and schedules notice. The skipped
   * time is not simulated, and does not count towards timeouts. Rejects with a real clock.
   */
  jump(durationMs: number): Promise<void>;
  /**
   * Lets time pass until the promise settles, and returns its result. With a virtual clock, the promises of clients
   * settle only during this call or `advance`, because nothing happens between calls.
   */
  settle<Result>(work: Promise<Result>): Promise<Result>;
}

export const realClusterClock: ClusterClock = {
  wallMs: () => Date.now(),
  advance: (durationMs) => wait(keepAliveTimers, durationMs),
  jump: () => Promise.reject(new Error("a real clock cannot jump; start the cluster with clock: 'virtual'")),
  settle: (work) => work,
};
