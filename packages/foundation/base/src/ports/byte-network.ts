import type { Sendable } from './page-cache.ts';
import type { ConnectionSecurity, TlsClient, TlsServer } from './tls.ts';

/** Byte streams between two endpoints (TCP in production). */
export interface ByteNetwork {
  /**
   * Listens on a port. Port 0 selects a free one. Throws a `NetworkError` (`addressInUse`, `accessDenied`,
   * `addressNotAvailable`).
   */
  listen(options: ListenOptions, accept: (connection: ByteConnection) => ConnectionHandler): Promise<ByteListener>;
  /** Connects to an address. Throws a `NetworkError` (`refused`, `timedOut`, `unreachable`). */
  connect(options: ConnectOptions, handler: (connection: ByteConnection) => ConnectionHandler): Promise<ByteConnection>;
}

export interface ListenOptions {
  readonly host: string;
  readonly port: number;
  readonly tls?: TlsServer | undefined;
}

export interface ConnectOptions {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
  /** The handshake has a timeout of its own. Such a connection cannot send ranges of files. */
  readonly tls?: TlsClient | undefined;
}

export interface NetworkAddress {
  readonly host: string;
  readonly port: number;
}

export interface ByteListener {
  readonly address: NetworkAddress;
  /** Stops accepting connections. Open ones remain. */
  close(): Promise<void>;
}

/** The callbacks of a connection. They are called one at a time, and never during a call to the connection. */
export interface ConnectionHandler {
  /**
   * Data has arrived. The chunk is valid only during this call; copy what is needed later. Not called while the
   * connection is paused.
   */
  data(chunk: Uint8Array): void;
  /**
   * May be called after `data`. The next chunk may then be read into the start of the returned memory, which saves the handler a
   * copy. The memory must have no other use until that chunk has arrived. If none arrives, it must never be used again.
   */
  nextMemory?(): Uint8Array | undefined;
  /** Called after `write` returned false, when the buffer is below the high-water mark again. */
  drained(): void;
  /** The other side sends no more data. */
  ended(): void;
  /** The connection is closed. This is the last call. `error` is set if it was not closed normally. */
  closed(error: Error | undefined): void;
}

/** One side of a connection. */
export interface ByteConnection {
  /** The local address of the connection. A listener advertises it if no other address is configured. */
  readonly local: NetworkAddress;
  readonly remote: NetworkAddress;
  /** Set if the connection was accepted by a listener with TLS. */
  readonly security?: ConnectionSecurity | undefined;
  /**
   * Queues chunks in order. False: the buffer is above the high-water mark; stop writing until `drained`. The chunks
   * must not be changed before `taken` is called. That happens once, when the operating system has them or will never
   * get them. If a range of a file cannot be read, or is not intact, the connection is closed with an error.
   */
  write(chunks: readonly Sendable[], taken?: () => void): boolean;
  /** Queued bytes that the operating system does not have yet. */
  readonly bufferedBytes: number;
  /** Stops reading, which also slows the other side down. */
  pause(): void;
  resume(): void;
  /** Sends what is queued, then closes this direction. */
  end(): void;
  /** Drops the connection and its queued data. */
  destroy(): void;
}
