/**
 * The receive windows of a server's connections. The library uses its option for them only in clients.
 *
 * Node stops reading from a connection while a write to it is unfinished. If both sides write more than the sockets can buffer, each
 * waits for the other until a keep-alive fails. So a client sends its uploads on a separate connection, which has only small responses,
 * and only that connection gets windows large enough for a slow network.
 */
import type { Http2Server, Http2Session, IncomingHttpHeaders } from 'node:http2';
import {
  beforeLoginStreamWindowBytes,
  serverConnectionWindowBytes,
  serverStreamWindowBytes,
  uploadConnectionWindowBytes,
  uploadStreamWindowBytes,
} from '../limits.ts';

/** The header of a call on a connection for uploads. */
export const uploadKey = 'ottla-upload';

export class ReceiveWindows {
  readonly #largeMax: number;
  readonly #forUploads = new WeakSet<Http2Session>();
  readonly #admitted = new WeakSet<Http2Session>();
  /** The upload connections with large windows. They are limited to `#largeMax`, because a paused call keeps a whole window in memory. */
  readonly #large = new Set<Http2Session>();
  /** The admitted connections for uploads that have the usual windows, the oldest first. Empty unless `#large` is full. */
  readonly #waiting = new Set<Http2Session>();

  constructor(uploadBytesMax: number) {
    this.#largeMax = Math.ceil(uploadBytesMax / uploadStreamWindowBytes);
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
    if (this.#forUploads.has(session)) this.#enqueue(session);
  }

  callBegan(session: Http2Session, headers: IncomingHttpHeaders): void {
    if (headers[uploadKey] === undefined || this.#forUploads.has(session)) return;
    this.#forUploads.add(session);
    if (this.#admitted.has(session)) this.#enqueue(session);
  }

  #enqueue(session: Http2Session): void {
    if (session.destroyed) return;
    this.#waiting.add(session);
    session.once('close', () => {
      this.#waiting.delete(session);
      this.#large.delete(session);
      this.#enlargeNext();
    });
    this.#enlargeNext();
  }

  #enlargeNext(): void {
    const [session] = this.#waiting;
    if (session === undefined || this.#large.size >= this.#largeMax) return;
    this.#waiting.delete(session);
    this.#large.add(session);
    setWindows(session, uploadStreamWindowBytes, uploadConnectionWindowBytes);
  }
}

function setWindows(session: Http2Session, streamBytes: number, connectionBytes: number): void {
  if (session.destroyed) return;
  session.settings({ initialWindowSize: streamBytes });
  session.setLocalWindowSize(connectionBytes);
}
