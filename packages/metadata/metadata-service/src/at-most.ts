import type { Timers } from '@ottla/base';

/** Resolves when `work` does, or after `delayMs`, so that a blocked disk does not delay the caller. `work` must not reject. */
export function atMost(timers: Timers, delayMs: number, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = timers.after(delayMs, resolve);
    void work.then(() => {
      timer.cancel();
      resolve();
    });
  });
}
