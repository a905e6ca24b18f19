/** Runs the calls of `mapAsync` of all tasks of an instance. Results continue in the order of their records, so event time keeps its order. */
import type { Timers } from '@ottla/base';
import { ClosedError } from '@ottla/client-core';
import type { Node } from '../graph/graph.ts';
import type { CallOutcome, Task, WaitingCall } from './task.ts';

/** The calls of one operator. */
interface Pool {
  running: number;
  readonly lanes: Set<string>;
}

export class CallRunner {
  readonly #pools = new Map<Node, Pool>();
  /** Started calls, with their outcome if they have ended. */
  readonly #started = new WeakMap<WaitingCall, CallOutcome | undefined>();
  #wake: (() => void) | undefined;
  #hasEnded = false;
  #isAbandoned = false;

  /** Resumes the tasks behind ended calls, and starts further calls. Returns whether calls remain. */
  step(tasks: readonly Task[]): boolean {
    this.#hasEnded = false;
    for (const task of tasks) {
      for (let [call] = task.calls; call !== undefined; [call] = task.calls) {
        const outcome = this.#started.get(call);
        if (outcome === undefined) break;
        task.resume(outcome);
      }
      // One record or a closed window can cause any number of calls.
      for (const call of task.calls.slice(0, task.callsMax)) if (!this.#started.has(call)) this.#start(call);
    }
    return tasks.some(({ calls }) => calls.length > 0);
  }

  /** Resolves when a call has ended since the last `step`, or after the timeout. */
  ended(timers?: Timers, timeoutMs = 0): Promise<void> {
    if (this.#hasEnded) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = timers?.after(timeoutMs, resolve);
      this.#wake = () => {
        timer?.cancel();
        resolve();
      };
    });
  }

  /** Resolves when the tasks have no calls, and hold nothing back. */
  async drain(tasks: readonly Task[]): Promise<void> {
    do {
      while (this.step(tasks)) {
        if (this.#isAbandoned) throw new ClosedError('the application was closed before a call of mapAsync had ended');
        await this.ended();
      }
      for (const task of tasks) task.flush();
    } while (tasks.some(({ calls }) => calls.length > 0));
  }

  /** Makes `drain` fail instead of waiting. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#wake?.();
  }

  #start(call: WaitingCall): void {
    const { node, lane, concurrency } = call;
    const pool = this.#pools.get(node) ?? { running: 0, lanes: new Set() };
    this.#pools.set(node, pool);
    if (pool.running >= concurrency || (lane !== undefined && pool.lanes.has(lane))) return;
    pool.running += 1;
    if (lane !== undefined) pool.lanes.add(lane);
    this.#started.set(call, undefined);
    const end = (outcome: CallOutcome): void => {
      pool.running -= 1;
      if (lane !== undefined) pool.lanes.delete(lane);
      this.#started.set(call, outcome);
      this.#hasEnded = true;
      this.#wake?.();
    };
    // oxlint-disable-next-line ottla/contained-callbacks -- `end` only stores the outcome
    new Promise((resolve) => resolve(call.start())).then(
      (result) => end({ result }),
      (thrown: unknown) => end({ thrown }),
    );
  }
}
