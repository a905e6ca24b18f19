/** Servers that accept connections but never respond, like a suspended process. */
import { spawn } from 'node:child_process';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type MessageCodec, type RpcChannel, type RpcError, type RpcMethod, type RpcNetwork, serve } from '@ottla/base';
import { expect, it, onTestFinished } from 'vitest';
import { isWindows } from '../../../../foundation/testing/test/support/windows.ts';
import { createGrpcNetwork } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';

const host = '127.0.0.1';
const silenceMsMax = 800;
const messageBytesMax = 1_000_000;
const limits = { messageBytesMax, streamsPerConnectionMax: 10, connectionsMax: 10, healthAndReflection: false };
const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const echo: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/silent.v1.Silent/Echo',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};

const network: RpcNetwork = createGrpcNetwork({ clock, timers });

/** A server that responds, behind a proxy whose connections can be blocked. */
class Relay {
  /** The number of next connections that are accepted but never get a response. */
  silentConnections = 0;
  readonly accepted: Socket[] = [];
  readonly #server: Server;
  #isSilent = false;

  constructor(port: number) {
    this.#server = createServer((near) => {
      this.accepted.push(near);
      near.on('error', () => undefined);
      if (this.silentConnections > 0) {
        this.silentConnections -= 1;
        near.resume();
        return;
      }
      const far = connect(port, host);
      far.on('error', () => near.destroy());
      near.on('data', (chunk) => far.write(chunk));
      near.on('close', () => far.destroy());
      far.on('data', (chunk) => this.#isSilent || near.write(chunk));
    });
  }

  /** Blocks the current connections. */
  silence(): void {
    this.#isSilent = true;
  }

  heal(): void {
    this.#isSilent = false;
  }

  async listen(): Promise<number> {
    await new Promise<void>((resolve) => void this.#server.listen(0, host, resolve));
    onTestFinished(() => {
      for (const socket of this.accepted) socket.destroy();
      this.#server.close();
    });
    const address = this.#server.address();
    return typeof address === 'object' ? (address?.port ?? 0) : 0;
  }
}

async function startRelay(): Promise<{ readonly relay: Relay; readonly channel: RpcChannel }> {
  const listener = await network.listen({ host, port: 0, ...limits }, [
    serve(echo, (stream) => ({
      message: (message) => void stream.write(message),
      drained: () => undefined,
      ended: () => stream.end(),
      failed: () => undefined,
    })),
  ]);
  const relay = new Relay(listener.address.port);
  const port = await relay.listen();
  const channel = network.channel({ host, port, messageBytesMax, silenceMsMax });
  onTestFinished(async () => {
    channel.close();
    await listener.close(0);
  });
  return { relay, channel };
}

/** The error of a call; undefined if it succeeded. */
function failureOf(channel: RpcChannel, deadlineMs = 10_000): Promise<RpcError | undefined> {
  return channel.unary(echo, Uint8Array.of(1), { deadlineMs }).then(
    () => undefined,
    (error: unknown) => error as RpcError,
  );
}

/** Whether a call succeeds after the pause that follows a failed connection. */
async function isReached(channel: RpcChannel): Promise<boolean> {
  const untilMs = clock.monotonicMs() + 10_000;
  while (clock.monotonicMs() < untilMs) if ((await failureOf(channel, 200)) === undefined) return true;
  return false;
}

it('a server that never responds on the first connection is reached with the next one', async () => {
  const { relay, channel } = await startRelay();
  relay.silentConnections = 1;

  const first = await failureOf(channel);

  expect(first).toMatchObject({ code: 'unavailable' });
  expect(first?.message).toContain('silent');
  expect(await isReached(channel)).toBe(true);
});

it('an open stream fails if its server stops responding, and the next call opens a new connection', async () => {
  const { relay, channel } = await startRelay();
  let fail: (error: RpcError) => void = () => undefined;
  const failed = new Promise<RpcError>((resolve) => {
    fail = resolve;
  });
  let heard: () => void = () => undefined;
  const responded = new Promise<void>((resolve) => {
    heard = resolve;
  });
  const nothing = (): void => undefined;
  const stream = channel.open(echo, { message: () => heard(), drained: nothing, ended: nothing, failed: fail });
  stream.write(Uint8Array.of(1));
  await responded;
  relay.silence();

  const error = await failed;
  relay.heal();

  expect(error.code).toBe('unavailable');
  expect(error.message).toMatch(
    /^127\.0\.0\.1:\d+ sent nothing for 800 ms, .* Whether the request took effect is unknown\.$/,
  );
  expect(await isReached(channel)).toBe(true);
});

it('an idle stream stays open while the server responds to pings', async () => {
  const { relay, channel } = await startRelay();
  const events: string[] = [];
  const stream = channel.open(echo, {
    message: () => void events.push('message'),
    drained: () => undefined,
    ended: () => void events.push('ended'),
    failed: ({ message }) => void events.push(message),
  });
  await new Promise<void>((resolve) => void timers.after(3 * silenceMsMax, resolve));

  expect(events).toEqual([]);
  expect(relay.accepted).toHaveLength(1);
  stream.end();
});

/** Listens with a backlog of one connection, and is suspended: the kernel does not respond when the backlog is full. */
const stoppedListener = `
  const server = require('node:net').createServer();
  server.listen({ port: 0, host: '${host}', backlog: 1 }, () => console.log(server.address().port));
`;

/** A listener that does not respond to new connections, and the sockets that fill its queue. */
async function startSuspended(): Promise<{ readonly port: number; readonly queued: readonly Socket[] }> {
  const child = spawn(process.execPath, ['-e', stoppedListener], { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const port = await new Promise<number>((resolve) => {
    createInterface(child.stdout).once('line', (line) => resolve(Number(line)));
  });
  child.kill('SIGSTOP');
  const queued = Array.from({ length: 4 }, () => connect(port, host).on('error', () => undefined));
  onTestFinished(() => {
    for (const socket of queued) socket.destroy();
  });
  return { port, queued };
}

it.skipIf(isWindows)(
  'a connection that cannot be established fails its calls in time, and is tried again',
  async () => {
    const { port } = await startSuspended();
    const channel = network.channel({ host, port, messageBytesMax, silenceMsMax });
    onTestFinished(() => channel.close());

    const errors = [await failureOf(channel), await failureOf(channel)];

    expect(errors.map((error) => error?.code)).toEqual(['unavailable', 'unavailable']);
  },
);

it.skipIf(isWindows)(
  'a closed channel gives up its connection attempt, which would keep the process running',
  async () => {
    const { port, queued } = await startSuspended();
    // The attempts that keep this process running, without those of the test.
    const attempts = (): number =>
      process.getActiveResourcesInfo().filter((name) => name === 'ConnectWrap').length -
      queued.filter(({ connecting }) => connecting).length;
    const channel = network.channel({ host, port, messageBytesMax });
    const failure = failureOf(channel);
    await expect.poll(attempts).toBe(1);

    channel.close();

    // Before the attempt would end by itself.
    await expect.poll(attempts, { timeout: 1_000 }).toBe(0);
    expect((await failure)?.code).toBe('unavailable');
  },
);
