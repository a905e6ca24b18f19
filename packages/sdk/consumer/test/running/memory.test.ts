/** The bytes that a run keeps in memory. */
import { expect, test } from 'vitest';
import type { Consumer, ConsumerRecord } from '../../src/index.ts';
import { batch } from '../batches.ts';
import { member, type Text } from './running-member.ts';

const recordBytes = 10_000;
const prefetchBytes = 40 * recordBytes;
const large = (count: number): string[] =>
  Array.from({ length: count }, (_, offset) => String(offset).padEnd(recordBytes, '.'));

type Handler = (records: readonly ConsumerRecord<Text, Text>[]) => Promise<void>;

const modes: Record<string, (consumer: Consumer<Text, Text>, handle: Handler) => Promise<void>> = {
  eachRecord: (consumer, handle) => consumer.run({ eachRecord: (record) => handle([record]) }),
  'eachRecord by key': (consumer, handle) =>
    consumer.run({ eachRecord: (record) => handle([record]), orderBy: 'key', concurrency: 4 }),
  eachBatch: (consumer, handle) => consumer.run({ eachBatch: ({ records }) => handle(records) }),
  runInBatches: (consumer, handle) => consumer.runInBatches(handle, { size: 10, concurrency: 2 }),
  'runInBatches with maxWait': (consumer, handle) => consumer.runInBatches(handle, { maxWait: '1h' }),
};

/** It counts the records that it has made. */
function counting() {
  const deserializer = {
    count: 0,
    deserialize: (bytes: Uint8Array | null): string => {
      deserializer.count += 1;
      return Buffer.from(bytes ?? []).toString();
    },
  };
  return deserializer;
}

test.each(Object.keys(modes).flatMap((mode) => [1, 50].map((partitions) => ({ mode, partitions }))))(
  '$mode on $partitions partitions takes no more than its share of prefetchBytes',
  async ({ mode, partitions }) => {
    const valueDeserializer = counting();
    const logs = Array.from({ length: partitions }, () => large(200 / partitions));
    const { consumer, coordinator, wait, closeAfter } = await member(logs, { prefetchBytes, valueDeserializer });
    coordinator.nodes.keyOf = (value) => value.slice(0, 3);
    let finished = 0;
    let heldMax = 0;

    const running = modes[mode]!(consumer, async (records) => {
      await wait(10);
      heldMax = Math.max(heldMax, valueDeserializer.count - finished);
      finished += records.length;
    });
    await closeAfter(20_000, running);

    expect(heldMax).toBeLessThanOrEqual(21);
    // The last batch may wait for more records.
    expect(finished).toBeGreaterThan(mode.endsWith('maxWait') ? 190 : 199);
  },
);

test('a partition whose handler hangs leaves room for the others', async () => {
  const { consumer, coordinator, time } = await member([large(100), large(100)], {
    prefetchBytes,
    maxPartitionFetchBytes: 5 * recordBytes,
  });
  coordinator.nodes.stored = (offset) => ({ batches: batch(offset, large(5)) });
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));

  const running = consumer.run({
    concurrency: 2,
    eachRecord: ({ partition }) => (partition === 0 ? released : Promise.resolve()),
  });
  await time.advance(5000);
  const { processed } = consumer.metrics();
  release();
  await time.settle(Promise.all([consumer.close(), running]));

  expect(processed).toBe(100);
});

test('a record that waits does not keep its batch in memory', async () => {
  const valueDeserializer = { deserialize: (bytes: Uint8Array | null) => String(bytes?.buffer.byteLength) };
  const { consumer, closeAfter } = await member([['small', ...large(50)]], { valueDeserializer });
  const bufferBytes: number[] = [];

  await closeAfter(1000, consumer.run({ eachRecord: ({ value }) => void bufferBytes.push(Number(value)) }));

  expect(bufferBytes).toHaveLength(51);
  expect(bufferBytes[0]).toBeLessThan(recordBytes);
});

test('partitions take turns if their decompressed batches exceed prefetchBytes', async () => {
  const values = large(50);
  const { consumer, coordinator, wait, closeAfter } = await member([values, values, values], { prefetchBytes });
  coordinator.nodes.stored = () => ({ batches: batch(0, values, { codec: 1 }) });
  const partitions: number[] = [];

  const running = consumer.run({ eachRecord: ({ partition }) => wait(10).then(() => void partitions.push(partition)) });
  await closeAfter(10_000, running);

  expect(partitions).toHaveLength(150);
  expect(new Set(partitions.slice(0, 35)).size).toBe(1);
});
