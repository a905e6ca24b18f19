import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ottlaVersion } from '../../src/index.ts';

const read = (path: string): string => readFileSync(new URL(`../../../../../${path}`, import.meta.url), 'utf8');

it('the package and the image have the version that nodes report', () => {
  for (const manifest of ['package.json', 'package-lock.json'])
    expect(JSON.parse(read(manifest))).toMatchObject({ version: ottlaVersion });
  expect(read('deploy/docker/Dockerfile')).toContain(`ARG VERSION=${ottlaVersion}\n`);
});
