/**
 * A job with steps keeps its `customId` until it ends. If its last step adds the next run with the same id, that is dropped as a duplicate,
 * and the chain of runs ends. Only the async context tells such an `add` from one that a request makes in the same process.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { InvalidOptionError } from '@ottla/client-core';

interface Owner {
  readonly queue: string;
  readonly customId: string | undefined;
  /** A timer that a step has set keeps its context after the job's end. */
  isRunning: boolean;
}

const owners = new AsyncLocalStorage<Owner>();

/** Runs the handler of a job, so that `refuseOwnId` finds the job. */
export function runAsOwner<Result>(
  queue: string,
  customId: string | undefined,
  run: () => Promise<Result>,
): Promise<Result> {
  const owner = { queue, customId, isRunning: true };
  return owners.run(owner, run).finally(() => {
    owner.isRunning = false;
  });
}

/** Throws an `InvalidOptionError` if the running job has this queue and id. */
export function refuseOwnId(queue: string, customId: string | undefined): void {
  const owner = customId === undefined ? undefined : owners.getStore();
  if (owner?.queue !== queue || owner.customId !== customId || !owner.isRunning) return;
  throw new InvalidOptionError(
    `a job of ${queue} adds a job with its own customId ${customId}, which would be dropped as a duplicate; add a counter to the id`,
  );
}
