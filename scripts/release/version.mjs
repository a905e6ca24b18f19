/** The files that repeat the version. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** For each file, the text before the version. Other mentions of a version, as in "nodes before 0.6.0", must stay. */
export const versionPrefixes = {
  'package.json': /"name": "ottla",\s+"version": "/,
  'package-lock.json': /"name": "ottla",\s+"version": "/,
  'packages/foundation/base/src/version.ts': /ottlaVersion = '/,
  'deploy/docker/Dockerfile': /^ARG VERSION=/,
  'deploy/helm/ottla/Chart.yaml': /^(version|appVersion): /,
  'README.md': /to\/ottla\/ottla-/,
  'docs/index.md': /to\/ottla\/ottla-/,
  'docs/guides/quick-start.md': /to\/ottla\/ottla-/,
  'docs/guides/kafka-image.md': /ottla:/,
  'docs/operations/monitor.md': /cluster tour {2}version /,
};

export function readVersion(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).version;
}

/** Returns the changed files. If it refuses the version or a file, it has changed none. */
export function setVersion(folder, version) {
  if (!/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(version))
    throw new Error(`"${version}" is no version. Give three numbers, such as ${readVersion(folder)}.`);
  const changes = Object.entries(versionPrefixes).flatMap(([file, prefix]) => {
    const pattern = new RegExp(`(?<=${prefix.source})\\d+\\.\\d+\\.\\d+`, 'gm');
    const before = readFileSync(join(folder, file), 'utf8');
    if (!pattern.test(before))
      throw new Error(`${file} has no version. Correct its row in scripts/release/version.mjs.`);
    const text = before.replace(pattern, version);
    return text === before ? [] : [{ file, text }];
  });
  for (const { file, text } of changes) writeFileSync(join(folder, file), text);
  return changes.map(({ file }) => file);
}
