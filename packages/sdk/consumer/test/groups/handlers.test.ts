/** Handlers that are slow, fail or close the consumer: their records are committed, or processed again. */
import { expect, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

test('a handler that exceeds maxPollIntervalMs loses its partition, and then processes the record again', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { nodes, time } = coordinator;
  const consumer = coordinator.consumer({ maxPollIntervalMs: 3000 });
  const lost: number[] = [];
  const begun: (string | null)[] = [];
  consumer.subscribe(['t'], { lost: (partitions) => void lost.push(partitions.length) });

  void consumer.run({
    eachRecord: async ({ value }) => {
      begun.push(value);
      if (begun.length === 1)
        await new Promise<void>((resolve) => {
          nodes.platform.timers.after(5000, resolve);
        });
    },
  });
  await time.advance(4000);
  const leavesMeanwhile = [...coordinator.leaves];
  const committedMeanwhile = coordinator.committed.get(0);
  await time.advance(5000);
  await time.settle(consumer.close());

  expect([leavesMeanwhile, committedMeanwhile, lost]).toEqual([[-1], 0, [1]]);
  expect(begun).toEqual(['a', 'a']);
  expect(coordinator.committed.get(0)).toBe(1);
});

test('a handler can close the consumer, and its record is committed', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  consumer.subscribe(['t']);

  await time.settle(consumer.run({ eachRecord: () => void consumer.close() }));
  await time.settle(consumer.close());

  expect(coordinator.committed.get(0)).toBe(1);
  expect(coordinator.leaves).toEqual([-1]);
});

test('a record whose handler fails is the first one of the next run', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  const values: (string | null)[] = [];
  consumer.subscribe(['t']);
  const process = (failsAt: string) =>
    consumer.run({
      eachRecord: ({ value }) => {
        if (value === failsAt) throw new Error(`${value} is no number`);
        values.push(value);
      },
    });

  await expect(time.settle(process('b'))).rejects.toThrow('b is no number');
  void process('');
  await time.advance(1000);
  await time.settle(consumer.close());

  expect(values).toEqual(['a', 'b', 'c']);
  expect(coordinator.committed.get(0)).toBe(3);
});
