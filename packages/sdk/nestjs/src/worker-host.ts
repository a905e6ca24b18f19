import { InvalidStateError, weakMapOfAllCopies } from '@ottla/client-core';
import type { Job, Worker } from '@ottla/queue';

/** The worker of each instance of a processor. */
export const workerOf: WeakMap<object, Worker> = weakMapOfAllCopies('nestWorkers');

/** The base class of a `@Processor`. */
export abstract class WorkerHost {
  /** The worker, for `pause`, `resume` and `concurrency`. It is available from `onApplicationBootstrap` onwards. */
  get worker(): Worker {
    const worker = workerOf.get(this);
    if (worker !== undefined) return worker;
    throw new InvalidStateError(
      `${this.constructor.name} has no worker; it gets one before onApplicationBootstrap, unless QueueModule.forRoot has workers: false`,
    );
  }

  /** Returning completes the job, with the value as its result. Throwing fails the attempt. In a queue with steps, `job` is a `StepJob`. */
  abstract process(job: Job<unknown, unknown>): unknown;
}
