/** TLS for the connections that clients and nodes open. */
import { once } from 'node:events';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { checkServerIdentity, connect, type SecureContext, type TLSSocket } from 'node:tls';
import { hostAndPort, NetworkError, type TlsClient } from '@ottla/base';
import { tlsHandshakeMsMax } from '../limits.ts';
import { closeAfterFailedWrite } from './failed-writes.ts';
import { clientFault, isPlainServer, refusedClientFault } from './handshake-faults.ts';
import { dnsNamesOf, type TlsMaterial } from './pem.ts';

export interface TlsClientOptions {
  /** Called for each connection, so that it has the current files. */
  readonly load: () => TlsMaterial;
  /** The name of the option for authorities, for messages. */
  readonly trustOption: string;
  /** The name that the server's certificate must have. Default: the host of the address. */
  readonly servername?: string | undefined;
  /**
   * Replaces the check of the host: nodes know each other by the names in their certificates, at any address. Gets the DNS
   * names of the verified certificate, or undefined for plain text. A result refuses the server.
   */
  readonly connected?: (names: readonly string[] | undefined) => string | undefined;
  /** The protocols for ALPN. Default: HTTP/2, for gRPC. */
  readonly protocols?: string[];
  /** Whether a server without TLS is reached in plain text. */
  readonly allowsPlaintext?: boolean;
}

/** Creates a client that secures a connected socket. With `allowsPlaintext`, it reconnects in plain text if the server has no TLS. */
export function createTlsClient(options: TlsClientOptions): TlsClient {
  return {
    connect: async (given, host) => {
      const socket = given as Socket;
      const { remoteAddress = host, remotePort = 0 } = socket;
      const head = `TLS with ${hostAndPort(host, remotePort)} failed`;
      const loaded = options.load();
      try {
        const secured = await handshake(socket, options.servername ?? host, loaded.context, options);
        explainEarlyEnd(secured, () => `${head}: ${refusedClientFault(loaded.certificate)}`);
        if (options.protocols?.includes('h2') ?? true) closeAfterFailedWrite(secured);
        return secured;
      } catch (error) {
        socket.destroy();
        if (options.allowsPlaintext !== true || !isPlainServer(error))
          throw new NetworkError('io', `${head}: ${clientFault(error, options.trustOption)}`, { cause: error });
        options.connected?.(undefined);
        return await connectPlain(remoteAddress, remotePort);
      }
    },
  };
}

function handshake(
  socket: Socket,
  name: string,
  secureContext: SecureContext,
  { connected, protocols = ['h2'] }: TlsClientOptions,
): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    if (socket.destroyed) {
      reject(new Error('the connection was closed'));
      return;
    }
    const secured = connect({
      socket,
      secureContext,
      // Not even NODE_TLS_REJECT_UNAUTHORIZED turns the check off.
      rejectUnauthorized: true,
      ALPNProtocols: protocols,
      ...(isIP(name) === 0 ? { servername: name } : {}),
      checkServerIdentity: (_, certificate) => (connected ? undefined : checkServerIdentity(name, certificate)),
    });
    const late = (): void => void secured.destroy(new Error(`no answer for ${tlsHandshakeMsMax} ms`));
    const timer = setTimeout(late, tlsHandshakeMsMax).unref();
    secured.on('error', reject).once('close', () => {
      clearTimeout(timer);
      reject(new Error('the connection was closed'));
    });
    secured.once('secureConnect', () => {
      clearTimeout(timer);
      const certificate = connected && secured.getPeerX509Certificate();
      const refusal = connected?.(certificate === undefined ? [] : dnsNamesOf(certificate));
      if (refusal === undefined) resolve(secured);
      else secured.destroy(new Error(refusal));
    });
  });
}

/** A node that refuses the client's certificate closes the connection before its first data. */
function explainEarlyEnd(socket: TLSSocket, message: () => string): void {
  socket.prependOnceListener('error', (error: Error & { code?: string }) => {
    if (socket.bytesRead === 0 && error.code !== 'ETIMEDOUT') error.message = message();
  });
  socket.prependOnceListener('end', () => {
    if (socket.bytesRead === 0) socket.destroy(new Error(message()));
  });
}

async function connectPlain(host: string, port: number): Promise<Socket> {
  const socket = connectTcp({ host, port, noDelay: true });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(tlsHandshakeMsMax) });
    return socket.on('error', () => socket.destroy());
  } catch (error) {
    socket.destroy();
    throw error;
  }
}
