/** Socket reads are freed, but never while a stream or Node still needs them. */
import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { connect as connectTls, createServer } from 'node:tls';
import { BufferPool, type MessageCodec, type RpcChannel, type RpcMethod, serve, type TlsClient } from '@ottla/base';
import { createSeededRandomness } from '@ottla/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { PooledDecoder } from '../../src/grpc/pooled-requests.ts';
import { headerOf } from '../../src/grpc/request-parts.ts';
import { ResponseDecoder } from '../../src/grpc/response-decoder.ts';
import { createGrpcNetwork } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';

const host = '127.0.0.1';
const messageBytesMax = 1_000_000;

it('decodes messages wherever the chunks end', () => {
  const messages = [0, 1, 0, 20, 0].map((length) => Buffer.concat([headerOf(length), Buffer.alloc(length, 'abc')]));
  const all = Buffer.concat(messages);

  for (let step = 1; step <= all.length; step += 1) {
    const decoder = new ResponseDecoder(20);
    const decoded: Buffer[] = [];
    for (let at = 0; at < all.length; at += step) decoded.push(...decoder.write(all.subarray(at, at + step)));
    expect(decoded).toEqual(messages);
  }
  expect(() => new ResponseDecoder(20).write(headerOf(21))).toThrow('larger than max');
});

/** A decoder in the middle of a long message. */
function busyDecoder(): ResponseDecoder {
  const decoder = new ResponseDecoder(messageBytesMax);
  decoder.write(headerOf(messageBytesMax));
  return decoder;
}

it.each([
  { besides: 'only frame headers', head: 9, middle: 9, tail: 9, isFreed: true },
  { besides: 'a byte of another call first', head: 10, middle: 9, tail: 0, isFreed: false },
  { besides: 'a byte of another call between', head: 0, middle: 19, tail: 0, isFreed: false },
  { besides: 'a byte of another call last', head: 0, middle: 9, tail: 10, isFreed: false },
])('a read with two copied payloads and $besides: freed is $isFreed', ({ head, middle, tail, isFreed }) => {
  const read = Buffer.alloc(10_000);
  const first = busyDecoder();
  const second = busyDecoder();

  first.write(read.subarray(head, 5000));
  second.write(read.subarray(5000 + middle, read.length - tail));
  // A stream that was paused may get an older read now, while Node still parses this one.
  busyDecoder().write(Buffer.alloc(10_000));
  expect(read.length).toBe(10_000);
  first.write(Buffer.alloc(1));
  second.write(Buffer.alloc(1));

  expect(read.length === 0).toBe(isFreed);
});

it('a server keeps a read that ends with the first bytes of the next request', () => {
  const decoder = new PooledDecoder(new BufferPool(), new WeakMap(), messageBytesMax);
  const messages = [1, 2].map((fill) => Buffer.concat([headerOf(19_988), Buffer.alloc(19_988, fill)]));
  const all = Buffer.concat(messages);
  const reads = [0, 1, 2, 3].map((index) =>
    Buffer.from(new Uint8Array(all.subarray(index * 10_000).subarray(0, 10_000)).buffer),
  );

  expect(reads.flatMap((read) => decoder.write(read))).toEqual(messages);
  expect(reads.map(({ length }) => length === 0)).toEqual([true, true, true, false]);
});

const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/reads.v1.Reads/Give',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};

function messagesOf(seed: number): Buffer[] {
  const chance = createSeededRandomness(seed);
  return Array.from({ length: 40 }, (_, index) =>
    Buffer.alloc(chance.below(chance.pick([3, 20_000, 400_000])), `call ${seed}, message ${index};`),
  );
}

const echo = { ...method, path: '/reads.v1.Reads/Echo' };

/** A server that responds to a seed with its messages, and echoes requests from pooled memory. */
async function openChannel(protocol: string): Promise<RpcChannel> {
  const network = createGrpcNetwork({ clock, timers, buffers: new BufferPool() });
  const registration = serve(method, (stream) => ({
    message: ([seed = 0]) => {
      for (const message of messagesOf(seed)) stream.write(message);
    },
    drained: () => undefined,
    ended: () => stream.end(),
    failed: () => undefined,
  }));
  const echoing = serve(
    echo,
    (stream) => ({
      message: (message) => {
        stream.write(Buffer.from(message));
        if (message.length % 5 !== 0) return;
        stream.pause();
        timers.soon(() => stream.resume());
      },
      drained: () => undefined,
      ended: () => stream.end(),
      failed: () => undefined,
    }),
    { borrowsRequests: true },
  );
  const limits = { messageBytesMax, connectionsMax: 1, streamsPerConnectionMax: 10, healthAndReflection: false };
  const listener = await network.listen({ host, port: 0, ...limits }, [registration, echoing]);
  const { port } = listener.address;
  const channel = network.channel({ host, messageBytesMax, ...(protocol === 'TLS' ? await tlsProxy(port) : { port }) });
  onTestFinished(async () => {
    channel.close();
    await listener.close(0);
  });
  return channel;
}

/** With a pre-shared key, it needs no certificate. */
async function tlsProxy(port: number): Promise<{ port: number; tls: TlsClient }> {
  const psk = Buffer.alloc(32, 1);
  const common = { ciphers: 'PSK+HIGH', maxVersion: 'TLSv1.2' as const, ALPNProtocols: ['h2'] };
  const server = createServer({ ...common, pskCallback: () => psk }, (near) => {
    const far = connect(port, host).on('error', () => near.destroy());
    near.on('error', () => far.destroy());
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  const secure = async (socket: object): Promise<object> => {
    const identity = { pskCallback: () => ({ psk, identity: 'test' }), checkServerIdentity: () => undefined };
    const secured = connectTls({ ...common, ...identity, socket: socket as Socket });
    await once(secured, 'secureConnect');
    return secured;
  };
  return { port: (server.address() as AddressInfo).port, tls: { connect: secure } };
}

/** Whether all messages arrive intact. With `pause`, the call stops after each one until that promise resolves. */
async function receive(
  channel: RpcChannel,
  seed: number,
  { pause, borrowsResponses = false }: { pause?: () => Promise<unknown>; borrowsResponses?: boolean } = {},
): Promise<boolean> {
  const received: Uint8Array[] = [];
  await new Promise<void>((ended, failed) => {
    const message = (one: Uint8Array): void => {
      received.push(borrowsResponses ? Buffer.from(one) : one);
      if (pause === undefined) return;
      stream.pause();
      pause().then(() => stream.resume(), failed);
    };
    const stream = channel.open(method, { message, drained: () => undefined, ended, failed }, { borrowsResponses });
    stream.write(Uint8Array.of(seed));
    stream.end();
  });
  return Buffer.concat(received).equals(Buffer.concat(messagesOf(seed)));
}

it.each(['plain text', 'TLS'])('interleaved calls stay intact in %s, also paused and pooled ones', async (protocol) => {
  const channel = await openChannel(protocol);

  const eager = [receive(channel, 1), receive(channel, 2)];
  const others = [
    receive(channel, 3, { pause: () => Promise.all(eager) }),
    receive(channel, 4, { pause: () => new Promise<void>((resolve) => timers.soon(resolve)) }),
    receive(channel, 5, { borrowsResponses: true }),
  ];

  expect(await Promise.all([...eager, ...others])).toEqual([true, true, true, true, true]);
});

it.each(['plain text', 'TLS'])('interleaved requests reach a server intact in %s', async (protocol) => {
  const channel = await openChannel(protocol);
  const isEchoed = async (seed: number): Promise<boolean> => {
    const received: Uint8Array[] = [];
    await new Promise<void>((ended, failed) => {
      const message = (one: Uint8Array): void => void received.push(one);
      const stream = channel.open(echo, { message, drained: () => undefined, ended, failed });
      for (const request of messagesOf(seed)) stream.write(request);
      stream.end();
    });
    return Buffer.concat(received).equals(Buffer.concat(messagesOf(seed)));
  };

  expect(await Promise.all([1, 2, 3].map(isEchoed))).toEqual([true, true, true]);
});

it.each(['plain text', 'TLS'])('the reads of two interleaved calls are freed in %s', async (protocol) => {
  const channel = await openChannel(protocol);
  const transfer = vi.spyOn(ArrayBuffer.prototype, 'transfer');
  onTestFinished(() => transfer.mockRestore());

  expect(await Promise.all([receive(channel, 1), receive(channel, 2)])).toEqual([true, true]);

  // A read has at most 64 KiB.
  const readsMin = Buffer.concat([1, 2].flatMap(messagesOf)).length / 65_536;
  expect(transfer.mock.calls.length).toBeGreaterThan(readsMin / 2);
});
