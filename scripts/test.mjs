/** `npm test`: the tests of all packages, then real Node clients with a running node. `npm run verify` has the other checks. */
import { availableParallelism } from 'node:os';
import { runSteps, tool } from './run.mjs';

/** More than the cores, because tests with real nodes wait for disks and elections. */
const workers = availableParallelism() + 1;

const steps = [
  {
    name: 'unit, property, contract, crash tests',
    command: tool('vitest'),
    args: ['run', '--project=!searches', `--maxWorkers=${workers}`],
    env: { OTTLA_TEST_BUILT: '1' },
    quiet: false,
  },
  {
    name: 'interop with real Node clients',
    command: tool('tsx'),
    args: ['--conditions=@ottla/source', 'test-e2e/run.ts', 'node-clients'],
    quiet: false,
  },
];

process.exit((await runSteps(steps, { keepGoing: true })) ? 0 : 1);
