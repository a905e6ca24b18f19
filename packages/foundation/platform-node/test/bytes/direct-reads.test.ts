import net from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { nodeByteNetwork } from '../../src/index.ts';
import { readBufferBytes } from '../../src/limits.ts';

/** Sends a stream to a handler that names memory for each next chunk. Returns how many chunks were elsewhere. */
async function copiesOfStream(): Promise<number> {
  const sent = Uint8Array.from({ length: 251 }, (_, at) => at);
  const stream = Buffer.alloc(1_000_000, sent);
  const received = new Uint8Array(stream.length + 1);
  const counts = { filled: 0, copies: 0 };
  let ended: () => void = () => undefined;
  const hasEnded = new Promise<void>((resolve) => {
    ended = resolve;
  });
  const listener = await nodeByteNetwork.listen({ host: '127.0.0.1', port: 0 }, (connection) => ({
    data: (chunk) => {
      if (chunk.buffer !== received.buffer) {
        received.set(chunk, counts.filled);
        counts.copies += 1;
      }
      counts.filled += chunk.length;
    },
    nextMemory: () => received.subarray(counts.filled),
    drained: () => undefined,
    ended: () => connection.end(),
    closed: () => ended(),
  }));

  net.connect(listener.address.port, '127.0.0.1').end(stream).resume();
  await hasEnded;

  expect([counts.filled, stream.equals(received.subarray(0, -1))]).toEqual([stream.length, true]);
  await listener.close();
  return counts.copies;
}

test('after the first chunk, an accepted connection is read into the memory that its handler names', async () => {
  const ofRunner = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException');
  onTestFinished(() => {
    for (const listener of ofRunner) process.on('uncaughtException', listener);
  });

  expect(await copiesOfStream()).toBe(1);
});

test('in a process that survives exceptions, no chunk is read into that memory', async () => {
  const survive = (): void => undefined;
  process.on('uncaughtException', survive);
  onTestFinished(() => void process.off('uncaughtException', survive));

  expect(await copiesOfStream()).toBeGreaterThanOrEqual(1_000_000 / readBufferBytes);
});
