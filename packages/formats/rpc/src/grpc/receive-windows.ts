/**
 * The receive windows of a server's connections. The library uses its option for them only in clients.
 *
 * Node stops reading from a connection while a write to it is unfinished. If both sides write more than the sockets can buffer, each
 * waits for the other until a keep-alive fails. So a client sends its uploads on a separate connection, which has only small responses,
 * and only that connection gets windows large enough for a slow network.
 *
 * A paused call keeps a whole window in memory, so the uploads divide a budget evenly. With 48 MiB, one upload gets 32 MiB, ten get 4 MiB
 * each, and 1,000 keep the smallest window. A window shrinks at once, but it grows only into free memory: an upload that has filled its
 * former window holds that memory until it is read.
 */
import type { Http2Server, Http2Session, Http2Stream, IncomingHttpHeaders } from 'node:http2';
import {
  serverConnectionWindowBytes,
  serverStreamWindowBytes,
  smallestStreamWindowBytes,
  uploadConnectionWindowBytes,
  uploadStreamWindowBytesMax,
} from '../limits.ts';

/** The header of a call on a connection for uploads. */
export const uploadKey = 'ottla-upload';

/** All calls of a connection have the same window. */
interface Connection {
  readonly session: Http2Session;
  readonly uploads: Set<Http2Stream>;
  isAdmitted: boolean;
  /** The part of a window that is not counted. A proxy may put ordinary calls beside uploads, and those keep their usual window. */
  baseBytes: number;
  /** The window that was sent last. */
  windowBytes: number;
  /** The window before it, which the client may use until it has acknowledged the change. */
  formerBytes: number;
  /** What the uploads may hold above `baseBytes`. */
  reservedBytes: number;
}

export class ReceiveWindows {
  readonly #bytesMax: number;
  readonly #connections = new WeakMap<Http2Session, Connection>();
  /** The connections with an open upload, the oldest first. */
  readonly #uploading = new Set<Connection>();
  #uploadCount = 0;
  /** The sum over all connections. It exceeds `#bytesMax` only if an upload has begun on a connection whose window has yet to shrink. */
  #reservedBytes = 0;

  /** With 0, uploads are ordinary calls. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Gives new connections small windows for their calls, whatever the default of Node is. Only the first call shows which kind of
   * connection it is. The window of a connection needs no limit, because Node renews it as soon as data arrives.
   */
  startSmall(server: Http2Server): void {
    server.updateSettings({ initialWindowSize: smallestStreamWindowBytes });
  }

  /** The connection has logged in, or needs no login. */
  admit(session: Http2Session): void {
    const connection = this.#connectionOf(session);
    connection.isAdmitted = true;
    this.#update(connection);
  }

  callBegan(stream: Http2Stream, headers: IncomingHttpHeaders): void {
    if (stream.session === undefined) return;
    const connection = this.#connectionOf(stream.session);
    if (headers[uploadKey] !== undefined && this.#bytesMax > 0) this.#addUpload(connection, stream);
    else if (connection.baseBytes < serverStreamWindowBytes) {
      connection.baseBytes = serverStreamWindowBytes;
      this.#update(connection);
    }
  }

  #connectionOf(session: Http2Session): Connection {
    return this.#connections.getOrInsertComputed(session, () => {
      const connection: Connection = {
        session,
        uploads: new Set(),
        isAdmitted: false,
        baseBytes: smallestStreamWindowBytes,
        windowBytes: smallestStreamWindowBytes,
        formerBytes: smallestStreamWindowBytes,
        reservedBytes: 0,
      };
      session.on('localSettings', () => this.#update(connection));
      return connection;
    });
  }

  #addUpload(connection: Connection, stream: Http2Stream): void {
    const { uploads } = connection;
    // The library resumes the stream for each request that it reads.
    stream.on('resume', () => this.#update(connection));
    stream.once('close', () => {
      uploads.delete(stream);
      if (uploads.size === 0) this.#uploading.delete(connection);
      this.#update(connection, -1);
    });
    uploads.add(stream);
    this.#uploading.add(connection);
    this.#update(connection, 1);
  }

  /** Resizes a connection, and all others if their share has changed or memory has become free. */
  #update(connection: Connection, addedUploads = 0): void {
    const shareBytes = this.#shareBytes;
    const reservedBytes = this.#reservedBytes;
    this.#uploadCount += addedUploads;
    this.#resize(connection);
    if (this.#shareBytes === shareBytes && this.#reservedBytes >= reservedBytes) return;
    for (const other of this.#uploading) this.#resize(other);
  }

  /** A power of two, so that few changes of the number of uploads change it. */
  get #shareBytes(): number {
    return Math.min(uploadStreamWindowBytesMax, 2 ** Math.floor(Math.log2(this.#bytesMax / (this.#uploadCount || 1))));
  }

  #resize(connection: Connection): void {
    const { session } = connection;
    // Node destroys a session that has ten unacknowledged settings, so only one change is on its way.
    if (!session.destroyed && connection.isAdmitted && !session.pendingSettingsAck) {
      connection.formerBytes = connection.windowBytes;
      connection.windowBytes = this.#affordableWindowBytes(connection);
      if (connection.windowBytes !== connection.formerBytes) sendWindows(connection);
    }
    const reservedBytes = heldBytes(connection, Math.max(connection.windowBytes, connection.formerBytes));
    this.#reservedBytes += reservedBytes - connection.reservedBytes;
    connection.reservedBytes = reservedBytes;
  }

  #affordableWindowBytes(connection: Connection): number {
    if (connection.uploads.size === 0) return connection.baseBytes;
    const freeBytes = this.#bytesMax - this.#reservedBytes + connection.reservedBytes;
    let bytes = this.#shareBytes;
    while (bytes > connection.windowBytes && heldBytes(connection, bytes) > freeBytes) bytes /= 2;
    return Math.max(bytes, connection.baseBytes);
  }
}

/** What the uploads of a connection can hold above their base with this window. */
function heldBytes({ uploads, baseBytes }: Connection, windowBytes: number): number {
  let bytes = 0;
  for (const stream of uploads) {
    // Node renews the window for a few chunks that are still unread, so a stream may have a little more.
    const unreadBytes = stream.readableLength - 2 * smallestStreamWindowBytes;
    bytes += Math.max(0, Math.max(windowBytes, unreadBytes) - baseBytes);
  }
  return bytes;
}

function sendWindows({ session, uploads, windowBytes }: Connection): void {
  session.settings({ initialWindowSize: windowBytes });
  session.setLocalWindowSize(uploads.size > 0 ? uploadConnectionWindowBytes : serverConnectionWindowBytes);
}
