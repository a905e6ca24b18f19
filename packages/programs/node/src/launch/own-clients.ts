/** The clients that `connect` of a node or a cluster has created, and that its `stop` closes. */
import { hostAndPort } from '@ottla/base';
import type { ByteSize, Client, ConnectOptions } from '@ottla/client';
import { NodeError } from '../node-error.ts';
import { isWildcard } from '../settings/client-listeners.ts';

export class OwnClients {
  /** Includes the clients that are still connecting or closing. */
  readonly #clients = new Set<Promise<Client>>();
  #isClosed = false;

  get isEmpty(): boolean {
    return this.#clients.size === 0;
  }

  /** The SDK is loaded only here, so a node without clients does not pay for it. */
  async connect(options: ConnectOptions<ByteSize>): Promise<Client> {
    if (this.#isClosed) throw new NodeError('stopped', 'the node is stopped; start it again before you connect');
    const client = import('@ottla/client').then(({ connect }) => connect(options));
    this.#clients.add(client);
    const forget = (): void => void this.#clients.delete(client);
    client.then(({ whenClosed }) => whenClosed).then(forget, forget);
    return await client;
  }

  /** Never rejects, because the nodes must stop also if a client fails to close. Its own `close` reports that error. */
  async close(timeoutMs?: number): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([...this.#clients].map(async (client) => (await client).close(timeoutMs)));
  }
}

/** Where a client in this process reaches the HTTP port of a node. */
export function httpAddressOf({
  host,
  ports,
}: {
  readonly host: string;
  readonly ports: { readonly http: number };
}): string {
  return hostAndPort(isWildcard(host) ? '127.0.0.1' : host, ports.http);
}
