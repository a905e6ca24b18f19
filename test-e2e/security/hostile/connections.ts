/** Many connections: idle ones, ones that stop in the middle of a frame, and short ones (FAULT-138, FAULT-145). */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import { RawClient } from '../../support/raw-client.ts';
import { expectWithin } from '../../support/test.ts';
import { sleep } from '../../support/wait.ts';
import { closeAll, openMany, type Stage } from './stage.ts';

const idleBytesMax = 400 * 1024 * 1024;
const silentBytesMax = 64 * 1024;
/** Connections with half a frame; enough for a mean. */
const halfFrames = 1000;
/** 30 s without data, and the second until the next check. The rest is for a busy machine. */
const silentSecondsMax = 35;
const churnPerSecond = 1000;
const mebibytes = (bytes: number): string => `${(bytes / 1_048_576).toFixed(1)} MiB`;

/** `count` connections, half of which have sent one request. */
export async function idle(stage: Stage, count: number): Promise<void> {
  const { node } = stage;
  const before = node.residentBytes();
  const clients = await openMany(count, node.ports.kafka);
  const asking = clients.filter((_, position) => position % 2 === 0);
  for (let index = 0; index < asking.length; index += 50) await Promise.all(asking.slice(index, index + 50).map(ask));
  const open = (await stage.metric('ottla_door_connections', 'door="kafka"')) ?? 0;
  const grown = node.residentBytes() - before;
  console.log(`${count} idle connections cost ${mebibytes(grown)} (at most 400 MiB); the node counts ${open}`);
  expect.soft(open, 'the connections that the node counts').toBeGreaterThanOrEqual(count);
  expect.soft(grown, `the bytes of ${count} idle connections`).toBeLessThanOrEqual(idleBytesMax);
  await closeAll(clients);
}

/**
 * Connections that send the size of a large frame and almost as many bytes as are accepted without a memory grant, and
 * then stop.
 */
export async function silentInFrame(stage: Stage): Promise<() => Promise<void>> {
  const { node } = stage;
  const before = node.residentBytes();
  const clients = await openMany(halfFrames, node.ports.kafka);
  const bytes = Buffer.alloc(silentBytesMax + 3);
  bytes.writeInt32BE(100_000_000);
  for (const { socket } of clients) socket.write(bytes);
  const sinceMs = performance.now();
  await sleep(3000);
  const each = (node.residentBytes() - before) / halfFrames;
  console.log(`${halfFrames} silent connections in mid-frame cost ${(each / 1024).toFixed(0)} KiB each`);
  // 64 KiB of the frame, and the connection itself.
  expect.soft(each, 'the bytes of a silent connection').toBeLessThanOrEqual(silentBytesMax + idleBytesMax / 10_000);
  return async () => {
    const open = (): number => clients.filter(({ isClosed }) => !isClosed).length;
    await expect.poll(open, { timeout: 120_000, message: 'the silent connections that are still open' }).toBe(0);
    const seconds = (Math.max(...clients.map(({ closedAtMs = performance.now() }) => closedAtMs)) - sinceMs) / 1000;
    console.log(`the last silent connection was closed after ${seconds.toFixed(0)} s`);
    expectWithin('closing a silent connection', seconds * 1000, silentSecondsMax * 1000);
    await closeAll(clients);
  };
}

/** A thousand new connections per second, which are closed again. */
export async function churn(stage: Stage, seconds: number): Promise<void> {
  const startMs = performance.now();
  let opened = 0;
  let responded = 0;
  for (let tick = 0; tick < seconds * 20; tick += 1) {
    const wave = Array.from({ length: churnPerSecond / 20 }, async (_, index) => {
      const client = await RawClient.open(stage.node.ports.kafka, `127.0.0.${2 + (index % 20)}`);
      opened += 1;
      if (index % 2 === 0) {
        await ask(client);
        responded += 1;
      }
      if (index % 4 === 3) client.socket.resetAndDestroy();
      else client.socket.destroy();
    });
    await Promise.all(wave);
    await sleep(Math.max(0, startMs + (tick + 1) * 50 - performance.now()));
  }
  const perSecond = Math.round(opened / ((performance.now() - startMs) / 1000));
  console.log(`${opened} connections came and went, ${perSecond} a second; ${responded} asked and were served`);
  expect.soft(responded, 'the served connections').toBeGreaterThanOrEqual(opened / 2);
}

async function ask(client: RawClient): Promise<void> {
  await client.send(ApiKey.ApiVersions, 0, {});
}
