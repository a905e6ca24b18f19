import { expect, it } from 'vitest';
import { startCluster } from '../../src/index.ts';

it('a broker without a metadata majority is not ready, but stays ready for clients', async () => {
  const settings = { 'broker.session.timeout.ms': 1_000 };
  await using cluster = await startCluster({ brokers: 1, metadataNodes: 2, settings });
  const statusOf = async (path: string): Promise<number> =>
    (await fetch(`http://127.0.0.1:${cluster.nodes[0]?.ports.http}${path}`)).status;

  await cluster.kill(1);

  await expect.poll(() => statusOf('/readyz'), { timeout: 60_000 }).toBe(503);
  expect(await statusOf('/readyz/clients')).toBe(200);
  await cluster.kill(0);
}, 120_000);
