/** Clients that connect, commit one transaction and go away, like serverless functions, on a node with the memory of a 256 MiB container. */
import { Admin } from '@ottla/admin';
import { forEachParallel, type RpcChannel, RpcError } from '@ottla/base';
import { type ClientPlatform, defaultClientPlatform } from '@ottla/client-core';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer, TransactionPool } from '@ottla/producer';
import { afterAll, expect } from 'vitest';
import { peakBytesOf } from '../../support/process-stat.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';
import { createMemoryLimit, type MemoryLimit } from './memory-limit.ts';

const MiB = 2 ** 20;
/** The node has room for about 7,500 transactional ids. */
const clients = sized(100_000, 12_000);
/** They share one connection, because opening a connection takes most of a client's time. */
const clientsPerProcess = 25;
const topic = 'orders';

let limit: MemoryLimit | undefined;
afterAll(() => limit?.remove());

test(`${clients} short-lived clients each commit a transaction, and fencing holds`, { timeout: 3_600_000 }, async ({
  need,
  startNode,
}) => {
  limit = need(createMemoryLimit(256 * MiB));
  const node = await startNode({ wrapper: limit.wrapper });
  const connection = { bootstrapServers: node.bootstrap() };
  await using admin = new Admin(connection);
  await admin.createTopics([{ name: topic, partitions: 1 }]);
  await using replaced = new Producer({ ...connection, transactionalId: 'billing' });
  await using successor = new Producer({ ...connection, transactionalId: 'billing' });
  await using idlePool = new TransactionPool(connection);
  await write(replaced, 'first');
  await write(successor, 'second');
  await write(idlePool, 'third');
  const values = Array.from({ length: clients }, (_, index) => String(index));

  const firsts = values.map(Number).filter((index) => index % clientsPerProcess === 0);
  await forEachParallel(firsts, 2, async (first) => {
    const { platform, exit } = clientProcess();
    const runClient = async (value: string): Promise<void> => {
      const pool = new TransactionPool({ ...connection, platform });
      await write(pool, value);
      if (Number(value) % 2 === 0) await pool.close();
    };
    await Promise.all(values.slice(first, first + clientsPerProcess).map(runClient));
    exit();
    if (first % 2_000 > 0) return;
    const residentMiB = Math.round(node.process.residentBytes() / MiB);
    console.log(`  ${first} clients after ${Math.round(process.uptime())} s; the node has ${residentMiB} MiB`);
  });

  const peakMiB = Math.round(peakBytesOf(node.process.pid) / MiB);
  const { transactions } = await admin.transactions.list();
  console.log(`  the node has used at most ${peakMiB} MiB, and keeps ${transactions.length} transactional ids`);
  expect.soft(peakMiB).toBeLessThanOrEqual(256);
  await node.kill();
  await node.start();
  await expect(write(replaced, 'fenced')).rejects.toMatchObject({ code: 'producerFenced' });
  await write(successor, 'successor');
  await write(idlePool, 'idle pool');
  await using newcomer = new Producer({ ...connection, transactionalId: 'shipping' });
  await write(newcomer, 'last');
  const expected = ['first', 'second', 'third', ...values, 'successor', 'idle pool', 'last'];
  expect((await committedValues(node.bootstrap())).sort()).toEqual(expected.sort());
});

function write(writer: Producer | TransactionPool, value: string): Promise<unknown> {
  return writer.transaction((transaction) => transaction.send({ topic, value }));
}

/** The ports of some clients. After `exit`, their connection is closed and none of their timers fires, as if their process had ended. */
function clientProcess(): { platform: ClientPlatform; exit: () => void } {
  const real = defaultClientPlatform();
  const releases: (() => void)[] = [];
  let hasExited = false;
  const after: ClientPlatform['timers']['after'] = (delayMs, fire) => {
    const timer = real.timers.after(delayMs, fire);
    if (hasExited) timer.cancel();
    else releases.push(() => timer.cancel());
    return timer;
  };
  let shared: RpcChannel | undefined;
  const channel: ClientPlatform['rpc']['channel'] = (options) => {
    const opened = (shared ??= real.rpc.channel(options));
    // A closed channel keeps its connection for its open calls, which the end of a process does not.
    const open: RpcChannel['open'] = (...parameters) => {
      const stream = opened.open(...parameters);
      releases.push(() => stream.abort(new RpcError('cancelled', 'the process has ended')));
      return stream;
    };
    return { unary: opened.unary.bind(opened), open, close: () => undefined };
  };
  return {
    platform: { ...real, timers: { ...real.timers, after }, rpc: { ...real.rpc, channel } },
    exit: () => {
      hasExited = true;
      for (const release of releases) release();
      shared?.close();
    },
  };
}

async function committedValues(bootstrapServers: string): Promise<string[]> {
  await using consumer = new Consumer({
    bootstrapServers,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
    valueDeserializer: serdes.string,
  });
  consumer.assign([{ topic, partition: 0 }]);
  const values: string[] = [];
  await until('the last record is read', async () => {
    for (let records = await consumer.poll(500); records.length > 0; records = await consumer.poll(500))
      for (const { value } of records) values.push(value ?? '');
    return values.at(-1) === 'last';
  });
  return values;
}
