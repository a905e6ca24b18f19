import type { Timers } from '@ottla/base';
import { type ClientPlatform, TimedOutError } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { moveFailuresMsMax, movePollMs } from '../src/limits.ts';
import { untilReached } from '../src/moves/until-reached.ts';

const leaderLost = (): Error => new TimedOutError('the leader has changed');

/** Each timer fires at once, and advances the clock by its delay. */
function skippingTime(): Pick<ClientPlatform, 'clock' | 'timers'> {
  let nowMs = 0;
  const after: Timers['after'] = (delayMs, fire) => {
    nowMs += delayMs;
    const immediate = setImmediate(fire);
    return { cancel: () => clearImmediate(immediate) };
  };
  const clock = { wallMs: () => nowMs, monotonicMs: () => nowMs };
  return { clock, timers: { after, soon: queueMicrotask, next: queueMicrotask } };
}

test('a step that fails for a passing reason is repeated until the aim is reached', async () => {
  const results: (Error | boolean)[] = [false, leaderLost(), leaderLost(), false, true];
  const failures: unknown[] = [];
  const step = async (): Promise<boolean> => {
    const result = results.shift();
    if (result instanceof Error) throw result;
    return result === true;
  };
  await untilReached(skippingTime(), step, { failed: (error) => failures.push(error) });

  expect(results).toEqual([]);
  expect(failures).toEqual([leaderLost(), leaderLost()]);
});

test.each([
  ['a refusal ends the call at once', new Error('three replicas need three nodes'), 1],
  ['passing errors end the call after the time limit', leaderLost(), moveFailuresMsMax / movePollMs + 1],
])('%s', async (_, error, expectedSteps) => {
  let steps = 0;
  const fail = (): Promise<boolean> => {
    steps += 1;
    return Promise.reject(error);
  };

  await expect(untilReached(skippingTime(), fail, {})).rejects.toBe(error);
  expect(steps).toBe(expectedSteps);
});
