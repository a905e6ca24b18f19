/** A real server whose memory the test grants by hand. */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { BufferPool, type MessageCodec, type RpcMethod, type RpcStream, serve, type Timers } from '@ottla/base';
import { expect, onTestFinished, test } from 'vitest';
import { createGrpcNetwork } from '../../src/index.ts';
import {
  reservationCheckMs,
  reservedProgressBytesMin,
  serverStreamWindowBytes,
  unreservedRequestBytesMax,
} from '../../src/limits.ts';
import { clock, timers } from '../real-ports.ts';

const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/test.Reserved/Take',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};
const large = 300_000;

interface Reservation {
  readonly bytes: number;
  readonly grant: () => void;
  releases: number;
}

interface Served {
  readonly call: ClientHttp2Stream;
  readonly reservations: Reservation[];
  /** The lengths of the requests that the handler has got. */
  readonly received: number[];
  readonly expiries: Set<() => void>;
  /** Writes, and resolves when the server has parsed these bytes. */
  readonly send: (data: Buffer) => Promise<void>;
}

async function served(
  onRequest: (stream: RpcStream<Uint8Array>) => void = () => undefined,
  borrowsRequests = true,
): Promise<Served> {
  const reservations: Reservation[] = [];
  const received: number[] = [];
  const expiries = new Set<() => void>();
  const steered: Timers = {
    ...timers,
    after: (delayMs, fire) => {
      if (delayMs !== reservationCheckMs) return timers.after(delayMs, fire);
      expiries.add(fire);
      return { cancel: () => void expiries.delete(fire) };
    },
  };
  const reserve = (length: number, grant: () => void): (() => void) => {
    const reservation = { bytes: length, grant, releases: 0 };
    reservations.push(reservation);
    return () => void (reservation.releases += 1);
  };
  const ignore = (): void => undefined;
  const handler = serve(
    method,
    (stream) => ({
      message: ({ length }) => {
        received.push(length);
        onRequest(stream);
      },
      drained: ignore,
      ended: ignore,
      failed: ignore,
    }),
    { borrowsRequests },
  );
  const limits = { messageBytesMax: 2 ** 22, connectionsMax: 1, streamsPerConnectionMax: 1 };
  const listener = await createGrpcNetwork({ clock, timers: steered, buffers: new BufferPool() }).listen(
    {
      host: '127.0.0.1',
      port: 0,
      ...limits,
      healthAndReflection: false,
      uploadMemory: { windowBytesMax: 0, reserve },
    },
    [handler],
  );
  const session = connect(`http://127.0.0.1:${listener.address.port}`);
  onTestFinished(async () => {
    session.destroy();
    await listener.close(0);
  });
  await once(session, 'remoteSettings');
  const call = session.request({ ':method': 'POST', ':path': method.path, 'content-type': 'application/grpc' });
  const send = async (data: Buffer): Promise<void> => {
    await new Promise((written) => call.write(data, written));
    await pinged(session);
  };
  return { call, reservations, received, expiries, send };
}

const pinged = (session: ClientHttp2Session): Promise<unknown> => new Promise((done) => session.ping(done));

function frameOf(length: number): Buffer {
  const frame = Buffer.alloc(5 + length);
  frame.writeUInt32BE(length, 1);
  return frame;
}

test('a large request and those behind it are read only when its memory is granted, and a small one needs none', async () => {
  const { reservations, received, expiries, send } = await served();
  const small = unreservedRequestBytesMax - 5;

  await send(Buffer.concat([frameOf(small), frameOf(large), frameOf(7)]));

  await expect.poll(() => reservations).toMatchObject([{ bytes: large + 5, releases: 0 }]);
  expect(received).toEqual([small]);
  reservations[0]!.grant();
  await expect.poll(() => received).toEqual([small, large, 7]);
  expect([reservations.length, reservations[0]!.releases, expiries.size]).toEqual([1, 1, 0]);
});

test('a method that does not borrow its requests waits for memory only if one exceeds its window', async () => {
  const { call, reservations, received } = await served(undefined, false);
  const huge = serverStreamWindowBytes;

  call.write(Buffer.concat([frameOf(large), frameOf(huge)]));

  await expect.poll(() => reservations).toMatchObject([{ bytes: huge + 5, releases: 0 }]);
  expect(received).toEqual([large]);
  reservations[0]!.grant();
  await expect.poll(() => [received, reservations[0]!.releases]).toEqual([[large, huge], 1]);
});

test('a call that its handler has paused reserves nothing for its next request', async () => {
  const paused: RpcStream<Uint8Array>[] = [];
  const { reservations, received, send } = await served((stream) => {
    stream.pause();
    paused.push(stream);
  });

  await send(Buffer.concat([frameOf(7), frameOf(large)]));

  await expect.poll(() => received).toEqual([7]);
  expect(reservations).toEqual([]);
  paused[0]!.resume();
  await expect.poll(() => reservations.length).toBe(1);
});

test('a request that is completed while its call is paused stays reserved until the handler gets it', async () => {
  const streams: RpcStream<Uint8Array>[] = [];
  const { reservations, received, send } = await served((stream) => void streams.push(stream));
  const frame = frameOf(large);
  await send(Buffer.concat([frameOf(7), frame.subarray(0, 100_000)]));
  await expect.poll(() => reservations.length).toBe(1);
  streams[0]!.pause();

  reservations[0]!.grant();
  await send(frame.subarray(100_000));

  expect([received, reservations[0]!.releases]).toEqual([[7], 0]);
  streams[0]!.resume();
  await expect.poll(() => [received, reservations[0]!.releases]).toEqual([[7, large], 1]);
});

test('a slow request keeps its reservation, and one that has stalled loses it and can still be completed', async () => {
  const { reservations, received, expiries, send } = await served();
  const frame = frameOf(large);
  await send(frame.subarray(0, 1_000));
  await expect.poll(() => reservations.length).toBe(1);
  reservations[0]!.grant();
  const releasesAtCheck = (): number => {
    for (const check of [...expiries]) check();
    return reservations[0]!.releases;
  };

  await send(frame.subarray(1_000, 1_000 + reservedProgressBytesMin));

  expect([releasesAtCheck(), releasesAtCheck()]).toEqual([0, 1]);
  await send(frame.subarray(1_000 + reservedProgressBytesMin));
  await expect.poll(() => received).toEqual([large]);
  expect(reservations).toMatchObject([{ releases: 1 }]);
});

test('a request of 1 MB must grow by more than a smaller one', async () => {
  const { reservations, expiries, send } = await served();
  const frame = frameOf(1_000_000);
  await send(frame.subarray(0, 1_000));
  await expect.poll(() => reservations.length).toBe(1);
  reservations[0]!.grant();
  await send(frame.subarray(1_000, 1_000 + reservedProgressBytesMin));

  for (const check of [...expiries]) check();

  expect(reservations[0]!.releases).toBe(1);
});

test.each(['waiting', 'granted'])('a call that is cancelled ends its %s reservation', async (state) => {
  const { call, reservations, expiries, send } = await served();
  await send(frameOf(large).subarray(0, 100_000));
  await expect.poll(() => reservations.length).toBe(1);
  if (state === 'granted') reservations[0]!.grant();

  call.close(constants.NGHTTP2_CANCEL);

  await expect.poll(() => [reservations[0]!.releases, expiries.size]).toEqual([1, 0]);
});
