/**
 * The receive windows of a server's connections. The library uses its option for them only in clients.
 *
 * Node stops reading from a connection while a write to it is unfinished. If both sides write more than the sockets can buffer, each
 * waits for the other until a keep-alive fails. So a client sends its uploads on a separate connection, which has only small responses,
 * and only that connection gets windows large enough for a slow network.
 */
import type { Http2Session, IncomingHttpHeaders } from 'node:http2';
import {
  serverConnectionWindowBytes,
  serverStreamWindowBytes,
  uploadConnectionWindowBytes,
  uploadStreamWindowBytes,
} from '../limits.ts';

/** The header of a call on a connection for uploads. */
export const uploadKey = 'ottla-upload';

const uploadSessions = new WeakSet<Http2Session>();

/** Returns whether this call is the first upload of its connection. */
export function noteUpload(session: Http2Session, headers: IncomingHttpHeaders): boolean {
  if (headers[uploadKey] === undefined || uploadSessions.has(session)) return false;
  uploadSessions.add(session);
  return true;
}

/** For a connection that has logged in, or needs no login. */
export function openWindows(session: Http2Session): void {
  if (session.destroyed) return;
  const isForUploads = uploadSessions.has(session);
  session.settings({ initialWindowSize: isForUploads ? uploadStreamWindowBytes : serverStreamWindowBytes });
  session.setLocalWindowSize(isForUploads ? uploadConnectionWindowBytes : serverConnectionWindowBytes);
}
