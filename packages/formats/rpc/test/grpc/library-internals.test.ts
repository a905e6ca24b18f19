/**
 * The internals of @grpc/grpc-js that `src/grpc` uses, on a real call. Most users of an internal fall back on slower code without it,
 * so only these tests show that an update of the library has removed one.
 */
import { once } from 'node:events';
import { promisify } from 'node:util';
import { Channel, credentials, Metadata, Server, ServerCredentials, type ServerInterceptor } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { newestHttp2ServerOf } from '../../src/grpc/bind.ts';
import { replaceDecoder } from '../../src/grpc/pooled-responses.ts';
import { framedCallOf } from '../../src/grpc/request-parts.ts';
import { ResponseDecoder } from '../../src/grpc/response-decoder.ts';

const path = '/internals.v1.Internals/Open';
const aFunction = expect.any(Function);

let server: Server;
let channel: Channel;
let clientCall: ReturnType<Channel['createCall']>;
let interceptedCall: unknown;
let handlerCall: unknown;

beforeAll(async () => {
  const intercept = (_method: unknown, call: unknown): unknown => {
    interceptedCall = call;
    return call;
  };
  const same = (bytes: Buffer): Buffer => bytes;
  const handle = (call: { sendMetadata(metadata: Metadata): void }): void => {
    handlerCall = call;
    call.sendMetadata(new Metadata());
  };
  server = new Server({ interceptors: [intercept as ServerInterceptor] });
  server.register(path, handle, same, same, 'bidi');
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  channel = new Channel(`127.0.0.1:${port}`, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  clientCall = channel.createCall(path, Infinity, null, null, null);
  await new Promise((onReceiveMetadata, onReceiveStatus) => {
    clientCall.start(new Metadata(), { onReceiveMetadata, onReceiveMessage: () => undefined, onReceiveStatus });
  });
});

afterAll(async () => {
  const closed = once(newestHttp2ServerOf(server), 'close');
  channel.close();
  server.forceShutdown();
  await closed;
});

it('bind.ts finds the HTTP/2 server that listens', () => {
  expect(newestHttp2ServerOf(server).listening).toBe(true);
});

it('bind.ts refuses a server in which it finds none', () => {
  expect(() => newestHttp2ServerOf(new Server())).toThrow('cannot be given TLS and connection limits');
});

it.each([
  ['pooled-requests.ts and health-requests.ts', 'decoder.write', aFunction],
  ['pooled-requests.ts and health-requests.ts', 'maxReceiveMessageSize', expect.any(Number)],
  ['response-parts.ts', 'stream.cork', aFunction],
  ['response-parts.ts', 'maxSendMessageSize', expect.any(Number)],
  ['response-parts.ts', 'checkCancelled', aFunction],
  ['response-parts.ts', 'maybeSendMetadata', aFunction],
])('for %s, the call of an interceptor has %s', (_, name, value) => {
  expect(interceptedCall).toHaveProperty(name, value);
});

it('server-stream.ts finds the HTTP/2 stream of a handler', () => {
  expect(handlerCall).toHaveProperty('call.stream.closed', false);
  expect(handlerCall).toHaveProperty('call.stream.destroyed', false);
});

it('host-names.ts finds the look-up of a channel', () => {
  const named = new Channel('localhost:1', credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });

  expect(named).toHaveProperty('internalChannel.resolvingLoadBalancer.innerResolver.lookup', aFunction);
  named.close();
});

it('connecting-sockets.ts finds the function that opens a connection', () => {
  const { internalChannel } = channel as unknown as {
    internalChannel: { subchannelPool: { getOrCreateSubchannel(...parameters: unknown[]): unknown } };
  };
  const target = { scheme: 'dns', path: 'localhost' };
  const address = { host: '127.0.0.1', port: 1 };

  const unused = internalChannel.subchannelPool.getOrCreateSubchannel(
    target,
    address,
    {},
    credentials.createInsecure(),
  );

  expect(unused).toHaveProperty('connector.tcpConnect', aFunction);
});

it('monitored-connections.ts finds the connector of credentials', () => {
  expect(credentials.createInsecure()).toHaveProperty('_createSecureConnector', aFunction);
});

it('request-parts.ts finds the inner call of a client', () => {
  expect(framedCallOf(clientCall)).toBeDefined();
});

it('pooled-responses.ts finds the decoder of a client', () => {
  expect(replaceDecoder(clientCall, (bytesMax) => new ResponseDecoder(bytesMax))).toBe(true);
});
