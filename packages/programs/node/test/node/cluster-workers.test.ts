import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';

test('two applications under one process manager share no port', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'ottla-workers-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const program = fileURLToPath(new URL('cluster-workers.mjs', import.meta.url));

  const { stdout } = await promisify(execFile)(process.execPath, [program, folder]);

  const ports = (JSON.parse(stdout) as Record<string, number>[]).flatMap((ofNode) => Object.values(ofNode));
  expect(new Set(ports).size).toBe(8);
});
