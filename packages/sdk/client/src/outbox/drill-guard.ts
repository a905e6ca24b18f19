/**
 * Keeps a process in a drill from changing the outbox of production. Its relay would delete rows that it has published only to the drill, and the
 * end of the drill discards those records. The rows that it adds would be published by the primary.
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
  /** An `Admin` with the addresses of both sites would ask the standby while the primary is silent. */
  readonly #connection: Connection;
  /** The result of the latest check. An insert cannot wait for a new one, because it must precede the caller's commit. */
  #latest: { readonly number: number; readonly refusal?: string | undefined } = { number: 0 };
  #checks = 0;

  constructor(options: ClientOptions) {
    this.#connection = new Connection(resolveClientOptions(options), platformOf(options));
  }

  /** Outside a drill, records the database in a key, which the standby copies. Call it with the lock, whose wait may last until a drill begins. */
  async admitRelay(keys: Coordination, identity: TableIdentity): Promise<void> {
    const refusal = await this.#check(keys, identity, 'relay');
    if (refusal !== undefined) throw new InvalidStateError(refusal);
  }

  async refuses(keys: Coordination, identity: TableIdentity): Promise<boolean> {
    return (await this.#check(keys, identity, 'writer')) !== undefined;
  }

  throwIfRefused(): void {
    if (this.#latest.refusal !== undefined) throw new InvalidStateError(this.#latest.refusal);
  }

  close(): void {
    this.#connection.close();
  }

  async #check(keys: Coordination, identity: TableIdentity, role: 'relay' | 'writer'): Promise<string | undefined> {
    this.#checks += 1;
    const number = this.#checks;
    const { inDrill } = await this.#connection.readAny(clusterService.describeCluster, {}, 'describe the cluster');
    const wasRefused = this.#latest.refusal !== undefined;
    let refusal: string | undefined;
    if (inDrill === true) refusal = await refusalOf(keys, identity, wasRefused);
    // A standby rejects this, so a test instance that outlives its drill stays refused.
    else if (role === 'relay' || wasRefused) await keys.put(sourceKeyOf(identity), sourceOf(identity));
    if (number > this.#latest.number) this.#latest = { number, refusal };
    return refusal;
  }
}

/** A database that was refused stays so, even if it has both a new id and a new server. */
async function refusalOf(
  keys: Coordination,
  identity: TableIdentity,
  wasRefused: boolean,
): Promise<string | undefined> {
  const permission = `/${clusterName}/${identity.id}/drill/${identity.server}`;
  let isKnown = false;
  let isSimilar = wasRefused;
  for await (const key of keys.list(`/${clusterName}/`)) {
    if (key.path === permission) return undefined;
    // The keys of all ids count, because production may have given its database a new one since the drill began.
    if (key.path.endsWith('/source') && textOf(key) === sourceOf(identity)) isKnown = true;
    // A restart or a failover changes the server, just as a copy does.
    else if (key.path === sourceKeyOf(identity)) isSimilar = true;
  }
  if (!isKnown && !isSimilar) return undefined;
  return `the cluster is in a drill, and outbox ${identity.name} is that of the primary${isKnown ? '' : ', or a copy of it'}. Real jobs could be lost, and test jobs could run in production. Use another database. Only if production does not use this one, run this on the standby, and wait five seconds: ottla key put ${permission} allowed`;
}

function sourceKeyOf({ id }: TableIdentity): string {
  return `/${clusterName}/${id}/source`;
}

function sourceOf({ name, server }: TableIdentity): string {
  return `${name} ${server}`;
}
