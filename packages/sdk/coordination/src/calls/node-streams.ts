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
  /** Earlier streams that still had requests in flight when the client left them. */
  #retiredStreams = new Set<NodeStream>();
  #current: NodeStream | undefined;
  #searching: Promise<NodeStream | RpcError> | undefined;
  /** The order of the nodes in the next search. */
  #searchOrder: readonly ServerAddress[];
  /** The address of the node in use, and a controller that is aborted on a change of node. A new stream to the same node keeps both. */
  #currentNode = { at: '', ending: abortController() };
  readonly #lossListeners = new Set<() => void>();
  #isClosed = false;

  constructor(connection: Connection, servers: Servers) {
    this.#connection = connection;
    this.#servers = servers;
    this.#searchOrder = servers.from();
  }

  /** The stream to a node that has responded. If no node responds, resolves with the last error. */
  ready(): Promise<NodeStream | RpcError> {
    if (this.#current !== undefined) return Promise.resolve(this.#current);
    return (this.#searching ??= this.#search());
  }

  /** Aborted when the client changes the node. Its watches then change too. */
  get left(): AbortSignal {
    return this.#currentNode.ending.signal;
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

  /** A request timed out, because of this node or the leader it forwards to. The node is probed again before the next request. */
  suspect(stream: NodeStream): void {
    this.#end(stream, this.#servers.from(stream.server));
  }

  close(): void {
    this.#isClosed = true;
    this.#current?.close();
    for (const stream of this.#retiredStreams) stream.close();
  }

  #end(stream: NodeStream, round: readonly ServerAddress[]): void {
    if (stream !== this.#current) return;
    this.#current = undefined;
    this.#searchOrder = round;
    stream.retire();
    this.#retiredStreams = new Set([...this.#retiredStreams, stream].filter(({ isIdle }) => !isIdle));
    for (const listener of [...this.#lossListeners]) listener();
  }

  async #search(): Promise<NodeStream | RpcError> {
    const { timers } = this.#connection.platform;
    const opens = this.#searchOrder.map(
      (server) => () => new NodeStream(this.#connection, server, (stream) => this.leave(stream)),
    );
    const found = await search(opens, { timers, isWanted: () => !this.#isClosed });
    this.#searching = undefined;
    if (found instanceof RpcError) return found;
    const { stream, cluster } = found;
    this.#servers.learn(cluster, stream.server);
    this.#current = stream;
    this.#switchTo(addressText(stream.server));
    return stream;
  }

  #switchTo(at: string): void {
    const before = this.#currentNode;
    if (before.at === at) return;
    this.#currentNode = { at, ending: abortController() };
    before.ending.abort(new RpcError('unavailable', 'the client switched to another node'));
  }
}
