/** Remembers the lock file from which the dependencies of a clone were installed. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './run.mjs';

const marker = join(root, 'node_modules', '.cache', 'installed-lock');

const lockHash = () =>
  createHash('sha256')
    .update(readFileSync(join(root, 'package-lock.json')))
    .digest('hex');

export function isInstalled() {
  return existsSync(marker) && readFileSync(marker, 'utf8') === lockHash();
}

export function markInstalled() {
  mkdirSync(dirname(marker), { recursive: true });
  writeFileSync(marker, lockHash());
}
