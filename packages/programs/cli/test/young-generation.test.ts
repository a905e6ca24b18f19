import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const built = new URL('../dist/young-generation.js', import.meta.url);

/** Starts with the size that V8 leaves to an idle node. Then a load keeps the objects of its last turns alive, as requests do. */
const program = `
  import { setImmediate as nextTurn } from 'node:timers/promises';
  import { getHeapSpaceStatistics } from 'node:v8';
  import { boundYoungGeneration } from '${built.href}';
  const mebibytes = () => {
    const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
    return Math.round((space.space_used_size + space.space_available_size) / 2 ** 20);
  };
  boundYoungGeneration();
  const sizes = [mebibytes()];
  const alive = [];
  for (let turn = 0; turn < 3_000; turn += 1) {
    alive[turn % 100] = Array.from({ length: 1_000 }, (_, index) => ({ index }));
    await nextTurn();
    sizes.push(mebibytes());
  }
  console.log(JSON.stringify({ first: sizes[0], largest: Math.max(...sizes) }));`;

test('a small young generation grows to 8 MiB under load, and no further', async () => {
  const flags = ['--min-semi-space-size=1', '--max-semi-space-size=64', '--input-type=module'];

  const { stdout } = await promisify(execFile)(process.execPath, [...flags, '--eval', program]);

  const { first, largest } = JSON.parse(stdout) as Record<'first' | 'largest', number>;
  // V8 chooses the size before the program's first line runs.
  expect(first).toBeLessThanOrEqual(2);
  expect(largest).toBe(8);
});
