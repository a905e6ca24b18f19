/**
 * What people stored with an earlier release opens whole, and what they wrote against it works. `released/` has the data directories of
 * each format, and the programs that check them.
 */
import { globSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { root, runToEnd } from '../../support/processes.ts';
import { isSmall } from '../../support/settings.ts';
import { expectExit, test } from '../../support/test.ts';

const folder = `${root}test-e2e/operations/released`;

const formats = readdirSync(folder)
  .filter((name) => /^\d+$/.test(name) && name === (process.env['FORMAT'] ?? name))
  .sort((one, other) => Number(one) - Number(other));

// Each archive has its own process, and so its own time limit. A small run opens only the oldest and the newest format.
for (const format of formats.filter((name) => !isSmall || name === formats[0] || name === formats.at(-1)))
  for (const kind of kindsOf(format))
    test(`stored data of format ${format} opens whole: ${kind}`, () =>
      expectSuccess('env', `FORMAT=${format}`, `KIND=${kind}`, 'bash', `${folder}/check.sh`));

test('all commands, flags and JSON fields of the first release work', () =>
  expectSuccess('bash', `${folder}/commands.sh`));

test('all promised names of the last release still exist', () =>
  expectSuccess(process.execPath, `${folder}/names.cjs`));

/** A small run leaves out `clean`, because the nodes of `cluster` have stopped cleanly too. */
function kindsOf(format: string): string[] {
  return globSync(`${process.env['KIND'] ?? '*'}.tar.xz`, { cwd: `${folder}/${format}` })
    .map((file) => basename(file, '.tar.xz'))
    .filter((kind) => !isSmall || kind !== 'clean');
}

async function expectSuccess(...command: readonly string[]): Promise<void> {
  expectExit(await runToEnd(command, { onLine: (line) => console.log(`  ${line}`) }));
}
