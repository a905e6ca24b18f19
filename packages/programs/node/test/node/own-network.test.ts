/** The clients of `node.connect()` call their node without a socket, and notice no other difference. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { silentLogger } from '@ottla/base';
import { type Client, connect } from '@ottla/client';
import { describe, expect, it } from 'vitest';
import { type Node, startNode } from '../../src/launch/start-node.ts';

const settings = { 'offsets.topic.num.partitions': 1 };
const ways = {
  'its own client': (node: Node): Promise<Client> => node.connect({ logger: silentLogger }),
  'a client with a socket': (node: Node): Promise<Client> =>
    connect({ bootstrapServers: node.grpcBootstrap, env: {}, logger: silentLogger }),
};

function sockets(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind === 'TCPSocketWrap').length;
}

it.each(['127.0.0.1', '0.0.0.0'])('the client of a node on %s runs a job without a socket', async (host) => {
  await using node = await startNode({ memory: true, settings, host });
  const before = sockets();
  const queue = await (await node.connect()).queue<string>('emails');

  await queue.add('ada');

  expect(await new Promise((resolve) => queue.work(({ data }) => resolve(data)))).toBe('ada');
  expect(sockets()).toBeLessThanOrEqual(before);
});

it('the client of a secured node needs a valid login, and has the rights of its user', async () => {
  await using node = await startNode({ memory: true, settings, security: true });
  const sasl = { username: 'shop', password: 'a long enough password' };
  await (await (await node.connect()).admin()).users.create(sasl.username, sasl.password);

  const admin = await (await node.connect({ sasl })).admin();

  await expect(node.connect({ sasl: { ...sasl, password: 'wrong' } })).rejects.toMatchObject({
    kafkaError: 'SASL_AUTHENTICATION_FAILED',
  });
  await expect(admin.users.list()).rejects.toMatchObject({ kafkaError: 'CLUSTER_AUTHORIZATION_FAILED' });
});

describe.each(Object.entries(ways))('for a node, %s', (_way, connectTo) => {
  it('has the rights of its address', async () => {
    const acls = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
    };
    await using node = await startNode({ memory: true, settings: { ...settings, ...acls } });
    await using client = await connectTo(node);
    const admin = await client.admin();
    await admin.createTopics([{ name: 'near' }, { name: 'far' }]);
    const rule = { resourceType: 'topic', principal: 'User:*', operation: 'all' } as const;
    await admin.acls.create([
      { ...rule, resourceName: 'near', host: '127.0.0.1' },
      { ...rule, resourceName: 'far', host: '127.0.0.2' },
    ]);
    const producer = await client.producer();

    await expect(producer.send({ topic: 'near', value: 'a' })).resolves.toMatchObject({ offset: 0 });
    await expect(producer.send({ topic: 'far', value: 'a' })).rejects.toMatchObject({
      kafkaError: 'TOPIC_AUTHORIZATION_FAILED',
    });
  });

  it('has the size limit of its topic, and its quota', async () => {
    await using node = await startNode({ memory: true, settings });
    await using client = await connectTo(node);
    const admin = await client.admin();
    await admin.createTopics([{ name: 'small', configs: { 'max.message.bytes': '30000' } }]);
    await admin.alterQuota({ clientId: 'slow' }, [{ name: 'producer_byte_rate', value: 1024 }]);
    const producer = await client.producer({ clientId: 'slow' });

    await expect(producer.send({ topic: 'small', value: new Uint8Array(40_000) })).rejects.toMatchObject({
      kafkaError: 'MESSAGE_TOO_LARGE',
    });

    const metrics = await (await fetch(`http://127.0.0.1:${node.ports.http}/metrics`)).text();
    expect(metrics).toMatch(/^ottla_throttled_requests_total\{[^}]*\} [1-9]/m);
    await producer.close(0);
  });

  it.each([100, 200_000])('shares no memory with it in records of %i bytes', async (size) => {
    await using node = await startNode({ memory: true, settings });
    await using client = await connectTo(node);
    const producer = await client.producer();
    const read = async (): Promise<Uint8Array | null | undefined> => {
      await using consumer = await client.consumer({ autoOffsetReset: 'earliest' });
      consumer.assign([{ topic: 'orders', partition: 0 }]);
      return (await consumer.poll(30_000))[0]?.value;
    };
    const sent = new Uint8Array(size).fill(1);
    await producer.send({ topic: 'orders', partition: 0, value: sent });

    sent.fill(2);
    const changed = await read();
    changed?.fill(3);
    const kept = await read();
    // These records and their responses reuse the pooled memory of both sides.
    for (let count = 0; count < 20; count += 1) await producer.send({ topic: 'orders', partition: 0, value: sent });
    await read();

    expect(new Set(kept)).toEqual(new Set([1]));
    expect(new Set(changed)).toEqual(new Set([3]));
  });

  it('lets the event loop turn between any two calls', async () => {
    await using node = await startNode({ memory: true, settings });
    await using client = await connectTo(node);
    const queue = await client.queue('emails');
    let turns = 0;
    const count = (): void => {
      turns += 1;
      immediate = setImmediate(count);
    };
    let immediate = setImmediate(count);

    const turnsOfCalls = [];
    for (let round = 0; round < 100; round += 1)
      for (const call of [() => queue.add({}), () => queue.counts(), () => client.ping()]) {
        const before = turns;
        await call();
        turnsOfCalls.push(turns - before);
      }
    clearImmediate(immediate);

    expect(Math.min(...turnsOfCalls)).toBeGreaterThan(0);
  });

  it('leaves the application its I/O while it works off a backlog', async () => {
    await using node = await startNode({ memory: true, settings });
    await using client = await connectTo(node);
    const queue = await client.queue('emails');
    await Promise.all(Array.from({ length: 5000 }, () => queue.add({})));
    let handled = 0;
    await new Promise<void>((resolve) => {
      const handle = (): void => {
        handled += 1;
        resolve();
      };
      queue.work(handle, { concurrency: 10 });
    });

    await fetch(`http://127.0.0.1:${node.ports.http}/livez`);

    expect(handled).toBeLessThan(2500);
  });

  it('passes the async context of a request neither to the node nor to a job', async () => {
    const context = new AsyncLocalStorage<string>();
    const inNode = new Map<string, string | undefined>();
    const note = (event: string): void => void inNode.set(`${event} ${context.getStore()}`, context.getStore());
    const logger = { debug: note, info: note, warn: note, error: note, child: () => logger };
    await using node = await startNode({ memory: true, settings, logger });
    await using client = await connectTo(node);
    inNode.clear();
    const queue = await client.queue<number>('emails', { keepResults: '1h' });
    await context.run('first request', async () => (await client.admin()).createTopics([{ name: 'orders' }]));
    context.run('worker', () =>
      queue.work(async (job) => {
        const seen = context.getStore() ?? 'none';
        await context.run(`job ${job.data}`, () => queue.counts());
        context.enterWith(`job ${job.data}`);
        return seen;
      }),
    );

    const inRequest = (index: number): Promise<unknown[]> =>
      context.run(`request ${index}`, async () => [await queue.result(await queue.add(index)), context.getStore()]);
    const seen = [await inRequest(0), await inRequest(1), ...(await Promise.all([2, 3, 4].map(inRequest)))];

    expect(seen).toEqual([0, 1, 2, 3, 4].map((index) => ['worker', `request ${index}`]));
    expect(inNode.size).toBeGreaterThan(0);
    expect([...inNode].filter(([, store]) => store !== undefined)).toEqual([]);
  });
});
