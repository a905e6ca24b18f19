/** `npm run verify`: all checks of the repository except those of `npm test`. Writes nothing to it. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { compiler, root, runSteps, tool } from './run.mjs';

const generators = [
  'packages/formats/kafka-protocol/scripts/generate.ts',
  'packages/formats/rpc/scripts/generate.ts',
  'scripts/generate-docs.ts',
  'bench/report/render.ts',
];

const simulator = 'packages/programs/simulator/dist/main.js';

const typeSteps = [
  { name: 'format', command: tool('biome', '@biomejs/biome'), args: ['check', '.'] },
  { name: 'types', command: compiler, args: ['-b'] },
  { name: 'types of tests', command: compiler, args: ['-p', 'tsconfig.tests.json', '--noEmit'] },
];

/** These use one processor each. */
const staticSteps = [
  { name: 'tidy', command: process.execPath, args: ['scripts/tidy.mjs'] },
  {
    name: 'layers',
    command: tool('depcruise', 'dependency-cruiser'),
    args: ['packages', 'bench', '--config', '.dependency-cruiser.cjs', '--output-type', 'err'],
  },
  { name: 'unused', command: tool('knip'), args: [] },
  { name: 'proto lint', command: process.execPath, args: ['scripts/buf.mjs', 'lint'] },
  ...generators
    .filter((path) => existsSync(join(root, path)))
    .map((path) => ({
      name: `generated fresh: ${path}`,
      command: tool('tsx'),
      args: ['--conditions=@ottla/source', path, '--check'],
    })),
  {
    name: 'lint',
    command: tool('eslint'),
    args: ['.', '--max-warnings', '0', '--cache', '--cache-location', 'node_modules/.cache/eslint'],
    env: { NODE_OPTIONS: '--max-old-space-size=6144' },
  },
];

const simulationSteps = [
  {
    name: 'fuzzing from a fixed seed',
    command: tool('tsx'),
    args: ['--expose-gc', '--conditions=@ottla/source', 'fuzz/main.ts', '--seed', '1', '--runs', '2000'],
  },
  { name: 'fixed simulation seeds', command: process.execPath, args: [simulator, '--seeds', '1-50'] },
  {
    name: 'fixed simulation seeds of consensus',
    command: process.execPath,
    args: [simulator, '--scenario', 'raft', '--seeds', '1-200', '--workers', '2'],
  },
  {
    name: 'fixed simulation seeds of the metadata cluster',
    command: process.execPath,
    args: [simulator, '--scenario', 'metadata', '--seeds', '1-20', '--workers', '2'],
  },
];

const steps = [
  ...typeSteps,
  { sideBySide: [staticSteps, simulationSteps] },
  {
    name: 'simulation tests and planted bugs',
    command: tool('vitest'),
    args: ['run', '--project=searches', '--maxWorkers=100%'],
    env: { OTTLA_TEST_BUILT: '1' },
  },
];

process.exit((await runSteps(steps, { keepGoing: process.argv.includes('--keep-going') })) ? 0 : 1);
