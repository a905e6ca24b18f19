import { type BackgroundPorts, backgroundStep } from '@ottla/base';
import type { Steps } from '@ottla/metadata-core';
import { balancerStepsPerTurn } from '../limits.ts';

/** Runs a computation in several turns of the event loop. Undefined if it is no longer wanted before its end. */
export async function inTurns<Result>(
  steps: Steps<Result>,
  ports: BackgroundPorts,
  isWanted: () => boolean,
): Promise<Result | undefined> {
  for (let work = 0; ;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    work += step.value;
    if (work < balancerStepsPerTurn) continue;
    work = 0;
    await backgroundStep(ports);
    if (!isWanted()) return undefined;
  }
}
