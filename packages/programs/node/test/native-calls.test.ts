import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { createFileSystemWithoutNativeCalls } from '@ottla/platform-node';
import { expect, onTestFinished, test } from 'vitest';
import { startNode } from '../src/index.ts';

test('native.calls.enable=false gives the node files without native calls, and doctor the reason', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-native-'));
  const node = await startNode({ dataDir, settings: { 'native.calls.enable': false } });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  const file = await createFileSystemWithoutNativeCalls().open(join(dataDir, 'node.json'), 'read');
  onTestFinished(async () => {
    await Promise.all([file.close(), admin.close(), node.stop()]);
    rmSync(dataDir, { recursive: true });
  });

  const examined = await admin.nodes.examine(node.nodeId);

  expect(examined?.examination?.readPath).toEqual({ usesSendfile: false, reason: 'native.calls.enable is false' });
  expect(file.pages).toBeUndefined();
});
