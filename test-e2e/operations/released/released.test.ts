/**
 * What people stored with an earlier release opens whole, and what they wrote against it works. `released/` has the data directories of
 * each format, and the programs that check them.
 */
import { readdirSync } from 'node:fs';
import { root, runToEnd } from '../../support/processes.ts';
import { isSmall } from '../../support/settings.ts';
import { expectExit, test } from '../../support/test.ts';

const folder = `${root}test-e2e/operations/released`;

const formats = readdirSync(folder)
  .filter((name) => /^\d+$/.test(name) && name === (process.env['FORMAT'] ?? name))
  .sort((one, other) => Number(one) - Number(other));

// Each format has its own process, and so its own time limit. A small run opens only the oldest and the newest one.
for (const format of formats.filter((name) => !isSmall || name === formats[0] || name === formats.at(-1)))
  test(`stored data of format ${format} opens whole`, () =>
    expectSuccess('env', `FORMAT=${format}`, 'bash', `${folder}/check.sh`));

test('all commands, flags and JSON fields of the first release work', () =>
  expectSuccess('bash', `${folder}/commands.sh`));

test('all promised names of the last release still exist', () =>
  expectSuccess(process.execPath, `${folder}/names.cjs`));

async function expectSuccess(...command: readonly string[]): Promise<void> {
  expectExit(await runToEnd(command, { onLine: (line) => console.log(`  ${line}`) }));
}
