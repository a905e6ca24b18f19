/** Real nodes delete nothing without a reason: not at the first upload of a tiered topic, and not by a wrong clock. */

import { spawn } from 'node:child_process';
import { expect } from 'vitest';
import { clockSkew, setClock } from '../../cluster/chaos/clock-skew.ts';
import type { RealCluster } from '../../support/cluster/real-cluster.ts';
import { endWithUs } from '../../support/node-process.ts';
import { hasProgram, runToEnd } from '../../support/processes.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

/** Another version, for a comparison. */
const program = process.env['OTTLA_E2E_OLD_PROGRAM'];
const waitMs = 180_000;

test('new tiered topics keep all records at their first upload', async ({ folder: bucket, startCluster, skip }) => {
  skip(!hasProgram('kcat'), 'kcat is missing');
  const rounds = sized(50, 5);
  // Retention of the whole partition is checked often, so that it meets the first upload.
  const env = {
    OTTLA_REMOTE_STORAGE_URL: `file://${bucket}`,
    OTTLA_REMOTE_UPLOAD_INTERVAL_MS: '1000',
    OTTLA_LOG_RETENTION_CHECK_INTERVAL_MS: '100',
  };
  const cluster = await startCluster({ program, env, withoutProxies: true });
  const busy = spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' });
  endWithUs(busy);
  try {
    // Five topics at a time keep the nodes and the disk busy too.
    for (let first = 0; first < rounds; first += 5) {
      const topics = Array.from({ length: Math.min(5, rounds - first) }, (_, index) => `tiered-${first + index}`);
      await Promise.all(topics.map((topic) => checkNewTopic(cluster, topic)));
    }
    console.log(`${rounds} new tiered topics kept 5,000 records in each of 8 partitions`);
  } finally {
    busy.kill('SIGKILL');
  }
});

// Node 1 leads one partition and follows two. Then each node is restarted, so that the others lead its partitions.
test('fresh records outlive a clock that is 30 days ahead', async ({ startCluster, skip, onTestFinished }) => {
  skip(!hasProgram('kcat'), 'kcat is missing');
  const prepared = await clockSkew.prepare!('processes');
  if ('missing' in prepared) return skip(prepared.missing);
  onTestFinished(() => prepared.cleanUp?.());
  const cluster = await startCluster({ program, envOf: prepared.envOf, logLevel: 'info' });
  const hasLogged = (event: RegExp): boolean => event.test(cluster.members[0]?.node?.output() ?? '');
  await cluster.mustCli('topic', 'create', 'fresh', '--partitions', '3', '--replication-factor', '3');
  for (const partition of [0, 1, 2]) await write(cluster, 'fresh', partition, 1000);

  setClock(1, '+30d');
  const untilMs = performance.now() + 15_000;
  await until('node 1 warns', () => hasLogged(/clock\.expiry_paused|log\.segments_deleted/), waitMs);
  while (performance.now() < untilMs) expect(await count(cluster, 'fresh')).toBe(3000);
  expect((await cluster.cli('doctor')).stdout).toMatch(/30 days ahead/);

  setClock(1, '+0');
  await until('node 1 continues', () => hasLogged(/clock\.expiry_resumed/), waitMs);
  for (const member of cluster.members.toReversed()) {
    await cluster.stop(member);
    expect(await count(cluster, 'fresh')).toBe(3000);
    await cluster.start(member);
  }
});

async function checkNewTopic(cluster: RealCluster, topic: string): Promise<void> {
  const { admin } = cluster;
  const partitions = [0, 1, 2, 3, 4, 5, 6, 7];
  const configs = {
    'remote.storage.enable': 'true',
    'retention.ms': '-1',
    'segment.bytes': '65536',
    'local.retention.bytes': '65536',
  };
  await admin.createTopics([{ name: topic, partitions: partitions.length, replicationFactor: 3, configs }]);
  await Promise.all(partitions.map((partition) => write(cluster, topic, partition, 5000)));
  let starts: number[] = [];
  await until(
    `${topic} is uploaded, and its first files are deleted`,
    async () => {
      const stored = (await admin.storage.describe()).partitions.filter((one) => one.topic === topic);
      starts = stored.map(({ startOffset }) => startOffset);
      return (
        stored.filter((one) => one.localStartOffset > 0 && one.uploadedEndOffset === 5000).length === partitions.length
      );
    },
    waitMs,
  );
  expect(starts, `the start offsets of ${topic}`).toEqual(partitions.map(() => 0));
  expect(await count(cluster, topic)).toBe(5000 * partitions.length);
  await admin.deleteTopics([topic]);
}

async function write(cluster: RealCluster, topic: string, partition: number, records: number): Promise<void> {
  const input = Array.from({ length: records }, (_, index) => `${String(index).padStart(100, '.')}\n`).join('');
  // With enable.idempotence, kcat 1.7 spins while it waits for a response, and 40 of them leave the nodes no processor.
  const batches = ['-X', 'batch.num.messages=300', '-X', 'max.in.flight=1'];
  await kcat(cluster, ['-P', '-t', topic, '-p', String(partition), ...batches], input);
}

async function count(cluster: RealCluster, topic: string): Promise<number> {
  return (await kcat(cluster, ['-C', '-e', '-q', '-t', topic, '-f', '.'])).length;
}

async function kcat(cluster: RealCluster, flags: readonly string[], input = ''): Promise<string> {
  const { code, stdout, stderr } = await runToEnd(['kcat', '-b', cluster.kafkaBootstrap(), ...flags], {
    input,
    timeoutMs: waitMs,
  });
  expect(code, `kcat ${flags.join(' ')}, after ${stdout.length} bytes of output: ${stderr}`).toBe(0);
  return stdout;
}
