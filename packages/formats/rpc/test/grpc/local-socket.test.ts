/** Node must still resolve symbolic links after `statSync` of a socket. Otherwise it would load a linked package twice. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listenOnSocket, socketNameAt } from '../../src/index.ts';

test('a linked package has its real path after a socket was looked up', async () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-')));
  const server = createServer();
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  mkdirSync(join(folder, 'package'));
  for (const name of ['first.js', 'second.js']) writeFileSync(join(folder, 'package', name), '');
  symlinkSync(join(folder, 'package'), join(folder, 'link'), 'junction');
  await listenOnSocket(server, join(folder, 'socket'));
  const { resolve } = createRequire(join(folder, 'main.js'));
  // Node stops at a parent folder that it has cached.
  resolve('./package/first.js');

  socketNameAt(join(folder, 'socket'));

  expect(resolve('./link/second.js')).toBe(join(folder, 'package', 'second.js'));
});
