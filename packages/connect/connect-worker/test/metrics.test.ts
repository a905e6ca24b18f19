import { createPrometheusMetrics } from '@ottla/platform-node';
import { expect, test } from 'vitest';
import { connectMetrics } from '../src/metrics.ts';

test('a deleted connector loses its series, and a paused one keeps them', async () => {
  const registry = createPrometheusMetrics({ processMetrics: false });
  const metrics = connectMetrics(registry);
  for (const connector of ['deleted', 'paused']) {
    metrics.tasks.add({ connector, status: { state: 'RUNNING' } });
    metrics.records.add(1, { connector });
  }
  metrics.forgetDeleted(() => false);

  metrics.tasks.clear();
  metrics.forgetDeleted((connector) => connector === 'deleted');

  expect((await registry.scrape()).match(/connector="\w+"/g)).toEqual(['connector="paused"']);
});
