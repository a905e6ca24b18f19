/** A coordinator that was cut off does not know at once that it was replaced, and responds with old offsets. */
import { RpcError, serve } from '@ottla/base';
import { membershipService, serveUnary } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

const ignore = (): void => undefined;

test('a member reads committed offsets at the node that has assigned the partitions', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { nodes, time } = coordinator;
  nodes.isFenced = true;
  coordinator.committed.set(0, 2);
  const limits = { messageBytesMax: 1e7, streamsPerConnectionMax: 9, connectionsMax: 9, healthAndReflection: false };
  await nodes.platform.rpc.listen({ host: 'former', port: 9093, ...limits }, [
    serve(membershipService.join, (stream) => ({
      message: () => stream.abort(new RpcError('unavailable', 'no replica is in sync')),
      ...{ drained: ignore, ended: ignore, failed: ignore },
    })),
    serveUnary(membershipService.fetchOffsets, () => ({
      offsets: [{ topic: 't', partition: 0, offset: 1, leaderEpoch: -1, metadata: '' }],
    })),
  ]);
  // After each failure the client turns to its next address.
  coordinator.fetchFailures = 2;
  const consumer = coordinator.consumer({ bootstrapServers: ['one:9093', 'former:9093'] });
  consumer.subscribe(['t']);

  expect(await time.settle(consumer.poll(20_000))).toMatchObject([{ value: 'c' }]);
  await time.settle(consumer.close());
});
