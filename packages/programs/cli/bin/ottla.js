#!/usr/bin/env node
import { existsSync } from 'node:fs';

// The build bundles all packages into one program, which starts twice as fast. `tsc -b` alone creates only their
// modules.
const program = ['../../../../dist/main.js', '../dist/main.js'].find((path) =>
  existsSync(new URL(path, import.meta.url)),
);
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`ottla: needs Node 26 or newer, and this is ${process.version}; install a newer Node\n`);
  process.exitCode = 1;
} else if (program === undefined) {
  // A clone without a build has no program. Report that instead of a stack trace.
  process.stderr.write('ottla: not built yet; run `npm run build` (or `npm start` once) in the repository\n');
  process.exitCode = 1;
} else await import(program);
