/**
 * FAULT-138: a client whose connection is not read cannot keep the memory of an incomplete frame. The frame continues,
 * or the connection is closed, for each reason not to read.
 */

import { batchOf, startTestNode, type TestClient, type TestNode } from '@ottla/broker/testing';
import { ApiKey } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';
import { frameSilenceMsPressed } from '../../src/limits.ts';

/** Incomplete ordinary frames may use 2 of 6 MiB, which two of these fill. */
const settings = { 'queued.max.request.bytes': '6MiB', 'socket.request.max.bytes': '6MiB' };
const pinnedBytes = 1_040_000;

async function startSmallNode(): Promise<TestNode> {
  const node = await startTestNode({ syncMs: 20, settings });
  await node.createTopic('t', 1, { 'max.message.bytes': '2000000' });
  return node;
}

/** The start of a frame, long enough that its memory is requested. */
function beginFrame(client: TestClient): void {
  const bytes = Buffer.alloc(70_000);
  bytes.writeInt32BE(pinnedBytes);
  client.sendBytes(bytes);
}

/** Connects two clients that run an action and then start a frame. */
async function pin(node: TestNode, first: (client: TestClient) => void): Promise<TestClient[]> {
  const clients = await Promise.all([0, 1].map(() => node.connect()));
  for (const client of clients) {
    first(client);
    beginFrame(client);
  }
  return clients;
}

const waitingFetch = (maxWaitMs: number) => (client: TestClient) =>
  void client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs, minBytes: 1 << 26 }).catch(() => undefined);

/** Milliseconds until an ordinary produce request of another client succeeds. */
async function producedAfterMs(node: TestNode): Promise<number> {
  const startMs = node.time.elapsedMs;
  const honest = await node.connect();
  const produced = honest.produce('t', batchOf(['x'.repeat(900_000)]));
  const { errorCode } = await node.settle(produced);
  expect(errorCode).toBe(0);
  return node.time.elapsedMs - startMs;
}

/** Two checks, and a moment for the request itself. */
const servedMsMax = frameSilenceMsPressed + 2500;

test('a client that does not read its responses cannot keep the memory of an incomplete frame', async () => {
  const node = await startSmallNode();
  await node.settle((await node.connect()).produce('t', batchOf(['x'.repeat(1_500_000)])));
  const clients = await pin(node, waitingFetch(200));
  for (const client of clients) client.pause();
  await node.time.advance(1000);
  const pinned = node.broker.admission.requestMemory.usedBytes;

  const waitedMs = await producedAfterMs(node);

  expect(pinned).toBe(2 * pinnedBytes);
  expect(waitedMs).toBeLessThan(servedMsMax);
  expect(node.broker.admission.requestMemory.usedBytes).toBeLessThanOrEqual(pinnedBytes);
  await node.stop();
});

test('a client that reads its responses slowly cannot keep the memory longer', async () => {
  const node = await startSmallNode();
  await node.settle((await node.connect()).produce('t', batchOf(['x'.repeat(500_000)])));
  const clients = await pin(node, (client) => {
    for (let waitMs = 200; waitMs < 20_000; waitMs += 3000) waitingFetch(waitMs)(client);
  });
  for (const client of clients) client.pause();
  await node.time.advance(1000);
  const pinned = node.broker.admission.requestMemory.usedBytes;
  let isOver = false;
  const produced = producedAfterMs(node).finally(() => (isOver = true));

  for (let turn = 0; turn < 100 && !isOver; turn += 1) {
    for (const client of clients) client.resume();
    await node.time.advance(200);
    for (const client of clients) client.pause();
    await node.time.advance(800);
  }

  expect(pinned).toBe(2 * pinnedBytes);
  expect(await produced).toBeLessThan(servedMsMax);
  await node.stop();
});

test('a client that ends in the middle of a frame holds no memory for it, and still gets its earlier responses', async () => {
  const node = await startSmallNode();
  const responses: Promise<{ readonly errorCode: number }>[] = [];
  const clients = await pin(node, (client) => {
    responses.push(client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 300_000 }));
  });
  await node.time.advance(1000);
  const pinned = node.broker.admission.requestMemory.usedBytes;

  for (const client of clients) client.end();
  await node.time.advance(10);
  const left = node.broker.admission.requestMemory.usedBytes;
  const waitedMs = await producedAfterMs(node);
  const received = await node.settle(Promise.all(responses));

  expect([pinned, left]).toEqual([2 * pinnedBytes, 0]);
  expect(waitedMs).toBeLessThan(500);
  expect(received.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
  await node.time.advance(10);
  expect(node.broker.admission.requestMemory.usedBytes).toBe(0);
  await node.stop();
});

test('a client that has ended does not get the frame memory that it waited for', async () => {
  const node = await startSmallNode();
  const [first] = await pin(node, () => undefined);
  const [waiting] = await pin(node, waitingFetch(300_000));
  await node.time.advance(100);

  waiting?.end();
  await node.time.advance(10);
  first?.destroy();
  await node.time.advance(10);

  // The second one of the first pair and the second one of the second pair.
  expect(node.broker.admission.requestMemory.usedBytes).toBe(2 * pinnedBytes);
  expect(node.broker.admission.frameMemory.isShort).toBe(false);
  await node.stop();
});

test('a client over its quota cannot keep the memory of an incomplete frame', async () => {
  const node = await startSmallNode();
  const admin = await node.connect();
  await node.settle(admin.produce('t', batchOf(['x'.repeat(300_000)])));
  const entity = [{ entityType: 'client-id', entityName: 'test' }];
  const ops = [{ key: 'consumer_byte_rate', value: 1000, remove: false }];
  const quota = { entries: [{ entity, ops }], validateOnly: false };
  await node.settle(admin.send(ApiKey.AlterClientQuotas, 1, quota));
  // They are within their quota at the request and over it at the response, because another client has used it in the
  // meantime.
  const clients = await pin(node, (client) => {
    void client.fetch([{ topic: 't', offset: 1 }], { maxWaitMs: 60_000 }).catch(() => undefined);
  });
  await node.time.advance(100);
  await node.settle(admin.fetch([{ topic: 't', offset: 0 }]));
  await node.settle((await node.connect()).produce('t', batchOf(['news'])));
  await node.time.advance(1000);
  const pinned = node.broker.admission.requestMemory.usedBytes;

  const waitedMs = await producedAfterMs(node);

  expect(pinned).toBe(2 * pinnedBytes);
  expect(waitedMs).toBeLessThan(servedMsMax);
  expect(clients.some(({ isClosed }) => isClosed)).toBe(true);
  await node.stop();
});

test('a client in the middle of a frame is not closed while no other request waits for memory', async () => {
  const node = await startSmallNode();
  await node.settle((await node.connect()).produce('t', batchOf(['x'.repeat(1_500_000)])));
  const clients = await pin(node, waitingFetch(200));
  for (const client of clients) client.pause();

  await node.time.advance(60_000);

  expect(clients.map(({ isClosed }) => isClosed)).toEqual([false, false]);
  await node.stop();
});
