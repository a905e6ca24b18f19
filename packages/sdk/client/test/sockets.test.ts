/** One client with three real nodes. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { type Cluster, startCluster } from '@ottla/node';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Client } from '../src/index.ts';

let cluster: Cluster;
let sockets: { readonly port: number | undefined; readonly socket: Socket }[] = [];

function accepted(message: unknown): void {
  const { socket } = message as { socket: Socket };
  sockets.push({ port: socket.localPort, socket });
}

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, settings: { 'num.partitions': 3 } });
  subscribe('net.server.socket', accepted);
});

beforeEach(() => {
  sockets = [];
});

afterAll(async () => {
  unsubscribe('net.server.socket', accepted);
  await cluster.stop();
});

/** All sockets that the gRPC port of each node has accepted, also the closed ones. */
function socketsByNode(): Socket[][] {
  return cluster.nodes.map(({ ports }) =>
    sockets.filter(({ port }) => port === ports.grpc).map(({ socket }) => socket),
  );
}

const recordsOf = (topic: string, count: number, bytes: number) =>
  Array.from({ length: count }, (_, index) => ({ topic, partition: index % 3, value: new Uint8Array(bytes) }));

/** Passes jobs through queues with workers, and records from a producer to a member of a group. All parts stay open. */
async function work(client: Client, name: string, queues: number): Promise<void> {
  const done = new Set<string>();
  for (let index = 0; index < queues; index += 1) {
    const queue = await client.queue<number>(`${name}-${index}`, { partitions: 3 });
    queue.work(({ data }) => void done.add(`${index}/${data}`));
    await queue.addMany(Array.from({ length: 12 }, (_, data) => ({ data, key: `key-${data}` })));
  }
  await (await client.producer()).sendMany(recordsOf(name, 3, 10));
  const consumer = await client.consumer({ groupId: name, autoOffsetReset: 'earliest' });
  consumer.subscribe([name]);
  void consumer.run({ eachRecord: ({ partition }) => void done.add(`record ${partition}`) });
  await expect.poll(() => done.size).toBe(queues * 12 + 3);
}

test('15 queues with workers, a producer and a consumer use at most two connections to each node, until close', async () => {
  const client = await cluster.connect();

  await work(client, 'shop', 15);

  for (const { length } of socketsByNode()) expect([1, 2]).toContain(length);
  await client.close();
  await expect
    .poll(
      () =>
        socketsByNode()
          .flat()
          .filter(({ destroyed }) => !destroyed).length,
    )
    .toBe(0);
});

test('a consumer that does not read, a throttled producer, a refused one and a closed one hold up no other part', async () => {
  const client = await cluster.connect();
  const filler = await client.producer();
  await filler.sendMany(recordsOf('backlog', 60, 500_000));
  const idle = await client.consumer({ autoOffsetReset: 'earliest', maxPollRecords: 1 });
  idle.assign(await idle.partitionsFor('backlog'));
  expect(await idle.poll(60_000)).toHaveLength(1);
  await (await client.admin()).alterQuota({ clientId: 'bulk' }, [{ name: 'producer_byte_rate', value: 1_000 }]);
  cluster.failNext('Produce', 'TOPIC_AUTHORIZATION_FAILED');
  await expect(filler.send({ topic: 'backlog', value: '' })).rejects.toMatchObject({
    kafkaError: 'TOPIC_AUTHORIZATION_FAILED',
  });
  const throttled = await client.producer({ clientId: 'bulk' });
  const bulk = throttled.settleMany(recordsOf('backlog', 60, 500_000));
  await filler.close();

  await work(client, 'beside', 1);

  for (const { length } of socketsByNode()) expect([1, 2]).toContain(length);
  await throttled.close(0);
  expect((await bulk).error).toMatchObject({ code: 'closed' });
  await work(client, 'afterwards', 1);
});
