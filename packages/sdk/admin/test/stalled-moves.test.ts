import { MovesStalledError, stalledMoves } from '@ottla/client-core';
import { expect, test } from 'vitest';
import type { BrokerHealth, OngoingReassignment } from '../src/index.ts';

const brokers = [1, 2, 3].map(
  (id): BrokerHealth => ({ id, epoch: 1, fenced: id === 3, shuttingDown: false, rack: undefined }),
);

function move(partition: number, replicaIds: readonly number[], inSyncReplicaIds: readonly number[]) {
  const rest = { addingReplicaIds: [2], removingReplicaIds: [4] };
  return { topic: 'orders', partition, replicaIds, inSyncReplicaIds, ...rest } satisfies OngoingReassignment;
}

test('a move is stalled if only nodes out of service could copy the records, or would get them', () => {
  const copying = move(0, [1, 2, 4], [1, 4]);
  const complete = move(1, [1, 2, 4], [1, 2]);
  const withoutSource = move(2, [2, 4], [4]);
  const withoutTarget = move(3, [2, 3, 4], [2]);

  const stalled = stalledMoves([copying, complete, withoutSource, withoutTarget], brokers);

  expect(stalled).toEqual({ withoutSource: [withoutSource], withoutTarget: [withoutTarget] });
  expect(new MovesStalledError(stalled).message).toMatch(
    /^partition 2 of orders cannot be copied, .* on node 4\. partition 3 of orders cannot be copied to node 3, .* other moves/,
  );
});
