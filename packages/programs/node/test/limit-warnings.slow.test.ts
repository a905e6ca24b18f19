import { Admin } from '@ottla/admin';
import { Queue } from '@ottla/queue';
import { expect, test } from 'vitest';
import { startNode } from '../src/index.ts';

test('a limit that is nearly full has a metric and a warning, which ends when its advice is followed', async () => {
  await using node = await startNode({ memory: true });
  await using admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  const warnings = async () => (await admin.diagnose()).filter(({ check }) => check === 'limits');
  const application = { kind: 'streams', name: 'retired' } as const;
  const topics = Array.from({ length: 8_000 }, (_, index) => ({ topic: `t${index}`, role: 'reads' as const }));

  await admin.uses.declare({ ...application, topics });

  const metrics = await (await fetch(`http://127.0.0.1:${node.ports.http}/metrics`)).text();
  expect(metrics).toContain('ottla_limit_used_ratio{limit="declared_uses"} 0.8');
  expect(metrics).not.toMatch(/ottla_limit_used_ratio\{.*\} [^0-9]/);
  expect(await warnings()).toMatchObject([{ level: 'warning', found: '8,000 of 10,000 declared uses of topics' }]);
  await admin.uses.withdraw(application);
  expect(await warnings()).toEqual([]);
}, 120_000);

test('abandoned queues do not push one with jobs out of the metrics', async () => {
  await using node = await startNode({ memory: true, settings: { 'offsets.topic.num.partitions': '1' } });
  const options = { bootstrapServers: node.grpcBootstrap };
  await using admin = new Admin(options);
  await admin.createTopics([{ name: 'abandoned', partitions: 170 }]);
  await admin.queues.create('abandoned', 'abandoned');
  await using queue = new Queue('live', { ...options, partitions: 1 });

  await queue.add('job');

  const scrape = async () => (await fetch(`http://127.0.0.1:${node.ports.http}/metrics`)).text();
  const live = 'ottla_queue_records{group="live",topic="live",partition="0",state="ready"} 1';
  await expect.poll(scrape, { timeout: 60_000 }).toContain(live);
  const metrics = await scrape();
  expect(metrics).toContain('ottla_queue_records{group="overflow"');
  expect(metrics).toContain(`ottla_limit_used_ratio{limit="measured_queue_partitions"} ${1 / 166}`);
  expect(metrics).toMatch(/ottla_limit_used_ratio\{limit="queue_state_memory"\} \d/);
}, 120_000);
