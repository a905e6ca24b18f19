/** The byte stream port, implemented with TCP. */
import net from 'node:net';
import {
  type ByteConnection,
  type ByteListener,
  type ByteNetwork,
  type ConnectionHandler,
  type ConnectionSecurity,
  type ConnectOptions,
  type ListenOptions,
  listenOn,
  NetworkError,
  plainHost,
} from '@ottla/base';
import { acceptBacklog, keepAliveDelayMs } from '../limits.ts';
import { adoptSocket, readingInPlace, readSecuredInPlace } from './adopted-socket.ts';
import { avoidLoopbackPacing } from './loopback-pacing.ts';
import { connectError, listenError } from './network-errors.ts';
import { SocketConnection } from './socket-connection.ts';

type Accept = (connection: ByteConnection) => ConnectionHandler;

/**
 * Small messages are sent immediately (no delay), the kernel detects lost peers (keep-alive), and each direction is
 * closed separately.
 */
const socketOptions = {
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: keepAliveDelayMs,
  allowHalfOpen: true,
} as const;

/** TCP. */
export const nodeByteNetwork: ByteNetwork = {
  listen: (options, accept) => listenOn(options.host, (host) => bind({ ...options, host }, accept)),
  connect,
};

/** TCP whose ports on loopback avoid the pacing of BBR (`loopback-pacing.ts`). It needs native calls for that. */
export const unpacedByteNetwork: ByteNetwork = {
  listen: (options, accept) =>
    listenOn(options.host, (host) => bind({ ...options, host }, accept, avoidLoopbackPacing)),
  connect,
};

function bind(
  options: ListenOptions,
  accept: Accept,
  onListening?: (server: net.Server) => void,
): Promise<ByteListener> {
  return new Promise((resolve, reject) => {
    const { tls } = options;
    const server = net.createServer({ ...socketOptions, pauseOnConnect: tls === undefined }, (socket) => {
      if (tls === undefined) takeAccepted(socket, accept);
      else takeSecured(socket, tls.securityOf(socket), accept);
    });
    const dropHandshakes = tls?.guard(server);
    server.once('error', (error) => {
      reject(listenError(options.host, options.port, error));
    });
    // Without `exclusive`, all workers of `node:cluster` or PM2 that ask for a free port get the same one, and share its clients.
    server.listen({ host: options.host, port: options.port, backlog: acceptBacklog, exclusive: true }, () => {
      server.removeAllListeners('error');
      // An error from now on means that accepting has failed for lack of file descriptors. It is ignored: the client stays in the kernel's
      // queue or connects again, and open connections are not affected.
      server.on('error', () => undefined);
      onListening?.(server);
      resolve(listenerOf(server, dropHandshakes));
    });
  });
}

function listenerOf(server: net.Server, dropHandshakes: (() => void) | undefined): ByteListener {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new NetworkError('io', 'a TCP server has no TCP address');
  return {
    address: { host: plainHost(address.address), port: address.port },
    // Node's `close` waits for the last connection, but connections must survive this call. The port itself is free
    // immediately.
    close: async () => {
      server.close();
      dropHandshakes?.();
    },
  };
}

/** Passes a socket to `accept`. If the peer has already disconnected, it has no address and its events reach no handler. */
function take(socket: net.Socket, accept: Accept): void {
  const connection = new SocketConnection(socket);
  connection.start(accept(connection));
}

/** Takes a plain socket. If `adoptSocket` works on this runtime, it reads into reused memory instead of a new buffer for each chunk. */
function takeAccepted(accepted: net.Socket, accept: Accept): void {
  const adopted = adoptSocket(accepted);
  if (adopted === undefined) {
    take(accepted, accept);
    accepted.resume();
    return;
  }
  const connection = new SocketConnection(adopted.socket, adopted.start);
  connection.start(accept(connection));
}

function takeSecured(socket: net.Socket, security: ConnectionSecurity | undefined, accept: Accept): void {
  if (security === undefined) return void socket.destroy();
  const connection = new SocketConnection(socket, readSecuredInPlace(socket));
  connection.security = security;
  connection.start(accept(connection));
}

async function connect(options: ConnectOptions, handler: Accept): Promise<ByteConnection> {
  const { host, port, tls } = options;
  let connection: SocketConnection;
  if (tls === undefined) {
    const { socket, start } = readingInPlace((reads) => net.connect({ host, port, ...socketOptions, ...reads }));
    await connected(socket, options);
    connection = new SocketConnection(socket, start);
  } else {
    const socket = net.connect({ host, port, ...socketOptions });
    await connected(socket, options);
    const secured = (await tls.connect(socket, host)) as net.Socket;
    connection = new SocketConnection(secured, readSecuredInPlace(secured));
  }
  connection.start(handler(connection));
  return connection;
}

function connected(socket: net.Socket, { host, port, timeoutMs }: ConnectOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const deadline = setTimeout(() => {
      socket.destroy(new NetworkError('timedOut', `cannot connect: ${host}:${port} did not answer in ${timeoutMs} ms`));
    }, timeoutMs);
    const failed = (error: Error): void => {
      clearTimeout(deadline);
      reject(connectError(host, port, error));
    };
    socket.once('error', failed);
    socket.once('connect', () => {
      clearTimeout(deadline);
      resolve();
    });
  });
}
