/**
 * Slows a virtual clock down while a step of a job runs. Five virtual seconds pass in a few real milliseconds, so a step that calls a
 * database would seem to hang. The clock cannot stop instead, because the step may wait for the cluster.
 */
import type { VirtualTime } from '@ottla/platform-virtual';
import { virtualPacedMsMax } from '../limits.ts';

export function createPacer(time: VirtualTime): (work: Promise<unknown>) => void {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  let running = 0;
  let untilMs = 0;
  let isTicking = false;
  const tick = (): void => {
    isTicking = running > 0 && time.elapsedMs < untilMs;
    if (!isTicking) return;
    // The test may have faked the timers. Real I/O proceeds in the turn of the event loop that follows each virtual event.
    Atomics.wait(cell, 0, 0, 1);
    time.timers.after(1, tick);
  };
  const ended = (): void => {
    running -= 1;
  };
  return (work) => {
    running += 1;
    untilMs = time.elapsedMs + virtualPacedMsMax;
    work.then(ended, ended);
    if (!isTicking) time.timers.after(1, tick);
    isTicking = true;
  };
}
