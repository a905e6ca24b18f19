/** Other people's clients of a schema registry. They are installed into `.cache/` at their first use. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type Finished, hasProgram, root, runToEnd } from '../../support/processes.ts';
import { pythonWith } from '../../support/python-environment.ts';
import type { Found } from '../../support/requirements.ts';

const javaScriptClient = '@confluentinc/schemaregistry@1.10.1';
const pythonClient = 'confluent-kafka[avro,json,protobuf,schemaregistry]==2.17.0';

/** The folder with Confluent's JavaScript client, which is too large for the workspace. */
export async function findConfluentJavaScript(): Promise<Found<string>> {
  const folder = `${root}.cache/e2e-schemas-javascript`;
  return installOnce(folder, javaScriptClient, async () => {
    writeFileSync(`${folder}/package.json`, '{ "private": true }');
    const flags = ['--prefix', folder, '--ignore-scripts', '--no-audit', '--no-fund'];
    return runToEnd(['npm', 'install', javaScriptClient, ...flags], { cwd: folder });
  });
}

/** Loads a package from the folder of `findConfluentJavaScript`. */
export const requireFrom = (folder: string, name: string): unknown => createRequire(`${folder}/package.json`)(name);

/** A Python with Confluent's client. */
export const findConfluentPython = (): Promise<Found<string>> => pythonWith('e2e-schemas-python', [pythonClient]);

/** The program with franz-go's registry client. */
export async function findFranzGo(): Promise<Found<string>> {
  if (!hasProgram('go')) return { missing: 'Go is not installed' };
  const program = `${root}.cache/e2e-go/registry`;
  const built = await runToEnd([
    'go',
    'build',
    '-C',
    `${root}test-e2e/clients/schemas/go`,
    '-buildvcs=false',
    '-o',
    program,
    '.',
  ]);
  return built.code === 0 ? { found: program } : { missing: `go build failed: ${built.stderr.trim()}` };
}

async function installOnce(folder: string, name: string, install: () => Promise<Finished>): Promise<Found<string>> {
  const mark = `${folder}/installed-${name.replace(/\W/g, '-')}`;
  if (existsSync(mark)) return { found: folder };
  mkdirSync(folder, { recursive: true });
  const { code, stderr } = await install();
  if (code !== 0) return { missing: `${name} could not be installed: ${stderr.trim().slice(-500)}` };
  writeFileSync(mark, '');
  return { found: folder };
}
