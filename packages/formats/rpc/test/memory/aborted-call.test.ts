import { type MessageCodec, RpcError, type RpcMethod, type RpcStreamHandler, serve } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { createMemoryRpc } from '../../src/index.ts';

const bytes: MessageCodec<Uint8Array> = {
  encode: (message) => message,
  encodeInParts: (message) => [message],
  decode: (encoded) => encoded,
};
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/a.v1.A/B',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};
const ignoring: RpcStreamHandler<Uint8Array> = {
  message: () => undefined,
  drained: () => undefined,
  ended: () => undefined,
  failed: () => undefined,
};

test('a response that its client never reads is released when the client aborts', async () => {
  const time = new VirtualTime();
  const rpc = createMemoryRpc(time);
  const address = { host: 'a', port: 1, messageBytesMax: 100 };
  let released = 0;
  const respond = serve(method, (stream) => {
    stream.write(Uint8Array.of(1), () => (released += 1));
    return ignoring;
  });
  await rpc.listen({ ...address, streamsPerConnectionMax: 1, connectionsMax: 1, healthAndReflection: false }, [
    respond,
  ]);
  const call = rpc.channel(address).open(method, ignoring);
  call.pause();
  await time.advance(1);
  expect(released).toBe(0);

  call.abort(new RpcError('cancelled', 'the worker has closed'));

  expect(released).toBe(1);
});
