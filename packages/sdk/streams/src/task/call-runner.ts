/** Runs the calls of `mapAsync` of all tasks of an instance. Results continue in the order of their records, so event time keeps its order. */
import type { Timers } from '@ottla/base';
import { ClosedError } from '@ottla/client-core';
import type { Node } from '../graph/graph.ts';
import type { CallQueue, WaitingCall } from './call-queue.ts';
import type { Task } from './task.ts';

/** The calls of one operator. */
interface Pool {
  running: number;
  readonly runningKeys: Set<string>;
}

export class CallRunner {
  readonly #pools = new Map<Node, Pool>();
  /** The tasks take turns at being first. Otherwise, the backlog of the first one would get every free slot of a pool. */
  #turn = 0;
  /** Set during a commit. */
  #committing: readonly Task[] | undefined;
  #wake: (() => void) | undefined;
  #hasEnded = false;
  #isAbandoned = false;

  /** Resumes the tasks behind ended calls, and starts further calls. Returns whether calls remain. */
  step(tasks: readonly Task[]): boolean {
    this.#advance(tasks, () => false);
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

  /** Resolves when the tasks can commit, and hold nothing back. With `all`, they also have no calls left. */
  async drain(tasks: readonly Task[], extent: 'all' | 'needed'): Promise<void> {
    const isReady = ({ calls }: Task): boolean => (extent === 'all' ? calls.length === 0 : calls.allowsCommit);
    do {
      this.#advance(tasks, isReady);
      while (!tasks.every(isReady)) {
        if (this.#isAbandoned) throw new ClosedError('the application was closed before a call of mapAsync had ended');
        await this.ended();
        this.#advance(tasks, isReady);
      }
      for (const task of tasks) task.flush();
    } while (!tasks.every(isReady));
  }

  /** Keeps the pools busy during a commit. No task is resumed, because the commit has its results and offsets. */
  async during(commit: Promise<void>, tasks: readonly Task[]): Promise<void> {
    this.#committing = tasks;
    try {
      await commit;
    } finally {
      this.#committing = undefined;
    }
  }

  /** The `concurrency` of an operator that has no room for a waiting call of this task. */
  exhaustedConcurrencyOf({ calls }: Task): number | undefined {
    return calls.all.find((call) => !call.hasStarted && this.#poolOf(call).running >= call.concurrency)?.concurrency;
  }

  /** Makes `drain` fail instead of waiting. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#wake?.();
  }

  #advance(tasks: readonly Task[], staysPut: (task: Task) => boolean): void {
    this.#hasEnded = false;
    for (const task of tasks) while (task.calls.all[0]?.outcome !== undefined && !staysPut(task)) task.resume();
    this.#startAll(tasks);
  }

  #startAll(tasks: readonly Task[]): void {
    const first = this.#turn % tasks.length;
    for (let index = 0; index < tasks.length; index += 1) {
      const { calls } = tasks[(first + index) % tasks.length] as Task;
      for (const call of calls.startable()) if (this.#start(call, calls)) this.#turn = first + index + 1;
    }
  }

  #poolOf({ node }: WaitingCall): Pool {
    let pool = this.#pools.get(node);
    if (pool === undefined) this.#pools.set(node, (pool = { running: 0, runningKeys: new Set() }));
    return pool;
  }

  /** Returns whether its pool had room, and no call with its ordering key was running. */
  #start(call: WaitingCall, calls: CallQueue): boolean {
    const { orderingKey, concurrency } = call;
    const pool = this.#poolOf(call);
    if (pool.running >= concurrency || (orderingKey !== undefined && pool.runningKeys.has(orderingKey))) return false;
    pool.running += 1;
    if (orderingKey !== undefined) pool.runningKeys.add(orderingKey);
    call.hasStarted = true;
    const end = (outcome: NonNullable<WaitingCall['outcome']>): void => {
      pool.running -= 1;
      if (orderingKey !== undefined) pool.runningKeys.delete(orderingKey);
      calls.end(call, outcome);
      this.#hasEnded = true;
      if (this.#committing !== undefined) this.#startAll(this.#committing);
      this.#wake?.();
    };
    // oxlint-disable-next-line ottla/contained-callbacks -- `end` only stores the outcome, and starts calls within promises
    new Promise((resolve) => resolve(call.start())).then(
      (result) => end({ result }),
      (thrown: unknown) => end({ thrown }),
    );
    return true;
  }
}
