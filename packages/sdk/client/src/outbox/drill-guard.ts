/**
 * Keeps a process in a drill from changing the outbox of production. Its relay would delete rows that it has published only to the drill, and the
 * end of the drill discards those records. A test database, or a copy of production on another server, is not affected.
 */
import {
  type ClientOptions,
  Connection,
  InvalidStateError,
  platformOf,
  resolveClientOptions,
} from '@ottla/client-core';
import { type Coordination, textOf } from '@ottla/coordination';
import { clusterService } from '@ottla/rpc';
import { clusterName } from './options.ts';
import type { TableIdentity } from './table.ts';

export class DrillGuard {
  readonly #options: ClientOptions;
  /** Remembered, because a restart changes the server of the database, and the drill no longer gets the keys of the primary. */
  #productionSource: string | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Outside a drill, records the database in a key, which the standby copies. Call it with the lock, whose wait may last until a drill begins. */
  async admitRelay(keys: Coordination, identity: TableIdentity): Promise<void> {
    if (!(await this.#isInDrill())) {
      await keys.put(`/${clusterName}/${identity.id}/source`, sourceOf(identity));
      return;
    }
    const commands = (await this.#pathsOf(keys, identity)).map((path) => `"ottla key delete ${path}"`);
    if (commands.length > 0)
      throw new InvalidStateError(
        `the cluster is in a drill, and the primary has relayed outbox ${identity.name}: its jobs could be lost or run at both sites, and those that you add would run in production. Use another database. Only if this one is not that of production, run on the standby: ${commands.join(' and ')}`,
      );
  }

  async protects(keys: Coordination, identity: TableIdentity): Promise<boolean> {
    return (await this.#isInDrill()) && (await this.#pathsOf(keys, identity)).length > 0;
  }

  /** An `Admin` with the addresses of both sites would ask the standby while the primary is silent. */
  async #isInDrill(): Promise<boolean> {
    const connection = new Connection(resolveClientOptions(this.#options), platformOf(this.#options));
    const { inDrill } = await connection
      .callAny(clusterService.describeCluster, {}, 'describe the cluster')
      .finally(() => connection.close());
    return inDrill === true;
  }

  /** The keys of all ids count, because production may have given its database a new one since the drill began. */
  async #pathsOf(keys: Coordination, identity: TableIdentity): Promise<string[]> {
    const sources = [sourceOf(identity), this.#productionSource];
    const paths: string[] = [];
    for await (const key of keys.list(`/${clusterName}/`)) {
      if (!key.path.endsWith('/source') || !sources.includes(textOf(key))) continue;
      this.#productionSource = textOf(key);
      paths.push(key.path);
    }
    return paths;
  }
}

function sourceOf({ name, server }: TableIdentity): string {
  return `${name} ${server}`;
}
