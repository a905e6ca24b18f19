/** `close` lets the writes in flight finish. A call that it ends, or whose response is lost, never claims that it had no effect. */
import { Admin } from '@ottla/admin';
import { RpcError, wait } from '@ottla/base';
import type { ClientPlatform } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Queue } from '@ottla/queue';
import { SchemaRegistry } from '@ottla/schemas';
import { describe, expect, test } from 'vitest';
import {
  cluster,
  expectClientError,
  failureOf,
  kept,
  nowMs,
  online,
  settle,
  useCluster,
  wrongPort,
} from './contract-rig.ts';

useCluster();

const unknown = { outcome: 'unknown' };
const topicPartition = { topic: 'orders', partition: 0 };
let queues = 0;

type Responding = (signal: Parameters<typeof wait>[2]) => Promise<void>;

/** The options of a client in which `responding` runs before each response of a method arrives. */
function optionsWith(methodName: string, responding: Responding) {
  const { rpc } = cluster.clientPlatform;
  const channel: typeof rpc.channel = (address) => {
    const inner = rpc.channel(address);
    return {
      open: (...call) => inner.open(...call),
      close: () => inner.close(),
      unary: async (method, request, options) => {
        const response = await inner.unary(method, request, options);
        if (method.path.endsWith(`/${methodName}`)) await responding(options?.signal);
        return response;
      },
    };
  };
  const platform: ClientPlatform = { ...cluster.clientPlatform, rpc: { ...rpc, channel } };
  return { ...online(), platform };
}

/** The responses of this method take two seconds. `executed` resolves when the node has sent the first one. */
function slowResponses(methodName: string) {
  let onExecuted = (): void => undefined;
  const executed = new Promise<void>((resolve) => (onExecuted = resolve));
  const options = optionsWith(methodName, async (signal) => {
    onExecuted();
    await wait(cluster.clientPlatform.timers, 2_000, signal);
    if (signal?.aborted === true) throw new RpcError('cancelled', 'the call was cancelled');
  });
  return { options, executed };
}

/** The response to the first attempt is lost, and the next attempt is refused. */
function lostThenRefused(methodName: string) {
  const errors = [new RpcError('unavailable', 'lost')];
  return optionsWith(methodName, () => Promise.reject(errors.pop() ?? new RpcError('permissionDenied', 'refused')));
}

/** A new queue with the delayed job `later` and the schedule `daily`. */
async function filledQueue(options: object): Promise<Queue> {
  const name = `jobs-${queues++}`;
  const filler = kept(new Queue(name, { ...online(), partitions: 1, keepResults: '1h' }));
  await settle(filler.add(1, { customId: 'later', delay: '1h' }));
  await settle(filler.schedule('daily', { every: '1d' }, 1));
  return kept(new Queue(name, options));
}

describe.each<[string, string, (queue: Queue) => Promise<unknown>]>([
  ['cancel', 'ChangeJob', (queue) => queue.cancel('later')],
  ['promote', 'ChangeJob', (queue) => queue.promote('later')],
  ['drain', 'DrainJobs', (queue) => queue.drain({ delayed: true })],
  ['schedule', 'PutSchedule', (queue) => queue.schedule('hourly', { every: '1h' }, 1)],
  ['unschedule', 'DeleteSchedule', (queue) => queue.unschedule('daily')],
  ['addUnique', 'GetJob', (queue) => queue.addUnique(2, { customId: 'new' })],
])('%s of a queue', (_, methodName, call) => {
  test('finishes if close follows at once', async () => {
    const queue = await filledQueue(slowResponses(methodName).options);

    const [result] = await settle(Promise.all([call(queue), queue.close()]));

    expect(result).toBeTruthy();
  });

  test('has an unknown outcome after the timeout of close, and no effect if it starts later', async () => {
    const { options, executed } = slowResponses(methodName);
    const queue = await filledQueue(options);
    const failure = failureOf(call(queue));
    await settle(executed);

    await settle(queue.close('1s'));

    expect(await settle(failure)).toMatchObject({ code: 'closed', ...unknown });
    expect(await settle(failureOf(call(queue)))).toMatchObject({ code: 'closed', outcome: 'definitelyFailed' });
  });
});

test.each<[string, string, (queue: Queue, admin: Admin) => Promise<unknown>]>([
  ['counts', 'DescribeQueues', (queue) => queue.counts()],
  ['getJob', 'GetJob', (queue) => queue.getJob('later')],
  ['listJobs', 'ListJobs', (queue) => queue.listJobs('delayed')],
  ['schedules', 'ListSchedules', (queue) => queue.schedules()],
  ['listTopics', 'ListTopics', (_, admin) => admin.listTopics()],
])('close does not wait for %s', async (_, methodName, read) => {
  const { options, executed } = slowResponses(methodName);
  const queue = await filledQueue(options);
  const admin = new Admin(options);
  const failure = failureOf(read(queue, admin));
  await settle(executed);
  const beganMs = nowMs();

  await settle(Promise.all([queue.close(), admin.close('30s')]));

  expect(nowMs() - beganMs).toBeLessThan(500);
  expectClientError(await settle(failure));
});

test('a queue closes without waiting for events, for results, or for its own delete', async () => {
  const queue = await filledQueue(online());
  const unused = kept(new Queue('unused', online()));
  await settle(queue.listen(() => undefined));
  const result = failureOf(queue.result('later'));
  const beganMs = nowMs();

  await settle(Promise.all([queue.close(), unused.delete()]));

  expect(nowMs() - beganMs).toBeLessThan(500);
  expect(await result).toMatchObject({ code: 'closed', ...unknown });
});

test.each([
  [undefined, 'no failure'],
  [0, expect.objectContaining(unknown)],
])('a request that an admin has sent before close(%s)', async (timeout, expected) => {
  const { name } = await filledQueue(online());
  const { options, executed } = slowResponses('ChangeJob');
  const admin = new Admin(options);
  const failure = failureOf(admin.queues.jobs(name, name).cancel('later'));
  await settle(executed);

  await settle(admin.close(timeout));

  expect(await settle(failure)).toEqual(expected);
});

test.each([
  [undefined, 'no failure'],
  ['1s', expect.objectContaining({ code: 'closed' })],
] as const)('a request that a consumer has sent before close(%s)', async (timeout, expected) => {
  const { options, executed } = slowResponses('ListOffsets');
  const consumer = new Consumer(options);
  const failure = failureOf(consumer.endOffsets([topicPartition]));
  await settle(executed);

  await settle(consumer.close(timeout));

  expect(await settle(failure)).toEqual(expected);
});

describe('the outcome stays unknown after a refusal of', () => {
  test('the retry of a call to a leader', async () => {
    const admin = kept(new Admin(lostThenRefused('DeleteRecords')));

    expect(await settle(failureOf(admin.deleteRecords(topicPartition, 0)))).toMatchObject(unknown);
  });

  test('the retry of a commit', async () => {
    const consumer = kept(new Consumer({ ...lostThenRefused('CommitOffsets'), groupId: 'billing' }));
    consumer.assign([topicPartition]);

    expect(await settle(failureOf(consumer.commit([{ ...topicPartition, offset: 0 }])))).toMatchObject(unknown);
  });

  test('the retry of a schedule', async () => {
    const lost = [new RpcError('deadlineExceeded', 'lost')];
    const fail = () => Promise.reject(lost.pop() ?? new RpcError('permissionDenied', 'no'));
    const queue = await filledQueue(optionsWith('PutSchedule', fail));

    expect(await settle(failureOf(queue.schedule('hourly', { every: '1h' }, 1)))).toMatchObject(unknown);
  });

  test('the retry of a call to any node', async () => {
    const admin = kept(new Admin(lostThenRefused('CreateTopics')));

    expect(await settle(failureOf(admin.createTopics([{ name: 'created' }])))).toMatchObject(unknown);
  });

  test('the retry of a call to the schema registry', async () => {
    const statuses = [403, 500];
    const address = await wrongPort((socket) =>
      socket.once('data', () => socket.end(`HTTP/1.1 ${statuses.pop()} No\r\nconnection: close\r\n\r\n{}`)),
    );
    await using registry = new SchemaRegistry({ url: `http://${address}`, retryBackoffMs: 1 });

    const failure = await failureOf(registry.register('orders-value', { type: 'AVRO', schema: '"int"' }));

    expect(failure).toMatchObject({ status: 403, ...unknown });
  });

  test('the second step of a deletion', async () => {
    const queue = await filledQueue(
      optionsWith('DeleteGroups', () => Promise.reject(new RpcError('permissionDenied', 'no'))),
    );

    expect(await settle(failureOf(queue.delete()))).toMatchObject(unknown);
  });

  test('one partition of a drain', async () => {
    let responses = 0;
    const refuseFirst = () =>
      responses++ === 0 ? Promise.reject(new RpcError('permissionDenied', 'no')) : Promise.resolve();
    const queue = kept(new Queue('wide', { ...optionsWith('DrainJobs', refuseFirst), partitions: 2 }));
    await settle(queue.addMany(Array.from({ length: 20 }, (_, data) => ({ data, key: String(data) }))));

    expect(await settle(failureOf(queue.drain()))).toMatchObject(unknown);
  });

  test('the lookup of a job that addUnique has stored', async () => {
    const queue = await filledQueue(
      optionsWith('GetJob', () => Promise.reject(new RpcError('permissionDenied', 'no'))),
    );

    expect(await settle(failureOf(queue.addUnique(2, { customId: 'new' })))).toMatchObject(unknown);
  });
});
