/**
 * The connections of live readers, which follow a key. Node's HTTP server keeps a parser, a request and a response for each open stream,
 * which need several times the memory of its socket. So these connections leave the server, as those of WebSockets do, and their responses
 * end with the connection. They are also counted apart, so that thousands of them take no room from probes and the REST API.
 */
import { channel } from 'node:diagnostics_channel';
import { IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Budget } from '@ottla/base';
import { connectionsAllowed } from '@ottla/broker';
import { createNodeFileSystem } from '@ottla/platform-node';
import { httpConnectionsMax } from '../limits.ts';
import { liveReadersMax, liveSilenceMsMax, liveStartMsMax, liveStartsAtOnceMax } from './limits.ts';
import type { Link } from './link.ts';
import type { BodyPart, ResponseFunctions } from './link-functions.ts';

/** The command adapts the heap of its process to the number of connections. An embedded node does not change its host. */
const counts = channel('ottla.live.connections');

const livePath = /^\/+api\/v1\/topics\/[^/?]+\/key\/events\/?\?/;

/** The server hands over the connection of a request whose `upgrade` is true. Browsers cannot ask for that, so the path decides. */
export class PortRequest extends IncomingMessage {
  get upgrade(): boolean {
    // The server closes the connection of a CONNECT.
    if (this.method !== 'GET') return this.method === 'CONNECT';
    return livePath.test(this.url ?? '') && !('content-length' in this.headers || 'transfer-encoding' in this.headers);
  }

  set upgrade(_byHeader: boolean) {
    // The header `Upgrade` has no effect on this port.
  }
}

/** A response on a connection that has left the server. */
export class LiveResponse extends ServerResponse {
  override shouldKeepAlive = false;
  override useChunkedEncodingByDefault = false;

  /** Relays the rest of the body, and ends the request. Nothing refers to this object afterwards. */
  continueOnSocket(id: number, link: Link<ResponseFunctions>): void {
    const { socket } = this.req;
    this.detachSocket(socket);
    relayBody(socket, id, link);
  }
}

interface Responder {
  /** Resolves when the response has begun. */
  answer(request: IncomingMessage, response: ServerResponse): Promise<void>;
  refuse(request: IncomingMessage, response: ServerResponse, reason: string): void;
}

export class LiveConnections {
  readonly #server: Server;
  readonly #responder: Responder;
  readonly #socketsMax = connectionsAllowed(liveReadersMax, createNodeFileSystem().handlesMax);
  readonly #sockets = new Set<Socket>();
  readonly #starts = new Budget(liveStartsAtOnceMax);
  /** Requests that wait for their turn, also those whose client has gone. */
  #waiting = 0;

  /** The server must use `PortRequest`. */
  constructor(server: Server, responder: Responder) {
    this.#server = server;
    this.#responder = responder;
    server.on('upgrade', (request: IncomingMessage) => {
      // A socket refuses a response while it still has that of a pipelined request.
      this.#admit(request).catch(() => request.socket.destroy());
    });
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async #admit(request: IncomingMessage): Promise<void> {
    const isFull = Math.max(this.#sockets.size, this.#waiting) >= this.#socketsMax;
    this.#keep(request.socket);
    if (isFull) {
      this.#responder.refuse(
        request,
        responseTo(request),
        `${this.#socketsMax} readers follow keys on this node; use another node`,
      );
      return;
    }
    // Thousands may wait, and `headers` has what the routes need.
    request.rawHeaders = [];
    this.#waiting += 1;
    const release = await this.#starts.take(1);
    this.#waiting -= 1;
    let timer: NodeJS.Timeout | undefined;
    try {
      const late = new Promise((resolve) => (timer = setTimeout(resolve, liveStartMsMax)));
      if (!request.socket.destroyed) await Promise.race([this.#responder.answer(request, responseTo(request)), late]);
    } finally {
      clearTimeout(timer);
      release();
    }
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket);
    this.#countChanged();
    socket.on('error', destroy).on('end', destroy).on('timeout', destroy).setTimeout(liveSilenceMsMax).resume();
    socket.on('close', () => {
      this.#sockets.delete(socket);
      this.#countChanged();
    });
  }

  #countChanged(): void {
    counts.publish(this.#sockets.size);
    this.#server.maxConnections = httpConnectionsMax + Math.min(this.#sockets.size, this.#socketsMax);
  }
}

function destroy(this: Socket): void {
  this.destroy();
}

function responseTo(request: IncomingMessage): LiveResponse {
  const response = new LiveResponse(request);
  response.assignSocket(request.socket);
  return response.on('finish', () => request.socket.destroySoon());
}

/** Asks for the next part when the system has taken the last one. */
function relayBody(socket: Socket, id: number, link: Link<ResponseFunctions>): void {
  const end = (): void => {
    socket.destroy();
    link.tell('endRequest', id);
  };
  const next = (): void => void link.ask('readResponse', id).then(write, end);
  // A copy, because the bytes are a part of their batch, which a slow reader must not keep in memory.
  const write = ({ bytes, isLast }: BodyPart): void => void socket.write(Buffer.from(bytes), isLast ? end : next);
  socket.on('close', end);
  if (socket.destroyed) end();
  else next();
}
