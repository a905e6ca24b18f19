/**
 * Keeps a relay in a drill away from the production database. It would delete rows that it has published only to the drill, and the end of the
 * drill discards those records. A test database, or a copy of production on another server, is not affected.
 */
import { Admin } from '@ottla/admin';
import { type ClientOptions, InvalidStateError } from '@ottla/client-core';
import { type Coordination, textOf } from '@ottla/coordination';
import { clusterName } from './options.ts';
import type { TableIdentity } from './table.ts';

export class DrillGuard {
  readonly #options: ClientOptions;
  /** A restart changes the server of the database, and the drill no longer gets the keys of the primary. */
  #refusedSource: string | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Outside a drill, records the database in a key, which the standby copies. Call it with the lock, whose wait may last until a drill begins. */
  async admit(keys: Coordination, { id, name, server }: TableIdentity, signal: AbortSignal): Promise<void> {
    const source = `${name} ${server}`;
    const admin = new Admin(this.#options);
    const { inDrill } = await admin.describeCluster({ signal }).finally(() => admin.close());
    if (inDrill !== true) {
      await keys.put(`/${clusterName}/${id}/source`, source, { signal });
      return;
    }
    // The keys of all ids count, because a database may get a new id when its copy joins the drill.
    for await (const key of keys.list(`/${clusterName}/`, { signal })) {
      if (!key.path.endsWith('/source') || ![source, this.#refusedSource].includes(textOf(key))) continue;
      this.#refusedSource = textOf(key);
      throw new InvalidStateError(
        `the cluster is in a drill, and outbox ${name} belongs to the primary, which would lose its rows; use a test database, or to give up those rows, run "ottla key delete ${key.path}" on the standby`,
      );
    }
  }
}
