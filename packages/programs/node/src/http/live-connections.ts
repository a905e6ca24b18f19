/**
 * The connections of live readers, which follow a key. Node's HTTP server keeps a parser, a request and a response for each open stream,
 * which need several times the memory of its socket. So these connections leave the server, as those of WebSockets do, and their responses
 * end with the connection. They are also counted apart, so that thousands of them take no room from probes and the REST API.
 */
import { channel } from 'node:diagnostics_channel';
import { IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { connectionsAllowed } from '@ottla/broker';
import { createNodeFileSystem } from '@ottla/platform-node';
import { httpConnectionsMax } from '../limits.ts';
import { liveReadersMax, liveSilenceMsMax, liveStartMsMax, liveStartsAtOnceMax } from './limits.ts';
import type { Link } from './link.ts';
import type { BodyPart, ResponseFunctions } from './link-functions.ts';

/** Publishes the number of connections, so that the `ottla` command can adapt its heap. An embedded node leaves the heap alone. */
const connectionCountChannel = channel('ottla.live.connections');

const livePath = /^\/+api\/v1\/topics\/[^/?]+\/key\/events\/?\?/;

/**
 * The server hands over the connection of a request whose `upgrade` is true. Browsers cannot ask for that, so the path decides. The option
 * `shouldUpgradeCallback` cannot replace this: Node calls it only for a request with the header `Upgrade`.
 */
export class PortRequest extends IncomingMessage {
  get upgrade(): boolean {
    // The server closes the connection of a CONNECT.
    if (this.method !== 'GET') return this.method === 'CONNECT';
    if (!livePath.test(this.url ?? '')) return false;
    // Some proxies add a length of 0.
    return (this.headers['content-length'] ?? '0') === '0' && !('transfer-encoding' in this.headers);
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
  handle(request: IncomingMessage, response: ServerResponse): Promise<void>;
  refuse(request: IncomingMessage, response: ServerResponse, reason: string): void;
}

/** A connection that waits for its start. It has no request object, because thousands reconnect at once and the heap would stay large. */
interface Waiting {
  readonly socket: Socket;
  /** The JSON of `url` and `headers`. */
  readonly head: string;
}

export class LiveConnections {
  readonly #server: Server;
  readonly #responder: Responder;
  readonly #socketsMax = connectionsAllowed(liveReadersMax, createNodeFileSystem().handlesMax);
  /** The open sockets, each with its `bytesWritten` at the last check; -1 before the first check. */
  readonly #sockets = new Map<Socket, number>();
  readonly #checks = setInterval(() => this.#closeSilent(), liveSilenceMsMax).unref();
  /** The connections that wait for their start, including closed ones. Empty while fewer than `liveStartsAtOnceMax` are starting. */
  readonly #waiting: Waiting[] = [];
  #startsInProgress = 0;

  /** The server must use `PortRequest`. */
  constructor(server: Server, responder: Responder) {
    this.#server = server;
    this.#responder = responder;
    server.on('upgrade', (request: IncomingMessage) => {
      try {
        this.#admit(request);
      } catch {
        // A socket refuses a response while it still has that of a pipelined request.
        request.socket.destroy();
      }
    });
  }

  close(): void {
    clearInterval(this.#checks);
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  #admit(request: IncomingMessage): void {
    const { socket, url, headers } = request;
    const isFull = Math.max(this.#sockets.size, this.#waiting.length) >= this.#socketsMax;
    this.#track(socket);
    if (isFull) {
      const reason = `${this.#socketsMax} readers follow keys on this node; use another node`;
      this.#responder.refuse(request, responseTo(request), reason);
      return;
    }
    this.#waiting.push({ socket, head: JSON.stringify({ url, headers }) });
    if (this.#startsInProgress < liveStartsAtOnceMax) void this.#startWaiting();
  }

  async #startWaiting(): Promise<void> {
    this.#startsInProgress += 1;
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      const { socket } = next;
      if (!socket.destroyed) await this.#start(next).catch(() => socket.destroy());
    }
    this.#startsInProgress -= 1;
  }

  async #start({ socket, head }: Waiting): Promise<void> {
    const request = Object.assign(new IncomingMessage(socket), JSON.parse(head) as object, {
      method: 'GET',
      complete: true,
    });
    request.push(null);
    let timer: NodeJS.Timeout | undefined;
    try {
      const timeout = new Promise((resolve) => (timer = setTimeout(resolve, liveStartMsMax)));
      await Promise.race([this.#responder.handle(request, responseTo(request)), timeout]);
    } finally {
      clearTimeout(timer);
    }
  }

  #track(socket: Socket): void {
    this.#sockets.set(socket, -1);
    this.#countChanged();
    socket.on('error', destroy).on('end', destroy).resume();
    socket.on('close', () => {
      this.#sockets.delete(socket);
      this.#countChanged();
    });
  }

  /** Closes the sockets without a write since the last check. A socket timeout would cost a timer each, and incoming bytes reset it. */
  #closeSilent(): void {
    for (const [socket, before] of this.#sockets) {
      const { bytesWritten } = socket;
      if (bytesWritten === before) socket.destroy();
      else this.#sockets.set(socket, bytesWritten);
    }
  }

  #countChanged(): void {
    connectionCountChannel.publish(this.#sockets.size);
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
  const write = ({ bytes, isLast }: BodyPart): void =>
    void socket.write(Buffer.from(bytes), isLast ? () => socket.destroySoon() : next);
  socket.on('close', end);
  if (socket.destroyed) end();
  else next();
}
