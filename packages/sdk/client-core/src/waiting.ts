/** The two ways in which a caller stops waiting: a signal and a timeout. Neither undoes the work. */
import { onAbort, type Timers } from '@ottla/base';
import { shown } from './arguments/arguments.ts';
import { InvalidOptionError } from './errors/errors.ts';

/** The option for cancelling a call. */
export interface AbortOptions {
  /**
   * Cancels the call, which then rejects with the signal's reason. A write that has already started may still take
   * effect.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Runs `work` unless the signal is aborted, and rejects with the reason of the signal as soon as it is. */
export function abortable<Result>(signal: AbortSignal | undefined, work: () => Promise<Result>): Promise<Result> {
  if (signal === undefined || (signal as unknown) === null) return work();
  return new Promise((resolve, reject) => {
    checkSignal(signal);
    // The reason comes from the caller and need not be an error.
    // oxlint-disable-next-line typescript/prefer-promise-reject-errors
    const forget = onAbort(signal, () => reject(signal.reason));
    void new Promise<Result>((begun) => begun(work())).finally(forget).then(resolve, reject);
  });
}

/** Throws the reason of a signal that is aborted, and an `InvalidOptionError` for a value that is no signal. */
export function checkSignal(signal: AbortSignal): void {
  if (typeof signal.addEventListener !== 'function')
    throw new InvalidOptionError(`signal is ${shown(signal)}; it must be an AbortSignal, such as controller.signal`);
  if (signal.aborted) throw signal.reason;
}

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

/** Waits for a cleanup, such as the release of a lock, until the signal aborts. Unlike in `abortable`, the work has already begun. */
export function awaitUnlessAborted(ending: Promise<void>, options: AbortOptions | undefined): Promise<void> {
  if (!options?.signal) return ending;
  // Nobody waits for it after the signal.
  ending.catch(() => undefined);
  return abortable(options.signal, () => ending);
}
