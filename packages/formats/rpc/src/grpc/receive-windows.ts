/**
 * The receive windows of a server's connections. The library uses its option for them only in clients.
 *
 * Node stops reading from a connection while a write to it is unfinished. If both sides write more than the sockets can buffer, each
 * waits for the other until a keep-alive fails. So a client sends its uploads on a separate connection, which has only small responses,
 * and only that connection gets windows large enough for a slow network.
 *
 * A paused call keeps a whole window in memory, so the busy uploads divide a budget evenly. With 48 MiB, one gets 32 MiB, ten get 4 MiB
 * each, and 1,000 keep the smallest window, as do those that have become quiet. A window shrinks at once. It grows when its upload is
 * read, and only into free memory: another upload that has filled its former window holds that memory until it is read.
 */
import type { Http2Server, Http2Session, Http2Stream, IncomingHttpHeaders } from 'node:http2';
import type { Clock } from '@ottla/base';
import {
  busyUploadBytesMin,
  serverConnectionWindowBytes,
  serverStreamWindowBytes,
  smallestStreamWindowBytes,
  uploadConnectionWindowBytes,
  uploadPeriodMs,
  uploadStreamWindowBytesMax,
} from '../limits.ts';

/** The header of a call on a connection for uploads. */
export const uploadKey = 'ottla-upload';

/** All calls of a connection have the same window. */
interface Connection {
  readonly session: Http2Session;
  readonly uploads: Set<Http2Stream>;
  isAdmitted: boolean;
  /** What its uploads have read in the current period. */
  readBytes: number;
  /** The number of its uploads while it is busy, and otherwise 0. A client without a login takes no share from the others. */
  busyCount: number;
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
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #connections = new WeakMap<Http2Session, Connection>();
  /** The connections with an open upload. */
  readonly #uploading = new Set<Connection>();
  /** The sum over all connections. */
  #busyCount = 0;
  /** The window that each busy upload may have. A power of two, so that few changes of `#busyCount` change it. */
  #shareBytes = 0;
  /** The sum over all connections. It exceeds `#bytesMax` only if an upload has begun on a connection whose window has yet to shrink. */
  #reservedBytes = 0;
  #periodEndMs = 0;

  /** With a budget of 0, uploads are ordinary calls. */
  constructor(bytesMax: number, clock: Pick<Clock, 'monotonicMs'>) {
    this.#bytesMax = bytesMax;
    this.#clock = clock;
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
    this.#setBusy(connection, true);
  }

  callBegan(stream: Http2Stream, headers: IncomingHttpHeaders): void {
    if (stream.session === undefined) return;
    const connection = this.#connectionOf(stream.session);
    if (headers[uploadKey] !== undefined && this.#bytesMax > 0) this.#addUpload(connection, stream);
    else if (connection.baseBytes < serverStreamWindowBytes) {
      connection.baseBytes = serverStreamWindowBytes;
      this.#resize(connection);
    }
  }

  #connectionOf(session: Http2Session): Connection {
    return this.#connections.getOrInsertComputed(session, () => {
      const connection: Connection = {
        session,
        uploads: new Set(),
        isAdmitted: false,
        readBytes: 0,
        busyCount: 0,
        baseBytes: smallestStreamWindowBytes,
        windowBytes: smallestStreamWindowBytes,
        formerBytes: smallestStreamWindowBytes,
        reservedBytes: 0,
      };
      session.on('localSettings', () => this.#resize(connection));
      return connection;
    });
  }

  #addUpload(connection: Connection, stream: Http2Stream): void {
    const { uploads } = connection;
    stream.on('data', ({ length }: Buffer) => this.#read(connection, length));
    stream.once('close', () => {
      uploads.delete(stream);
      if (uploads.size === 0) this.#uploading.delete(connection);
      this.#setBusy(connection, connection.busyCount > 0);
    });
    uploads.add(stream);
    this.#uploading.add(connection);
    // A client opens an upload because it has much to send.
    this.#read(connection, busyUploadBytesMin);
  }

  /** Quiet uploads matter only while another one is read, so the periods need no timer. */
  #read(connection: Connection, bytes: number): void {
    connection.readBytes += bytes;
    this.#setBusy(connection, connection.busyCount > 0 || connection.readBytes >= busyUploadBytesMin);
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#periodEndMs) return;
    this.#periodEndMs = nowMs + uploadPeriodMs;
    for (const one of this.#uploading) {
      this.#setBusy(one, one.readBytes >= busyUploadBytesMin);
      one.readBytes = 0;
    }
  }

  #setBusy(connection: Connection, isBusy: boolean): void {
    const busyCount = isBusy && connection.isAdmitted ? connection.uploads.size : 0;
    if (busyCount !== connection.busyCount) {
      this.#busyCount += busyCount - connection.busyCount;
      connection.busyCount = busyCount;
      const formerBytes = this.#shareBytes;
      const evenBytes = this.#bytesMax / Math.max(1, this.#busyCount);
      this.#shareBytes = Math.min(uploadStreamWindowBytesMax, 2 ** Math.floor(Math.log2(evenBytes)));
      if (this.#shareBytes < formerBytes) for (const other of this.#uploading) this.#resize(other);
    }
    this.#resize(connection);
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
    if (connection.busyCount === 0) return connection.baseBytes;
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
