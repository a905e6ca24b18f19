/** The memory of a call that its server has paused. */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { type RpcStream, serve } from '@ottla/base';
import { expect, onTestFinished, test } from 'vitest';
import { createGrpcNetwork, logService } from '../../src/index.ts';
import { serverStreamWindowBytes } from '../../src/limits.ts';
import { clock, timers } from '../real-ports.ts';

const mebibyte = 2 ** 20;

test('a paused call takes no more requests than fit into its window, and gets the rest when it resumes', async () => {
  const { session, call, served, received } = await pausedCall();
  const request = framedRequest(mebibyte);
  let sent = 0;
  const sendNext = (): void => {
    if (sent === 32) return void call.end();
    call.write(request, () => {
      sent += 1;
      sendNext();
    });
  };

  sendNext();
  await untilQuiet(session);

  expect(sent).toBeLessThanOrEqual(serverStreamWindowBytes / mebibyte);
  served.resume();
  await once(call, 'end');
  expect(received()).toBe(1 + 32);
});

interface PausedCall {
  readonly session: ClientHttp2Session;
  readonly call: ClientHttp2Stream;
  readonly served: RpcStream<unknown>;
  readonly received: () => number;
}

/** Opens a call whose handler has paused at its first request. */
async function pausedCall(): Promise<PausedCall> {
  const nothing = (): void => undefined;
  let onPaused: (stream: RpcStream<unknown>) => void = nothing;
  const paused = new Promise<RpcStream<unknown>>((resolve) => {
    onPaused = resolve;
  });
  let received = 0;
  const pausing = serve(logService.produce, (stream) => ({
    message: () => {
      received += 1;
      if (received > 1) return;
      stream.pause();
      onPaused(stream);
    },
    drained: nothing,
    ended: () => stream.end(),
    failed: nothing,
  }));
  const limits = { messageBytesMax: 2 * mebibyte, streamsPerConnectionMax: 1, connectionsMax: 1 };
  const options = { host: '127.0.0.1', port: 0, healthAndReflection: false, ...limits };
  const listener = await createGrpcNetwork({ clock, timers }).listen(options, [pausing]);
  const session = connect(`http://127.0.0.1:${listener.address.port}`);
  onTestFinished(async () => {
    session.destroy();
    await listener.close(0);
  });
  const headers = { ':method': 'POST', ':path': logService.produce.path, 'content-type': 'application/grpc' };
  const call = session.request(headers).resume();
  call.write(framedRequest(1));
  return { session, call, served: await paused, received: () => received };
}

/** Resolves when the client sends nothing but pings. A window that the server has renewed is used within three of their round trips. */
async function untilQuiet(session: ClientHttp2Session): Promise<void> {
  for (let before = -Infinity; session.socket.bytesWritten - before > 1_000;) {
    before = session.socket.bytesWritten;
    for (let count = 0; count < 3; count += 1) await new Promise((responded) => session.ping(responded));
  }
}

function framedRequest(bytes: number): Buffer {
  const partitions = [{ topic: 'orders', topicId: '', partition: 0, batches: new Uint8Array(bytes) }];
  const request = { correlationId: 1, acks: 1, timeoutMs: 0, transactionalId: undefined, partitions };
  const body = logService.produce.request.encode(request);
  const header = Buffer.alloc(5);
  header.writeUInt32BE(body.length, 1);
  return Buffer.concat([header, body]);
}
