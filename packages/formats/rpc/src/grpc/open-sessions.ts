/**
 * The HTTP/2 sessions of a server's clients. They are counted and limited, and they can be dropped when a shutdown
 * cannot wait for them.
 *
 * Each session is referenced until its streams are freed, because of a bug in Node (at least in 20.20 and 24.21). Node
 * frees streams that were refused for an invalid header only after the current turn of the event loop. If the garbage
 * collector finds their destroyed session earlier, an assertion fails and the process aborts. A client could cause that
 * by sending such headers and resetting the connection.
 */
import type { Http2Server, IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Timers } from '@ottla/base';
import { dropLongDeadline } from './long-deadline.ts';
import type { PendingSessions } from './pending-sessions.ts';
import type { ReceiveWindows } from './receive-windows.ts';

export class OpenSessions {
  /** Each session with its native part. */
  readonly #sessions = new Map<ServerHttp2Session, object | undefined>();
  readonly #sockets = new Set<Duplex>();
  readonly #timers: Timers;
  #openCount = 0;
  /** The number of HTTP/2 servers that are not closed. */
  #openServerCount = 0;
  #onAllClosed: () => void = () => undefined;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** The number of open connections. */
  get size(): number {
    return this.#openCount;
  }

  /** Call this when the server listens. With `pending`, a session gets its windows at its login. */
  watchAll(
    servers: readonly Http2Server[],
    connectionsMax: number,
    windows: ReceiveWindows,
    pending?: PendingSessions,
  ): void {
    for (const http2Server of servers) {
      http2Server.maxConnections = connectionsMax;
      windows.startSmall(http2Server);
      this.#openServerCount += 1;
      http2Server.once('close', () => {
        this.#openServerCount -= 1;
        this.#checkClosed();
      });
      http2Server.on('connection', (socket: Duplex) => {
        this.#sockets.add(socket);
        socket.once('close', () => this.#sockets.delete(socket));
      });
      http2Server.prependListener('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
        dropLongDeadline(headers);
        pending?.addCall(stream, headers);
        windows.callBegan(stream, headers);
      });
      http2Server.on('session', (session: ServerHttp2Session) => {
        this.add(session);
        if (pending === undefined) windows.admit(session);
        else pending.add(session, this.#openCount >= connectionsMax);
      });
    }
  }

  /** Tracks a session. Returns whether its native part was found, which depends on the internals of Node. */
  add(session: ServerHttp2Session): boolean {
    const native = nativePartOf(session);
    this.#sessions.set(session, native);
    this.#openCount += 1;
    session.once('close', () => {
      this.#openCount -= 1;
      this.#checkClosed();
      // Memory that is freed after this turn is freed before any new task runs.
      this.#timers.soon(() => this.#sessions.delete(session));
    });
    return native !== undefined;
  }

  /** Calls back when the server is closed and no connection is open. */
  whenClosed(callback: () => void): void {
    this.#onAllClosed = callback;
    this.#checkClosed();
  }

  #checkClosed(): void {
    if (this.#openCount === 0 && this.#openServerCount === 0) this.#onAllClosed();
  }

  /** Drops all connections, including data that their clients have not read. */
  destroy(): void {
    for (const session of [...this.#sessions.keys()]) session.destroy();
    // A session that was asked to close only ends its socket, and waits for the other side. A machine that was lost never responds.
    for (const socket of this.#sockets) socket.destroy();
  }
}

function nativePartOf(session: ServerHttp2Session): object | undefined {
  const name = Object.getOwnPropertySymbols(session).find(({ description }) => description === 'kHandle');
  return name === undefined ? undefined : (session as unknown as Record<symbol, object | undefined>)[name];
}
