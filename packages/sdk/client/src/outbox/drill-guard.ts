/**
 * Keeps a process in a drill from changing the outbox of production. A drill opens the standby to clients as a test, and discards their
 * records at its end. A relay there would delete rows that production never gets, and the primary would publish the rows of the test.
 */
import { isError, messageOf } from '@ottla/base';
import {
  type ClientOptions,
  Connection,
  InvalidStateError,
  OttlaClientError,
  platformOf,
  resolveClientOptions,
} from '@ottla/client-core';
import { type Coordination, textOf } from '@ottla/coordination';
import { clusterService, type DescribeClusterResponse } from '@ottla/rpc';
import { clusterName } from './options.ts';
import type { TableIdentity } from './table.ts';

/** A cluster without a standby counts as a primary. */
type Site = 'primary' | 'standby' | 'drill';

interface Check {
  readonly number: number;
  readonly site: Site;
  readonly refusal?: Refusal | undefined;
  /** The keys of this drill have not been read yet. */
  readonly isIncomplete?: true;
}

interface Refusal {
  readonly reason: string;
  /** The key that allows this database. */
  readonly permission: string;
}

/** The reasons of the errors whose messages have the command that allows a database. */
const refusalReasons = new WeakMap<object, string>();

export class DrillGuard {
  /** A plain connection, because an `Admin` with the addresses of both sites would ask the standby while the primary is silent. */
  readonly #connection: Connection;
  /** The result of the latest check. An insert cannot wait for a new one, because it must precede the caller's commit. */
  #latest: Check = { number: 0, site: 'primary' };
  #checks = 0;

  constructor(options: ClientOptions) {
    this.#connection = new Connection(resolveClientOptions(options), platformOf(options));
  }

  get isInDrill(): boolean {
    return this.#latest.site === 'drill';
  }

  /** On the primary, records the database in a key, which the standby copies. Call it with the lock, whose wait may last until a drill begins. */
  async admitRelay(keys: Coordination, identity: TableIdentity): Promise<void> {
    const site = await this.#check(keys, identity);
    this.throwIfRefused();
    if (site === 'standby')
      throw new InvalidStateError(
        'the nodes that respond belong to a standby; the relay starts when they serve clients',
      );
    if (site === 'primary') await keys.put(sourceKeyOf(identity), sourceOf(identity));
  }

  /** Checks again, and resolves with whether the identity of the table must stay as it is. */
  async protects(keys: Coordination, identity: TableIdentity): Promise<boolean> {
    return (await this.#check(keys, identity)) === 'standby' || this.#latest.refusal !== undefined;
  }

  /** Checks whether the drill has ended. Needs neither the database nor the keys, and sends nothing outside a drill. */
  async checkForEnd(): Promise<void> {
    const before = this.#latest;
    if (before.site === 'drill' && (await this.#readSite()) === 'standby' && this.#latest === before)
      this.#latest = { ...before, site: 'standby' };
  }

  /** For a relay that still runs. The end may have been reported by a node that had not heard of the drill. */
  async checkAgainIfEnded(keys: Coordination, identity: TableIdentity): Promise<void> {
    if (this.#latest.site === 'standby' || this.#latest.isIncomplete === true) await this.#check(keys, identity);
  }

  throwIfRefused(): void {
    if (this.#latest.site === 'standby')
      throw new InvalidStateError(
        'this process was in a drill that has ended, so its jobs would run in production; stop it, or restart it if it is not a test instance',
      );
    if (this.#latest.refusal !== undefined) throw refusalError(this.#latest.refusal);
    if (this.#latest.isIncomplete === true)
      throw new InvalidStateError(
        'the cluster is in a drill, and it is not yet known whether production uses this outbox; try again in five seconds',
      );
  }

  close(): void {
    this.#connection.close();
  }

  async #check(keys: Coordination, identity: TableIdentity): Promise<Site> {
    this.#checks += 1;
    const number = this.#checks;
    const site = await this.#readSite();
    // An application that waits for a promotion may add rows, unless it has been in a drill.
    if (site === 'standby' && this.#latest.site === 'primary') return site;
    const before = site === 'primary' ? undefined : this.#latest.refusal;
    // Without a quorum, the keys take half a minute to fail. The old number lets each running check replace this state.
    if (site === 'drill' && this.#latest.site !== 'drill' && number > this.#latest.number)
      this.#latest = { ...this.#latest, site, isIncomplete: true };
    const refusal = site === 'drill' ? await refusalOf(keys, identity, before !== undefined) : before;
    if (number > this.#latest.number) this.#latest = { number, site, refusal };
    return site;
  }

  async #readSite(): Promise<Site> {
    const call = [clusterService.describeCluster, {}, 'describe the cluster'] as const;
    const site = siteOf(await this.#connection.readAny(...call));
    if (site !== 'standby') return site;
    try {
      // A node that was cut off has not heard of the drill.
      return siteOf(await this.#connection.callAny(...call, (response) => siteOf(response) === 'standby'));
    } catch (error) {
      // The last node is down, and no other one has contradicted.
      if (error instanceof OttlaClientError && error.retriable) return site;
      throw error;
    }
  }
}

/** An error's message without the command that allows a database. A database and its copy share a report, so it may be the wrong one. */
export function withoutPermission(error: unknown): string {
  const reason = isError(error) ? refusalReasons.get(error) : undefined;
  if (reason === undefined) return messageOf(error);
  return `${reason} To allow a test database, see the log of the process that uses it`;
}

function refusalError({ reason, permission }: Refusal): InvalidStateError {
  const error = new InvalidStateError(
    `${reason} Only if production does not use this one, run this on the standby, and wait five seconds: ottla key put ${permission} allowed`,
  );
  refusalReasons.set(error, reason);
  return error;
}

function siteOf({ inDrill, notPrimary }: DescribeClusterResponse): Site {
  if (inDrill === true) return 'drill';
  return notPrimary === true ? 'standby' : 'primary';
}

/** Refuses a database that is, or may be, that of production. Once refused, it stays so, even with a new id and a new server. */
async function refusalOf(
  keys: Coordination,
  identity: TableIdentity,
  wasRefused: boolean,
): Promise<Refusal | undefined> {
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
  const reason = `the cluster is in a drill, and outbox ${identity.name} is that of the primary${isKnown ? '' : ', or a copy of it'}. Real jobs could be lost, and test jobs could run in production. Use another database.`;
  return { reason, permission };
}

function sourceKeyOf({ id }: TableIdentity): string {
  return `/${clusterName}/${id}/source`;
}

function sourceOf({ name, server }: TableIdentity): string {
  return `${name} ${server}`;
}
