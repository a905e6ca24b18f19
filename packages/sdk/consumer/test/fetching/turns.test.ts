/** A node fills a response in the order of the request, so a partition that is always last may never be served. */
import { expect, test } from 'vitest';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

test('a partition that has got records is requested after the others', async () => {
  const coordinator = await VirtualCoordinator.start([[], ['a'], [], []], [0, 1]);
  const { nodes, time } = coordinator;
  const consumer = coordinator.consumer({});
  consumer.assign([1, 2, 3].map((partition) => ({ topic: 't', partition })));
  const order = (): number[] | undefined => nodes.askedOfTwo.at(-1)?.partitions.map(({ partition }) => partition);

  expect(await time.settle(consumer.poll(5000))).toMatchObject([{ value: 'a' }]);
  await time.advance(2000);
  expect(order()).toEqual([2, 3, 1]);

  nodes.logs = [[], ['a'], ['b'], []];
  expect(await time.settle(consumer.poll(5000))).toMatchObject([{ value: 'b' }]);
  await time.advance(2000);
  expect(order()).toEqual([3, 1, 2]);
  await time.settle(consumer.close());
});
