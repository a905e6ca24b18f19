/** `npm run unit`: the unit tests. With arguments, such as the path of any test file, it runs Vitest with them on the sources. */
import { availableParallelism } from 'node:os';
import { layers } from './layers.mjs';
import { builtTests, run, tool } from './run.mjs';

/** Most tests of these packages start a broker or a quorum, use real sockets and disks, or write whole logs. */
const integrated = [
  'foundation/platform-node',
  'formats/rpc',
  'metadata/metadata-service',
  'broker/log',
  'broker/broker',
  'sdk/coordination',
  'sdk/queue',
  'sdk/streams',
  'programs/cli',
  'programs/node',
];

const given = process.argv.slice(2);
if (given.length > 0) process.exit(await run(tool('vitest'), ['run', ...given]));

const folders = layers.filter(({ path }) => !integrated.includes(path)).map(({ path }) => `packages/${path}/test/`);
const { command, args, env } = builtTests('unit tests', 'frozen prototype', availableParallelism());
process.exit(await run(command, [...args, ...folders], { env }));
