/** The interface of a load, and the expected form of a refusal. */

import type { RawClient } from '../../support/raw-client.ts';
import { expectWithin } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import type { Stage } from '../hostile/stage.ts';

/**
 * One load on the node. Expensive preparations run before the honest client starts, because both share this process.
 */
export interface Load {
  /** What the node does under it. */
  readonly name: string;
  /** Returns the function that puts the load on the node, and checks what it causes. */
  readonly prepare: (stage: Stage) => Promise<(stage: Stage) => Promise<void>>;
}

/** The maximum time in milliseconds until a load is refused. */
export const refusalMsMax = 1000;

/** The connection is closed within a second, and the log has one line with all of these words. */
export async function refusedWithinMs(
  { stage, client, name }: { readonly stage: Stage; readonly client: RawClient; readonly name: string },
  words: readonly string[],
): Promise<void> {
  const startMs = performance.now();
  const logged = (): boolean =>
    stage.node
      .output()
      .split('\n')
      .some((line) => words.every((word) => line.includes(word)));
  await until(`${name} is refused`, () => client.isClosed, 60_000);
  await until(`the log has a line with ${words.join(' and ')}`, logged, startMs + 60_000 - performance.now());
  const ms = performance.now() - startMs;
  console.log(`  ${name}: refused after ${ms.toFixed(0)} ms`);
  expectWithin(`the refusal of ${name}`, ms, refusalMsMax);
}
