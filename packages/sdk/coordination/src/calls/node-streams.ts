/**
 * Selects the node for a client's requests. The client uses one node at a time, and leaves it only for a node that has
 * responded.
 *
 *   searching ──a node responds──▶ at that node ──`leave`: searching, this one last──▶ …
 *       ▲                              │
 *       └──`suspect`: this one first ──┘
 */
import { RpcError } from '@ottla/base';
import { addressText, type Connection, type ServerAddress } from '@ottla/client-core';
import { abortController } from './many-listeners.ts';
import { NodeStream } from './node-stream.ts';
import { search } from './search.ts';
import type { Servers } from './servers.ts';

export class NodeStreams {
  readonly #connection: Connection;
  readonly #servers: Servers;
  /** Streams that were left while requests were in flight. */
  #left = new Set<NodeStream>();
  #current: NodeStream | undefined;
  #searching: Promise<NodeStream | RpcError> | undefined;
  /** The order of the nodes in the next search. */
  #round: readonly ServerAddress[];
  /** Exists as long as the client uses the same node, even over several streams. */
  #stay = { at: '', ending: abortController() };
  readonly #lossListeners = new Set<() => void>();
  #isClosed = false;

  constructor(connection: Connection, servers: Servers) {
    this.#connection = connection;
    this.#servers = servers;
    this.#round = servers.from();
  }

  /** The stream to a node that has responded, or the error of the last one. */
  ready(): Promise<NodeStream | RpcError> {
    if (this.#current !== undefined) return Promise.resolve(this.#current);
    return (this.#searching ??= this.#search());
  }

  /** Aborted when the client changes the node. Its watches then change too. */
  get left(): AbortSignal {
    return this.#stay.ending.signal;
  }

  /** Calls `listener` whenever a stream ends. The next request then uses another stream. Returns the function that stops this. */
  onLoss(listener: () => void): () => void {
    this.#lossListeners.add(listener);
    return () => void this.#lossListeners.delete(listener);
  }

  /** The node is gone or cannot serve. The next request uses another one, if one responds. */
  leave(stream: NodeStream): void {
    this.#end(stream, this.#servers.behind(stream.server));
  }

  /** A request timed out, because of this node or one behind it. The node is checked before the next request. */
  suspect(stream: NodeStream): void {
    this.#end(stream, this.#servers.from(stream.server));
  }

  close(): void {
    this.#isClosed = true;
    this.#current?.close();
    for (const stream of this.#left) stream.close();
  }

  #end(stream: NodeStream, round: readonly ServerAddress[]): void {
    if (stream !== this.#current) return;
    this.#current = undefined;
    this.#round = round;
    stream.retire();
    this.#left = new Set([...this.#left, stream].filter(({ isIdle }) => !isIdle));
    for (const listener of [...this.#lossListeners]) listener();
  }

  async #search(): Promise<NodeStream | RpcError> {
    const { timers } = this.#connection.platform;
    const opens = this.#round.map(
      (server) => () => new NodeStream(this.#connection, server, (stream) => this.leave(stream)),
    );
    const found = await search(opens, { timers, isWanted: () => !this.#isClosed });
    this.#searching = undefined;
    if (found instanceof RpcError) return found;
    const { stream, cluster } = found;
    this.#servers.learn(cluster, stream.server);
    this.#current = stream;
    this.#arrive(addressText(stream.server));
    return stream;
  }

  #arrive(at: string): void {
    const before = this.#stay;
    if (before.at === at) return;
    this.#stay = { at, ending: abortController() };
    before.ending.abort(new RpcError('unavailable', 'the client switched to another node'));
  }
}
