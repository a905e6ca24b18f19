/**
 * Reads all accepted connections into one shared buffer. Node offers that (`onread`) only for sockets that the program
 * creates itself, and its server creates the accepted ones without it. So the handle of an accepted connection gets a
 * new socket. Otherwise every read would allocate 64 KiB, and the garbage collector would run after each thousand
 * reads. If Node's internals differ from what this code expects, the socket stays unchanged.
 */
import net from 'node:net';
import type { ConnectionHandler } from '@ottla/base';
import { directReadBytesMax, readBufferBytes } from '../limits.ts';

/** Receives the bytes of each read. The next read of any connection overwrites them. */
export type ReadSink = Pick<ConnectionHandler, 'data' | 'nextMemory'>;

/** A socket that passes its bytes to a sink. */
export interface AdoptedSocket {
  readonly socket: net.Socket;
  /** Sets the sink and starts reading. */
  readonly start: (sink: ReadSink) => void;
}

/** The internal parts of Node that are used. */
interface SocketInternals {
  _handle: { readonly useUserBuffer?: unknown; readonly reading?: boolean } | null;
}

const sharedBuffer = new Uint8Array(readBufferBytes);

/**
 * Takes over the connection of an accepted socket. The socket must be paused, so that nothing was read from it.
 * Undefined if this version of Node does not allow it.
 */
export function adoptSocket(accepted: net.Socket): AdoptedSocket | undefined {
  const internals = accepted as unknown as SocketInternals;
  const handle = internals._handle;
  if (handle === null || typeof handle.useUserBuffer !== 'function') return undefined;
  internals._handle = null;
  // Node's types know only the handles of bound sockets.
  const options = { handle: handle as unknown as net.BoundSocket, allowHalfOpen: true, readable: true, writable: true };
  return readingInPlace((reads) => new net.Socket({ ...options, ...reads }));
}

/** Creates a socket that reads into the shared buffer, or into the memory that its sink offers. */
export function readingInPlace(create: (reads: { readonly onread: net.OnReadOpts }) => net.Socket): AdoptedSocket {
  let sink: ReadSink = { data: () => undefined };
  const socket = create({
    onread: {
      buffer: (): Uint8Array =>
        (survivesExceptions() ? undefined : sink.nextMemory?.()?.subarray(0, directReadBytesMax)) ?? sharedBuffer,
      callback: (count: number, bytes: Uint8Array): boolean => {
        sink.data(bytes.subarray(0, count));
        return true;
      },
    },
  });
  return {
    socket,
    start: (newSink) => {
      sink = newSink;
      socket.resume();
    },
  };
}

/**
 * Reads a TLS socket into the shared buffer. Otherwise each record of 16 KiB gets new memory. Returns the function that sets the sink and
 * starts reading, or undefined if this version of Node does not allow it.
 */
export function readSecuredInPlace(socket: net.Socket): AdoptedSocket['start'] | undefined {
  const internals = socket as unknown as SocketInternals & Record<symbol, unknown>;
  const symbols = Object.getOwnPropertySymbols(socket);
  const [buffer, callback] = ['kBuffer', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  const handle = internals._handle;
  if (buffer === undefined || callback === undefined || typeof handle?.useUserBuffer !== 'function') return undefined;
  return (sink) => {
    internals[buffer] = sharedBuffer;
    internals[callback] = (count: number): boolean => {
      // After a pause, TLS still passes on the records that it has received. They wait in the stream, in their order.
      if (socket.isPaused() || socket.readableLength > 0) return socket.push(sharedBuffer.slice(0, count));
      sink.data(sharedBuffer.subarray(0, count));
      return true;
    };
    (handle as { useUserBuffer(bytes: Uint8Array): void }).useUserBuffer(sharedBuffer);
    socket.on('data', (chunk: Buffer) => sink.data(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength)));
  };
}

/**
 * If anything throws in the turn of a read, Node keeps the previous buffer for the next read. That would overwrite a frame which is
 * in use. So a process that continues after an uncaught exception never changes the buffer.
 */
function survivesExceptions(): boolean {
  return process.listenerCount('uncaughtException') > 0 || process.hasUncaughtExceptionCaptureCallback();
}
