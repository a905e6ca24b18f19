/**
 * Prepares a clone: installs dependencies if the lock file has changed since the last installation, then builds changed
 * packages.
 */

import { build } from './build.mjs';
import { isInstalled, markInstalled } from './installed-lock.mjs';
import { npm, run } from './run.mjs';

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `Ottla needs Node 26 or newer; this is ${process.version}. Install a newer Node and run the command again.`,
  );
  process.exit(1);
}

const installed = isInstalled();

if (!installed) {
  console.error('Installing dependencies (once, a minute or more) …');
  const code = await run(npm(), ['ci', '--ignore-scripts', '--no-audit', '--no-fund']);
  if (code !== 0) {
    console.error('npm ci failed: its output above says why. Correct that and run the command again.');
    process.exit(1);
  }
  markInstalled();
}

if (!installed) console.error('Building (once, later only what changed) …');
if ((await build()) !== 0) {
  console.error('The build failed: see the errors above.');
  process.exit(1);
}
