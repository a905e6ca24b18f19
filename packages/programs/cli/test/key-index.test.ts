/** The index by key as an operator meets it: in the metrics, and on a mirror. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { KeyedTopic } from '@ottla/keys';
import { startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ottla } from './typed.ts';

const timeout = 60_000;
const eventually = (check: () => unknown): Promise<unknown> => vi.waitFor(check, { timeout: 30_000, interval: 50 });

async function site() {
  const dataDir = mkdtempSync(join(tmpdir(), 'ottla-keys-'));
  const cluster = await startCluster({ metadataNodes: 1, brokers: 1, dataDir });
  const connection = { bootstrapServers: cluster.grpcBootstrap };
  const clients = {
    admin: new Admin(connection),
    producer: new Producer(connection),
    keyed: new KeyedTopic('orders', connection),
  };
  onTestFinished(async () => {
    await Promise.all(Object.values(clients).map((client) => client.close()));
    await cluster.stop();
    rmSync(dataDir, { recursive: true });
  });
  return {
    ...clients,
    cluster,
    run: (line: string) => ottla(...line.split(' '), '--bootstrap-server', cluster.grpcBootstrap),
    metrics: async () => (await fetch(`http://127.0.0.1:${cluster.nodes[0]?.ports.http}/metrics`)).text(),
    runFiles: () =>
      readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.run'))
        .map((name) => join(dataDir, name)),
  };
}

test('the metrics show a lost file of an index, and the end of its rebuild', { timeout }, async () => {
  const { run, producer, keyed, metrics, runFiles } = await site();
  await run('topic create orders --partitions 1 --config key.index.enable=true --config segment.index.bytes=128');
  await keyed.append(
    'k',
    Array.from({ length: 8 }, (_, value) => ({ value })),
    { expected: null },
  );
  // The ninth row follows the file of the first eight.
  await producer.send({ topic: 'orders', key: 'k', value: '3' });
  await keyed.last('k');
  for (const path of runFiles()) rmSync(path);

  expect(await keyed.history('k').next()).toMatchObject({ value: { position: 0 } });

  expect(await metrics()).toContain('ottla_key_index_faults_total{kind="damaged"} 1\n');
  expect(await metrics()).toContain('ottla_key_index_lag_records{topic="orders"} 0\n');
});

test('a mirror with an index serves keys, refuses appends, and stops when its source grows', { timeout }, async () => {
  const [source, target] = await Promise.all([site(), site()]);
  await source.run('topic create orders --partitions 1');
  await source.producer.send({ topic: 'orders', key: 'k', value: '7' });
  const created = await target.run(`mirror create old --from ${source.cluster.kafkaBootstrap} --sync-interval 1s`);
  expect(created).toMatchObject({ code: 0 });
  await target.run('config set topic orders key.index.enable=true');

  await eventually(async () => expect(await target.keyed.last('k')).toMatchObject({ value: 7 }));
  for (const expected of [0, null])
    await expect(target.keyed.append('k', [{ value: 8 }], { expected })).rejects.toThrow('read-only mirror');
  await source.admin.createPartitions('orders', 2);

  await eventually(async () =>
    expect((await target.run('mirror status old')).out).toMatch(/partition 0 of orders: .*has an index by key/),
  );
});
