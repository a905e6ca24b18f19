/** Functions for real time: a pause, a timed wait, and two alternating measurements. */
import { hangMs, sleep } from '../../test-e2e/support/wait.ts';

export { sleep };

/** Checks every millisecond, because the length of this wait is a figure. */
export async function watchUntil(sentence: string, isReached: () => boolean): Promise<void> {
  const endMs = performance.now() + hangMs;
  while (!isReached()) {
    if (performance.now() > endMs) throw new Error(`waited ${hangMs} ms in vain: ${sentence}`);
    await sleep(1);
  }
}

/** The results of paired measurements, in order: `first[i]` was measured immediately before `second[i]`. */
export interface Pairs<Outcome> {
  readonly first: readonly Outcome[];
  readonly second: readonly Outcome[];
}

/** Measures two things alternately, A B A B, after one run of each that does not count. */
export async function inTurn<Outcome>(
  pairs: number,
  first: () => Promise<Outcome>,
  second: () => Promise<Outcome>,
): Promise<Pairs<Outcome>> {
  await first();
  await second();
  const outcomes: { first: Outcome[]; second: Outcome[] } = { first: [], second: [] };
  for (let pair = 0; pair < pairs; pair += 1) {
    outcomes.first.push(await first());
    outcomes.second.push(await second());
  }
  return outcomes;
}
