/**
 * The nodes that a client knows, in a random order of its own. So clients with the same list do not all start with its
 * first address, and do not all change to the same node after a failure.
 */
import { addressText, type Connection, type ServerAddress } from '@ottla/client-core';
import type { DescribeClusterResponse } from '@ottla/rpc';

export class Servers {
  readonly #connection: Connection;
  /** A random number for each address. */
  readonly #ranks = new Map<string, number>();
  #all: readonly ServerAddress[];

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#all = this.#ordered(connection.settings.bootstrapServers);
  }

  /** All nodes, beginning with this one. Without an argument: with the client's first one. */
  from(server?: ServerAddress): readonly ServerAddress[] {
    const at = server === undefined ? 0 : Math.max(0, this.#indexOf(server));
    return [...this.#all.slice(at), ...this.#all.slice(0, at)];
  }

  /** All nodes, with this one at the end. */
  behind(server: ServerAddress): readonly ServerAddress[] {
    const [first, ...others] = this.from(server);
    return first === undefined ? [] : [...others, first];
  }

  /** Adds the nodes that a server reports. The server itself remains in the list. */
  learn({ nodes }: DescribeClusterResponse, foundAt: ServerAddress): void {
    const named = nodes.map(({ host, port }) => ({ host: host === '' ? foundAt.host : host, port }));
    this.#all = this.#ordered([...named, ...this.#connection.settings.bootstrapServers, foundAt]);
    this.#connection.learn(this.#all);
  }

  #indexOf(server: ServerAddress): number {
    const wanted = addressText(server);
    return this.#all.findIndex((one) => addressText(one) === wanted);
  }

  #ordered(servers: readonly ServerAddress[]): readonly ServerAddress[] {
    const byText = new Map(servers.map((server) => [addressText(server), server]));
    for (const text of this.#ranks.keys()) if (!byText.has(text)) this.#ranks.delete(text);
    const rankOf = (text: string): number =>
      this.#ranks.getOrInsertComputed(text, () => this.#connection.platform.randomness.uint32());
    return [...byText]
      .map(([text, server]) => ({ server, rank: rankOf(text) }))
      .sort((one, other) => one.rank - other.rank)
      .map(({ server }) => server);
  }
}
