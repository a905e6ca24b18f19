/** FAULT-138, FAULT-145: the time and memory of connections without a login, on a port that requires one. */
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { createConnection } from 'node:net';
import { type RpcListener, type RpcUploadMemory, serve, type Timers } from '@ottla/base';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { uploadKey } from '../../src/grpc/receive-windows.ts';
import { clusterService, createGrpcNetwork, healthService } from '../../src/index.ts';
import {
  grpcLoginMsMax,
  openBeforeLoginPerHostMax,
  serverStreamWindowBytes,
  streamsPerOpenCall,
  uploadStreamWindowBytesMax,
} from '../../src/limits.ts';
import { clock, timers } from '../real-ports.ts';

/** The deadlines of logins pass only when a test advances the time. */
const deadlines = new Set<() => void>();
const steered: Timers = {
  ...timers,
  after: (delayMs, fire) => {
    if (delayMs !== grpcLoginMsMax) return timers.after(delayMs, fire);
    deadlines.add(fire);
    return { cancel: () => void deadlines.delete(fire) };
  },
};
let listener: RpcListener;
let calls = 0;
const sessions: ClientHttp2Session[] = [];

/** It suffices for one largest window. No method here borrows requests. */
const newUploadMemory = (): RpcUploadMemory => ({
  windowBytesMax: uploadStreamWindowBytesMax,
  reserve: () => expect.unreachable(),
});

/** A call with the header `authorization` logs in. No call is read or gets a response. */
async function listen(connectionsMax = 100, uploadMemory = newUploadMemory()): Promise<void> {
  const nothing = (): void => undefined;
  const limits = {
    messageBytesMax: 10_000_000,
    streamsPerConnectionMax: 100,
    connectionsMax,
    uploadMemory,
  };
  const options = { host: '127.0.0.1', port: 0, ...limits, healthAndReflection: true, requiresLogin: true };
  const waiting = serve(clusterService.getMetadata, (stream, call) => {
    calls += 1;
    stream.pause();
    if (call.metadata.has('authorization')) call.loggedIn?.();
    return { message: nothing, drained: nothing, ended: nothing, failed: nothing };
  });
  calls = 0;
  listener = await createGrpcNetwork({ clock, timers: steered }).listen(options, [waiting]);
}

afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy();
  await listener.close(0);
  expect(deadlines.size).toBe(0);
});

async function connected(localAddress = '127.0.0.1'): Promise<ClientHttp2Session> {
  const { host, port } = listener.address;
  const session = connect(`http://${host}:${port}`, {
    createConnection: () => createConnection({ host, port, localAddress }),
  });
  sessions.push(session.on('error', () => undefined));
  await once(session, 'remoteSettings');
  return session;
}

function call(session: ClientHttp2Session, headers: Readonly<Record<string, string>> = {}): ClientHttp2Stream {
  const grpc = { ':method': 'POST', ':path': clusterService.getMetadata.path, 'content-type': 'application/grpc' };
  return session
    .request({ ...grpc, ...headers })
    .on('error', () => undefined)
    .resume();
}

async function loggedIn(): Promise<ClientHttp2Session> {
  const session = await connected();
  call(session, { authorization: 'yes' });
  await once(session, 'remoteSettings');
  return session;
}

const isClosed = (session: ClientHttp2Session): boolean => session.closed || session.destroyed;
const respondsToPing = (session: ClientHttp2Session): Promise<boolean> =>
  new Promise((resolve) => session.ping((error) => resolve(error === null)));

it('gives a call 64 KiB before the login of its connection, and the whole window after it', async () => {
  await listen();

  const [stranger, user] = [await connected(), await loggedIn()];

  expect(stranger.remoteSettings.initialWindowSize).toBe(65_536);
  // The other settings of the server are kept.
  expect(stranger.remoteSettings.maxConcurrentStreams).toBe(100 * streamsPerOpenCall);
  expect(user.remoteSettings.initialWindowSize).toBe(serverStreamWindowBytes);
});

it('gives an upload its larger window only after the login', async () => {
  await listen();
  const session = await connected();

  call(session, { [uploadKey]: '1' });
  await expect.poll(() => calls).toBe(1);
  await respondsToPing(session);
  expect(session.remoteSettings.initialWindowSize).toBe(65_536);

  call(session, { authorization: 'yes' });
  await expect.poll(() => session.remoteSettings.initialWindowSize).toBe(uploadStreamWindowBytesMax);
});

it('divides the memory between the uploads of two servers', async () => {
  const uploadMemory = newUploadMemory();
  await listen(100, uploadMemory);
  const firstListener = listener;
  onTestFinished(() => firstListener.close(0));
  const first = await loggedIn();
  call(first, { [uploadKey]: '1' });
  await expect.poll(() => first.remoteSettings.initialWindowSize).toBe(uploadStreamWindowBytesMax);
  await listen(100, uploadMemory);

  call(await loggedIn(), { [uploadKey]: '1' });

  await expect.poll(() => first.remoteSettings.initialWindowSize).toBeLessThan(uploadStreamWindowBytesMax);
});

it('closes silent connections and those that only watch the health at the deadline, and no others', async () => {
  await listen();
  const [silent, watching, user] = [await connected(), await connected(), await loggedIn()];
  await once(call(watching, { ':path': healthService.watch.path }).end(Buffer.alloc(5)), 'data');

  for (const fire of [...deadlines]) fire();

  await expect.poll(() => [isClosed(silent), isClosed(watching), listener.connections]).toEqual([true, true, 1]);
  expect(await respondsToPing(user)).toBe(true);
});

it('does not let a header name another connection', async () => {
  await listen();
  const [first, second] = [await connected(), await connected()];
  call(second, { authorization: 'yes', 'ottla-pending-session': '1' });
  await once(second, 'remoteSettings');

  for (const fire of [...deadlines]) fire();

  await expect.poll(() => isClosed(first)).toBe(true);
  expect(await respondsToPing(second)).toBe(true);
});

// Only Linux has several loopback addresses by default.
it.runIf(process.platform === 'linux')(
  'closes the oldest connection of an address with too many waiting calls',
  async () => {
    await listen();
    const [neighbour, user] = [await connected('127.0.0.2'), await loggedIn()];
    const many: ClientHttp2Session[] = [];

    while (many.length * 200 <= openBeforeLoginPerHostMax) {
      const session = await connected();
      many.push(session);
      for (let count = 1; count < 200; count += 1) call(session);
      await expect.poll(() => calls).toBe(1 + many.length * 199);
    }

    await expect.poll(() => many.map(isClosed)).toEqual(many.map((_, index) => index === 0));
    expect([await respondsToPing(neighbour), await respondsToPing(user)]).toEqual([true, true]);
  },
);

it('keeps room for a new client on a port that is full of connections without a login', async () => {
  await listen(4);
  const user = await loggedIn();
  const strangers = [await connected(), await connected(), await connected()];
  await expect.poll(() => listener.connections).toBe(3);

  const newcomer = await loggedIn();

  await expect.poll(() => strangers.map(isClosed)).toEqual([true, true, false]);
  expect([await respondsToPing(user), await respondsToPing(newcomer)]).toEqual([true, true]);
});
