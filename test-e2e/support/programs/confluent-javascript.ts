/**
 * Compiles Confluent's client for JavaScript, a peer of the bench. Its own installation downloads a binary from GitHub, or the sources of
 * librdkafka's dependencies. To need only package registries, its binding is compiled against the librdkafka of conda-forge.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';

export const confluentVersion = '1.11.1';
export const librdkafkaVersion = '2.14.1';

const name = '@confluentinc/kafka-javascript';
const folder = join(root, '.cache', 'bench-confluent');
const buildTimeoutMs = 1_800_000;

/** Finds the compiled module, or compiles it, which takes minutes. `build: false` does not compile. */
export async function findConfluent(build: boolean, progress: (line: string) => void): Promise<Found<string>> {
  const sources = join(folder, 'node_modules', name);
  const binary = join(sources, 'build', 'Release', 'confluent-kafka-javascript.node');
  if (existsSync(binary)) return { found: binary };
  if (!build) return { missing: `${name} is not built yet: run the scenario live once without --quick` };
  const missing = ['c++', 'make', 'python3', 'micromamba'].filter((program) => !hasProgram(program));
  if (missing.length > 0) return { missing: `${name} cannot be built here: ${missing.join(', ')} is missing` };
  progress(`building ${name} ${confluentVersion} in .cache (once, minutes)`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true }));
  const library = join(folder, 'librdkafka');
  const env = {
    BUILD_LIBRDKAFKA: '0',
    // The binding searches the older headers of the system before those of `-I`.
    CXXFLAGS: `-iquote ${library}/include/librdkafka`,
    LDFLAGS: `-L${library}/lib -Wl,-rpath,${library}/lib`,
    npm_config_nodedir: dirname(dirname(process.execPath)),
  };
  for (const command of [
    ['micromamba', 'create', '-y', '-p', library, '-c', 'conda-forge', `librdkafka=${librdkafkaVersion}`],
    [
      'npm',
      'install',
      `${name}@${confluentVersion}`,
      '--prefix',
      folder,
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
    ],
    ['npm', 'exec', '--prefix', folder, '--call', `node-gyp rebuild --directory "${sources}"`],
  ]) {
    const { code, stderr } = await runToEnd(command, { env, cwd: folder, timeoutMs: buildTimeoutMs });
    if (code !== 0) return { missing: `${name} could not be built: ${stderr.trim().slice(-1_000)}` };
  }
  return { found: binary };
}

/** Loads the module that `findConfluent` has found, so the compiler does not know its types. */
export function loadConfluent(): ReturnType<NodeJS.Require> {
  return createRequire(join(folder, 'package.json'))(name);
}
