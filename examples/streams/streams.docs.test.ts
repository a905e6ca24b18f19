import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { type Node, startNode } from 'ottla';
import { Admin } from 'ottla/admin';
import { Consumer } from 'ottla/consumer';
import { Producer } from 'ottla/producer';
import { Streams, serdes, TestDriver } from 'ottla/streams';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { compiled } from '../../packages/foundation/testing/test/support/compiled.ts';
import { isWindows } from '../../packages/foundation/testing/test/support/windows.ts';
import { program } from '../../test-e2e/support/node-process.ts';
import * as ledger from './ledger.ts';
import { customers, orders, revenue, topology } from './orders.ts';

let node: Node;

beforeAll(async () => {
  node = await startNode({ memory: true });
});

afterAll(() => node.stop());

test.skipIf(isWindows)('the word count runs as it stands, and ends at Ctrl-C', async () => {
  const bootstrapServers = node.grpcBootstrap;
  await using producer = new Producer({ bootstrapServers });
  await producer.send({ topic: 'lines', value: 'To be, or not to be' });
  const env = { ...process.env, OTTLA_BOOTSTRAP_SERVER: bootstrapServers };
  const child = spawn(process.execPath, [compiled(new URL('word-count.ts', import.meta.url))], {
    env,
    stdio: 'inherit',
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await using consumer = new Consumer({
    bootstrapServers,
    groupId: 'reader',
    ...{ keyDeserializer: serdes.string, valueDeserializer: serdes.string },
  });

  const counts: string[] = [];
  consumer.subscribe(['word-counts']);
  for await (const { key, value } of consumer) if (counts.push(`${String(key)} ${String(value)}`) === 6) break;
  child.kill('SIGINT');

  expect(counts.sort()).toEqual(['be 1', 'be 2', 'not 1', 'or 1', 'to 1', 'to 2']);
  expect(await once(child, 'close')).toEqual([0, null]);
});

test('orders are summed by the country of their customer and by minute', () => {
  const driver = new TestDriver(topology, { partitions: 3 });
  const order = (customer: string, cents: number, time: string): void =>
    driver.write(orders, { value: { customer, cents, placedAt: `2026-01-01T${time}Z` } });
  driver.write(customers, { key: 'ann', value: { country: 'NZ' } });

  order('ann', 100, '10:00:05');
  order('ann', 7, '10:01:05');
  order('ann', 20, '10:00:59');
  order('ann', 8, '10:01:10');
  order('ann', 5, '10:00:30');
  driver.advanceTime(120_000);

  expect(driver.read(revenue).map(({ key, value }) => [key, value])).toEqual([
    ['NZ', { minute: '2026-01-01T10:00:00.000Z', cents: 120 }],
    ['NZ', { minute: '2026-01-01T10:01:00.000Z', cents: 15 }],
  ]);
  expect(driver.read('late-sales')).toHaveLength(1);
});

test('no order of a backlog of an hour is late', async () => {
  const bootstrapServers = node.grpcBootstrap;
  const admin = new Admin({ bootstrapServers });
  onTestFinished(() => admin.close());
  await admin.createTopics([orders, customers, revenue].map(({ name }) => ({ name, partitions: 3 })));
  await using producer = new Producer({ bootstrapServers, valueSerializer: serdes.json });
  const names = ['ann', 'bob', 'cy', 'di', 'ed'];
  await producer.sendMany(names.map((key) => ({ topic: customers.name, key, value: { country: key }, timestamp: 0 })));
  await producer.sendMany(
    Array.from({ length: 3_600 }, (_, second) => ({
      ...{ topic: orders.name, partition: second % 3 },
      value: { customer: names[second % 5], cents: 1, placedAt: new Date(Date.UTC(2024, 0, 1, 0, 0, second)) },
    })),
  );
  await using streams = new Streams(topology, { applicationId: 'orders', bootstrapServers });
  await using consumer = new Consumer({
    bootstrapServers,
    groupId: 'revenue',
    valueDeserializer: revenue.value,
  });

  await streams.start();
  const sums: unknown[] = [];
  consumer.subscribe([revenue.name]);
  // The last minute stays open.
  for await (const { value } of consumer) if (sums.push(value?.cents) === 59 * names.length) break;

  expect([new Set(sums), streams.metrics().late]).toEqual([new Set([12]), 0]);
});

test('the balances contain each write, and are rebuilt from the log after a reset', async () => {
  const bootstrapServers = node.grpcBootstrap;
  await using producer = new Producer({ bootstrapServers, valueSerializer: ledger.entries.value });
  const book = (cents: number) => producer.send({ topic: ledger.entries.name, key: 'ann', value: { cents } });
  const balanceAfter = async (cents: number): Promise<[number | undefined, number]> => {
    await using streams = new Streams(ledger.topology, { applicationId: 'ledger', bootstrapServers });
    await streams.start();
    await streams.waitFor(await book(cents));
    return [streams.view(ledger.balances).get('ann'), streams.metrics().processed];
  };
  await book(100);
  await book(-500);

  const first = await balanceAfter(-30);
  const reset = ['streams', 'reset', 'ledger', '--execute', '--bootstrap-server', bootstrapServers];
  const { stdout } = await promisify(execFile)(process.execPath, [program, ...reset]);

  expect(first).toEqual([70, 3]);
  expect(stdout).toMatch(/^deleted topic ledger-balances-changelog\n.*\nwill read ledger from its beginning\n$/);
  expect(await balanceAfter(5)).toEqual([75, 4]);
});
