/** When a consumer commits, and where it starts if the coordinator or a leader does not help. */
import { ErrorCode, wait } from '@ottla/base';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

const topicPartition = { topic: 't', partition: 0 };
const refusalWith = (code: ErrorCode) => ({ code, message: 'scripted' });

async function setUp(options: Parameters<VirtualCoordinator['consumer']>[0] = {}, partitions = [0]) {
  const coordinator = await VirtualCoordinator.start([['a', 'b'], ['c']], partitions);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ autoCommitIntervalMs: 600_000, ...options });
  onTestFinished(() => time.settle(consumer.close()));
  const poll = async (timeoutMs = 1000) => (await time.settle(consumer.poll(timeoutMs))).map(({ value }) => value);
  const calls: string[] = [];
  const note = (name: string) => (partitions: readonly { readonly partition: number }[]) =>
    void calls.push(`${name} ${partitions.map(({ partition }) => partition).join()}`);
  const subscribe = (): void =>
    consumer.subscribe(['t'], { assigned: note('assigned'), revoked: note('revoked'), lost: note('lost') });
  return { coordinator, time, consumer, poll, calls, subscribe };
}

test('without enableAutoCommit, neither the interval nor a rebalance nor close commits', async () => {
  const { coordinator, time, consumer, poll, subscribe } = await setUp({
    enableAutoCommit: false,
    autoCommitIntervalMs: 100,
  });
  subscribe();
  await poll();
  await poll();

  coordinator.assign(1);
  expect([await poll(), await poll()]).toEqual([['c'], []]);
  await time.settle(consumer.close());

  expect(coordinator.commits).toEqual([]);
});

test('chosen offsets that wait behind other commits are stored last, with their metadata', async () => {
  const { coordinator, time, consumer, poll, subscribe } = await setUp({ enableAutoCommit: false });
  subscribe();
  await poll();
  const chosen = { ...topicPartition, offset: 1, metadata: 'note' };

  await time.settle(Promise.all([consumer.commit(), consumer.commit(), consumer.commit([chosen])]));

  expect(coordinator.commits.flatMap(({ offsets }) => offsets)).toMatchObject([{ offset: 2 }, chosen]);
});

test('a commit that has failed is sent again by the next one', async () => {
  const { coordinator, time, consumer, poll, subscribe } = await setUp({ enableAutoCommit: false });
  subscribe();
  await poll();
  coordinator.commitRefusal = refusalWith(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  await expect(time.settle(consumer.commit())).rejects.toThrow('scripted');

  coordinator.commitRefusal = undefined;
  await time.settle(consumer.commit());

  expect(coordinator.committed.get(0)).toBe(2);
});

test('a fenced member cannot commit chosen offsets while its listener runs', async () => {
  const { coordinator, time, consumer, poll } = await setUp({ enableAutoCommit: false });
  consumer.subscribe(['t'], { lost: () => wait(time.timers, 1000) });
  await poll();
  await poll();

  coordinator.fence();
  await time.advance(100);

  await expect(time.settle(consumer.commit([{ ...topicPartition, offset: 2 }]))).rejects.toThrow(
    'has lost its partitions',
  );
  await time.settle(consumer.commit([]));
  expect(coordinator.commits).toEqual([]);
});

test('the offset of a deleted topic is not committed again and again', async () => {
  const { coordinator, time, consumer, poll, subscribe } = await setUp();
  subscribe();
  await poll();
  coordinator.commitRefusal = refusalWith(ErrorCode.UNKNOWN_TOPIC_ID);
  await time.settle(consumer.commit());
  const attempts = coordinator.commits.length;

  await time.settle(consumer.commit());

  expect(coordinator.commits).toHaveLength(attempts);
});

test.each(['UNKNOWN_TOPIC_ID', 'STALE_MEMBER_EPOCH'] as const)(
  'after %s, the commit of a start at the end is repeated soon, and no record is returned before it',
  async (error) => {
    const { coordinator, poll, subscribe } = await setUp({ autoOffsetReset: 'latest', requestTimeoutMs: 2000 }, [0, 1]);
    coordinator.committed.set(1, 1);
    coordinator.commitRefusal = refusalWith(ErrorCode[error]);
    subscribe();
    await poll();
    coordinator.nodes.logs = [['a', 'b', 'new'], ['c']];
    expect(await poll(8000)).toEqual([]);

    coordinator.commitRefusal = undefined;

    expect([await poll(5000), coordinator.committed.get(0)]).toEqual([['new'], 2]);
  },
);

test('assign with latest starts at the end, and commits that before the interval is over', async () => {
  const { coordinator, consumer, poll } = await setUp({ autoOffsetReset: 'latest' });

  consumer.assign([topicPartition]);

  expect([await poll(), coordinator.committed.get(0)]).toEqual([[], 2]);
});

test('an added partition is read from its first record, also if its leader responds late', async () => {
  const { coordinator, poll, subscribe } = await setUp({ autoOffsetReset: 'latest' }, [1]);
  coordinator.addedFrom = 1;
  coordinator.nodes.lookUpMs = 4000;

  subscribe();

  expect(await poll(20_000)).toEqual(['c']);
});

test('autoOffsetReset none fails without a committed offset, and commits no start', async () => {
  const { coordinator, poll, subscribe } = await setUp({ autoOffsetReset: 'none' });

  subscribe();

  await expect(poll()).rejects.toThrow('autoOffsetReset');
  expect(coordinator.commits).toEqual([]);
});

test('poll fails while the committed offsets are refused, and then continues at them', async () => {
  const { coordinator, poll, subscribe } = await setUp();
  coordinator.committed.set(0, 1);
  coordinator.fetchRefusal = refusalWith(ErrorCode.GROUP_AUTHORIZATION_FAILED);
  subscribe();

  await expect(poll()).rejects.toThrow('scripted');
  coordinator.fetchRefusal = undefined;

  expect(await poll(5000)).toEqual(['b']);
});

test.each(['unsubscribes', 'is fenced'])(
  'a member that %s before it has its positions calls no listener',
  async (event) => {
    const { coordinator, time, consumer, calls, subscribe } = await setUp();
    coordinator.nodes.lookUpMs = 1000;
    subscribe();
    await time.advance(500);

    if (event === 'unsubscribes') await time.settle(consumer.unsubscribe());
    else coordinator.fence();
    coordinator.assign();
    await time.advance(3000);

    expect(calls).toEqual([]);
  },
);

test('each loss reports only its own partitions', async () => {
  const { coordinator, time, calls, subscribe } = await setUp();
  subscribe();
  await time.advance(100);

  for (const next of [[1], []]) {
    coordinator.fence();
    coordinator.assign(...next);
    await time.advance(3000);
  }

  expect(calls).toEqual(['assigned 0', 'lost 0', 'assigned 1', 'lost 1']);
});

test('commit succeeds after the application has given up a partition that it had assigned itself', async () => {
  const { time, consumer, poll } = await setUp();
  consumer.assign([topicPartition]);
  await poll();

  consumer.assign([]);
  consumer.assign([topicPartition]);

  await expect(time.settle(consumer.commit())).resolves.toBeUndefined();
});

test('a member reads a topic that was created again only after the group has assigned it', async () => {
  const { coordinator, poll, subscribe } = await setUp();
  subscribe();
  await poll();
  coordinator.isSilent = true;

  coordinator.nodes.createAgain([['new'], []]);
  expect(await poll(2000)).toEqual([]);
  coordinator.isSilent = false;
  coordinator.assign(0);

  expect([await poll(5000), await poll()]).toEqual([['new'], []]);
});

test('a committed offset of 0 is no reason to start at the end', async () => {
  const { coordinator, poll, subscribe } = await setUp({ autoOffsetReset: 'latest' });
  coordinator.committed.set(0, 0);

  subscribe();

  expect(await poll()).toEqual(['a', 'b']);
});

test('a member asks for stable offsets, so it waits for the open transaction of its predecessor', async () => {
  const { coordinator, poll, subscribe } = await setUp();

  subscribe();
  await poll();

  expect(coordinator.fetches).toMatchObject([{ requireStable: true }]);
});

test('a commit of chosen offsets does not finish the other records of the poll', async () => {
  const { coordinator, time, consumer, poll, subscribe } = await setUp();
  subscribe();
  await poll();

  await time.settle(consumer.commit([{ ...topicPartition, offset: 1 }]));
  await time.settle(consumer.close());

  expect(coordinator.committed.get(0)).toBe(1);
});

test('a commit that unsubscribe has cancelled does not keep a later start from being committed', async () => {
  const { coordinator, time, consumer, poll, subscribe } = await setUp({ autoOffsetReset: 'latest' });
  coordinator.commitRefusal = refusalWith(ErrorCode.UNKNOWN_MEMBER_ID);
  subscribe();
  await poll(100);
  coordinator.commitRefusal = undefined;
  await time.settle(consumer.unsubscribe());

  consumer.assign([{ ...topicPartition, partition: 1 }]);
  await poll();

  expect(coordinator.committed.get(1)).toBe(1);
});

test('a member whose first request for the topics has failed asks again, and reads', async () => {
  const { coordinator, time, poll, subscribe } = await setUp({ requestTimeoutMs: 2000 });
  coordinator.nodes.failsMetadata = true;
  subscribe();
  await time.advance(70_000);

  coordinator.nodes.failsMetadata = false;

  expect(await poll(10_000)).toEqual(['a', 'b']);
});
