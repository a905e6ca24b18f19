/** The queues of a client share one request for the counts of a turn. */
import { type RpcNetwork, silentLogger } from '@ottla/base';
import { startCluster } from '@ottla/node';
import { type DescribeQueuesRequest, queuesService } from '@ottla/rpc';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../src/index.ts';

const names = ['emails', 'invoices', 'reports'];

/** Three queues with one, two and three jobs. `requests` has the groups of each later request for descriptions. */
async function setUp({ brokers = 1 } = {}) {
  const cluster = await startCluster({ brokers, clock: 'virtual', settings: { 'offsets.topic.num.partitions': '3' } });
  const { clock, clientPlatform, grpcBootstrap: bootstrapServers } = cluster;
  const requests: string[] = [];
  const channel: RpcNetwork['channel'] = (options) => {
    const real = clientPlatform.rpc.channel(options);
    return {
      unary: (method, request, call) => real.unary(method, request, call),
      close: () => real.close(),
      open: (method, handler, call) => {
        const stream = real.open(method, handler, call);
        if (method.path !== queuesService.describeQueues.path) return stream;
        const write = stream.write.bind(stream);
        stream.write = (request) => {
          const { groupId, groupIds } = request as DescribeQueuesRequest;
          requests.push(groupIds.join() || groupId);
          return write(request);
        };
        return stream;
      },
    };
  };
  const platform = { ...clientPlatform, rpc: { ...clientPlatform.rpc, channel } };
  const client = await connect({ bootstrapServers, platform, logger: silentLogger, env: {}, lazy: true });
  onTestFinished(async () => {
    await clock.settle(client.close(0));
    await cluster.stop();
  });
  const queues = await Promise.all(names.map((name) => client.queue<number>(name)));
  for (const [index, queue] of queues.entries()) {
    await clock.settle(queue.counts());
    await clock.settle(queue.addMany(Array.from({ length: index + 1 }, (_, data) => ({ data }))));
  }
  requests.length = 0;
  const readyCounts = (): Promise<number[]> =>
    clock.settle(Promise.all(queues.map(async (queue) => (await queue.counts()).ready)));
  return { cluster, clock, client, queues, requests, readyCounts };
}

test('the counts of one turn need one request, and are those of separate requests', async () => {
  const { clock, queues, requests } = await setUp({ brokers: 3 });

  const together = await clock.settle(Promise.all(queues.map((queue) => queue.counts())));

  expect(requests).toEqual([names.join()]);
  expect(together.map(({ ready }) => ready)).toEqual([1, 2, 3]);
  for (const [index, queue] of queues.entries()) {
    const { oldestReadyMs: _age, partitions: _partitions, ...alone } = await clock.settle(queue.counts());
    expect(together[index]).toMatchObject(alone);
  }
  expect(requests.slice(1)).toEqual(names);
});

test('a queue whose leader was not measured in the shared request is requested alone', async () => {
  const { cluster, clock, client, requests } = await setUp({ brokers: 3 });
  const admin = await client.admin();
  await clock.settle(admin.createTopics([{ name: 'single', partitions: 3, replicationFactor: 1 }]));
  const [single, emails] = [await client.queue('single'), await client.queue('emails')];
  await clock.settle(single.counts());
  await cluster.kill(0);
  await clock.advance(10_000);
  await clock.settle(emails.counts());
  requests.length = 0;

  await clock.settle(Promise.all([single.describe(), emails.describe()]));

  expect(requests).toEqual(['single,emails', 'single']);
});

test('a missing queue gets its own error', async () => {
  const { clock, client, queues, requests } = await setUp();
  const missing = await client.queue('missing');

  const results = await clock.settle(Promise.allSettled([missing, ...queues].map((queue) => queue.describe())));

  expect(results).toMatchObject([
    { reason: { kafkaError: 'GROUP_ID_NOT_FOUND', message: expect.stringContaining('group missing') } },
    ...[1, 2, 3].map((ready) => ({ value: { ready } })),
  ]);
  expect(requests).toEqual([`missing,${names.join()}`, 'missing']);
});

test.each([0, 1])('only the call of a closed admin fails (position in the request: %i)', async (closedIndex) => {
  const { clock, client } = await setUp();
  const admins = [await client.admin(), await client.admin()];

  const results = Promise.allSettled(admins.map(({ queues }) => queues.describe('emails')));
  void admins[closedIndex]?.close();

  expect((await clock.settle(results)).map(({ status }) => status === 'rejected')).toEqual([
    closedIndex === 0,
    closedIndex === 1,
  ]);
});

test('a part with another client id sends its own request', async () => {
  const { clock, client, queues, requests } = await setUp();
  const admin = await client.admin({ clientId: 'monitor' });

  await clock.settle(Promise.all([...queues.map((queue) => queue.describe()), admin.queues.describe('emails')]));

  expect(requests.toSorted()).toEqual(['emails', names.join()]);
});

test('without a node, each call fails with the name of its queue', async () => {
  const { cluster, clock, queues } = await setUp();
  await cluster.kill(0);

  const results = await clock.settle(Promise.allSettled(queues.map((queue) => queue.counts())));

  expect(results).toMatchObject(
    names.map((name) => ({
      reason: { code: 'connectionFailed', message: expect.stringContaining(`describe queue ${name}: `) },
    })),
  );
});
