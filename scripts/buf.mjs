/**
 * Runs buf from its prebuilt package: `node scripts/buf.mjs lint`. If there is no build for this machine, prints that
 * and succeeds, except in strict mode.
 */
import { createRequire } from 'node:module';
import { run } from './run.mjs';

const require = createRequire(import.meta.url);
const name = `@bufbuild/buf-${process.platform}-${process.arch === 'arm64' && process.platform === 'linux' ? 'aarch64' : process.arch}`;
let binary;
try {
  binary = require.resolve(`${name}/bin/buf${process.platform === 'win32' ? '.exe' : ''}`);
} catch {
  console.log(`skipped: ${name} is not installed, so the proto files were not linted`);
  process.exit(process.env.OTTLA_E2E_STRICT === '1' ? 1 : 0);
}
process.exit(await run(binary, [...process.argv.slice(2), 'proto']));
