/**
 * Internals of the gRPC library that we use: the decoder of a client's call can be replaced, so that responses are in pooled memory. If this
 * test fails after an update of the library, see src/grpc/pooled-responses.ts.
 */
import { BufferPool, type BufferRef, type MessageCodec, type RpcMethod, serve } from '@ottla/base';
import { afterEach, expect, it } from 'vitest';
import { createGrpcNetwork } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';

const host = '127.0.0.1';
const messageBytesMax = 1024 * 1024;
const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/pooled.v1.Pooled/Give',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};

let closing: (() => Promise<void>) | undefined;
afterEach(() => closing?.());

interface Taken {
  readonly message: Uint8Array;
  readonly bufferRef: BufferRef | undefined;
}

/** The server responds to a request with these messages. */
async function receive(
  messages: readonly Uint8Array[],
  { buffers, borrowsResponses }: { readonly buffers: BufferPool; readonly borrowsResponses: boolean },
): Promise<readonly Taken[]> {
  const network = createGrpcNetwork({ clock, timers, buffers });
  const limits = { messageBytesMax, connectionsMax: 10, streamsPerConnectionMax: 10, healthAndReflection: false };
  const registration = serve(method, (stream) => ({
    message: () => {
      for (const message of messages) stream.write(message);
    },
    drained: () => undefined,
    ended: () => stream.end(),
    failed: () => undefined,
  }));
  const listener = await network.listen({ host, port: 0, ...limits }, [registration]);
  const channel = network.channel({ host, port: listener.address.port, messageBytesMax });
  closing = async () => {
    channel.close();
    await listener.close(0);
  };
  const taken: Taken[] = [];
  await new Promise<void>((resolve, reject) => {
    const handler = {
      message: (message: Uint8Array, bufferRef?: BufferRef) => {
        taken.push({ message: Uint8Array.from(message), bufferRef });
        if (taken.length === messages.length) stream.end();
      },
      drained: () => undefined,
      ended: resolve,
      failed: reject,
    };
    const stream = channel.open(method, handler, { borrowsResponses });
    stream.write(Uint8Array.of(1));
  });
  return taken;
}

it('large responses arrive complete, in memory of the pool that is released afterwards', async () => {
  const buffers = new BufferPool({ poison: true });
  const messages = [70_000, 10, 500_000, 70_000].map((length, index) => new Uint8Array(length).fill(index + 1));

  const taken = await receive(messages, { buffers, borrowsResponses: true });

  expect(taken.map(({ message }, index) => Buffer.from(message).equals(messages[index] ?? Buffer.alloc(0)))).toEqual(
    messages.map(() => true),
  );
  expect(taken.map(({ bufferRef }) => bufferRef !== undefined)).toEqual([true, false, true, true]);
  expect(buffers.keptBytes).toBeGreaterThan(500_000);
});

it('a handler that does not support pooled responses gets its own memory', async () => {
  const buffers = new BufferPool({ poison: true });

  const [first] = await receive([new Uint8Array(70_000)], { buffers, borrowsResponses: false });

  expect(first?.bufferRef).toBeUndefined();
  expect(buffers.keptBytes).toBe(0);
});
