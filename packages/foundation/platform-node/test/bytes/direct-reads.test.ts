import net from 'node:net';
import { expect, test } from 'vitest';
import { nodeByteNetwork } from '../../src/index.ts';

test('after the first chunk, an accepted connection is read into the memory that its handler names', async () => {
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

  expect([counts, stream.equals(received.subarray(0, -1))]).toEqual([{ filled: stream.length, copies: 1 }, true]);
  await listener.close();
});
