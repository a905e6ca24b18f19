import { expect, test } from 'vitest';
import { batch } from '../batches.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

test('with a backlog, the next request is sent before the application gets its records', async () => {
  const log = ['a', 'b', 'c'];
  const coordinator = await VirtualCoordinator.start([[], log], [0, 1]);
  const { nodes, time } = coordinator;
  nodes.stored = (offset) => ({ batches: batch(offset, log.slice(offset, offset + 1)) });
  const consumer = coordinator.consumer({});
  consumer.assign([{ topic: 't', partition: 1 }]);

  // A paused partition is not requested, so only an earlier request can follow.
  await time.settle(consumer.poll(5000).then(() => consumer.pause([{ topic: 't', partition: 1 }])));
  await time.advance(100);

  expect(nodes.askedOfTwo.at(-1)?.partitions).toMatchObject([{ fetchOffset: 1 }]);
  await time.settle(consumer.close());
});
