/** `--exit-at-end` in a group: only the partitions that the member has now must be read to their ends. */
import type { TopicPartition } from '@ottla/consumer';
import { expect, test } from 'vitest';
import { GroupEnds } from '../src/reading/group-ends.ts';

test('a partition that moves to another member is not waited for, and a new one is', async () => {
  const positions = new Map([
    [0, 3],
    [1, 0],
  ]);
  const topicPartition = (partition: number): TopicPartition => ({ topic: 't', partition });
  const ends = new GroupEnds(
    {
      assignment: () => [...positions.keys()].map(topicPartition),
      endOffsets: async (partitions) => partitions.map((one) => ({ ...one, offset: 3 })),
      positionNow: ({ partition }) => {
        if (!positions.has(partition)) throw new Error('not assigned');
        return positions.get(partition);
      },
    },
    true,
  );

  const states = [ends.areReached()];
  await ends.assigned([topicPartition(0), topicPartition(1)]);
  states.push(ends.areReached());
  // The consumer removes the partition before it calls `revoked`.
  positions.delete(1);
  states.push(ends.areReached());
  ends.revoked([topicPartition(1)]);
  positions.set(2, 0);
  states.push(ends.areReached());

  expect(states).toEqual([false, false, true, false]);
});
