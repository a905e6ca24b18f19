/** `run` stops at a record that cannot be read. Nothing before it is lost, also after `skip`. */
import { CorruptBatchError, DeserializationError, serdes } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { batch, concat } from '../batches.ts';
import { VirtualCoordinator } from '../groups/virtual-coordinator.ts';

const values = ['0', '1', '2', '3', 'bad', '5', '6'];
const valueDeserializer = {
  deserialize: (bytes: Uint8Array | null, topic: string): string | null => {
    const value = serdes.string.deserialize(bytes, topic);
    if (value === 'bad') throw new Error('it is bad');
    return value;
  },
};

test.each([1, 3])(
  'all records before it are processed, and skip() continues behind it (concurrency %i)',
  async (concurrency) => {
    const coordinator = await VirtualCoordinator.start([values], [0]);
    const consumer = coordinator.consumer({ valueDeserializer });
    const { time } = coordinator;
    const processed: unknown[] = [];
    const eachRecord = async ({ value }: { readonly value: unknown }): Promise<void> => {
      await new Promise((resolve) => void time.timers.after(10, () => resolve(undefined)));
      processed.push(value);
    };
    consumer.subscribe(['t']);

    await expect(time.settle(consumer.run({ concurrency, eachRecord }))).rejects.toThrow(DeserializationError);
    expect(processed).toEqual(['0', '1', '2', '3']);

    consumer.skip();
    void consumer.run({ concurrency, eachRecord });
    await time.advance(1000);
    expect(processed).toEqual(['0', '1', '2', '3', '5', '6']);
    await time.settle(consumer.close());
  },
);

test('after a failed handler before it, skip() is refused, because it would jump over records', async () => {
  const coordinator = await VirtualCoordinator.start([values], [0]);
  const consumer = coordinator.consumer({ valueDeserializer });
  consumer.subscribe(['t']);
  const fail = async ({ value }: { readonly value: unknown }): Promise<void> => {
    await new Promise((resolve) => void coordinator.time.timers.after(10, () => resolve(undefined)));
    if (value === '2') throw new Error('no stock');
  };

  await expect(coordinator.time.settle(consumer.run({ eachRecord: fail }))).rejects.toThrow('no stock');

  expect(() => consumer.skip()).toThrow('none did');
  expect(consumer.positionNow({ topic: 't', partition: 0 })).toBe(2);
  await coordinator.time.settle(consumer.close());
});

test('skip() has no effect if the partition has moved since the failure, and the record is reported again after its return', async () => {
  const coordinator = await VirtualCoordinator.start([['bad', 'a'], ['b']], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ valueDeserializer });
  consumer.subscribe(['t']);
  await expect(time.settle(consumer.poll(1000))).rejects.toThrow(DeserializationError);

  coordinator.assign(1);
  await time.advance(1000);
  consumer.skip();
  expect(await time.settle(consumer.poll(1000))).toMatchObject([{ value: 'b' }]);

  coordinator.assign(0);
  await expect(time.settle(consumer.poll(5000))).rejects.toThrow(DeserializationError);
  consumer.skip();
  expect(await time.settle(consumer.poll(1000))).toMatchObject([{ value: 'a' }]);
  await time.settle(consumer.close());
});

test('skip() of records near the end waits for no fetch, and the error has the bytes of the record', async () => {
  const coordinator = await VirtualCoordinator.start([[...Array.from({ length: 20 }, () => 'bad'), 'good']], [0]);
  const { time, nodes } = coordinator;
  nodes.keyOf = () => 'key';
  const consumer = coordinator.consumer({ valueDeserializer });
  consumer.subscribe(['t']);
  await time.advance(100);
  const errors: unknown[] = [];

  for (let skipped = 0; skipped < 20; skipped += 1) {
    errors.push(await consumer.poll(0).catch((error: unknown) => error));
    consumer.skip();
  }

  expect(await consumer.poll(0)).toMatchObject([{ offset: 20, value: 'good' }]);
  const [key, value] = ['key', 'bad'].map((text) => new TextEncoder().encode(text));
  expect(errors).toMatchObject(errors.map((_, offset) => ({ offset, key, value, headers: [], timestamp: 1 })));
  await time.settle(consumer.close());
});

test('skip() of a damaged batch keeps the batches behind it', async () => {
  const coordinator = await VirtualCoordinator.start([['a', 'b', 'c']], [0]);
  const { time, nodes } = coordinator;
  const damaged = batch(0, ['a', 'b']).fill(7, -2);
  nodes.stored = () => ({ batches: concat(damaged, batch(2, ['c'])) });
  const consumer = coordinator.consumer({ isolationLevel: 'read_uncommitted' });
  consumer.subscribe(['t']);
  await expect(time.settle(consumer.poll(1000))).rejects.toThrow(CorruptBatchError);

  consumer.skip();

  expect(await consumer.poll(0)).toMatchObject([{ offset: 2, value: 'c' }]);
  await time.settle(consumer.close());
});

test('skip() after a seek is refused, because it would jump over records', async () => {
  const coordinator = await VirtualCoordinator.start([values], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ valueDeserializer });
  consumer.subscribe(['t']);
  await time.settle(consumer.poll(1000));
  await expect(time.settle(consumer.poll(1000))).rejects.toThrow(DeserializationError);

  consumer.seek({ topic: 't', partition: 0 }, 1);

  expect(() => consumer.skip()).toThrow('none did');
  await time.settle(consumer.close());
});

test('run reports the record of a partition that a handler has paused only after resume', async () => {
  const coordinator = await VirtualCoordinator.start([values], [0]);
  const { time } = coordinator;
  const consumer = coordinator.consumer({ valueDeserializer });
  const processed: number[] = [];
  consumer.subscribe(['t']);
  const running = consumer.run({
    eachRecord: async (record) => {
      await new Promise<void>((resolve) => void time.timers.after(10, resolve));
      if (processed.push(record.offset) === 1) consumer.pause([record]);
    },
  });
  const outcome = running.catch((error: unknown) => error);
  await time.advance(1000);
  const paused = [...processed];

  consumer.resume(consumer.paused());

  expect(await time.settle(outcome)).toMatchObject({ code: 'deserialization', offset: 4 });
  expect([paused, processed]).toEqual([[0], [0, 1, 2, 3]]);
  await time.settle(consumer.close());
});
