/** FAULT-133: the disconnect of a client with unread requests is detected immediately. */

import { batchOf, startTestNode } from '@ottla/broker/testing';
import { expect, test } from 'vitest';
import { readAheadBytesMax } from '../../src/limits.ts';

const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

test('a client that ends while its requests are pending gets its responses, and the connection is then closed immediately', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  const fetched = numbers(30).map(() => client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 100_000 }));
  await node.time.advance(10);
  const waiting = node.broker.waiting;

  client.end();
  await node.time.advance(200);

  expect(waiting).toBeGreaterThan(0);
  expect(node.broker.waiting).toBe(0);
  expect(client.isClosed).toBe(true);
  expect(client.respondedIds).toEqual(numbers(30));
  expect((await Promise.all(fetched)).every(({ errorCode }) => errorCode === 0)).toBe(true);
  expect(node.broker.admission.readAheadMemory.usedBytes).toBe(0);
  await node.stop();
});

test('only a little is read ahead from a connection with waiting requests, and all requests are served', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  const { readAheadMemory } = node.broker.admission;

  const count = 1500;
  const fetched = numbers(count).map(() => client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 100_000 }));
  await node.time.advance(100);
  const heldBytes = readAheadMemory.usedBytes;
  await node.settle((await node.connect()).produce('t', batchOf(['x'])));
  await node.settle(Promise.all(fetched));

  expect(heldBytes).toBeGreaterThan(0);
  expect(heldBytes).toBeLessThan(2 * readAheadBytesMax);
  expect(client.respondedIds).toEqual(numbers(count));
  expect(readAheadMemory.usedBytes).toBe(0);
  await node.stop();
});

test('connections are not read ahead when all of them together hold enough data', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const { readAheadMemory } = node.broker.admission;
  readAheadMemory.charge(readAheadMemory.totalBytes);
  const client = await node.connect();

  for (let sent = 0; sent < 5000; sent += 1)
    void client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 100_000 }).catch(() => undefined);
  await node.time.advance(100);
  const heldBytes = readAheadMemory.usedBytes - readAheadMemory.totalBytes;

  expect(heldBytes).toBeLessThanOrEqual(readAheadBytesMax);
  client.destroy();
  await node.time.advance(10);
  expect(readAheadMemory.usedBytes).toBe(readAheadMemory.totalBytes);
  await node.stop();
});

test('a client that closes its write side after an incomplete request gets its responses and is closed', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();

  const produced = client.produce('t', batchOf(['x']));
  client.sendBytes(new Uint8Array([0, 0, 0, 100, 0, 1]));
  client.end();

  expect((await node.settle(produced)).errorCode).toBe(0);
  await node.time.advance(10);
  expect(client.isClosed).toBe(true);
  await node.stop();
});

test('a client that closes its write side during a disk read of its fetch gets the records', async () => {
  const node = await startTestNode({ tailCacheBytesMax: 0, readMs: () => 20 });
  await node.createTopic('t');
  const client = await node.connect();
  await node.settle(client.produce('t', batchOf(['x'])));

  const fetched = client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 100_000 });
  client.end();

  expect((await node.settle(fetched)).responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(0);
  await node.stop();
});
