/** A node in the process of a test needs timers that run. With fake timers, its start and its stop would wait for ever. */
import { fakeTimersProblem } from '@ottla/base';
import { nodeTimers } from '@ottla/platform-node';
import { invalidSettings } from '../node-error.ts';

/** Rejects if fake timers stand still. */
export async function checkRealTimers(): Promise<void> {
  if ((await nodeTimers.checkForStall?.()) === true) throw invalidSettings(fakeTimersProblem);
}

/** Like `work`, unless fake timers stand still before it ends. */
export function unlessTimersStall<Result>(work: Promise<Result>): Promise<Result> {
  return Promise.race([work, checkRealTimers().then(() => work)]);
}
