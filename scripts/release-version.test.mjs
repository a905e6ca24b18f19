/** Sets the version in a copy of the repository's files. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readVersion, setVersion, versionPrefixes } from './release/version.mjs';
import { root } from './run.mjs';

const files = Object.keys(versionPrefixes);

function copy() {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-version-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const file of files) cpSync(join(root, file), join(folder, file));
  return folder;
}

test('all files have one version, and a new one changes no dependency', () => {
  const folder = copy();

  expect(setVersion(folder, readVersion(root))).toEqual([]);
  expect(setVersion(folder, '987.0.10')).toEqual(files);
  for (const file of ['package-lock.json', 'deploy/helm/ottla/Chart.yaml'])
    expect(readFileSync(join(folder, file), 'utf8').match(/987\.0\.10/g)).toHaveLength(2);
});

test('a wrong version, or a file without one, changes nothing', () => {
  const folder = copy();
  writeFileSync(join(folder, files.at(-1)), '');

  for (const wrong of ['1.0', '1.02.0', '1.0.0-rc.1']) expect(() => setVersion(folder, wrong)).toThrow(/three numbers/);
  expect(() => setVersion(folder, '987.0.10')).toThrow(/has no version/);
  expect(readVersion(folder)).toBe(readVersion(root));
});
