/** The public keys of the issuer of tokens. If they cannot be loaded again, the earlier ones stay in use. */
import { readFile } from 'node:fs/promises';
import { messageOf, type Platform, ThrottledLog, wait } from '@ottla/base';
import type { TokenSettings } from '@ottla/broker';
import type * as Jose from 'jose';
import { tokenKeysAgeMsMax, tokenKeysPauseMs } from '../limits.ts';
import { invalidSettings } from '../node-error.ts';
import { reasonOf, requestIssuer, trustOf } from './issuer-request.ts';

export type KeysPlatform = Pick<Platform, 'clock' | 'timers' | 'logger'>;

export class IssuerKeys {
  readonly #settings: TokenSettings;
  readonly #platform: KeysPlatform;
  readonly #log: ThrottledLog;
  #cachedKeys: Jose.JWTVerifyGetKey | undefined;
  /** The end of the last load, successful or not, on the monotonic clock. */
  #triedAtMs = -Infinity;
  #loading: Promise<Jose.JWTVerifyGetKey | undefined> | undefined;

  /** Throws a `NodeError` if the trust store cannot be used. */
  constructor(settings: TokenSettings, platform: KeysPlatform) {
    this.#settings = settings;
    this.#platform = platform;
    this.#log = new ThrottledLog(platform.logger, platform.clock);
    try {
      trustOf(settings);
    } catch (error) {
      throw invalidSettings(messageOf(error), { cause: error });
    }
  }

  /** The keys that are in use. Undefined before the first successful load. */
  get known(): Jose.JWTVerifyGetKey | undefined {
    return this.#cachedKeys;
  }

  get isOutdated(): boolean {
    return this.#platform.clock.monotonicMs() - this.#triedAtMs >= tokenKeysAgeMsMax;
  }

  /** The keys that the issuer publishes now; undefined if they cannot be loaded. Callers share one load. */
  load(): Promise<Jose.JWTVerifyGetKey | undefined> {
    this.#loading ??= this.#load().finally(() => {
      this.#triedAtMs = this.#platform.clock.monotonicMs();
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #load(): Promise<Jose.JWTVerifyGetKey | undefined> {
    const { clock, timers } = this.#platform;
    const pauseMs = this.#triedAtMs + tokenKeysPauseMs - clock.monotonicMs();
    if (pauseMs > 0) await wait(timers, pauseMs);
    try {
      const { createLocalJWKSet } = await import('jose');
      this.#cachedKeys = createLocalJWKSet(parsed(await download(this.#settings)));
      this.#log.over('keys', 'login.keys_loaded');
      return this.#cachedKeys;
    } catch (error) {
      const fields = {
        setting: 'sasl.oauthbearer.jwks.endpoint.url',
        issuer: this.#settings.issuer,
        reason: reasonOf(error),
      };
      this.#log.warn('keys', 'login.keys_unavailable', fields);
      return undefined;
    }
  }
}

async function download(settings: TokenSettings): Promise<Uint8Array> {
  const url = new URL(settings.keysUrl);
  if (url.protocol === 'file:') return readFile(url);
  // Kubernetes replaces the token in this file before it expires.
  const login =
    settings.keysTokenFile === ''
      ? {}
      : { authorization: `Bearer ${(await readFile(settings.keysTokenFile, 'utf8')).trim()}` };
  const response = await requestIssuer(settings, url, {
    headers: { accept: 'application/json, application/jwk-set+json', ...login },
  });
  if (response.status === 200) return response.body;
  const advice = [401, 403].includes(response.status)
    ? '; the issuer needs a valid token in sasl.oauthbearer.jwks.token.file'
    : '';
  throw new Error(`the response has the status ${response.status}${advice}`);
}

/** The error of `JSON.parse` would quote the text, which may be a private key. */
function parsed(bytes: Uint8Array): Jose.JSONWebKeySet {
  let content: Partial<Jose.JSONWebKeySet> | null;
  try {
    content = JSON.parse(new TextDecoder().decode(bytes)) as typeof content;
  } catch {
    throw new Error('the content is not JSON');
  }
  if (Array.isArray(content?.keys)) return { keys: content.keys };
  throw new Error(
    "the content has no list of keys; use the jwks_uri from the issuer's /.well-known/openid-configuration",
  );
}
