import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ottlaVersion } from '../../src/index.ts';

const read = (path: string): string => readFileSync(new URL(`../../../../../${path}`, import.meta.url), 'utf8');

it('the package, the image and the chart have the version that nodes report', () => {
  for (const manifest of ['package.json', 'package-lock.json'])
    expect(JSON.parse(read(manifest))).toMatchObject({ version: ottlaVersion });
  expect(read('deploy/helm/ottla/Chart.yaml')).toContain(`version: ${ottlaVersion}\nappVersion: ${ottlaVersion}\n`);
  expect(read('deploy/docker/Dockerfile')).toContain(`ARG VERSION=${ottlaVersion}\n`);
});
