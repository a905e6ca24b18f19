import { expect, test } from 'vitest';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

test.each([1, 500])('polls of one batch return each record once (at most %i records)', async (maxPollRecords) => {
  const coordinator = await VirtualCoordinator.start([[], ['a', 'b'], ['c', 'd'], ['e']], [0, 1]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ maxPollRecords });
  consumer.setByteLimits({ maxPollBytes: 1 });
  consumer.assign([1, 2, 3].map((partition) => ({ topic: 't', partition })));

  const values: unknown[] = [];
  while (values.length < 5) {
    const records = await time.settle(consumer.poll(5000));
    expect(new Set(records.map(({ partition }) => partition)).size).toBe(1);
    values.push(...records.map(({ value }) => value));
    await time.advance(1000);
  }

  expect(values.map(String).sort()).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(() => consumer.setByteLimits({ maxPollBytes: 0 })).toThrow('maxPollBytes');
  await time.settle(consumer.close());
});
