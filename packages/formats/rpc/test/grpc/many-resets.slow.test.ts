/**
 * A client that cancels many calls does not lose the others. A server on Node closes a connection with too many resets
 * (FAULT-161).
 */
import { type MessageCodec, RpcError, type RpcMethod, serve } from '@ottla/base';
import { expect, onTestFinished, test } from 'vitest';
import { createGrpcNetwork } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';

const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/resets.v1.Resets/Echo',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};
const host = '127.0.0.1';
const together = 90;
/** More than the server allows at once, and during the seconds that they take. */
const rounds = 30;

test('2,700 calls that are cancelled at the same time affect neither an open call nor the next ones', {
  timeout: 120_000,
}, async () => {
  const network = createGrpcNetwork({ clock, timers });
  const limits = {
    messageBytesMax: 1_000,
    streamsPerConnectionMax: 100,
    connectionsMax: 20,
    healthAndReflection: false,
  };
  const registration = serve(method, (stream) => ({
    message: (message) => void stream.write(message),
    drained: () => undefined,
    ended: () => stream.end(),
    failed: () => undefined,
  }));
  const listener = await network.listen({ host, port: 0, ...limits }, [registration]);
  const channel = network.channel({ host, port: listener.address.port, messageBytesMax: 1_000 });
  onTestFinished(async () => {
    channel.close();
    await listener.close(0);
  });
  const errors: RpcError[] = [];
  /** Opens a call and waits for its first response. */
  const responds = () =>
    new Promise<{ readonly abort: () => void; readonly again: () => Promise<void> }>((resolve) => {
      let heard = (): void => {
        resolve({
          abort: () => stream.abort(new RpcError('cancelled', 'not wanted')),
          again: () =>
            new Promise((next) => {
              heard = next;
              stream.write(Uint8Array.of(2));
            }),
        });
      };
      const failed = (error: RpcError): void => void errors.push(error);
      const stream = channel.open(method, {
        message: () => heard(),
        drained: () => undefined,
        ended: () => undefined,
        failed,
      });
      stream.write(Uint8Array.of(1));
    });
  const open = await responds();

  for (let round = 0; round < rounds && errors.length === 0; round += 1)
    for (const call of await Promise.all(Array.from({ length: together }, responds))) call.abort();

  expect(errors).toEqual([]);
  await open.again();
  expect(listener.connections).toBeLessThanOrEqual(8);
});
