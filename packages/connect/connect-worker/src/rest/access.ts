/**
 * Decides who may use the REST API. The worker has no users of its own: it asks the cluster, with the caller's login, for the right
 * on the keys of its group.
 */
import { createHash } from 'node:crypto';
import { type ClientOptions, OttlaClientError, type SaslOptions } from '@ottla/client-core';
import { createPluginContext } from '@ottla/connect';
import { Coordination } from '@ottla/coordination';
import { HttpError } from '@ottla/http';
import { restCallerMs, restCallersMax } from '../limits.ts';

interface Kept {
  readonly client: Coordination;
  readonly sinceMs: number;
  requests: number;
}

const challenge = { headers: { 'www-authenticate': 'Basic realm="ottla", charset="UTF-8"' } };

export class Access {
  readonly #options: ClientOptions;
  readonly #prefix: string;
  readonly #clock = createPluginContext().clock;
  readonly #kept = new Map<string, Kept>();
  #open: { readonly isOpen: boolean; readonly atMs: number } | undefined;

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
  }

  /** Throws an `HttpError` without the right. Returns whether the caller needed no login for it. */
  async authorize(authorization: string | undefined, operation: 'describe' | 'write'): Promise<boolean> {
    const refusal = await this.#ask(authorization, operation);
    if (refusal === undefined) return authorization === undefined || this.#isOpen();
    if (authorization === undefined)
      throw new HttpError(401, 'log in with a user or a token of the cluster', challenge);
    if (refusal === 'login') throw new HttpError(401, 'the cluster has refused the login', challenge);
    throw new HttpError(403, `this needs the right ${operation} on the keys with the prefix ${this.#prefix}`);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#kept.values()].map(({ client }) => client.close()));
  }

  /** A cluster without logins ignores a password, so a password alone proves nothing. */
  async #isOpen(): Promise<boolean> {
    const atMs = this.#clock.monotonicMs();
    if (this.#open === undefined || atMs - this.#open.atMs > restCallerMs)
      this.#open = { isOpen: (await this.#ask(undefined, 'describe')) === undefined, atMs };
    return this.#open.isOpen;
  }

  /** A transaction needs the rights of its operations, also if its condition is false and it changes nothing. */
  async #ask(
    authorization: string | undefined,
    operation: 'describe' | 'write',
  ): Promise<'login' | 'right' | undefined> {
    const path = `${this.#prefix}access`;
    const kept = this.#clientOf(authorization);
    kept.requests += 1;
    try {
      await kept.client.transaction({
        conditions: [{ kind: 'version', path, is: 'less', to: 0 }],
        operations: operation === 'write' ? [{ kind: 'put', path, value: '' }] : [],
      });
      return undefined;
    } catch (error) {
      const name = error instanceof OttlaClientError ? (error.kafkaError ?? '') : '';
      if (name.endsWith('AUTHENTICATION_FAILED')) return 'login';
      if (name.endsWith('AUTHORIZATION_FAILED')) return 'right';
      throw error;
    } finally {
      kept.requests -= 1;
    }
  }

  #clientOf(authorization: string | undefined): Kept {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { client, sinceMs, requests }] of this.#kept) {
      if (requests > 0 || (nowMs - sinceMs < restCallerMs && this.#kept.size < restCallersMax)) continue;
      this.#kept.delete(key);
      void client.close();
    }
    const key = createHash('sha256')
      .update(authorization ?? '')
      .digest('hex');
    if (!this.#kept.has(key) && this.#kept.size >= restCallersMax)
      throw new HttpError(503, 'the worker checks too many logins; try again');
    const kept = this.#kept.get(key) ?? {
      client: new Coordination({ ...this.#options, clientId: 'ottla-connect-rest', sasl: loginOf(authorization) }),
      sinceMs: nowMs,
      requests: 0,
    };
    this.#kept.set(key, kept);
    return kept;
  }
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
