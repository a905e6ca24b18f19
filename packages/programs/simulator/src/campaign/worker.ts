/** Runs the seeds that a campaign sends. One process takes many, because new code runs several times slower. */
import { inspect } from 'node:util';
import { findScenario } from '../scenarios/scenarios.ts';

const rejections: string[] = [];
process.on('unhandledRejection', (reason) => void rejections.push(inspect(reason)));
process.on('message', ({ name, seed }: { name: string; seed: number }) => {
  void findScenario(name)
    ?.run(seed, {})
    .then(
      ({ violations }) => violations,
      (error: unknown) => [{ invariant: 'crash', message: inspect(error) }],
    )
    .then(async (violations) => {
      // Node reports a rejection only after the pending promise callbacks.
      await new Promise(setImmediate);
      const unhandled = rejections.splice(0).map((message) => ({ invariant: 'unhandled-rejection', message }));
      process.send?.([...violations, ...unhandled]);
    });
});
