/**
 * Drops connections to servers that do not respond. After the TCP connection is established, the gRPC library waits
 * without a limit for the server's first data. The kernel accepts connections even for a suspended process, so such a
 * channel would never recover. The library detects later silence only by pings, whose responses wait behind all other
 * data of the server. Here every received byte counts.
 *
 * The library passes its sockets on only where a connection would be encrypted. So this class is installed as the
 * credentials of a channel.
 *
 *   connecting ──first bytes──▶ active ⇄ silent ──for too long, with a call open──▶ dropped
 *       └─────────────── none within `firstDataMsMax` ────────────────────────────────▲
 */
import { type ChannelCredentials, credentials } from '@grpc/grpc-js';
import { type Clock, NetworkError, nextMultipleMs, type Timer, type Timers } from '@ottla/base';
import { checksPerSilence, closingMsMax, firstDataMsMax } from '../limits.ts';
import { silenceOutcome } from './status.ts';

/** The socket of a connection, as the library passes it. */
type Socket = Parameters<ReturnType<ChannelCredentials['_createSecureConnector']>['connect']>[0];

export interface MonitoredConnectionsOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** The longest silence that is tolerated while a call is open. If undefined, only the wait for the first data is limited. */
  readonly silenceMsMax: number | undefined;
  /** Makes the TLS handshake, and resolves with the socket to use. Undefined: plain text. */
  readonly secure?: ((socket: object) => Promise<object>) | undefined;
  /** Called if no connection was established in time. There is no socket to drop, so the channel must start again. */
  readonly stuck: () => void;
}

/** A connection and the time of its last data. */
interface LastReceived {
  bytes: number;
  atMs: number;
}

/** The connections of one channel. */
export class MonitoredConnections {
  /** The message of the last TLS error. The library reports it only as a part of its own text. */
  tlsFault: string | undefined;
  readonly #options: MonitoredConnectionsOptions;
  readonly #sockets = new Map<Socket, LastReceived>();
  #connectTimer: Timer | undefined;
  #checkTimer: Timer | undefined;
  #openCalls = 0;
  #isClosed = false;

  constructor(options: MonitoredConnectionsOptions) {
    this.#options = options;
  }

  /** Through these credentials this class gets the sockets. The library itself encrypts nothing. */
  credentials(): ChannelCredentials {
    const plain = credentials.createInsecure();
    const createConnector = plain._createSecureConnector.bind(plain);
    plain._createSecureConnector = (...parameters) => {
      const connector = createConnector(...parameters);
      return {
        connect: async (socket) => {
          this.#connected(socket);
          const { secure } = this.#options;
          if (secure === undefined) return connector.connect(socket);
          const secured = (await secure(socket).catch((error: unknown) => {
            if (error instanceof NetworkError) this.tlsFault = error.message;
            throw error;
          })) as Socket;
          // With TLS 1.3, the server refuses a certificate only after the handshake.
          secured.on('error', ({ code, message }: NodeJS.ErrnoException) => {
            if ('encrypted' in secured && secured.bytesRead === 0 && code !== 'ETIMEDOUT') this.tlsFault = message;
          });
          this.#sockets.delete(socket);
          this.#connected(secured);
          return { socket: secured, secure: 'encrypted' in secured };
        },
        waitForReady: () => {
          this.#startConnectTimer();
          return connector.waitForReady();
        },
        getCallCredentials: () => connector.getCallCredentials(),
        destroy: () => connector.destroy(),
      };
    };
    return plain;
  }

  callBegan(): void {
    this.#openCalls += 1;
    if (this.#openCalls > 1) return;
    // A connection without calls receives no pings and may be silent.
    this.#resetTimes();
    this.#scheduleCheck();
  }

  callOver(): void {
    this.#openCalls -= 1;
    if (this.#openCalls > 0) return;
    this.#checkTimer?.cancel();
    this.#checkTimer = undefined;
  }

  /**
   * Drops silent connections, including one that is established later. The library closes the others normally. It waits for their unsent
   * data, which keeps the process running for many minutes if the server's machine was lost. So these connections are dropped later.
   */
  close(): void {
    this.#isClosed = true;
    this.#connectTimer?.cancel();
    for (const socket of this.#sockets.keys()) {
      if (socket.bytesRead === 0) socket.destroy();
      const timer = this.#options.timers.after(closingMsMax, () => socket.destroy());
      socket.once('close', () => timer.cancel());
    }
  }

  /** The library starts connecting, sometimes after the channel was closed. */
  #startConnectTimer(): void {
    if (this.#isClosed) return;
    this.#connectTimer?.cancel();
    this.#connectTimer = this.#options.timers.after(this.#firstDataMs, () => {
      this.#connectTimer = undefined;
      this.#options.stuck();
    });
  }

  #connected(socket: Socket): void {
    this.#connectTimer?.cancel();
    this.#connectTimer = undefined;
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    this.#sockets.set(socket, { bytes: 0, atMs: this.#nowMs() });
    const first = this.#options.timers.after(this.#firstDataMs, () => {
      if (socket.bytesRead === 0) drop(socket, this.#firstDataMs);
    });
    socket.once('close', () => {
      first.cancel();
      this.#sockets.delete(socket);
    });
  }

  get #firstDataMs(): number {
    return Math.min(firstDataMsMax, this.#options.silenceMsMax ?? firstDataMsMax);
  }

  #resetTimes(): void {
    for (const last of this.#sockets.values()) last.atMs = this.#nowMs();
  }

  #scheduleCheck(): void {
    const { silenceMsMax, timers } = this.#options;
    if (silenceMsMax === undefined || this.#checkTimer !== undefined) return;
    const pauseMs = silenceMsMax / checksPerSilence;
    // The checks of all channels share a wake-up.
    const dueMs = nextMultipleMs(this.#nowMs(), pauseMs);
    this.#checkTimer = timers.after(dueMs - this.#nowMs(), () => {
      this.#checkTimer = undefined;
      // While this process was suspended, it could not receive anything.
      if (this.#nowMs() - dueMs > pauseMs) this.#resetTimes();
      this.#check(silenceMsMax);
      this.#scheduleCheck();
    });
  }

  #check(silenceMsMax: number): void {
    const nowMs = this.#nowMs();
    for (const [socket, last] of this.#sockets) {
      const { bytesRead } = socket;
      if (bytesRead !== last.bytes) {
        last.bytes = bytesRead;
        last.atMs = nowMs;
      } else if (nowMs - last.atMs >= silenceMsMax) drop(socket, silenceMsMax);
    }
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}

function drop(socket: Socket, silenceMs: number): void {
  const address = `${socket.remoteAddress ?? 'the server'}:${socket.remotePort ?? ''}`;
  const error = new Error(
    socket.bytesRead === 0
      ? `${address} accepted the connection, but sent nothing for ${silenceMs} ms`
      : `${address} sent nothing for ${silenceMs} ms, so the connection was closed. ${silenceOutcome}`,
  );
  // With this code the library treats the error as a lost connection, not as a bug.
  socket.destroy(Object.assign(error, { code: 'ETIMEDOUT' }));
}
