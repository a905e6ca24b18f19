/** With `latest`, the first member decides where a group starts. No later member may look up the end again. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { VirtualCoordinator } from './virtual-coordinator.ts';

const topicPartition = { topic: 't', partition: 0 };
const loading = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };

/** A member whose commits fail, and that gets the record `b` after it has looked up the end. */
async function failingStart(prepare: (coordinator: VirtualCoordinator) => void = () => undefined) {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { time, nodes } = coordinator;
  coordinator.commitRefusal = loading;
  prepare(coordinator);
  const consumer = coordinator.consumer({ autoOffsetReset: 'latest', requestTimeoutMs: 5000 });
  const values: (string | null)[] = [];
  consumer.subscribe(['t']);
  void consumer.run({ eachRecord: ({ value }) => void values.push(value) });
  await time.advance(10_000);
  nodes.logs = [['a', 'b']];
  await time.advance(10_000);
  return { coordinator, time, consumer, values };
}

const starts: [string, (coordinator: VirtualCoordinator) => void][] = [
  ['no offset is committed', () => undefined],
  ['the leader responds late', ({ nodes }) => void (nodes.lookUpMs = 3500)],
  [
    'the committed offset was deleted',
    ({ nodes, committed }) => {
      nodes.logStartOffset = 1;
      committed.set(0, 0);
    },
  ],
];

test.each(starts)('no record is returned until the start is committed, if %s', async (_, prepare) => {
  const { coordinator, time, consumer, values } = await failingStart(prepare);
  const before = [...values];

  coordinator.commitRefusal = undefined;
  await time.advance(3000);

  expect([before, values]).toEqual([[], ['b']]);
  await time.settle(consumer.close());
});

test.each(starts)('a partition moves only after its start is committed, if %s', async (_, prepare) => {
  const { coordinator, time, consumer } = await failingStart(prepare);

  coordinator.assign();
  await time.advance(60_000);
  coordinator.commitRefusal = undefined;
  await time.advance(3000);

  expect([coordinator.committed.get(0), coordinator.joins.at(-1)?.partitions]).toEqual([1, []]);
  await time.settle(consumer.close());
});

test('a member that may not commit reads nevertheless', async () => {
  const { time, consumer, values } = await failingStart((coordinator) => {
    coordinator.commitRefusal = { code: ErrorCode.GROUP_AUTHORIZATION_FAILED, message: 'not allowed' };
  });

  expect(values).toEqual(['b']);
  await time.settle(consumer.close());
});

test('position waits for the committed offset of an assigned partition, and does not look up the end', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time } = coordinator;
  coordinator.committed.set(0, 1);
  coordinator.fetchRefusal = loading;
  const consumer = coordinator.consumer({ autoOffsetReset: 'latest' });
  consumer.assign([topicPartition]);

  await expect(time.settle(consumer.position(topicPartition, 1000))).rejects.toMatchObject({ code: 'timedOut' });
  coordinator.fetchRefusal = undefined;

  expect(await time.settle(consumer.position(topicPartition))).toBe(1);
  await time.settle(consumer.close());
});
