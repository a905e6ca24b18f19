/** A member that closes hands its partitions over at once, whatever the state of its handlers and its connection. */
import { expect, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

test('a member whose connection is lost when it closes leaves over a new one', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const consumer = coordinator.consumer();
  consumer.subscribe(['t']);
  await coordinator.time.settle(consumer.poll(5000));
  await coordinator.time.settle(consumer.commit());

  coordinator.disconnect();
  await coordinator.time.advance(10);
  await coordinator.time.settle(consumer.close());

  expect(coordinator.leaves).toEqual([-1]);
  expect(coordinator.committed).toEqual(new Map([[0, 1]]));
});

test('a handler that does not end is given up after a while: finished records are committed, and the member leaves', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'stuck'], ['c']], [0, 1]);
  const consumer = coordinator.consumer({ requestTimeoutMs: 2000 });
  consumer.subscribe(['t']);
  void consumer.run({
    concurrency: 2,
    eachRecord: ({ value }) => (value === 'stuck' ? new Promise(() => undefined) : undefined),
  });
  await coordinator.time.advance(500);

  await coordinator.time.settle(consumer.close());

  expect(coordinator.leaves).toEqual([-1]);
  expect(coordinator.committed).toEqual(
    new Map([
      [0, 1],
      [1, 1],
    ]),
  );
});

test('a member that subscribes again while it leaves continues', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const consumer = coordinator.consumer();
  consumer.subscribe(['t']);
  await coordinator.time.settle(consumer.poll(5000));

  const leaving = consumer.unsubscribe();
  consumer.subscribe(['t']);
  await coordinator.time.settle(leaving);

  // The record was not finished before.
  expect(await coordinator.time.settle(consumer.poll(5000))).toMatchObject([{ value: 'a' }]);
  expect(coordinator.time.clock.monotonicMs()).toBeLessThan(5000);
  await coordinator.time.settle(consumer.close());
  expect(coordinator.leaves).toEqual([-1]);
});

test('a member that leaves and subscribes again during a rebalance returns its unfinished record again, and commits it', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b'], ['c']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ maxPollRecords: 1 });
  const wait = (ms: number) => new Promise<void>((resolve) => void time.timers.after(ms, resolve));
  consumer.subscribe(['t'], { assigned: () => wait(500) });
  const first = await time.settle(consumer.poll(5000));
  coordinator.assign(0, 1);
  await time.advance(100);

  void consumer.unsubscribe();
  consumer.subscribe(['t']);
  const values: (string | null)[] = [];
  for (let polls = 0; polls < 4; polls += 1)
    values.push(...(await time.settle(consumer.poll(5000))).map(({ value }) => value));
  await time.settle(consumer.commit());

  expect(first).toMatchObject([{ value: 'a' }]);
  expect(values.sort()).toEqual(['a', 'b', 'c']);
  expect([...coordinator.committed]).toEqual([
    [0, 2],
    [1, 1],
  ]);
  await time.settle(consumer.close());
});

test('a member that subscribes again before it has left reads a partition that it had assigned itself meanwhile', async () => {
  const coordinator = await VirtualCoordinator.start([['a'], ['b']], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  consumer.subscribe(['t'], { revoked: () => new Promise<void>((resolve) => void time.timers.after(500, resolve)) });
  await time.advance(1000);
  coordinator.assign(0);
  await time.advance(100);

  void consumer.unsubscribe();
  consumer.assign([{ topic: 't', partition: 0 }]);
  consumer.assign([]);
  consumer.subscribe(['t']);

  expect(await time.settle(consumer.poll(5000))).toMatchObject([{ value: 'a' }]);
  await time.settle(consumer.close());
});
