/** The folder of a release, which release.mjs writes and publish.mjs reads. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const packageNames = ['ottla', 'ottla-client'];

export const packageFile = (name, version) => `${name}-${version}.tgz`;

/** Helm gives its archive the same name as npm. */
export const chartFile = (version) => `chart/ottla-${version}.tgz`;

export const imageFile = 'image.tar';

/** Written after the last check: `version`, `architecture`, `image` (its local name), `repository`, and `files` with their hashes. */
export const recordFile = 'release.json';

/** In the form of npm. */
export function integrityOf(folder, file) {
  return `sha512-${createHash('sha512')
    .update(readFileSync(join(folder, file)))
    .digest('base64')}`;
}
