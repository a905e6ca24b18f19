import { expect, onTestFinished, test } from 'vitest';
import { queues } from '../../src/scenarios/cluster-scenarios.ts';

test('the course of a seed with failing jobs does not depend on the text of their stack traces', async () => {
  const { stackTraceLimit } = Error;
  onTestFinished(() => void (Error.stackTraceLimit = stackTraceLimit));
  const { hash } = await queues.run(2, {});
  Error.stackTraceLimit = 1;
  expect((await queues.run(2, {})).hash).toBe(hash);
});
