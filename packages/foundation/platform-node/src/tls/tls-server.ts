/**
 * TLS for one listener of any protocol. The first byte of a connection tells TLS from plain text, so a refusal can name its cause, and a
 * port can take both while a cluster is being secured.
 */
import type { Server, Socket } from 'node:net';
import { createSecureContext, createServer, type Server as HandshakeServer, type TLSSocket } from 'node:tls';
import {
  type ConnectionSecurity,
  hostAndPort,
  type Logger,
  plainHost,
  type SecurityProtocol,
  ThrottledLog,
  type TlsServer,
} from '@ottla/base';
import { nodeClock } from '../clock.ts';
import { plainRefusalMsMax, tlsHandshakeMsMax, tlsHandshakesMax } from '../limits.ts';
import { closeAfterFailedWrite } from './failed-writes.ts';
import { isHangUp, serverFault } from './handshake-faults.ts';
import { dnsNamesOf } from './pem.ts';
import { formerSubjectOf, subjectOf } from './subject.ts';
import type { LoadedTls, TlsFiles } from './tls-files.ts';

export interface TlsServerOptions {
  readonly files: Pick<TlsFiles, 'current'>;
  /** The name of the setting for authorities, for messages. */
  readonly trustOption: string;
  readonly port: 'kafka' | 'grpc' | 'peer' | 'http';
  readonly protocol: SecurityProtocol;
  readonly clientAuth: 'none' | 'requested' | 'required';
  readonly allowsPlaintext: boolean;
  /** The user of a verified certificate, or why it is refused, as the end of a sentence. */
  readonly identify: (
    subject: string,
    names: readonly string[],
    formerSubject: string,
  ) => { principal: string; formerPrincipal?: string } | { refusal: string };
  readonly logger: Logger;
}

/** Only those with forward secrecy and authenticated encryption. AES-128 is first, because it takes the least processor time. */
const ciphers =
  'TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:ECDHE+AES128+AESGCM:ECDHE+AESGCM:ECDHE+CHACHA20';
/** The type of the TLS record with which a client begins. */
const handshakeRecord = 0x16;
/** The socket of an HTTP/2 session is a proxy, so a `WeakMap` would not find it. */
const securityKey = Symbol('security');
type Secured = Socket & { [securityKey]?: ConnectionSecurity };

export function createTlsServer(options: TlsServerOptions): TlsServer {
  return {
    guard: (server) => {
      const acceptor = new Acceptor(options, server as Server);
      return () => acceptor.close();
    },
    securityOf: (socket) => (socket as Secured)[securityKey],
  };
}

class Acceptor {
  readonly #options: TlsServerOptions;
  readonly #log: ThrottledLog;
  readonly #serve: (socket: Socket) => void;
  /** The sockets before the end of their handshake, the oldest first, each with its time limit. */
  readonly #pending = new Map<Socket, NodeJS.Timeout>();
  /** Sockets that this side has closed. Their failed handshakes are not the client's fault. */
  readonly #dropped = new WeakSet<Socket>();
  #handshakes: { readonly loaded: LoadedTls; readonly server: HandshakeServer } | undefined;

  constructor(options: TlsServerOptions, server: Server) {
    this.#options = options;
    this.#log = new ThrottledLog(options.logger, nodeClock);
    const listeners = server.listeners('connection');
    this.#serve = (socket) => {
      for (const listener of listeners) Reflect.apply(listener, server, [socket]);
    };
    server.removeAllListeners('connection').on('connection', (socket) => {
      this.#accept(socket);
      // A full server refuses new connections, so silent ones would keep nodes and clients out.
      server.getConnections((_, count) => {
        const isFull = count >= (server.maxConnections || Infinity);
        if (isFull && this.#pending.size > 1) this.#dropOldest('the port has its maximum of connections');
      });
    });
  }

  close(): void {
    for (const socket of [...this.#pending.keys()]) this.#drop(socket);
  }

  #accept(socket: Socket): void {
    if (this.#pending.size >= tlsHandshakesMax)
      this.#dropOldest(`more than ${tlsHandshakesMax} handshakes are unfinished`);
    const onTimeout = (): void => {
      if (socket.bytesRead > 0) this.#warn(remoteOf(socket), `the handshake took more than ${tlsHandshakeMsMax} ms`);
      this.#drop(socket);
    };
    this.#pending.set(socket, setTimeout(onTimeout, tlsHandshakeMsMax).unref());
    // Reading the address caches it, so the log has it after a reset.
    remoteOf(socket);
    socket.on('error', () => socket.destroy()).once('close', () => this.#removePending(socket));
    socket.once('readable', () => {
      const first = socket.read() as Buffer | null;
      if (first === null) {
        this.#drop(socket);
        return;
      }
      socket.unshift(first);
      // The stream leaves its `readable` mode in the next tick.
      if (first[0] !== handshakeRecord) {
        process.nextTick(() => this.#acceptPlaintext(socket));
        return;
      }
      // A client that refuses the certificate only ends its direction, and the handshake must fail then.
      socket.allowHalfOpen = false;
      this.#handshakeServer().emit('connection', socket);
    });
  }

  #acceptPlaintext(socket: Secured): void {
    const { allowsPlaintext, port } = this.#options;
    if (!this.#removePending(socket)) return;
    if (allowsPlaintext) socket[securityKey] = { protocol: 'PLAINTEXT' };
    // The HTTP port serves probes in plain text, and reports the other requests itself.
    else if (port !== 'http') {
      this.#warn(remoteOf(socket), 'the client sent plain text, and this port requires TLS');
      if (port === 'kafka') {
        this.#drop(socket);
        return;
      }
      this.#pending.set(socket, setTimeout(() => this.#drop(socket), plainRefusalMsMax).unref());
    }
    this.#serve(socket);
  }

  /** Each version of the files has its own server, so a session of an earlier version cannot be resumed. It never listens. */
  #handshakeServer(): HandshakeServer {
    const { files, clientAuth, port } = this.#options;
    const loaded = files.current;
    if (this.#handshakes?.loaded === loaded) return this.#handshakes.server;
    const server = createServer({
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'required',
      ...(port === 'kafka' ? {} : { ALPNProtocols: [port === 'http' ? 'http/1.1' : 'h2'] }),
    });
    // `createServer` takes no context, and drops `allowPartialTrustChain`. If Node kept its context elsewhere, the server would have no
    // certificate, and all tests of TLS fail.
    const options = { ...loaded.options, ciphers, honorCipherOrder: true, sessionIdContext: 'ottla' };
    Object.assign(server, { _sharedCreds: createSecureContext(options) });
    server.on('secureConnection', (socket) => this.#onHandshakeDone(socket, loaded));
    server.on('tlsClientError', (error, socket) => this.#onHandshakeFailed(socket, loaded, error));
    this.#handshakes = { loaded, server };
    return server;
  }

  #onHandshakeDone(socket: TLSSocket & Secured, loaded: LoadedTls): void {
    const { protocol, identify, clientAuth, port } = this.#options;
    socket.on('error', () => socket.destroy());
    socket.disableRenegotiation();
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined ? clientAuth === 'required' : !socket.authorized) {
      this.#onHandshakeFailed(socket, loaded, new Error('the client has no valid certificate'));
      return;
    }
    if (certificate === undefined) socket[securityKey] = { protocol };
    else {
      const [subject, certificateNames] = [subjectOf(certificate), dnsNamesOf(certificate)];
      const identity = identify(subject, certificateNames, formerSubjectOf(certificate));
      if ('refusal' in identity) {
        this.#warn(remoteOf(socket), `the client's certificate (${subject}) ${identity.refusal}`);
        return void socket.destroy();
      }
      socket[securityKey] = { protocol, ...identity, certificateNames };
    }
    socket.allowHalfOpen = port === 'kafka' || port === 'http';
    if (port === 'grpc' || port === 'peer') closeAfterFailedWrite(socket);
    this.#removePending(rawOf(socket));
    this.#serve(socket);
  }

  #onHandshakeFailed(socket: TLSSocket, { certificate: own }: LoadedTls, error: Error): void {
    const { authorizationError, servername } = socket as { authorizationError: unknown; servername?: unknown };
    const refusal = typeof authorizationError === 'string' ? authorizationError : undefined;
    const requestedName = typeof servername === 'string' && servername !== '' ? servername : undefined;
    const raw = rawOf(socket);
    // A node closes its connection when a call reaches its deadline, as it often does while the other node starts. If it has rejected our
    // certificate instead, its own log has the exact cause.
    const { port, trustOption } = this.#options;
    const isAbandoned = port === 'peer' && refusal === undefined && isHangUp(error);
    const reason = serverFault({ error, refusal, servername: requestedName, own, trustOption });
    if (reason !== undefined && !this.#dropped.has(raw) && !isAbandoned) this.#warn(remoteOf(raw), reason);
    socket.destroy();
  }

  #dropOldest(cause: string): void {
    const [oldest] = this.#pending.keys();
    if (oldest === undefined) return;
    this.#warn(remoteOf(oldest), `${cause}, and this was the oldest one without TLS`);
    this.#drop(oldest);
  }

  #drop(socket: Socket): void {
    this.#removePending(socket);
    this.#dropped.add(socket);
    socket.destroy();
  }

  /** Returns whether the socket was pending. */
  #removePending(socket: Socket): boolean {
    clearTimeout(this.#pending.get(socket));
    return this.#pending.delete(socket);
  }

  #warn(remote: string, reason: string): void {
    this.#log.warn(reason, 'tls.refused', { listener: this.#options.port, remote, reason });
  }
}

/** The TCP socket below a TLS socket. If Node hid it elsewhere, connections would end after `tlsHandshakeMsMax`, and a test fails. */
function rawOf(socket: TLSSocket): Socket {
  return (socket as { _parent?: Socket | null })._parent ?? socket;
}

function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return hostAndPort(plainHost(remoteAddress), remotePort ?? 0);
}
