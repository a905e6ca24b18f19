/** Nodes of the first releases do not check which node a call is for. */
import { ErrorCode, type RpcNetwork } from '@ottla/base';
import type { FetchPartitionResult } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { batch } from '../batches.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

/** The first connection to node 2 refuses all fetches. */
async function refusedWith(currentLeader: FetchPartitionResult['currentLeader']) {
  const coordinator = await VirtualCoordinator.start([[], ['a']], []);
  const { nodes, time } = coordinator;
  const { rpc } = nodes.platform;
  let connections = 0;
  const channel: RpcNetwork['channel'] = (options) => {
    if (options.host === 'two') connections += 1;
    const made = rpc.channel(options);
    // As in gRPC, open streams outlive their channel.
    return { unary: made.unary.bind(made), open: made.open.bind(made), close: () => undefined };
  };
  const refusal = { error: { code: ErrorCode.NOT_LEADER_OR_FOLLOWER, message: 'scripted' }, currentLeader };
  nodes.stored = () => (connections === 1 ? refusal : { batches: batch(0, ['a']) });
  const consumer = coordinator.consumer({ platform: { ...nodes.platform, rpc: { ...rpc, channel } } });
  consumer.assign([{ topic: 't', partition: 1 }]);
  return { time, consumer, connections: () => connections };
}

test('a consumer connects again if the leader keeps responding that it is not the leader', async () => {
  const { time, consumer, connections } = await refusedWith({ leaderId: 2, leaderEpoch: 3 });

  expect(await time.settle(consumer.poll(10_000))).toMatchObject([{ value: 'a' }]);
  await time.advance(20_000);
  expect(connections()).toBe(2);
  await time.settle(consumer.close());
});

test('a consumer keeps its connection to a leader that has no contact to the metadata leader', async () => {
  const { time, consumer, connections } = await refusedWith(undefined);

  expect(await time.settle(consumer.poll(20_000))).toEqual([]);
  expect(connections()).toBe(1);
  await time.settle(consumer.close());
});
