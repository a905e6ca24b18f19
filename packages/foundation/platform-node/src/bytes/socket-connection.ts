/** A TCP connection, as the port defines it. */
import type { Socket } from 'node:net';
import type { ByteConnection, ConnectionHandler, ConnectionSecurity, NetworkAddress } from '@ottla/base';
import { connectionHighMarkBytes } from '../limits.ts';
import type { ReadSink } from './adopted-socket.ts';
import { connectionError } from './network-errors.ts';

/** Wraps a connected socket. Nothing is read before `start`. */
export class SocketConnection implements ByteConnection {
  readonly local: NetworkAddress;
  readonly remote: NetworkAddress;
  security: ConnectionSecurity | undefined;
  private readonly socket: Socket;
  private full = false;
  private failure: Error | undefined;
  private readonly readInto: ((sink: ReadSink) => void) | undefined;

  /** `readInto` starts reading for sockets that emit no `data` events. */
  constructor(socket: Socket, readInto?: (sink: ReadSink) => void) {
    this.socket = socket;
    this.readInto = readInto;
    this.local = { host: plainHost(socket.localAddress), port: socket.localPort ?? 0 };
    this.remote = { host: plainHost(socket.remoteAddress), port: socket.remotePort ?? 0 };
  }

  get bufferedBytes(): number {
    return this.socket.writableLength;
  }

  /** Starts passing events to the handler. Node never emits them during a call to the socket. */
  start(handler: ConnectionHandler): void {
    if (this.readInto !== undefined) {
      this.readInto((bytes) => {
        handler.data(bytes);
      });
    } else {
      this.socket.on('data', (chunk: Buffer) => {
        // The array is no `Buffer`, because `Buffer.slice` shares memory and `Uint8Array.slice` copies.
        handler.data(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength));
      });
    }
    this.socket.on('drain', () => {
      if (!this.full) return;
      this.full = false;
      handler.drained();
    });
    this.socket.on('end', () => {
      handler.ended();
    });
    this.socket.on('error', (error) => {
      this.failure = error;
    });
    this.socket.on('close', () => {
      handler.closed(this.failure === undefined ? undefined : this.explained(this.failure));
    });
  }

  /**
   * Several chunks are sent in one system call. The high-water mark here is above Node's own, so `drain` always follows
   * when this returns false.
   */
  write(chunks: readonly Uint8Array[], taken?: () => void): boolean {
    if (this.socket.destroyed || this.socket.writableEnded) {
      taken?.();
      return false;
    }
    const [only] = chunks;
    if (chunks.length === 1 && only !== undefined) this.socket.write(only, taken);
    else this.writeTogether(chunks, taken);
    this.full = this.socket.writableLength >= connectionHighMarkBytes;
    return !this.full;
  }

  pause(): void {
    this.socket.pause();
  }

  resume(): void {
    this.socket.resume();
  }

  end(): void {
    this.socket.end();
  }

  destroy(): void {
    this.socket.destroy();
  }

  private writeTogether(chunks: readonly Uint8Array[], taken: (() => void) | undefined): void {
    this.socket.cork();
    for (let index = 0; index < chunks.length; index += 1)
      this.socket.write(chunks[index] ?? nothing, index === chunks.length - 1 ? taken : undefined);
    this.socket.uncork();
  }

  private explained(error: Error): Error {
    return connectionError(this.remote.host, this.remote.port, error);
  }
}

const nothing = new Uint8Array(0);

/** Returns the IPv4 address of a client that a dual-stack socket reports as IPv6 (`::ffff:127.0.0.1`). */
export function plainHost(address: string | undefined): string {
  if (address === undefined) return '';
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address;
}
