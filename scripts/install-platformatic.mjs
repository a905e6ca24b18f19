/**
 * Installs @platformatic/kafka, a client of the tests and benchmarks, from a lock file of its own. It supports Node 20, but two of its
 * dependencies declare Node 22. In the root's lock file they would make `npm ci` warn on Node 20, and fail with `--engine-strict`.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { npm, root, run } from './run.mjs';

const source = join(root, 'scripts/platformatic');
const target = join(root, 'node_modules/.platformatic');
const packagePath = 'node_modules/@platformatic/kafka';

/** Returns an exit code. */
export async function installPlatformatic() {
  // The link is made last. `npm install` in the root removes it.
  const link = join(root, packagePath);
  if (existsSync(link) && lockOf(target) === lockOf(source)) return 0;
  for (const path of [link, target]) rmSync(path, { recursive: true, force: true });
  cpSync(source, target, { recursive: true });
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--no-engine-strict'];
  const code = await run(npm(), ['ci', '--prefix', target, ...flags], { quiet: true });
  if (code !== 0) return code;
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(join('../.platformatic', packagePath), link, 'junction');
  return 0;
}

function lockOf(folder) {
  const path = join(folder, 'package-lock.json');
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}
