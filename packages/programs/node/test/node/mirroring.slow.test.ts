/** What a node loads and reports for links. */
import { readdirSync, readFileSync } from 'node:fs';
import { Admin } from '@ottla/admin';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startCluster } from '../../src/index.ts';

const root = new URL('../../../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const eventually = (check: () => Promise<void>): Promise<void> => vi.waitFor(check, { timeout: 30_000, interval: 50 });

test('the built library and the command start import no code of links', () => {
  const files = readdirSync(new URL('dist', root)).filter((file) => file.endsWith('.js'));
  const ofLinks = files.filter((file) => /^\/\/ packages\/broker\/(mirror|kafka-source)\//m.test(read(`dist/${file}`)));
  const loaded = new Set(files.filter((file) => /^(index\.|start-)/.test(file)));

  for (const file of loaded)
    for (const [, imported = ''] of read(`dist/${file}`).matchAll(/(?:from|import) "\.\/([^"]+)"/g))
      loaded.add(imported);

  expect(ofLinks).not.toEqual([]);
  expect(ofLinks.filter((file) => loaded.has(file))).toEqual([]);
});

test('a node serves the series of the alerts about links, and they rise when the source is gone', {
  timeout: 60_000,
}, async () => {
  const source = await startSite();
  const target = await startSite();
  const url = `http://127.0.0.1:${target.cluster.nodes[0]?.ports.http}/metrics`;
  const alerted = [...new Set(read('deploy/monitoring/alerts.yaml').match(/ottla_mirror_\w+/g))];
  const scrape = async (): Promise<number[]> => {
    const text = await (await fetch(url)).text();
    return alerted.map((name) => Number(new RegExp(`^${name}\\{.*link="old".*\\} (.+)`, 'm').exec(text)?.[1]));
  };
  await source.admin.createTopics([{ name: 'orders', partitions: 1 }]);
  await target.admin.mirrors.create('old', {
    source: { 'bootstrap.servers': source.cluster.kafkaBootstrap },
    syncIntervalMs: 100,
  });
  await eventually(async () => expect(await scrape()).toEqual(alerted.map(() => 0)));

  await source.cluster.stop();

  await eventually(async () => {
    const values = await scrape();
    expect(alerted.filter((_, index) => (values[index] ?? 0) > 0)).toEqual([
      'ottla_mirror_lag_seconds',
      'ottla_mirror_stalled_partitions',
      'ottla_mirror_sync_problems',
    ]);
  });
});

test('a link with secrets is refused if the nodes have no key for them', { timeout: 60_000 }, async () => {
  const source = { 'bootstrap.servers': (await startSite()).cluster.kafkaBootstrap, 'basic.auth.user.info': 'a:b' };
  const { admin } = await startSite();

  await expect(admin.mirrors.create('old', { source })).rejects.toThrow('mirror.secret.key');
});

async function startSite() {
  const cluster = await startCluster({ metadataNodes: 1, brokers: 1 });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  onTestFinished(() => admin.close().then(() => cluster.stop()));
  return { cluster, admin };
}
