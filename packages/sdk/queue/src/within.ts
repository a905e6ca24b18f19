import type { Timers } from '@ottla/base';

/** Like the promise, but after `timeoutMs` it has the result of `late`, or rejects with what that throws. */
export function within<Result>(
  timers: Timers,
  timeoutMs: number,
  work: Promise<Result>,
  late: () => Result,
): Promise<Result> {
  if (timeoutMs === Infinity) return work;
  return new Promise((resolve, reject) => {
    const timer = timers.after(timeoutMs, () => resolve(Promise.resolve().then(late)));
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
}
