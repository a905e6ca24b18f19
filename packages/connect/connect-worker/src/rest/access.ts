/**
 * Decides who may use the REST API. The worker has no users of its own: it asks the cluster, with the caller's login, for the right
 * on the keys of its group.
 */
import { createHash } from 'node:crypto';
import { connectRestClientId, silentLogger, ThrottledLog } from '@ottla/base';
import { type ClientOptions, kafkaErrorOf, type SaslOptions } from '@ottla/client-core';
import { createPluginContext } from '@ottla/connect';
import { Coordination } from '@ottla/coordination';
import { HttpError } from '@ottla/http-guards';
import { restCallerMs, restCallersMax } from '../limits.ts';
import { LoginTurns } from './login-turns.ts';

/** The connection of one login. */
interface Link {
  readonly client: Coordination;
  readonly sinceMs: number;
  requests: number;
}

interface Caller {
  readonly socket: { readonly remoteAddress?: string | undefined };
  readonly authorization: string | undefined;
}

type Operation = 'describe' | 'write';
type Refusal = 'login' | 'right' | undefined;

const challenge = { headers: { 'www-authenticate': 'Basic realm="ottla", charset="UTF-8"' } };

export class Access {
  readonly #options: ClientOptions;
  readonly #prefix: string;
  readonly #clock = createPluginContext().clock;
  readonly #log: ThrottledLog;
  /** Accepted logins by their digest, the oldest first. */
  readonly #cachedLinks = new Map<string, Link>();
  /** All links, also those that are not kept but still have requests. */
  readonly #links = new Set<Link>();
  readonly #turns = new LoginTurns();
  /** The digest of the login that was last accepted on a connection. */
  readonly #accepted = new WeakMap<object, string>();
  #anonymousAccess: { readonly isOpen: boolean; readonly atMs: number } | undefined;

  constructor({ bootstrapServers = [], tls, logger }: ClientOptions, prefix: string) {
    // A caller must not get the identity of the worker's certificate.
    const own = /^(cert|key|passphrase|pfx)/;
    const trust =
      typeof tls === 'object' ? Object.fromEntries(Object.entries(tls).filter(([name]) => !own.test(name))) : tls;
    this.#options = {
      ...(bootstrapServers.length > 0 && { bootstrapServers }),
      ...(logger && { logger }),
      tls: trust,
      requestTimeoutMs: 10_000,
    };
    this.#prefix = prefix;
    this.#log = new ThrottledLog(logger ?? silentLogger, this.#clock);
  }

  /** Throws an `HttpError` without the right. Returns whether the caller needed no login for it. */
  async authorize(caller: Caller, operation: Operation): Promise<boolean> {
    const { authorization } = caller;
    const refusal = await this.#askInTurn(caller, operation);
    if (refusal === undefined) return authorization === undefined || this.#allowsAnonymous();
    if (authorization === undefined)
      throw new HttpError(401, 'log in with a user or a token of the cluster', challenge);
    if (refusal === 'login') throw new HttpError(401, 'the cluster has refused the login', challenge);
    throw new HttpError(403, `this needs the right ${operation} on the keys with the prefix ${this.#prefix}`);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#links].map(({ client }) => client.close()));
  }

  /** Whether the cluster needs no login. It then ignores passwords, so an accepted one proves nothing. */
  async #allowsAnonymous(): Promise<boolean> {
    const atMs = this.#clock.monotonicMs();
    if (this.#anonymousAccess === undefined || atMs - this.#anonymousAccess.atMs > restCallerMs)
      this.#anonymousAccess = { isOpen: (await this.#checkWithCluster(undefined, 'describe')) === undefined, atMs };
    return this.#anonymousAccess.isOpen;
  }

  async #askInTurn({ socket, authorization }: Caller, operation: Operation): Promise<Refusal> {
    const ask = (): Promise<Refusal> => this.#checkWithCluster(authorization, operation);
    const login = loginOf(authorization);
    if (login === undefined) return ask();
    const [address = '', digest] = [socket.remoteAddress, digestOf(authorization)];
    const user = 'username' in login ? login.username : digest;
    const isKept = this.#keptLink(digest) !== undefined;
    // Apply the rate limit to cached logins too. Otherwise a correct guess would stand out from the refused wrong ones.
    if (!isKept || this.#accepted.get(socket) !== digest) this.#turns.admit(address, user);
    const refusal = await (isKept ? ask() : this.#turns.inTurn(address, user, ask));
    if (refusal === 'login') this.#log.warn(address, 'connect.login.failed', { address });
    else this.#accepted.set(socket, digest);
    return refusal;
  }

  async #checkWithCluster(authorization: string | undefined, operation: Operation): Promise<Refusal> {
    const digest = digestOf(authorization);
    const link = this.#keptLink(digest) ?? this.#newLink(authorization);
    // Callers without a login share one link, whatever the cluster says.
    if (authorization === undefined) this.#cachedLinks.set(digest, link);
    link.requests += 1;
    try {
      const refusal = await this.#probe(link.client, operation);
      if (refusal !== 'login') this.#cachedLinks.set(digest, link);
      else if (authorization !== undefined) this.#cachedLinks.delete(digest);
      return refusal;
    } finally {
      link.requests -= 1;
      this.#closeUnused();
    }
  }

  /** Tests a right with a transaction whose condition is always false. It changes nothing, but its operations are still authorized. */
  async #probe(client: Coordination, operation: Operation): Promise<Refusal> {
    const path = `${this.#prefix}access`;
    try {
      await client.transaction({
        conditions: [{ kind: 'version', path, is: 'less', to: 0 }],
        operations: operation === 'write' ? [{ kind: 'put', path, value: '' }] : [],
      });
      return undefined;
    } catch (error) {
      const name = kafkaErrorOf(error) ?? '';
      if (name.endsWith('AUTHENTICATION_FAILED')) return 'login';
      if (name.endsWith('AUTHORIZATION_FAILED')) return 'right';
      throw error;
    }
  }

  /** The cached link of a login. It expires even while it is busy, because its stream would outlive a change of the password. */
  #keptLink(digest: string): Link | undefined {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { sinceMs }] of this.#cachedLinks)
      if (nowMs - sinceMs >= restCallerMs || this.#cachedLinks.size > restCallersMax) this.#cachedLinks.delete(key);
    return this.#cachedLinks.get(digest);
  }

  #newLink(authorization: string | undefined): Link {
    const client = new Coordination({ ...this.#options, clientId: connectRestClientId, sasl: loginOf(authorization) });
    const link = { client, sinceMs: this.#clock.monotonicMs(), requests: 0 };
    this.#links.add(link);
    return link;
  }

  #closeUnused(): void {
    const kept = new Set(this.#cachedLinks.values());
    for (const link of this.#links) {
      if (link.requests > 0 || kept.has(link)) continue;
      this.#links.delete(link);
      void link.client.close();
    }
  }
}

function digestOf(authorization: string | undefined): string {
  return authorization === undefined ? '' : createHash('sha256').update(authorization).digest('hex');
}

function loginOf(authorization: string | undefined): SaslOptions | undefined {
  if (authorization === undefined) return undefined;
  const [, scheme = '', text = ''] = /^(\w+) +([!-~]+)$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === 'bearer') return { token: text };
  const [, username, password] = /^([^:]+):(.+)$/s.exec(Buffer.from(text, 'base64').toString()) ?? [];
  if (scheme.toLowerCase() === 'basic' && username !== undefined && password !== undefined)
    return { username, password };
  throw new HttpError(401, 'the header Authorization must be Basic with a user and a password, or Bearer', challenge);
}
