/** TLS on the HTTP port. Probes respond to everyone, also in plain text, because kubelets and load balancers have no certificates. */
import type { IncomingMessage, Server } from 'node:http';
import { type ConnectionSecurity, type Platform, settingValue, ThrottledLog, type TlsServer } from '@ottla/base';
import type { NodeTls } from '../security/node-tls.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { tlsSettings } from '../settings/tls-settings.ts';

/** The response to a request whose connection is not secure enough. */
export interface InsecureRequest {
  readonly status: number;
  readonly error: string;
}

export class HttpSecurity {
  readonly #settings: NodeSettings;
  readonly #tls: TlsServer | undefined;
  readonly #log: ThrottledLog;

  constructor(settings: NodeSettings, tls: NodeTls | undefined, { logger, clock }: Pick<Platform, 'logger' | 'clock'>) {
    this.#settings = settings;
    this.#tls = tls?.server('http', settings.security.http);
    this.#log = new ThrottledLog(logger, clock);
  }

  /** Sets up TLS on the server, or warnings about TLS clients on a plain port. Call the returned function when the server closes. */
  guard(server: Server): () => void {
    if (this.#tls !== undefined) return this.#tls.guard(server);
    const warn = this.#warn.bind(this);
    // One function for all connections, because live readers keep thousands open.
    function warnOfTls(this: IncomingMessage['socket'], error: Error & { rawPacket?: Uint8Array }): void {
      // 0x16 is the first byte of a TLS handshake.
      if (error.rawPacket?.[0] === 0x16) warn(this, 'the client began a TLS handshake, and this port has no TLS');
    }
    server.on('connection', (socket) => socket.on('error', warnOfTls));
    return () => undefined;
  }

  check({ socket }: IncomingMessage, isProbe: boolean): ConnectionSecurity | InsecureRequest {
    const { resolved, security: ports } = this.#settings;
    if (this.#tls === undefined || isProbe) return { protocol: ports.http };
    const security = this.#tls.securityOf(socket);
    if (security === undefined) {
      this.#warn(socket, 'the client sent plain text, and this port requires TLS');
      return { status: 400, error: 'this port requires TLS, and the request is in plain text; use https://' };
    }
    const needsCertificate =
      security.protocol === 'SSL' && settingValue(resolved, tlsSettings.clientAuth) === 'required';
    if (!needsCertificate || security.principal !== undefined) return security;
    this.#warn(socket, 'the client sent no certificate, and this port requires one');
    return { status: 401, error: 'this port requires a client certificate, and none was sent' };
  }

  #warn({ remoteAddress }: IncomingMessage['socket'], reason: string): void {
    this.#log.warn(reason, 'tls.refused', { listener: 'http', remote: remoteAddress, reason });
  }
}
