/** The public keys of the issuer of tokens. If they cannot be loaded again, the earlier ones stay in use. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { get as getPlain, type IncomingMessage } from 'node:http';
import { get as getSecure } from 'node:https';
import { messageOf, type Platform, systemCodeOf, ThrottledLog, wait } from '@ottla/base';
import type { TokenSettings } from '@ottla/broker';
import { materialOf, readPem, type TlsMaterial } from '@ottla/platform-node';
import type * as Jose from 'jose';
import { tokenKeysAgeMsMax, tokenKeysBytesMax, tokenKeysPauseMs, tokenKeysTimeoutMs } from '../limits.ts';
import { NodeError } from '../node-error.ts';

export type KeysPlatform = Pick<Platform, 'clock' | 'timers' | 'logger'>;

const truststoreSetting = 'sasl.oauthbearer.jwks.truststore.location';

export class IssuerKeys {
  readonly #settings: TokenSettings;
  readonly #platform: KeysPlatform;
  readonly #log: ThrottledLog;
  #known: Jose.JWTVerifyGetKey | undefined;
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
      throw new NodeError('invalidSettings', messageOf(error), { cause: error });
    }
  }

  /** The keys that are in use. Undefined before the first successful load. */
  get known(): Jose.JWTVerifyGetKey | undefined {
    return this.#known;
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
      this.#known = createLocalJWKSet(parsed(await download(this.#settings)));
      this.#log.over('keys', 'login.keys_loaded');
      return this.#known;
    } catch (error) {
      const fields = { setting: 'sasl.oauthbearer.jwks.endpoint.url', reason: reasonOf(error) };
      this.#log.warn('keys', 'login.keys_unavailable', fields);
      return undefined;
    }
  }
}

/** The file is read for each load, so it can be replaced. */
function trustOf({ keysTruststore }: TokenSettings): TlsMaterial['options'] {
  return keysTruststore === '' ? {} : materialOf({ authorities: readPem(truststoreSetting, keysTruststore) }).options;
}

async function download(settings: TokenSettings): Promise<Uint8Array> {
  const url = new URL(settings.keysUrl);
  if (url.protocol === 'file:') return readFile(url);
  const signal = AbortSignal.timeout(tokenKeysTimeoutMs);
  const headers = { accept: 'application/json, application/jwk-set+json', 'user-agent': 'ottla' };
  const options = { signal, headers, ...trustOf(settings) };
  const request = (url.protocol === 'https:' ? getSecure : getPlain)(url, options);
  try {
    const [response] = (await once(
      request.on('error', () => undefined),
      'response',
    )) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`the response has the status ${response.statusCode ?? 0}`);
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > tokenKeysBytesMax) throw new Error(`the response has more than ${tokenKeysBytesMax} bytes`);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    throw signal.aborted ? new Error(`no complete response within ${tokenKeysTimeoutMs} ms`, { cause: error }) : error;
  } finally {
    request.destroy();
  }
}

/** The error of `JSON.parse` would quote the text, which may be a private key. */
function parsed(bytes: Uint8Array): Jose.JSONWebKeySet {
  try {
    return JSON.parse(new TextDecoder().decode(bytes)) as Jose.JSONWebKeySet;
  } catch {
    throw new Error('the content is not JSON');
  }
}

function reasonOf(error: unknown): string {
  const isUntrusted = /UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED/.test(systemCodeOf(error));
  const advice = isUntrusted ? `; put the CA of the issuer into ${truststoreSetting}` : '';
  return (messageOf(error) || systemCodeOf(error)) + advice;
}
