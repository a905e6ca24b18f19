/** The node's part of one request to the routes. It passes bytes on as the receiver asks for them, and reads none. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { ConnectionSecurity } from '@ottla/base';
import { plainHost } from '@ottla/base';
import type { Link } from './link.ts';
import type { BodyPart, RequestClient, ResponseFunctions } from './link-functions.ts';
import { LiveResponse } from './live-connections.ts';

/** The open exchanges of each connection. A response that waits behind another one gets no event when its connection ends. */
const exchangesBySocket = new WeakMap<Socket, Set<Exchange>>();

export class Exchange {
  readonly request: IncomingMessage;
  readonly security: ConnectionSecurity;
  readonly #response: ServerResponse;
  #bodyChunks: AsyncIterator<Buffer> | undefined;
  /** Ends the present wait of `relay`. */
  #cancelWait = (): void => undefined;

  constructor(request: IncomingMessage, response: ServerResponse, security: ConnectionSecurity) {
    this.request = request;
    this.security = security;
    this.#response = response;
  }

  get client(): RequestClient {
    const { remoteAddress: host, remotePort: port } = this.request.socket;
    return { security: this.security, host: host && plainHost(host), port };
  }

  /**
   * Resolves when the response is written or the client has gone; for a live reader, when it has begun. Rejects if the process of the routes
   * ends before the response begins.
   */
  async relay(id: number, link: Link<ResponseFunctions>): Promise<void> {
    const { method = 'GET', url = '/', headers, socket } = this.request;
    if (socket.destroyed) return;
    this.#watch(socket);
    const response = this.#response;
    let isHandedOver = false;
    try {
      const request = {
        id,
        method,
        url,
        headers,
        localPort: socket.localPort ?? 0,
        isEncrypted: 'encrypted' in socket,
      };
      const head = await this.#whileConnected(link.ask('respond', request));
      if (head === undefined) return;
      response.writeHead(head.status, head.headers.flat());
      if (response instanceof LiveResponse && !head.isLast) {
        response.write(head.bytes);
        response.continueOnSocket(id, link);
        isHandedOver = true;
        return;
      }
      let part: BodyPart | undefined = head;
      while (part !== undefined && !part.isLast) {
        if (!response.write(part.bytes))
          await this.#whileConnected(new Promise((resolve) => response.once('drain', resolve)));
        part = await this.#whileConnected(link.ask('readResponse', id));
      }
      if (part !== undefined) response.end(part.bytes);
    } catch (error) {
      if (!response.headersSent) throw error;
      // The client must not take a part of the response for all of it.
      response.destroy();
    } finally {
      this.#unwatch(socket);
      if (!isHandedOver) link.tell('endRequest', id);
      void this.#dropBody();
    }
  }

  /** Reads the next part of the request's body. Rejects if the connection ends within the body. */
  async read(): Promise<BodyPart> {
    const { request } = this;
    this.#bodyChunks ??= request.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer>;
    const next = await this.#bodyChunks.next();
    if (next.done === true) return { bytes: new Uint8Array(0), isLast: true };
    return { bytes: next.value, isLast: request.complete && request.readableLength === 0 };
  }

  /** Discards the unread body, so that the connection can carry the next request. The request timeout handles an endless body. */
  async #dropBody(): Promise<void> {
    await this.#bodyChunks?.return?.().catch(() => undefined);
    this.request.resume();
  }

  /** Waits for `result`. Resolves with undefined if the connection ends first. */
  #whileConnected<Result>(result: Promise<Result>): Promise<Result | undefined> {
    return new Promise((resolve, reject) => {
      this.#cancelWait = () => resolve(undefined);
      result.then(resolve, reject);
      if (this.request.socket.destroyed) resolve(undefined);
    });
  }

  #watch(socket: Socket): void {
    const open = exchangesBySocket.get(socket) ?? new Set();
    if (open.size === 0) socket.on('close', socketClosed);
    exchangesBySocket.set(socket, open.add(this));
  }

  /** Removes the socket's listener with its last exchange. Thousands of sockets of live readers stay open after their exchanges. */
  #unwatch(socket: Socket): void {
    const open = exchangesBySocket.get(socket);
    open?.delete(this);
    if (open?.size !== 0) return;
    exchangesBySocket.delete(socket);
    socket.off('close', socketClosed);
  }

  connectionEnded(): void {
    this.#cancelWait();
  }
}

function socketClosed(this: Socket): void {
  for (const exchange of exchangesBySocket.get(this) ?? []) exchange.connectionEnded();
}
