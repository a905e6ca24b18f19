/** Properties of real timers only. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { nodeTimers } from '../src/index.ts';

test('a timer does not keep the process running', async () => {
  const index = new URL('../dist/timers.js', import.meta.url).href;
  const program = `import { nodeTimers } from ${JSON.stringify(index)}; nodeTimers.after(60_000, () => undefined);`;
  const args = ['--input-type=module', '-e', program];
  const child = spawn(process.execPath, args, { stdio: 'inherit' });

  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('a delay above the maximum of Node does not fire immediately', async () => {
  let rang = false;
  const timer = nodeTimers.after(2 ** 33, () => {
    rang = true;
  });

  await new Promise<void>((resolve) => void nodeTimers.after(20, resolve));

  expect(rang).toBe(false);
  timer.cancel();
});
