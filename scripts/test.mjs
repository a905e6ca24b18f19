/** `npm test`: the tests of all packages, then real Node clients with a running node. `npm run verify` has the other checks. */
import { runSteps, tool } from './run.mjs';

const steps = [
  { name: 'unit, property, contract, crash tests', command: tool('vitest'), args: ['run'], quiet: false },
  {
    name: 'interop with real Node clients',
    command: tool('tsx'),
    args: ['--conditions=@ottla/source', 'test-e2e/run.ts', 'node-clients'],
    quiet: false,
  },
];

process.exit((await runSteps(steps, { keepGoing: true })) ? 0 : 1);
