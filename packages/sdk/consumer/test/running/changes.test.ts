/** Each call that changes what is delivered applies to the next record, although more were fetched. */
import { describe, expect, test } from 'vitest';
import type { Consumer } from '../../src/index.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

type Reader = Consumer<string | null, string | null>;
type Read = (consumer: Reader, handle: (offset: number) => void) => Promise<void>;

const topicPartition = { topic: 't', partition: 0 };
const offsets = Array.from({ length: 1000 }, (_, offset) => offset);

const reads: Record<string, Read> = {
  run: (consumer, handle) => consumer.run({ eachRecord: async ({ offset }) => handle(offset) }),
  'run by key': (consumer, handle) =>
    consumer.run({ concurrency: 10, orderBy: 'key', eachRecord: ({ offset }) => handle(offset) }),
  loop: async (consumer, handle) => {
    for await (const { offset } of consumer) handle(offset);
  },
};

describe.each(Object.entries(reads))('%s', (_, read) => {
  /** Makes the call at the first of 1,000 records. */
  async function atFirst(call: (consumer: Reader) => unknown, isAssigned = false) {
    const coordinator = await VirtualCoordinator.start([offsets.map(String), []], [0]);
    const consumer = coordinator.consumer();
    if (isAssigned) consumer.assign([topicPartition]);
    else consumer.subscribe(['t']);
    const seen: number[] = [];
    const reading = read(consumer, (offset) => {
      if (seen.push(offset) === 1) call(consumer);
    }).catch((error: unknown) => error);
    await coordinator.time.advance(6000);
    return { coordinator, time: coordinator.time, consumer, seen, reading };
  }

  test('pause delivers no further record, and resume all others once', async () => {
    const { coordinator, time, consumer, seen } = await atFirst((reader) => reader.pause([topicPartition]));
    const paused = [[...seen], coordinator.committed.get(0)];

    consumer.resume([topicPartition]);
    await time.advance(1000);

    expect(paused).toEqual([[0], 1]);
    expect(seen).toEqual(offsets);
    await time.settle(consumer.close());
  });

  test.each<[string, (consumer: Reader) => unknown, number[]]>([
    ['seek', (consumer) => consumer.seek(topicPartition, 998), [0, 998, 999]],
    ['seekToEnd', (consumer) => consumer.seekToEnd(), [0]],
    ['seekToBeginning', (consumer) => consumer.seekToBeginning(), [0, ...offsets]],
    ['unsubscribe', (consumer) => consumer.unsubscribe(), [0]],
    ['subscribe to another topic', (consumer) => consumer.subscribe(['u']), [0]],
    ['subscribe to another pattern', (consumer) => consumer.subscribe(/u.*/), [0]],
    ['wakeup', (consumer) => consumer.wakeup(), [0]],
    ['close', (consumer) => consumer.close(), [0]],
  ])('%s applies to the next record', async (_name, call, expected) => {
    const { time, consumer, seen } = await atFirst(call);

    expect(seen).toEqual(expected);
    await time.settle(consumer.close());
  });

  test('assign delivers no further record of the other partitions, and commits the finished one', async () => {
    const { coordinator, time, consumer, seen } = await atFirst(
      (one) => one.assign([{ ...topicPartition, partition: 1 }]),
      true,
    );

    expect([seen, coordinator.committed.get(0)]).toEqual([[0], 1]);
    await time.settle(consumer.close());
  });

  test('unsubscribe delivers no further record while a listener delays the release', async () => {
    const coordinator = await VirtualCoordinator.start([[], []], [0]);
    const { time, nodes } = coordinator;
    const consumer = coordinator.consumer();
    const seen: number[] = [];
    consumer.subscribe(['t'], { assigned: () => new Promise((resolve) => void time.timers.after(2000, resolve)) });
    void read(consumer, (offset) => void seen.push(offset));
    await time.advance(3000);
    coordinator.assign(0, 1);
    await time.advance(100);

    const leaving = consumer.unsubscribe();
    nodes.logs = [['a'], []];
    await time.settle(leaving);

    expect(seen).toEqual([]);
    await time.settle(consumer.close());
  });

  test('it ends after close has committed and left the group', async () => {
    const { coordinator, time, consumer, reading } = await atFirst(() => undefined);
    coordinator.nodes.logs = [[...offsets.map(String), 'last'], []];
    await time.advance(1000);
    const atEnd = reading.then(() => [coordinator.committed.get(0), coordinator.leaves]);

    void consumer.close();

    expect(await time.settle(atEnd)).toEqual([1001, [-1]]);
  });
});

test('run ends when close has given up a handler', async () => {
  const coordinator = await VirtualCoordinator.start([['stuck']], [0]);
  const consumer = coordinator.consumer({ requestTimeoutMs: 1000 });
  consumer.subscribe(['t']);
  let hasEnded = false;
  void consumer.run({ eachRecord: () => new Promise(() => undefined) }).then(() => (hasEnded = true));
  await coordinator.time.advance(500);

  void consumer.close();
  await coordinator.time.advance(2000);

  expect([hasEnded, coordinator.committed.get(0), coordinator.leaves]).toEqual([true, 0, [-1]]);
});

test('close waits for an unsubscribe that is under way', async () => {
  const coordinator = await VirtualCoordinator.start([['a']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer();
  consumer.subscribe(['t'], { revoked: () => new Promise((resolve) => void time.timers.after(500, resolve)) });
  await time.settle(consumer.poll(1000));

  void consumer.unsubscribe();
  await time.settle(consumer.close());

  expect(coordinator.leaves).toEqual([-1]);
});

test('a seek does not wait for the fetch at the end of the log', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ fetchMaxWaitMs: 5000 });
  consumer.assign([topicPartition]);
  await time.settle(consumer.poll(1000));
  await time.advance(10);

  consumer.seek(topicPartition, 1);

  expect(await time.settle(consumer.poll(100))).toMatchObject([{ value: 'b' }]);
  await time.settle(consumer.close());
});
