/** `npm run verify [-- static|slow|seeds|samples|searches]`: all checks of the repository except those of `npm test`. Writes nothing to it. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packageFolders } from './layers.mjs';
import { builtTests, compiler, root, runSteps, tool } from './run.mjs';

const generators = [
  'packages/formats/kafka-protocol/scripts/generate.ts',
  'packages/formats/rpc/scripts/generate.ts',
  'scripts/generate-docs.ts',
  'bench/report/render.ts',
];

const simulator = 'packages/programs/simulator/dist/main.js';

const typeSteps = [
  { name: 'format', command: tool('biome', '@biomejs/biome'), args: ['check', '.'] },
  { name: 'types', command: compiler, args: ['-b', ...packageFolders] },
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
  { name: 'lint', command: tool('oxlint'), args: ['--deny-warnings'] },
];

/** Each series of seeds runs in one process. `--workers 2` starts up to 16, each of which loads and optimises the code again. */
const simulationSteps = [
  builtTests('tests with simulated clusters', 'simulations', 2),
  {
    name: 'fuzzing from a fixed seed',
    command: tool('tsx'),
    args: ['--expose-gc', '--conditions=@ottla/source', 'fuzz/main.ts', '--seed', '1', '--runs', '2000'],
  },
  { name: 'fixed simulation seeds', command: process.execPath, args: [simulator, '--seeds', '1-50'] },
  {
    name: 'fixed simulation seeds of consensus',
    command: process.execPath,
    args: [simulator, '--scenario', 'raft', '--seeds', '1-200'],
  },
  {
    name: 'fixed simulation seeds of the metadata cluster',
    command: process.execPath,
    args: [simulator, '--scenario', 'metadata', '--seeds', '1-20'],
  },
];

const slowSteps = [builtTests('slow tests', 'slow', 2)];
const sampleSteps = [builtTests('samples of the documents', 'samples', 1)];
const searchSteps = [builtTests('simulation tests and planted bugs', 'searches', '100%')];

const groups = {
  static: [...typeSteps, ...staticSteps],
  slow: slowSteps,
  seeds: simulationSteps,
  samples: sampleSteps,
  searches: searchSteps,
};
const all = [
  ...typeSteps,
  { sideBySide: [[...staticSteps, ...slowSteps, ...sampleSteps], simulationSteps] },
  ...searchSteps,
];

const { values, positionals } = parseArgs({ allowPositionals: true, options: { 'keep-going': { type: 'boolean' } } });
const unknown = positionals.find((name) => !Object.hasOwn(groups, name));
if (unknown !== undefined) {
  console.error(`No group of checks is named ${unknown}. Name ${Object.keys(groups).join(', ')}, or none for all.`);
  process.exit(2);
}
const steps = positionals.length === 0 ? all : positionals.flatMap((name) => groups[name]);

process.exit((await runSteps(steps, { keepGoing: values['keep-going'] })) ? 0 : 1);
