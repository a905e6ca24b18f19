/** Nodes of the first releases do not check which node a call is for. */
import { ErrorCode, type RpcNetwork } from '@ottla/base';
import { expect, test } from 'vitest';
import { batch } from '../batches.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

test('a consumer connects again if the leader keeps responding that it is not the leader', async () => {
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
  const refusal = { error: { code: ErrorCode.NOT_LEADER_OR_FOLLOWER, message: 'this is node 3' } };
  nodes.stored = () => (connections === 1 ? refusal : { batches: batch(0, ['a']) });
  const consumer = coordinator.consumer({ platform: { ...nodes.platform, rpc: { ...rpc, channel } } });
  consumer.assign([{ topic: 't', partition: 1 }]);

  expect(await time.settle(consumer.poll(10_000))).toMatchObject([{ value: 'a' }]);
  await time.advance(20_000);
  expect(connections).toBe(2);
  await time.settle(consumer.close());
});
