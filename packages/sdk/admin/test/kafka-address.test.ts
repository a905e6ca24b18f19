import { startCluster, startNode } from '@ottla/node';
import { expect, onTestFinished, test } from 'vitest';
import { Admin } from '../src/index.ts';
import { whyUnreachable } from '../src/main.ts';

test('an open Kafka port is a problem if it sends its clients to an address that they cannot reach', async () => {
  const other = await startNode({ memory: true });
  const node = await startNode({ memory: true, settings: { 'advertised.port': other.ports.kafka } });
  onTestFinished(() => node.stop());
  const address = `127.0.0.1:${node.ports.kafka}`;
  expect(await whyUnreachable(address, node.nodeId)).toBeUndefined();

  await other.stop();

  expect(await whyUnreachable(address, node.nodeId)).toContain(`on to 127.0.0.1:${other.ports.kafka}`);
});

test('the addresses of a virtual cluster are not tried on the real network', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });

  const findings = await cluster.clock.settle(admin.diagnose().finally(() => admin.close()));

  expect(findings.filter(({ level }) => level === 'problem')).toEqual([]);
  expect(findings.find(({ check }) => check === 'Kafka address')?.found).toContain('not tried');
});
