import { defineSource } from '@ottla/connect';
import { runConnectors, topicOriginsMax } from '@ottla/connect-worker';
import { startNode } from '@ottla/node';
import { createPrometheusMetrics } from '@ottla/platform-node';
import { expect, onTestFinished, test } from 'vitest';
import { ottla } from './typed.ts';

const tables = defineSource({
  name: 'tables',
  doc: 'Has many idle tables.',
  settings: {},
  start: () => ({
    poll: () => Promise.resolve({ records: [] }),
    topics: () => Array.from({ length: 0.8 * topicOriginsMax }, (_, index) => `shard${index % 2}.table${index}`),
    topicLacksRecords: () => [],
  }),
});

test('a metric and doctor show that a topic nears its limit of tables, until they are spread over new topics', async () => {
  const node = await startNode({ memory: true });
  onTestFinished(() => node.stop());
  const run = (...args: string[]) => ottla(...args, '--bootstrap-server', node.grpcBootstrap);
  for (const topic of ['all', 'shard0', 'shard1']) await run('topic', 'create', topic);

  for (const { replacement, ratio, warns } of [
    { replacement: 'all', ratio: 0.8, warns: true },
    { replacement: '$1', ratio: 0.4, warns: false },
  ]) {
    const metrics = createPrometheusMetrics({ processMetrics: false });
    const stopping = new AbortController();
    const config = {
      name: 'shop',
      'connector.class': 'tables',
      transforms: 'route',
      'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.route.regex': '(shard.).*',
      'transforms.route.replacement': replacement,
    };
    const client = { bootstrapServers: node.grpcBootstrap };
    const running = runConnectors([config], { client, plugins: [tables], metrics, signal: stopping.signal });
    try {
      await expect
        .poll(() => metrics.scrape())
        .toContain(`ottla_connect_topic_origins_used_ratio{connector="shop"} ${ratio}\n`);
      await expect.poll(async () => (await run('doctor', '--json')).out.includes('80% of the 2000 tables')).toBe(warns);
    } finally {
      stopping.abort();
      await running;
    }
  }
});
