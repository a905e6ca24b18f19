/**
 * Closes TLS connections of HTTP/2 that were reset during a write. In Node 26.8, though no longer in 26.12, the session ignores the error,
 * waits forever for its next write, and no longer reads. Not even `session.destroy()` closes the socket. A client would stall until its
 * keep-alive fails, and a server could not shut down.
 */
import type { TLSSocket } from 'node:tls';
import { failedWriteCheckMs } from '../limits.ts';

/** Node's internals of a socket. `getpeername` fails after a reset; the public `remoteAddress` would not, because it is cached. */
interface HiddenParts {
  readonly _handle?: { readonly writeQueueSize?: number; getpeername?(address: object): number } | null;
}

const sockets = new Set<TLSSocket>();
let timer: NodeJS.Timeout | undefined;

export function closeAfterFailedWrite(socket: TLSSocket): void {
  if (socket.destroyed) return;
  if (sockets.size === 0) timer = setInterval(() => sockets.forEach(check), failedWriteCheckMs).unref();
  sockets.add(socket);
  socket.once('close', () => {
    sockets.delete(socket);
    if (sockets.size === 0) clearInterval(timer);
  });
}

function check(socket: TLSSocket): void {
  const { _handle: handle } = socket as HiddenParts;
  if ((handle?.writeQueueSize ?? 0) > 0 && (handle?.getpeername?.({}) ?? 0) < 0)
    socket.destroy(Object.assign(new Error('the connection was reset'), { code: 'ECONNRESET' }));
}
