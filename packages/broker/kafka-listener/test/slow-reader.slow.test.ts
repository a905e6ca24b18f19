/** FAULT-163: clients that request much data and never read it use a limited amount of memory. */

import { responseReserveShare } from '@ottla/admission';
import { memoryShares } from '@ottla/broker';
import { batchOf, startTestNode } from '@ottla/broker/testing';
import { expect, test } from 'vitest';

/** Ranges of files need hardly any memory; `file-ranges.test.ts` has their slow readers. */
const copying = { 'log.read.trust.ms': '0' };
const { responseBytes: responseMemoryBytesMax } = memoryShares(512 * 1024 * 1024);

test('200 clients that never read use at most the response memory, and others are still served', async () => {
  const node = await startTestNode({ settings: copying });
  await node.createTopic('t', 1, { 'max.message.bytes': '2000000' });
  const writer = await node.connect();
  for (let index = 0; index < 40; index += 1) await node.settle(writer.produce('t', batchOf(['x'.repeat(1_000_000)])));
  const { responseMemory, requestMemory } = node.broker.admission;
  const slow = await Promise.all(Array.from({ length: 200 }, () => node.connect('slow')));

  for (const client of slow) {
    client.pause();
    for (let request = 0; request < 3; request += 1)
      void client
        .fetch([{ topic: 't', offset: 0, bytesMax: 1 << 26 }], { maxWaitMs: 500, bytesMax: 50 << 20 })
        .catch(() => undefined);
  }
  await node.time.advance(2000);
  const held = responseMemory.usedBytes;
  const waitingClient = await node.connect();
  const longFetch = waitingClient.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 60_000 });
  const produced = await node.settle(writer.produce('t', batchOf(['still'])));
  const startMs = node.time.elapsedMs;
  const served = await node.settle(longFetch);
  const servedAfterMs = node.time.elapsedMs - startMs;
  for (const client of slow) client.destroy();
  await node.time.advance(1000);
  const fetched = await node.settle(writer.fetch([{ topic: 't', offset: 40 }], { maxWaitMs: 500 }));

  expect(held).toBeGreaterThan(0);
  expect(held).toBeLessThanOrEqual(responseMemoryBytesMax + 3_000_000);
  expect(produced.errorCode).toBe(0);
  expect(served.responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(0);
  expect(servedAfterMs).toBeLessThan(15_000);
  expect(fetched.responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(0);
  expect([responseMemory.usedBytes, requestMemory.usedBytes]).toEqual([0, 0]);
  await node.stop();
});

test('slow readers of large batches do not block readers of small ones', async () => {
  const node = await startTestNode({ settings: copying });
  await node.createTopic('large', 1, { 'max.message.bytes': '11000000' });
  await node.createTopic('small');
  const writer = await node.connect();
  await node.settle(writer.produce('large', batchOf(['x'.repeat(10_000_000)])));
  await node.settle(writer.produce('small', batchOf(['x'.repeat(1000)])));
  const { responseMemory } = node.broker.admission;
  const slow = await Promise.all(Array.from({ length: 40 }, () => node.connect('slow')));
  for (const client of slow) {
    client.pause();
    for (let request = 0; request < 3; request += 1)
      void client.fetch([{ topic: 'large', offset: 0, bytesMax: 1 << 26 }], { maxWaitMs: 500 }).catch(() => undefined);
  }
  await node.time.advance(1000);
  const startMs = node.time.elapsedMs;

  const reader = await node.connect();
  for (let round = 0; round < 20; round += 1) {
    const fetched = await node.settle(reader.fetch([{ topic: 'small', offset: 0 }], { maxWaitMs: 500 }));
    expect(fetched.responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(1000);
  }

  expect(responseMemory.usedBytes).toBeGreaterThan(responseMemoryBytesMax * (1 - responseReserveShare) - 10_000_000);
  expect(node.time.elapsedMs - startMs).toBeLessThan(100);
  for (const client of slow) client.destroy();
  await node.time.advance(1000);
  expect(responseMemory.usedBytes).toBe(0);
  await node.stop();
});

test('concurrent reads from files do not exceed the response memory together', async () => {
  let reads = 0;
  const node = await startTestNode({ settings: copying, tailCacheBytesMax: 0, syncMs: 0, readMs: () => (reads += 1) });
  await node.createTopic('large', 1, { 'max.message.bytes': '4000000' });
  const writer = await node.connect();
  for (let count = 0; count < 2; count += 1)
    await node.settle(writer.produce('large', batchOf(['x'.repeat(3_900_000)])));
  const { responseMemory } = node.broker.admission;
  const slow = await Promise.all(Array.from({ length: 20 }, () => node.connect('slow')));
  for (const client of slow) {
    client.pause();
    for (let request = 0; request < 5; request += 1)
      void client
        .fetch([{ topic: 'large', offset: 0, bytesMax: 50 << 20 }], { maxWaitMs: 500, bytesMax: 50 << 20 })
        .catch(() => undefined);
  }

  await node.time.advance(2000);
  const heldBytes = responseMemory.usedBytes;
  for (const client of slow) client.destroy();
  await node.time.advance(1000);

  expect(heldBytes).toBeGreaterThan(4_000_000);
  expect(heldBytes).toBeLessThanOrEqual(responseMemoryBytesMax * (1 - responseReserveShare) + 4_000_000);
  expect(responseMemory.usedBytes).toBe(0);
  await node.stop();
});

test('a fetch that waits for the reserve is served when the reserve is free, although all other memory is in use', async () => {
  const node = await startTestNode({ settings: copying });
  await node.createTopic('small');
  const client = await node.connect();
  await node.settle(client.produce('small', batchOf(['x'.repeat(1000)])));
  const { responseMemory } = node.broker.admission;
  responseMemory.charge(responseMemoryBytesMax * (1 - responseReserveShare));
  const reservedBytes = responseMemory.takeReserved(responseMemoryBytesMax, 1);
  const fetching = client.fetch([{ topic: 'small', offset: 0 }], { maxWaitMs: 5000 });
  await node.time.advance(100);
  const startMs = node.time.elapsedMs;

  responseMemory.give(reservedBytes);
  const fetched = await node.settle(fetching);

  expect(fetched.responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(1000);
  expect(node.time.elapsedMs - startMs).toBeLessThan(100);
  await node.stop();
});
