/** A loop over the records of a consumer. */
import { serdes } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { Consumer } from '../../src/index.ts';
import { batch } from '../batches.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';
import { VirtualNodes } from '../virtual-nodes.ts';

const topicPartition = { topic: 't', partition: 0 };

test('a record to which a loop seeks back is the next one, and no later one is committed before it', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ autoCommitIntervalMs: 100 });
  const values: (string | null)[] = [];
  const committed: (number | undefined)[] = [];
  const loop = async (): Promise<void> => {
    for await (const record of consumer) {
      values.push(record.value);
      await new Promise<void>((resolve) => void time.timers.after(1000, resolve));
      committed.push(coordinator.committed.get(0));
      if (values.length === 2) consumer.seek(record, record.offset);
    }
  };
  consumer.subscribe(['t']);

  void loop();
  await time.advance(10_000);

  expect(values).toEqual(['a', 'b', 'b', 'c']);
  expect(committed).toEqual([0, 1, 1, 2]);
  await time.settle(consumer.close());
});

test('a loop without a group continues at the position that the program has set', async () => {
  const nodes = new VirtualNodes([['a', 'b', 'c', 'd']]);
  await nodes.start();
  const { bootstrapServers, platform } = nodes;
  const consumer = new Consumer({ bootstrapServers, platform, valueDeserializer: serdes.string });
  consumer.assign([topicPartition]);
  consumer.seekToBeginning();
  const values: (string | null)[] = [];
  const loop = async (): Promise<void> => {
    for await (const { value } of consumer) {
      values.push(value);
      if (values.length === 1) consumer.seek(topicPartition, 2);
      if (values.length === 2) consumer.seekToBeginning();
    }
  };

  void loop();
  await platform.time.advance(5000);

  expect(values).toEqual(['a', 'c', 'a', 'b', 'c', 'd']);
  await consumer.close();
});

test('a loop whose body waits does not wake the fetcher for each record', async () => {
  const coordinator = await VirtualCoordinator.start([Array.from({ length: 200 }, String)], []);
  const { time, nodes } = coordinator;
  let wakes = 0;
  const timers: typeof time.timers = {
    after: (delayMs, run) => time.timers.after(delayMs, run),
    next: (run) => time.timers.next(run),
    soon: (run) => {
      wakes += 1;
      time.timers.soon(run);
    },
  };
  const consumer = coordinator.consumer({ platform: { ...nodes.platform, timers } });
  consumer.assign([topicPartition]);
  const loop = async (): Promise<void> => {
    for await (const { offset } of consumer) {
      if (offset === 199) return;
      await new Promise<void>((resolve) => void time.timers.after(1, resolve));
    }
  };

  await time.settle(loop());

  expect(wakes).toBeLessThan(20);
  await time.settle(consumer.close());
});

test.each(['maxPartitionFetchBytes', 'prefetchBytes'])(
  'a loop that makes room below %s causes a fetch',
  async (limit) => {
    const large = 'x'.repeat(5000);
    const coordinator = await VirtualCoordinator.start([[], [large, large, large]], []);
    const { time, nodes } = coordinator;
    nodes.stored = (offset) => ({ batches: batch(offset, [large]) });
    const consumer = coordinator.consumer({ [limit]: 4096 });
    consumer.assign([{ topic: 't', partition: 1 }]);
    await time.advance(1000);
    const asked = nodes.askedOfTwo.length;

    await time.settle(consumer[Symbol.asyncIterator]().next());
    await time.advance(100);

    expect(nodes.askedOfTwo).toHaveLength(asked + 1);
    await time.settle(consumer.close());
  },
);
