/** How often a node has its peer port checked. */
import { emptyImage } from '@ottla/metadata-core';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createVirtualPlatform } from '@ottla/platform-virtual';
import { createMemoryRpc, introductionService, serveUnary } from '@ottla/rpc';
import { expect, onTestFinished, test } from 'vitest';
import type { ReplicatedLog } from '../../src/log/replicated-log.ts';
import { PeerChecks } from '../../src/probes/peer-checks.ts';

test('checks become rarer while they succeed, and frequent again after a failure', async () => {
  const platform = createVirtualPlatform(1, {
    host: 'node',
    rpc: ({ timers }) => createMemoryRpc({ timers }),
    compression: createNodeCompression(),
    crc32c: nodeCrc32c,
  });
  const { time } = platform;
  const seconds: number[] = [];
  let fault = '';
  const peer = serveUnary(introductionService.probeBack, () => {
    seconds.push(Math.round(time.elapsedMs / 1000));
    return Promise.resolve({ fault, address: '', processId: '' });
  });
  const limits = { messageBytesMax: 1024, streamsPerConnectionMax: 8, connectionsMax: 8 };
  await time.settle(platform.rpc.listen({ host: 'node', port: 2, healthAndReflection: false, ...limits }, [peer]));
  const log = {
    member: { status: () => ({ membership: { labels: new Map([[2, 'node:2']]) } }) },
  } as unknown as ReplicatedLog;
  const image = { ...emptyImage, cluster: { ...emptyImage.cluster, metadataLevel: 13 } };
  const checks = new PeerChecks({ clusterId: 'c', nodeId: 1, platform, log, image: () => image });
  onTestFinished(() => checks.stop());

  checks.begin();
  await time.advance(61_000);
  expect(seconds.slice(-4)).toEqual([27, 30, 45, 60]);

  fault = 'refused';
  await time.advance(21_000);
  expect(checks.unreachableBecause).toContain('refused');

  fault = '';
  await time.advance(6_000);
  expect(checks.unreachableBecause).toBeUndefined();
  expect(seconds.slice(-2)).toEqual([84, 87]);
});
