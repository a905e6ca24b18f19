/** A coordinator that refuses a member: the application gets the reason, or the member waits if that helps. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

test('a member that is refused fails each poll until it subscribes again', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  coordinator.refusal = { code: ErrorCode.GROUP_MAX_SIZE_REACHED, message: 'the group is full' };

  consumer.subscribe(['t']);
  for (const _ of [1, 2]) await expect(time.settle(consumer.poll(5000))).rejects.toThrow('the group is full');
  coordinator.refusal = undefined;
  consumer.subscribe(['t']);

  expect(await time.settle(consumer.poll(5000))).toHaveLength(1);
  await time.settle(consumer.close());
});

test('a member whose name was taken over stops reading its partitions', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { nodes, time } = coordinator;
  const consumer = coordinator.consumer({ groupInstanceId: 'one' });
  const lost: number[] = [];
  consumer.subscribe(['t'], { lost: (partitions) => void lost.push(partitions.length) });
  await time.settle(consumer.poll(5000));

  coordinator.refusal = { code: ErrorCode.FENCED_INSTANCE_ID, message: 'another member has the name' };
  await time.advance(5000);
  nodes.logs = [['a', 'b']];

  await expect(time.settle(consumer.poll(5000))).rejects.toThrow('another member has the name');
  expect(lost).toEqual([1]);
  expect(consumer.assignment()).toEqual([]);
  await time.settle(consumer.close());
});

test('a static member that restarts after a crash waits until its old session has ended', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { time } = coordinator;
  coordinator.refusal = { code: ErrorCode.UNRELEASED_INSTANCE_ID, message: 'member x has the name' };
  const [restarted, second] = [1, 2].map(() =>
    coordinator.consumer({ groupInstanceId: 'one', sessionTimeoutMs: 5000 }),
  );

  second?.subscribe(['t']);
  await expect(time.settle(second!.poll(20_000))).rejects.toThrow(/member x has the name.*own groupInstanceId/);
  await time.settle(second!.close());
  restarted?.subscribe(['t']);
  expect(await time.settle(restarted!.poll(4000))).toEqual([]);
  coordinator.refusal = undefined;

  expect(await time.settle(restarted!.poll(4000))).toHaveLength(1);
  await time.settle(restarted!.close());
});
