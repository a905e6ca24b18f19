/**
 * The receive windows of a server's connections. The library uses its option for them only in clients.
 *
 * Node stops reading from a connection while a write to it is unfinished. If both sides write more than the sockets can buffer, each
 * waits for the other until a keep-alive fails. So a client sends its uploads on a separate connection, which has only small responses,
 * and only that connection gets windows large enough for a slow network.
 *
 * A paused call keeps a whole window in memory, and all calls of a connection have the same window. So each upload reserves what its
 * window has above the usual one, and a connection gets the largest window that all its uploads can reserve. If a new upload finds no
 * memory, the window of its connection shrinks. The older uploads keep their reservations until they end, because they may have
 * filled the larger window already. The new upload can use that window too, but only until its client receives the change.
 */
import type { Http2Server, Http2Session, Http2Stream, IncomingHttpHeaders } from 'node:http2';
import {
  beforeLoginStreamWindowBytes,
  serverConnectionWindowBytes,
  serverStreamWindowBytes,
  uploadConnectionWindowBytes,
  uploadStreamWindowBytes,
  wideStreamWindowBytes,
  wideWindowsShare,
} from '../limits.ts';

/** The header of a call on a connection for uploads. */
export const uploadKey = 'ottla-upload';

interface UploadConnection {
  readonly session: Http2Session;
  /** The open uploads, each with the largest window that it has reserved. */
  readonly calls: Map<Http2Stream, number>;
  /** The window of each call. No call has reserved less. */
  windowBytes: number;
}

export class ReceiveWindows {
  readonly #bytesMax: number;
  readonly #admitted = new WeakSet<Http2Session>();
  /** The open connections that have had an upload, the oldest first. */
  readonly #connections = new Map<Http2Session, UploadConnection>();
  /** The sum of all reservations, without `serverStreamWindowBytes` for each call. At most `#bytesMax`. */
  #reservedBytes = 0;

  constructor(uploadBytesMax: number) {
    this.#bytesMax = uploadBytesMax;
  }

  /**
   * Gives new connections small windows for their calls, whatever the default of Node is. The window of a connection needs no limit,
   * because Node renews it as soon as data arrives.
   */
  startSmall(server: Http2Server): void {
    server.updateSettings({ initialWindowSize: beforeLoginStreamWindowBytes });
  }

  /** The connection has logged in, or needs no login. */
  admit(session: Http2Session): void {
    this.#admitted.add(session);
    setWindows(session, serverStreamWindowBytes, serverConnectionWindowBytes);
  }

  callBegan(stream: Http2Stream, headers: IncomingHttpHeaders): void {
    const { session } = stream;
    if (headers[uploadKey] === undefined || session === undefined) return;
    const connection = this.#connections.get(session) ?? this.#add(session);
    connection.calls.set(stream, serverStreamWindowBytes);
    stream.once('close', () => this.#callEnded(connection, stream));
    this.#resize(connection);
  }

  #add(session: Http2Session): UploadConnection {
    const connection: UploadConnection = { session, calls: new Map(), windowBytes: serverStreamWindowBytes };
    this.#connections.set(session, connection);
    // The client has acknowledged a window, for example the one after its login.
    session.on('localSettings', () => this.#resize(connection));
    session.once('close', () => this.#connections.delete(session));
    return connection;
  }

  #callEnded(connection: UploadConnection, stream: Http2Stream): void {
    const freedBytes = (connection.calls.get(stream) ?? serverStreamWindowBytes) - serverStreamWindowBytes;
    connection.calls.delete(stream);
    this.#reservedBytes -= freedBytes;
    if (freedBytes === 0) this.#resize(connection);
    else for (const other of this.#connections.values()) this.#resize(other);
  }

  #resize(connection: UploadConnection): void {
    const { session, calls } = connection;
    if (session.destroyed || !this.#admitted.has(session)) return;
    // Node destroys a session that has ten unacknowledged settings. So a window grows only after the last change was acknowledged.
    const affordableBytes = this.#affordableWindowBytes(connection);
    const windowBytes = session.pendingSettingsAck
      ? Math.min(affordableBytes, connection.windowBytes)
      : affordableBytes;
    this.#reservedBytes += missingBytes(connection, windowBytes);
    for (const [stream, reservedBytes] of calls) calls.set(stream, Math.max(reservedBytes, windowBytes));
    if (windowBytes !== connection.windowBytes) setWindows(session, windowBytes, uploadConnectionWindowBytes);
    connection.windowBytes = windowBytes;
  }

  #affordableWindowBytes(connection: UploadConnection): number {
    const fits = (windowBytes: number, bytesMax: number): boolean => {
      const bytes = missingBytes(connection, windowBytes);
      return bytes === 0 || this.#reservedBytes + bytes <= bytesMax;
    };
    if (connection.calls.size === 0) return serverStreamWindowBytes;
    if (fits(wideStreamWindowBytes, this.#bytesMax * wideWindowsShare)) return wideStreamWindowBytes;
    return fits(uploadStreamWindowBytes, this.#bytesMax) ? uploadStreamWindowBytes : serverStreamWindowBytes;
  }
}

/** What the calls of a connection have yet to reserve for this window. */
function missingBytes({ calls }: UploadConnection, windowBytes: number): number {
  let bytes = 0;
  for (const reservedBytes of calls.values()) bytes += Math.max(0, windowBytes - reservedBytes);
  return bytes;
}

function setWindows(session: Http2Session, streamBytes: number, connectionBytes: number): void {
  if (session.destroyed) return;
  session.settings({ initialWindowSize: streamBytes });
  session.setLocalWindowSize(connectionBytes);
}
