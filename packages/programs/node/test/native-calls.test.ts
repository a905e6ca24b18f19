import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { createFileSystemWithoutNativeCalls } from '@ottla/platform-node';
import { expect, onTestFinished, test } from 'vitest';
import {
  cannotReadCongestionControl,
  congestionControlOf,
  hostDefault,
  withoutPacing,
} from '../../../foundation/platform-node/test/bytes/congestion-control.ts';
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

test.skipIf(cannotReadCongestionControl).each([
  [true, withoutPacing],
  [false, hostDefault],
])('with native.calls.enable=%s, a Kafka port on loopback uses %s', async (isEnabled, expected) => {
  const servers: Server[] = [];
  const onListening = (message: unknown): void => void servers.push((message as { server: Server }).server);
  subscribe('tracing:net.server.listen:asyncEnd', onListening);
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-native-'));
  const node = await startNode({ dataDir, ports: { kafka: 0 }, settings: { 'native.calls.enable': isEnabled } });
  onTestFinished(async () => {
    unsubscribe('tracing:net.server.listen:asyncEnd', onListening);
    await node.stop();
    rmSync(dataDir, { recursive: true });
  });

  const kafka = servers.find((server) => (server.address() as AddressInfo | null)?.port === node.ports.kafka);

  expect(await congestionControlOf(kafka!)).toBe(expected);
});
