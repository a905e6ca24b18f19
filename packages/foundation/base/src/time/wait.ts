/** The one sleep function of all clients and nodes. `scripts/tidy.mjs` rejects a second implementation. */
import type { CancelSignal } from '../budget.ts';
import type { Timers } from '../ports/timers.ts';

/** Resolves after `delayMs`, or as soon as the signal is aborted. It never rejects, so the caller checks its signal afterwards. */
export function wait(timers: Pick<Timers, 'after'>, delayMs: number, signal?: CancelSignal): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve();
  return new Promise((resolve) => {
    const timer = timers.after(delayMs, () => {
      forget?.();
      resolve();
    });
    const forget =
      signal &&
      onAbort(signal, () => {
        timer.cancel();
        resolve();
      });
  });
}

/** Waits for `work`, which must not reject, but at most `delayMs`. The work continues after that. */
export function waitAtMost(timers: Pick<Timers, 'after'>, delayMs: number, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = timers.after(delayMs, resolve);
    void work.then(() => {
      timer.cancel();
      resolve();
    });
  });
}

/** Resolves after the current turn of the event loop, so that long work lets other events in. */
export function nextTurn(timers: Pick<Timers, 'soon'>): Promise<void> {
  return new Promise((resolve) => timers.soon(resolve));
}

const listenersOf = new WeakMap<CancelSignal, { readonly all: Set<() => void>; readonly notify: () => void }>();

/**
 * Calls the listener when the signal is aborted, unless the returned function was called before. The signal gets one listener for all
 * of them: a thousand calls may share a signal, and Node warns of a leak at the eleventh listener.
 */
export function onAbort(signal: CancelSignal, listener: () => void): () => void {
  let listeners = listenersOf.get(signal);
  if (listeners === undefined) {
    const added = new Set<() => void>();
    const notifyAll = (): void => {
      signal.removeEventListener('abort', notifyAll);
      listenersOf.delete(signal);
      for (const one of added) one();
    };
    listeners = { all: added, notify: notifyAll };
    listenersOf.set(signal, listeners);
  }
  const { all, notify } = listeners;
  if (all.size === 0) signal.addEventListener('abort', notify);
  all.add(listener);
  return () => {
    all.delete(listener);
    if (all.size === 0) signal.removeEventListener('abort', notify);
  };
}
