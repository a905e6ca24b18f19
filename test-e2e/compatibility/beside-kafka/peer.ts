/**
 * One of the two compared brokers: a connection that is opened again when the broker closes it, and the ids that this
 * broker has assigned (of topics, producers and fetch sessions). Requests refer to them by functions of the peer.
 */
import { connect, type Socket } from 'node:net';
import { ApiKey, codecs, FrameSplitter, openResponse, startRequest } from '@ottla/kafka-protocol';

/** The result of a request. */
export type Outcome =
  | { readonly kind: 'responded'; readonly response: unknown }
  /** The broker closed the connection without a response. */
  | { readonly kind: 'closed' }
  /** No response, and the connection remains open: right for a produce request with acks=0. */
  | { readonly kind: 'silent' }
  /** No response in time. */
  | { readonly kind: 'noResponse' }
  /** A response that the codec of the protocol cannot decode. */
  | { readonly kind: 'unreadable'; readonly why: string };

/** One request to any API. */
export interface Ask {
  readonly key: number;
  readonly version: number;
  /** Its leaves may be functions of the peer. */
  readonly request: unknown;
  /** Sent from 127.0.0.1, also if the peer has another address. */
  readonly isAdmin?: boolean;
}

/** An id and an epoch from InitProducerId. */
export interface KnownProducer {
  readonly id: number;
  readonly epoch: number;
}

const responseBytesMax = 1 << 27;
const responseMsMax = 15_000;
const clientId = 'beside-kafka';
const adminAddress = '127.0.0.1';

export class Peer {
  readonly name: 'Kafka' | 'Ottla';
  readonly port: number;
  /** The ids of all topics that had this name, oldest first. */
  readonly topicIds: Map<string, string[]> = new Map<string, string[]>();
  readonly producers: KnownProducer[] = [];
  /** The assigned member ids of groups, oldest first, and the latest generation. */
  readonly members: string[] = [];
  generation = 0;
  /** The latest fetch session; 0 without one. */
  sessionId = 0;
  readonly #from: string;
  /** By local address. */
  readonly #connections = new Map<string, Connection>();

  constructor(name: 'Kafka' | 'Ottla', port: number, from: string = adminAddress) {
    this.#from = from;
    this.name = name;
    this.port = port;
  }

  /** Sends a request and returns its result. */
  async ask({ key, version, request, isAdmin = false }: Ask): Promise<Outcome> {
    const from = isAdmin ? adminAddress : this.#from;
    const known = this.#connections.get(from);
    const connection = known?.isClosed === false ? known : await Connection.open(this.port, from);
    this.#connections.set(from, connection);
    const resolved = resolveFor(this, request);
    const frame = await connection.ask(key, version, resolved, isSilent(key, resolved));
    if (typeof frame === 'string') return { kind: frame };
    try {
      const { body } = openResponse(frame, key, version);
      return { kind: 'responded', response: codecs.get(key)?.decodeResponse(body, version) };
    } catch (error) {
      return { kind: 'unreadable', why: String(error) };
    }
  }

  /** Sends a request that must succeed. */
  async need<Result>(key: number, version: number, request: unknown): Promise<Result> {
    let outcome = await this.ask({ key, version, request, isAdmin: true });
    // The broker may have closed the connection because of the previous requests.
    if (outcome.kind === 'closed') outcome = await this.ask({ key, version, request, isAdmin: true });
    if (outcome.kind === 'responded') return outcome.response as Result;
    throw new Error(`${this.name} did not respond to API ${key} version ${version}: ${JSON.stringify(outcome)}`);
  }

  close(): void {
    for (const { socket } of this.#connections.values()) socket.destroy();
    this.#connections.clear();
  }
}

/** The request with the ids of this peer. */
export function resolveFor(peer: Peer, value: unknown): unknown {
  if (typeof value === 'function') return (value as (peer: Peer) => unknown)(peer);
  if (Array.isArray(value)) return value.map((each) => resolveFor(peer, each));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([name, below]) => [name, resolveFor(peer, below)]));
}

function isSilent(key: number, request: unknown): boolean {
  return key === ApiKey.Produce && (request as { readonly acks: number }).acks === 0;
}

type Heard = Uint8Array | 'closed' | 'silent' | 'noResponse';

class Connection {
  readonly socket: Socket;
  readonly #splitter = new FrameSplitter(responseBytesMax);
  #hear: ((heard: Heard) => void) | undefined;
  isClosed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.setNoDelay(true);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.isClosed = true;
      this.#hear?.('closed');
    });
    socket.on('data', (chunk: Buffer) => {
      for (const frame of this.#splitter.push(chunk)) this.#hear?.(frame);
    });
  }

  static open(port: number, localAddress: string): Promise<Connection> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port, localAddress });
      socket.once('error', reject);
      socket.once('connect', () => resolve(new Connection(socket)));
    });
  }

  /** After a request without a response, another one with a response shows whether the connection is still open. */
  ask(key: number, version: number, request: unknown, isSilentRequest: boolean): Promise<Heard> {
    const frames = [frameOf(key, version, 1, request)];
    if (isSilentRequest) frames.push(frameOf(ApiKey.ApiVersions, 0, 2, {}));
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#hear?.('noResponse');
        this.isClosed = true;
        this.socket.destroy();
      }, responseMsMax);
      this.#hear = (heard) => {
        clearTimeout(timer);
        this.#hear = undefined;
        const isProbe = typeof heard !== 'string' && Buffer.from(heard).readInt32BE(0) === 2;
        resolve(isProbe ? 'silent' : heard);
      };
      this.socket.write(Buffer.concat(frames));
    });
  }
}

function frameOf(key: number, version: number, correlationId: number, request: unknown): Buffer {
  const writer = startRequest({ requestApiKey: key, requestApiVersion: version, correlationId, clientId });
  codecs.get(key)?.encodeRequest(writer, request, version);
  return Buffer.concat(writer.finishFrame());
}
