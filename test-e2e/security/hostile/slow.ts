/** Clients that read or write very slowly (FAULT-138, FAULT-163). */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import { createTopics, fetchRequest, produceRequest, type RawClient } from '../../support/raw-client.ts';
import { sleep } from '../../support/wait.ts';
import { batchOf } from './batches.ts';
import { closeAll, openMany, type Stage } from './stage.ts';

const readers = 200;
const readerBytesMax = 256 * 1024 * 1024;
const askedBytes = 50 * 1024 * 1024;
const storedBatches = 64;
const batchBytes = 1_000_000;

/** Clients that request 50 MiB repeatedly and never read. */
export async function neverRead(stage: Stage): Promise<void> {
  const { node, admin } = stage;
  await createTopics(admin, ['much']);
  const batch = batchOf(batchBytes);
  for (let index = 0; index < storedBatches; index += 1)
    await admin.send(ApiKey.Produce, 9, produceRequest('much', batch));
  await sleep(1000);
  const before = node.residentBytes();
  const clients = await openMany(readers, node.ports.kafka);
  let most = 0;
  for (const client of clients) {
    client.socket.pause();
    for (let request = 0; request < 3; request += 1)
      client.send(ApiKey.Fetch, 12, fetchRequest('much', askedBytes)).catch(() => undefined);
  }
  for (let check = 0; check < 50; check += 1) {
    await sleep(100);
    most = Math.max(most, node.residentBytes() - before);
  }
  const waiting = (await stage.metric('ottla_response_memory_bytes')) ?? 0;
  const mebibytes = (most / 1_048_576).toFixed(1);
  console.log(
    `${readers} clients that never read grew the node by ${mebibytes} MiB (at most 256 MiB); ${(waiting / 1_048_576).toFixed(1)} MiB of responses wait for them`,
  );
  // If they were refused or got empty responses, the node would not grow either.
  expect.soft(waiting, 'the bytes of responses that wait').toBeGreaterThanOrEqual(2 * batchBytes);
  expect.soft(most, 'the bytes by which the node has grown').toBeLessThanOrEqual(readerBytesMax);
  await closeAll(clients);
}

/**
 * Clients that send a large frame byte by byte, many more than there is memory for. Clients that send complete
 * requests, small or large, are still served.
 */
export async function slowWriters(stage: Stage, seconds: number): Promise<void> {
  const [small, large] = [await stage.probe(1000), await stage.probe(500_000)];
  const clients = await openMany(1000, stage.node.ports.kafka);
  clients.forEach(begin);
  for (let second = 0; second < seconds * 2; second += 1) {
    await sleep(500);
    for (const { socket, isClosed } of clients) if (!isClosed) socket.write(Buffer.alloc(10));
  }
  for (const [name, probe] of [
    ['1 kB', small],
    ['500 kB', large],
  ] as const) {
    const { rounds, p50, p99, max } = await probe.stop();
    console.log(
      `beside 1000 slow writers: ${rounds} rounds of ${name}, p50 ${p50.toFixed(1)} p99 ${p99.toFixed(1)} max ${max.toFixed(0)} ms`,
    );
    expect.soft(max, `the longest wait of an honest client with ${name}, in ms`).toBeLessThanOrEqual(15_000);
  }
  await closeAll(clients);
}

/** Half of them send the maximum frame size, the others that of an ordinary batch. */
function begin({ socket }: RawClient, index: number): void {
  const bytes = Buffer.alloc(70_000);
  bytes.writeInt32BE(index % 2 === 0 ? 100_000_000 : 900_000);
  socket.write(bytes);
}
