import type { Timers } from '@ottla/base';
import type { Steps } from '@ottla/metadata-core';
import { balancerStepsPerTurn } from '../limits.ts';

/** Runs a computation in several turns of the event loop. Undefined if it is no longer wanted before its end. */
export async function inTurns<Result>(
  steps: Steps<Result>,
  timers: Pick<Timers, 'soon'>,
  isWanted: () => boolean,
): Promise<Result | undefined> {
  for (let work = 0; ; ) {
    const step = steps.next();
    if (step.done === true) return step.value;
    work += step.value;
    if (work < balancerStepsPerTurn) continue;
    work = 0;
    await new Promise<void>((resolve) => timers.soon(resolve));
    if (!isWanted()) return undefined;
  }
}
